import { rmSync, type Stats, statSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { ifThere } from '../../base/files/if-there.ts'
import { namesIn } from '../../base/files/names-in.ts'
import { STARTING_FOLDER } from '../../base/launcher/launcher-constants.ts'
import { RecordWriter } from '../../repeats/record-writer.ts'
import { logFile } from '../nodes/log-file.ts'
import { hasOtherCache } from '../wrappers/cmake-launcher.ts'
import { type KnownBuild, stampFiles } from './known-build.ts'
import type { SavedCall } from './saved-calls.ts'

// A node that stops leaves its known builds to the launchers (src/launcher/saved-build.c). After a CRC-32 of the rest and the
// path of the node's log, each build has these blocks:
//
//   calls     for each: its name, whether compiles may go on without the node, the index of the program, the index and text
//             of an inserted option, changes to the node's environment, and the files that only this call depends on
//   changes   to the build's environment
//   node      the command that starts a node
//   in use    the directories whose times keep them from being removed
//   files     for each: its path, and its inode, size, mtime and ctime as doubles, which are all -1 if it is missing

export interface BuildWithCalls {
  readonly known: KnownBuild
  readonly calls: readonly SavedCall[]
}

export interface SavedBuildsInit {
  readonly stateDirectory: string
  /** The `settingsOfRecords` of the node that stops. */
  readonly settings: string
}

/** Undefined if none of the builds is still valid. */
export function encodeSavedBuilds(builds: readonly BuildWithCalls[], init: SavedBuildsInit): Buffer | undefined {
  const writer = new RecordWriter().u32(0).text(logFile(init.stateDirectory))
  const emptyLength = writer.length
  for (const { known, calls } of builds) {
    const { stamp, stats } = stampFiles(known.files)
    if (calls.length === 0 || stamp !== known.stamp) continue
    writer.block(() => calls.map((call) => writeCall(writer, known, call, init)))
    writer.texts(known.changes).texts(known.nodeCommand).texts(known.inUse)
    writeFiles(writer, known.files, stats)
  }
  const bytes = writer.written
  bytes.writeUInt32LE(crc32(bytes.subarray(4)))
  return writer.length > emptyLength ? bytes : undefined
}

function writeCall(writer: RecordWriter, { isOtherTree }: KnownBuild, call: SavedCall, init: SavedBuildsInit): void {
  const files = isOtherTree === undefined ? [] : call.cmakeCaches
  const { stats } = stampFiles(files)
  if (isOtherTree !== undefined && isOtherTree !== hasOtherCache(files)) return
  const { at = 0, option = '' } = call.jobs ?? {}
  writer.text(call.name).u8(Number(call.settings === init.settings))
  writer.u32(call.commandAt).u32(at).text(option).texts(call.nodeChanges)
  writeFiles(writer, files, stats)
}

function writeFiles(writer: RecordWriter, files: readonly string[], stats: readonly (Stats | undefined)[]): void {
  writer.block(() => {
    for (const [at, file] of files.entries()) {
      writer.text(file)
      for (const field of ['ino', 'size', 'mtimeMs', 'ctimeMs'] as const) writer.double(stats[at]?.[field] ?? -1)
    }
  })
}

const FIFO_MAX_MS = 86_400_000

/** A launcher that is killed leaves the FIFO of its build behind. */
export function removeOldFifos(stateDirectory: string, wallTime: number): void {
  const folder = join(stateDirectory, STARTING_FOLDER)
  for (const path of namesIn(folder).map((name) => join(folder, name)))
    ifThere(() => wallTime - statSync(path).mtimeMs > FIFO_MAX_MS && rmSync(path))
}

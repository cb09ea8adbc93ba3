import { realpathSync, rmSync, type Stats, statSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { sha256 } from '../../base/data/digest.ts'
import { added, cleanText, count, fields, list, type Shaped, text } from '../../base/data/shape.ts'
import { allowsRemote, isOff } from '../../base/data/switches.ts'
import { ifThere, namesIn } from '../../base/files/if-there.ts'
import { STARTING_FOLDER } from '../../base/launcher/launcher-constants.ts'
import { environmentOf } from '../../execution/calls/call.ts'
import { settingsOfRecords } from '../../repeats/published-state.ts'
import { RecordWriter } from '../../repeats/record-writer.ts'
import { LIKELY_COMPILER } from '../../status/node-fit.ts'
import { automaticNodeVariables } from '../nodes/ensure-node.ts'
import { nodeSettings } from '../nodes/node-settings.ts'
import { logFile } from '../nodes/state-directory.ts'
import { cmakeCaches, hasOtherCache } from '../wrappers/cmake-launcher.ts'
import { likelyCompiler } from './build-beginning.ts'
import { cachesCommands } from './cache-commands.ts'
import { parseHgbuild } from './hgbuild-options.ts'
import { assignments, type KnownBuild, stableVariables, stampFiles, type TypedBuild } from './known-build.ts'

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
  calls: readonly SavedCall[]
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

/** One command line of a known build, with what a launcher needs to start it while no node runs. */
export const isSavedCall = fields({
  /** Covers the command line, the directory and the environment. */
  name: text,
  /** The index of the build's program among the arguments of `hgbuild`. */
  commandAt: count,
  /** An option that was inserted into the command. */
  jobs: added(fields({ at: count, option: cleanText })),
  /** Changes to the environment for the node that it starts. */
  nodeChanges: list(cleanText, 64),
  /** The `settingsOfRecords` of that node. Undefined if every compile must go through the node. */
  settings: added(text),
  cmakeCaches: list(cleanText, 10_000),
})
type SavedCall = Shaped<typeof isSavedCall>

/** Undefined if such a build needs a node from its start. Rejects if no node would start with its settings. */
export async function savedCall(
  { args, cwd, env: given, started }: TypedBuild,
  { program, fileView, stateDirectory }: KnownBuild['call'] & { readonly stateDirectory: string },
): Promise<SavedCall | undefined> {
  const parsed = parseHgbuild(args, cwd)
  if (parsed.kind !== 'run') return undefined
  const { command, variables } = parsed
  const env = { ...parseVariables(given), ...variables }
  // A node must hear of `--no-remote` even if nothing is compiled, and must not inherit fakeroot's library.
  if (!allowsRemote(Object.entries(env)) || cachesCommands(env) || isOff(env['HG_FALLBACK']) || env['LD_PRELOAD'])
    return undefined
  if (env['CI'] && !isOff(env['CI'])) return undefined // The job's next step may need the node.
  const forNode = {
    ...variables,
    ...automaticNodeVariables(),
    [LIKELY_COMPILER]: likelyCompiler(command, env),
    HG_HOME: stateDirectory,
  }
  const settings = await nodeSettings({}, { stateDirectory, cwd, env: { ...env, ...forNode } })
  const needsNode =
    settings.cacheRemote !== undefined ||
    ['HG_CACHE_REMOTE', 'HG_CACHE', 'HG_VERIFY', 'HG_PEER'].some((name) => env[name])
  const at = started.findIndex((word, index) => word !== command[index])
  // Mirrors `name_call` in saved-build.c.
  const named = [program, realpathSync.native(cwd), fileView, `${args.length}`, ...args, ...stableVariables(given)]
  return {
    name: sha256(`${named.join('\0')}\0`),
    commandAt: args.length - command.length,
    ...(at >= 0 && { jobs: { at, option: started[at] ?? '' } }),
    nodeChanges: assignments(forNode),
    ...(!needsNode && { settings: settingsOfRecords(settings) }),
    cmakeCaches: cmakeCaches(command, cwd),
  }
}

/** The reverse of `assignments`. */
export function parseVariables(env: readonly string[]): Record<string, string> {
  return Object.fromEntries(environmentOf({ hello: { env } }))
}

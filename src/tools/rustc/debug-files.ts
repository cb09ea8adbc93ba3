import { basename } from 'node:path'
import { asBuffer } from '../../base/data/bytes.ts'
import { bytesOf, type Content } from '../../base/data/content.ts'
import type { Reads } from '../../inputs/reads.ts'
import { readArchive } from '../../toolchain/formats/archive.ts'
import type { RustcCommand } from './rustc-command.ts'

// With `-C split-debuginfo=unpacked`, rustc leaves a file for each codegen unit. A library has the same files as members,
// so results do not hold them twice.

type Outputs = ReadonlyMap<string, Content>

export function isDebugFile({ outputs: [depFile], debugExtension }: RustcCommand, name: string): boolean {
  if (debugExtension === undefined || !/^[\w.-]+$/.test(name)) return false
  return name.startsWith(`${basename(depFile, '.d')}.`) && name.endsWith(`.rcgu.${debugExtension}`)
}

/** The debug files in the library among `outputs`, by path. */
export function debugFilesIn(command: RustcCommand, outputs: Outputs): ReadonlyMap<string, Uint8Array> {
  const [, library] = [...outputs].find(([name]) => name.endsWith('.rlib')) ?? []
  const { members = [], times = [] } =
    (command.debugExtension && library && readArchive(asBuffer(bytesOf(library)))) || {}
  return new Map(
    members.flatMap((bytes, at) => {
      const name = times[at]?.name ?? ''
      return isDebugFile(command, name) ? [[`${command.outDir}/${name}`, bytes] as const] : []
    }),
  )
}

/** Whether `debugFilesIn` restores exactly what a local run has written since `beganMs`. */
export function canRestoreDebugFiles(files: Reads, command: RustcCommand, outputs: Outputs, beganMs: number): boolean {
  if (command.debugExtension === undefined) return true
  const restored = debugFilesIn(command, outputs)
  const isLost = (path: string) => {
    const stat = files.stat(path)
    return typeof stat === 'object' && stat.mtimeMs >= files.timeFor(path, stat, beganMs) && !restored.has(path)
  }
  const isOnDisk = ([path, bytes]: readonly [string, Uint8Array]) =>
    asBuffer(bytes).equals(files.read(path, bytes.length + 1) ?? new Uint8Array())
  if (command.links || ![...restored].every(isOnDisk)) return false
  const names = files.namesIn(command.outDir)
  return !names.some((name) => isDebugFile(command, name) && isLost(`${command.outDir}/${name}`))
}

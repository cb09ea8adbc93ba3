import type { Sha256Hex } from '../../../base/data/digest.ts'
import { isArchive, readArchive } from '../../../toolchain/formats/archive.ts'
import { isElf } from '../../../toolchain/formats/elf.ts'
import { readLinkerScript, type ScriptInput, scriptWords } from './linker-script.ts'
import { readSharedObject, type SharedObject } from './shared-object.ts'

/** What a linker's input is, and which further files it refers to. */
export type LinkPart =
  /** `machine` is undefined for LLVM bitcode. */
  | { readonly kind: 'object'; readonly machine: string | undefined }
  | {
      readonly kind: 'archive'
      readonly machine: string | undefined
      readonly paths: readonly string[]
      readonly digest: Sha256Hex
    }
  | ({ readonly kind: 'shared'; readonly machine: string | undefined } & SharedObject)
  /** `inputs` is set for a script that only stands for other libraries. */
  | { readonly kind: 'script'; readonly inputs: readonly ScriptInput[] | undefined; readonly words: readonly string[] }
  | { readonly kind: 'unknown' }

export const UNKNOWN_PART = { kind: 'unknown' } as const

export function readLinkPart(bytes: Buffer): LinkPart {
  if (isArchive(bytes)) {
    const archive = readArchive(bytes)
    if (archive === undefined) return UNKNOWN_PART
    const machine = machineOf(archive.members.find(isElf))
    return { kind: 'archive', machine, paths: archive.paths, digest: archive.digest() }
  }
  if (isBitcode(bytes)) return { kind: 'object', machine: undefined }
  if (isElf(bytes)) {
    const machine = machineOf(bytes)
    const shared = readSharedObject(bytes)
    return shared === undefined ? { kind: 'object', machine } : { kind: 'shared', machine, ...shared }
  }
  const words = scriptWords(bytes)
  return words === undefined ? UNKNOWN_PART : { kind: 'script', inputs: readLinkerScript(bytes), words }
}

export function isBitcode(bytes: Buffer): boolean {
  return bytes.toString('latin1', 0, 4) === 'BC\xc0\xde'
}

/** An ELF file's class, byte order and `e_machine`. */
function machineOf(elf: Buffer | undefined): string | undefined {
  return elf && elf.length >= 20 ? elf.toString('hex', 4, 6) + elf.toString('hex', 18, 20) : undefined
}

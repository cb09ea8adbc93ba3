import { unlessMalformed } from '../base/data/bytes.ts'
import { ElfReader, isElf } from './formats/elf.ts'

/**
 * The dynamic loader (interpreter) of an ELF program; undefined for scripts and static programs. Programs with the same
 * loader use the same C library.
 */
export function loaderOf(program: Buffer): string | undefined {
  const segments = isElf(program) ? unlessMalformed(() => new ElfReader(program).segments()) : undefined
  const path = segments?.find(({ type }) => type === PT_INTERP)
  return path && program.toString('latin1', path.offset, path.offset + path.size - 1)
}

/** Sanitizer runtimes must be loaded first, or intercept the same functions as our preload libraries. */
export const SANITIZER_RUNTIME = /lib(?:a|hwa|l|t)san\.so|libclang_rt\.|__(?:a|hwa|m|t)san_init/

const PT_INTERP = 3

import { asBuffer } from '../../../base/bytes.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { FAMILIES } from '../families/families.ts'
import { writesListing } from '../option-allowlist/assembler.ts'

/**
 * Adds `-pipe`, so that gcc's assembler runs concurrently with the compiler, which saves a fifth of a small compile's
 * time. Objects, debug info and recorded switches are unaffected, but listings would differ.
 */
export function pipedStages(family: CompilerFamily, args: readonly string[]): readonly string[] {
  const assembles = FAMILIES[family].driver.runsAssembler && !args.includes('-S')
  return assembles && !args.includes('-pipe') && !writesListing(args) ? ['-pipe', ...args] : args
}

/** Whether an assembler diagnostic names the pipe, where it would have named a file without `-pipe`. */
export function mentionsPipe(stderr: Uint8Array): boolean {
  return asBuffer(stderr).includes(PIPE_NAME)
}

/** The assembler's name for a pipe (messages.c in binutils). */
const PIPE_NAME = '{standard input}'

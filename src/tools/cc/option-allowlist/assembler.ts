import type { LocalReason } from '../../../action/local-reason.ts'
import { isProcessorName, matchOption, optionTable, PROCESSOR_OPTIONS, pathUseOf } from './option.ts'

/** Options passed with `-Wa,`. A remote assembler may read only its own input. */
const ASSEMBLER_OPTIONS = optionTable([
  { none: '--execstack --noexecstack --fatal-warnings --warn --no-warn -W', stage: 'compile', paths: 'none' },
  { none: '--32 --64 --x32 --divide --relax --no-relax -L --keep-locals', stage: 'compile' },
  { none: '--strip-local-absolute --reduce-memory-overheads', stage: 'compile' },
  { none: '--compress-debug-sections --nocompress-debug-sections', stage: 'compile' },
  { none: '--crel --no-crel --allow-experimental-crel', stage: 'compile', paths: 'none' },
  { none: '--gsframe --gsframe=no --trap -EB -EL', next: '--defsym', stage: 'compile' },
  { glued: '-m', stage: 'compile', paths: 'none', plain: true },
  { glued: PROCESSOR_OPTIONS, stage: 'compile', paths: 'none', accepts: isProcessorName },
  { glued: '--gdwarf- -gdwarf- --size-check=', stage: 'compile', plain: true },
  { glued: '--compress-debug-sections= --elf-stt-common=', stage: 'compile', plain: true },
  { glued: '--generate-missing-build-notes= --hash-size=', stage: 'compile', plain: true },
  { glued: '-a -o --MD --statistics', local: 'extra-output' },
  { glued: '-I', local: 'extra-input' },
])

/** A listing that the GNU assembler writes to a file. */
export interface AssemblerListing {
  readonly path: string
  /** Whether it quotes the source files that the assembly names. */
  readonly hasSource: boolean
}

/** Parses an assembler argument such as `-adhln=FILE`. The letter `g` is rejected: it adds the time of day. */
export function listingOf(arg: string): AssemblerListing | undefined {
  const [, letters, path] = /^-a([cdhlmns]*)=(.+)$/s.exec(arg) ?? []
  // Unless one of `h`, `l` and `s` is given, all three apply.
  return letters === undefined || path === undefined ? undefined : { path, hasSource: /h|^[^ls]*$/.test(letters) }
}

/** Whether a compiler's command line has the assembler write a listing to a file. */
export function writesListing(args: readonly string[]): boolean {
  return args.some((arg, at) => {
    const passed = arg.startsWith('-Wa,') || args[at - 1] === '-Xassembler'
    return passed && arg.split(',').some((part) => listingOf(part) !== undefined)
  })
}

/** Why the arguments of one `-Wa,ARG,ARG` force a local compile; undefined if they are distributable. */
export function assemblerObjection(args: readonly string[]): LocalReason | undefined {
  for (let at = 0; at < args.length;) {
    if (!args[at]?.startsWith('-')) return 'extra-input' // An extra source, or an `@file`.
    const match = matchOption(ASSEMBLER_OPTIONS, args, at)
    if (match === undefined || 'role' in match.meaning) return 'unknown-option'
    if ('local' in match.meaning) return match.meaning.local
    at += match.argCount
  }
  return undefined
}

/** Whether the arguments of one `-Wa,ARG,ARG` can bring a path into the object. */
export function assemblerUsesPaths(args: readonly string[]): boolean {
  return args.some((_, at) => {
    const match = matchOption(ASSEMBLER_OPTIONS, args, at)
    return match === undefined || pathUseOf(match) !== 'none'
  })
}

import type { LocalReason } from '../../../action/local-reason.ts'
import { isProcessorName, matchOption, type OptionRow, optionTable, PROCESSOR_OPTIONS, pathUseOf } from './option.ts'

/** Options passed with `-Wa,`. A remote assembler may read only its own input. */
const ASSEMBLER_ROWS: readonly OptionRow[] = [
  {
    value: 'none',
    names: '--execstack --noexecstack --fatal-warnings --warn --no-warn -W',
    means: { stage: 'compile', paths: 'none' },
  },
  { value: 'none', names: '--32 --64 --x32 --divide --relax --no-relax -L --keep-locals', means: { stage: 'compile' } },
  { value: 'none', names: '--strip-local-absolute --reduce-memory-overheads', means: { stage: 'compile' } },
  { value: 'none', names: '--compress-debug-sections --nocompress-debug-sections', means: { stage: 'compile' } },
  { value: 'none', names: '--crel --no-crel --allow-experimental-crel', means: { stage: 'compile', paths: 'none' } },
  { value: 'none', names: '--gsframe --gsframe=no --trap -EB -EL', means: { stage: 'compile' } },
  { value: 'next', names: '--defsym', means: { stage: 'compile' } },
  { value: 'glued', names: '-m', means: { stage: 'compile', paths: 'none', plain: true } },
  { value: 'glued', names: PROCESSOR_OPTIONS, means: { stage: 'compile', paths: 'none', accepts: isProcessorName } },
  { value: 'glued', names: '--gdwarf- -gdwarf- --size-check=', means: { stage: 'compile', plain: true } },
  { value: 'glued', names: '--compress-debug-sections= --elf-stt-common=', means: { stage: 'compile', plain: true } },
  { value: 'glued', names: '--generate-missing-build-notes= --hash-size=', means: { stage: 'compile', plain: true } },
  { value: 'glued', names: '-a -o --MD --statistics', means: { local: 'extra-output' } },
  { value: 'glued', names: '-I', means: { local: 'extra-input' } },
]

const ASSEMBLER_OPTIONS = optionTable(ASSEMBLER_ROWS)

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

import type { Redirected } from '../../../scheduler/execution/action.ts'
import { mayTargetMsvc } from '../../../toolchain/targets.ts'
import { FAMILIES } from '../families/families.ts'
import type { CompileInvocation } from './invocation.ts'
import { recordsCommandLine } from './recorded-options.ts'

/** Whether the options leave a compile's bytes the same in every run and on every machine with that toolchain. */
export function isReproducible({ family, language, args }: CompileInvocation): boolean {
  const { stampsWithoutSeed, namesOpenMpAfterInodes } = FAMILIES[family].outputs
  const has = (option: RegExp) => args.some((arg) => option.test(arg))
  if (stampsWithoutSeed && has(STAMPED) && !has(/^-frandom-seed=/)) return false
  if (namesOpenMpAfterInodes && has(/^-fopenmp(?:=|$)/)) return false
  if (language === 'assembler-with-cpp' && has(/^-g/)) return false // clang names its temporary file.
  // gcc's `-fverbose-asm` prints garbage collector settings that follow from the machine's memory.
  return !has(/^-fverbose-asm$/)
}

const STAMPED = /^-flto|^--?coverage$|^-f(?:profile-arcs|profile-generate|test-coverage)/

/** Whether a compile gives the same bytes under other output paths. `target` is the toolchain's. */
export function mayBeRedirected({ family, args, extraOutputs }: CompileInvocation, target: string): boolean {
  const has = (option: RegExp) => args.some((arg) => option.test(arg))
  if (extraOutputs.length > 0 || recordsCommandLine(args) || has(NAMES_OUTPUT)) return false
  if (FAMILIES[family].outputs.stampsWithoutSeed && has(/^-flto/)) return false // gcc stores its command line for the link.
  return !(has(/^-gcodeview/) || (has(/^-g/) && mayTargetMsvc(target, args))) // CodeView names the object.
}

/** Profiles and split debug information are named after the object. */
const NAMES_OUTPUT = /profile|coverage|^-fbranch-probabilities|^-gsplit-dwarf|^-fembed-|^-Wa,.*-a/

/** The compile without its link, writing to paths that begin with `prefix`. Requires `mayBeRedirected`. */
export function redirected(invocation: CompileInvocation, prefix: string): Redirected {
  const { mode, options, language, source, dependency } = invocation
  const [object, rule] = [`${prefix}.${mode === 'assembly' ? 's' : 'o'}`, `${prefix}.d`]
  const read = mode === 'link' ? options.filter(({ stage }) => stage !== 'link') : options
  const ruleAt = (dependency?.args.indexOf('-MF') ?? 0) + 1
  const args = [
    mode === 'assembly' ? '-S' : '-c',
    ...read.flatMap(({ args }) => args),
    ...(dependency?.args.with(ruleAt, rule) ?? []),
    ...['-x', language, source, '-o', object],
  ]
  return { args, paths: dependency === undefined ? [object] : [object, rule] }
}

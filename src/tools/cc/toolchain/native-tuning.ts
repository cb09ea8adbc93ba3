import type { Clock } from '../../../base/clock.ts'
import { OPTION_ANSWERS_MAX, QUERY_RETRY_MS } from '../../../base/limits.ts'
import { recordsOptions } from '../../../compiler/calls/recorded-options.ts'
import type { Toolchain } from '../../../compiler/toolchain/toolchain.ts'
import type { ToolchainProcesses } from '../../../compiler/toolchain/toolchain-process.ts'
import { nativeArgs, sameTuning } from './native-args.ts'
import { QueryCache } from './query-cache.ts'

export interface NativeCall {
  readonly toolchain: Pick<Toolchain, 'id' | 'family'>
  /** The path by which the compiler was invoked. */
  readonly compiler: string
  readonly args: readonly string[]
  readonly cwd: string
}

/** The options that replace the `native` ones, if there are any. */
type Replacement = readonly string[] | 'none' | 'unanswered'

/** Replaces `-march=native` and similar options with explicit ones that select this machine's CPU on any machine. */
export class NativeTuning {
  readonly #processes: ToolchainProcesses
  /** Replacements for the `native` options, keyed by compiler and all `-m` options. */
  readonly #cache: QueryCache<Replacement>

  constructor({ clock, processes }: { readonly clock: Pick<Clock, 'now'>; readonly processes: ToolchainProcesses }) {
    this.#cache = new QueryCache(clock, OPTION_ANSWERS_MAX)
    this.#processes = processes
  }

  /** The arguments with `native` options replaced; unchanged if there are none or if the output would differ. */
  concrete(call: NativeCall): readonly string[] | Promise<readonly string[]> {
    const { args, toolchain, compiler } = call
    // If the compiler records its options in the output, the replacement would be visible there.
    if (!args.some((arg) => NATIVE.test(arg)) || recordsOptions(toolchain.family, args)) return args
    const tuning = args.filter((arg) => arg.startsWith('-m'))
    const natives = tuning.filter((arg) => PROCESSOR.test(arg)).map((arg) => arg.slice(0, arg.indexOf('=')))
    if (new Set(natives).size < natives.length) return args // Drivers disagree on which duplicate wins.
    const key = [toolchain.id, compiler, ...tuning].join('\0')
    const isValid = (answer: Replacement, ageMs: number) => answer !== 'unanswered' || ageMs < QUERY_RETRY_MS
    // The replacements go first, so that the user's other `-m` options override the detected features.
    return Promise.resolve(this.#cache.get(key, () => this.#ask(call, tuning), isValid)).then((replacement) =>
      typeof replacement === 'string' ? args : [...replacement, ...args.filter((arg) => !NATIVE.test(arg))],
    )
  }

  async #ask(call: NativeCall, tuning: readonly string[]): Promise<Replacement> {
    const { family } = call.toolchain
    const detected = await this.#commandOf(call, tuning)
    if (typeof detected === 'string') return detected
    const rest = tuning.filter((arg) => !NATIVE.test(arg))
    let failure: Replacement = 'none'
    for (const replacement of nativeArgs(family, detected)) {
      const actual = await this.#commandOf(call, [...replacement, ...rest])
      if (actual === 'unanswered') failure = actual
      if (typeof actual !== 'string' && sameTuning(family, detected, actual)) return replacement
    }
    return failure
  }

  /** The command line of the compiler proper (`cc1`) that the driver would run. */
  async #commandOf(
    { compiler, cwd }: NativeCall,
    tuning: readonly string[],
  ): Promise<readonly string[] | 'none' | 'unanswered'> {
    const argv = [compiler, ...tuning, '-###', '-S', '-x', 'c', '/dev/null', '-o', '/dev/null']
    const answer = await this.#processes.ask(argv, { cwd, env: { LC_ALL: 'C', PATH: QUESTION_PATH } })
    if (answer === undefined) return 'unanswered'
    // On some targets `-mcpu` is deprecated or ignored, and the replacement would lose the warning about it.
    if (answer.exitCode !== 0 || answer.stderr.includes(' warning: ')) return 'none'
    const line = answer.stderr.split('\n').find((each) => COMPILER_PROPER.test(each))
    return line?.match(/"(?:\\.|[^"\\])*"|\S+/g)?.map((arg) => arg.replace(/^"(.*)"$/, '$1')) ?? 'none'
  }
}

/** Values with modifiers, such as `native+crypto`, are not replaced. */
const NATIVE = /^-m(?:arch|tune|cpu)=native$/
const PROCESSOR = /^-m(?:arch|tune|cpu)=/
const COMPILER_PROPER = /\/cc1["\s]|"-cc1"/
const QUESTION_PATH = '/usr/local/bin:/usr/bin:/bin'

import { noteUntilRestart } from '../../../inputs/dependencies.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { parseCommandLine } from '../calls/command-line.ts'
import type { CompileInvocation, Invocation } from '../calls/invocation.ts'
import type { FileReader } from '../calls/local-files.ts'
import { recordsOptions } from '../calls/recorded-options.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { decidingOptions, dryRunArgs } from './driver-decision.ts'
import type { DriverCall, Drivers } from './drivers.ts'
import { nativeArgs, sameCommands } from './native-args.ts'

export interface NativeCall extends Pick<DriverCall, 'compiler' | 'cwd' | 'after'> {
  readonly toolchain: Pick<Toolchain, 'id' | 'driver' | 'family' | 'cxx'>
  readonly args: readonly string[]
}

export interface NativeTuningComponents {
  readonly drivers: Drivers
  readonly files: Pick<FileReader, 'read'>
}

/** Replaces `-march=native` and similar options with explicit ones that select this machine's CPU on any machine. */
export class NativeTuning {
  readonly #components: NativeTuningComponents

  constructor(components: NativeTuningComponents) {
    this.#components = components
  }

  /** The arguments with `native` options replaced; unchanged if there are none or if the output would differ. */
  concrete(call: NativeCall): readonly string[] | Promise<readonly string[]> {
    const { args } = call
    if (!args.some((arg) => NATIVE.test(arg))) return args
    return this.#replacement(call).then((replacement) => (replacement ? replaced(args, replacement) : args))
  }

  async #replacement(call: NativeCall): Promise<readonly string[] | undefined> {
    const { family, cxx = false } = call.toolchain
    const args = expandResponseFiles(call.args, call.cwd, this.#components.files)
    // The replacement would be visible in recorded options, and in the features that LLVM's IR lists.
    if (typeof args === 'string' || recordsOptions(family, args) || args.includes('-emit-llvm')) return undefined
    const { detecting = [], command } = (await this.#detect(call, args)) ?? {}
    const languages = new Set(parseCommandLine(family, args, cxx).sources.flatMap(({ language }) => language ?? []))
    const lines = languages.size === 0 ? [detecting] : [...languages].map((each) => dryRunArgs(family, args, each))
    for (const replacement of command ? nativeArgs(family, command) : []) {
      const verdicts = await Promise.all(lines.map((line) => this.#changesNothing(call, line, replacement)))
      if (verdicts.every(Boolean)) return replacement
    }
    return undefined
  }

  /** Parses a compile whose `native` options cannot be replaced. Undefined for any other call. */
  async asTyped(
    call: NativeCall,
    parse: (args: readonly string[]) => Invocation,
  ): Promise<CompileInvocation | undefined> {
    const args = expandResponseFiles(call.args, call.cwd, this.#components.files)
    if (typeof args === 'string' || !args.some((arg) => NATIVE.test(arg))) return undefined
    const rest = parse(replaced(args, []))
    if (rest.kind !== 'compile' || rest.mode === 'link') return undefined
    const { command } = (await this.#detect(call, args)) ?? {}
    if (command === undefined || command.some((arg) => /(?:^|=)native$/.test(arg))) return undefined
    const native = args.filter((arg) => NATIVE.test(arg))
    const options = [...native.map((arg) => ({ args: [arg], stage: 'both', paths: 'none' }) as const), ...rest.options]
    // Their places among the other options may be recorded, too.
    const processor = JSON.stringify([native.map((arg) => args.indexOf(arg)), command.slice(1)])
    return { ...rest, args, options, processor }
  }

  /** The command of the compiler proper for the `-m` options alone. */
  async #detect(call: NativeCall, args: readonly string[]) {
    const { family } = call.toolchain
    const tuning = decidingOptions(family, args).filter(([name = '']) => name.startsWith('-m'))
    // Drivers disagree on which duplicate wins, and an argument that looks like one may be another option's value.
    const processors = new Set(tuning.flatMap(([name = '']) => PROCESSOR.exec(name)?.[0] ?? []))
    if (processors.size < args.filter((arg) => PROCESSOR.test(arg)).length) return undefined

    const detecting = [...tuning.flat(), '-###', '-S', '-x', 'c', '/dev/null', '-o', '/dev/null']
    noteUntilRestart() // The processor may be another by then.
    const detected = await this.#components.drivers.run(withoutVariables(call), { args: detecting })
    const commands = detected?.exitCode === 0 ? detected.commands : []
    const command = commands.find((each) => each.slice(0, 2).some((arg) => COMPILER_PROPER.test(arg)))
    return { detecting, command }
  }

  #changesNothing(call: NativeCall, args: readonly string[], replacement: readonly string[]) {
    const query = { kind: 'native', inputs: replacement, args }
    return this.#components.drivers.ask(withoutVariables(call), query, async (native, runAgain) => {
      const explicit = await runAgain(replaced(args, replacement))
      // On some targets `-mcpu` is deprecated or ignored, and the replacement would lose the warning about it.
      if (native.exitCode !== 0 || explicit?.exitCode !== 0 || native.diagnostics !== explicit.diagnostics) return false
      return sameCommands(call.toolchain.family, native.commands, explicit.commands)
    })
  }
}

function withoutVariables({ toolchain, compiler, cwd, after }: NativeCall) {
  return { toolchain, compiler, cwd, after }
}

/** The replacement goes first, so that the user's other `-m` options override the detected features. */
function replaced(args: readonly string[], replacement: readonly string[]): readonly string[] {
  return [...replacement, ...args.filter((arg) => !NATIVE.test(arg))]
}

/** Values with modifiers, such as `native+crypto`, are not replaced. */
const NATIVE = /^-m(?:arch|tune|cpu)=native$/
const PROCESSOR = /^-m(?:arch|tune|cpu)=/
const COMPILER_PROPER = /(?:\/|^-)cc1$/

import { isAbsolute } from 'node:path'
import { SEARCH_PATHS_MAX } from '../../../base/limits.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { isAppleTarget, targetOf } from '../calls/call-target.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { recordsCommandLine } from '../calls/recorded-options.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { FAMILIES } from '../families/families.ts'
import { type ConfigCall, ConfigOptions, type ConfigOptionsComponents } from './config-options.ts'
import { driverCommands } from './driver-commands.ts'
import { ProgramPrefixes } from './program-prefixes.ts'
import { QueryCache } from './query-cache.ts'
import { SpecsFiles } from './specs-files.ts'
import { type DryRun, dryRun, isCurrent, type SpecsCall, type SpecsQueryComponents } from './specs-queries.ts'

export interface ImplicitOptionsCall extends ConfigCall {
  readonly toolchain: Pick<Toolchain, 'id' | 'target' | 'cxx' | 'configurable'>
}

/** Makes a driver's implicit options explicit: `-B`, gcc's specs files, clang's configuration files and `SDKROOT`. */
export class ImplicitOptions {
  readonly #files: ConfigOptionsComponents['files']
  readonly #prefixes: ProgramPrefixes
  readonly #specs: SpecsFiles
  readonly #selectedSpecs: SelectedSpecs
  readonly #config: ConfigOptions

  constructor(components: ConfigOptionsComponents) {
    this.#files = components.files
    this.#prefixes = new ProgramPrefixes(components)
    this.#specs = new SpecsFiles(components)
    this.#selectedSpecs = new SelectedSpecs(components)
    this.#config = new ConfigOptions(components)
  }

  /** A command line that means the same on every machine as the call does locally, or else one that stays local. */
  plain(call: ImplicitOptionsCall): readonly string[] | Promise<readonly string[]> {
    const args = this.#prefixes.dropped(call)
    return args instanceof Promise ? args.then((rest) => this.#plain({ ...call, args: rest })) : this.#plain(call)
  }

  /** The compile with the files that its options make the driver read. Undefined if these are not all known. */
  withInputs(call: ImplicitOptionsCall, invocation: CompileInvocation): Promise<CompileInvocation | undefined> {
    return this.#selectedSpecs.addedTo(call, invocation)
  }

  #plain(call: ImplicitOptionsCall): readonly string[] | Promise<readonly string[]> {
    if (FAMILIES[call.family].driver.implicitOptions === 'specs-files') return this.#specs.plain(call)
    return Promise.resolve(this.#config.explicit(call)).then((args) => this.#withSdk(call, args))
  }

  /**
   * Follows `Darwin::AddDeploymentTarget` in clang's driver. The option goes first, because an explicit `-isysroot`
   * overrides the variable.
   */
  #withSdk({ env, cwd, toolchain }: ImplicitOptionsCall, args: readonly string[]): readonly string[] {
    const sdk = env.get('SDKROOT')
    if (sdk === undefined) return args
    const expanded = expandResponseFiles(args, cwd, this.#files)
    if (typeof expanded === 'string' || !isAppleTarget(targetOf(expanded, toolchain.target))) return args
    const isTaken = isAbsolute(sdk) && sdk !== '/' && this.#files.exists(sdk)
    const isOverridden = expanded.some((arg) => arg.startsWith('-isysroot'))
    return isTaken && !isOverridden && !recordsCommandLine(expanded) ? ['-isysroot', sdk, ...args] : args
  }
}

/**
 * Finds the specs files that a compile's options make gcc's driver read, such as `device-specs/specs-atmega328p` for
 * `-mmcu=atmega328p`. They become files of the input tree: so they are part of the action key, a worker compares them
 * with its own, and a shipped toolchain gets them with the compile. The driver is asked once per set of options.
 */
class SelectedSpecs {
  readonly #components: SpecsQueryComponents
  readonly #runs: QueryCache<DryRun | undefined>

  constructor(components: SpecsQueryComponents) {
    this.#components = components
    this.#runs = new QueryCache(components.clock, SEARCH_PATHS_MAX)
  }

  /** The compile with these inputs. Undefined if they are unknown, or make the compiler read or run further files. */
  async addedTo(call: SpecsCall, invocation: CompileInvocation): Promise<CompileInvocation | undefined> {
    if (FAMILIES[call.family].driver.implicitOptions !== 'specs-files') return invocation
    const { language } = invocation
    const options = invocation.options.flatMap(({ args }) => (NAMES_INPUT.test(args[0] ?? '') ? [] : args))
    const run = await this.#run(call, language, options)
    if (run === undefined) return undefined
    if (run.read.length + run.passed.length === 0) return invocation
    // What the driver reads without any option is part of the toolchain's identity.
    const always = await this.#run({ ...call, env: new Map() }, 'c', [])
    if (always === undefined) return undefined
    const paths = [...run.read, ...run.passed].filter((path) => ![...always.read, ...always.passed].includes(path))
    if (paths.length === 0) return invocation
    const added = driverCommands(run.answer.stderr).flatMap((command) => command.slice(1))
    if (added.some((arg) => READS_MORE.test(arg) && !options.includes(arg))) return undefined
    const state = JSON.stringify([run.stamps, run.absent, run.isSettled || this.#components.clock.now()])
    // Preprocessed source would be compiled with the worker's own specs files.
    return { ...invocation, specs: { paths, state }, needsTree: invocation.needsTree ?? 'extra-input' }
  }

  async #run(call: SpecsCall, language: string, options: readonly string[]): Promise<DryRun | undefined> {
    const libraryPath = call.env.get('LIBRARY_PATH')
    const hasPaths = libraryPath !== undefined || options.some((option) => option.startsWith('--sysroot'))
    const key = [call.toolchain.id, call.compiler, libraryPath, hasPaths && call.cwd, language, ...options].join('\0')
    const ask = () => dryRun(this.#components, call, language, options)
    return this.#runs.get(key, ask, (run) => isCurrent(run) && !isFromWorkingDirectory(run))
  }
}

function isFromWorkingDirectory({ answer, read }: DryRun): boolean {
  return read.some((path) => !answer.stderr.includes(`Reading specs from ${path}`))
}

/** Macros, directories, warnings and names differ from file to file, and each set of them would cost a query. */
const NAMES_INPUT = /^-(?:[DUIFLlW]|i|-(?:include|imacros|define-macro|undefine-macro)|f[\w-]+(?:-map|-seed|-file)=)/
/** The include scanner and the option allowlist do not see what a specs file adds. */
const READS_MORE = /^(?:@|-(?:include|imacros|fplugin|fprofile-use|fauto-profile))/

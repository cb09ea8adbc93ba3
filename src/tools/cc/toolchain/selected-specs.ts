import { SEARCH_PATHS_MAX } from '../../../base/limits.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { FAMILIES } from '../families/families.ts'
import { driverCommands } from './driver-commands.ts'
import { QueryCache } from './query-cache.ts'
import { type DryRun, dryRun, isCurrent, type SpecsCall, type SpecsQueryComponents } from './specs-queries.ts'

/**
 * Finds the specs files that a compile's options make gcc's driver read, such as `device-specs/specs-atmega328p` for
 * `-mmcu=atmega328p`. They become files of the input tree: so they are part of the action key, a worker compares them
 * with its own, and a shipped toolchain gets them with the compile. The driver is asked once per set of options.
 */
export class SelectedSpecs {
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

import { isAbsolute } from 'node:path'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { isAppleTarget, targetOf } from '../calls/call-target.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { recordsCommandLine } from '../calls/recorded-options.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { FAMILIES } from '../families/families.ts'
import { type ConfigCall, ConfigOptions, type ConfigOptionsComponents } from './config-options.ts'
import { ProgramPrefixes } from './program-prefixes.ts'
import { SelectedSpecs } from './selected-specs.ts'
import { SpecsFiles } from './specs-files.ts'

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

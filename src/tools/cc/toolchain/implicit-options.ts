import { isAbsolute } from 'node:path'
import type { Clock } from '../../../base/clock.ts'
import { oncePerObject } from '../../../base/collections/memoize.ts'
import { isAppleTarget, targetOf } from '../calls/call-target.ts'
import type { CompileInvocation, Invocation } from '../calls/invocation.ts'
import { recordsCommandLine } from '../calls/recorded-options.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { SELECTED_SPECS } from '../cause-advice.ts'
import { FAMILIES } from '../families/families.ts'
import { type OptionsCall, type OptionsComponents, withConfigOptions } from './config-options.ts'
import { NAMES_INPUT } from './driver-decision.ts'
import { dryRunOf } from './drivers.ts'
import { EnvironmentEffects, type EnvironmentEffectsComponents } from './environment-effects.ts'
import { withoutIdlePrefixes } from './program-prefixes.ts'
import { withoutSpecsFiles } from './specs-files.ts'

export type ImplicitOptionsComponents = OptionsComponents &
  EnvironmentEffectsComponents & { readonly clock: Pick<Clock, 'now'> }

/** Accounts for what a driver takes from `-B`, gcc's specs files, clang's configuration files and the environment. */
export class ImplicitOptions {
  readonly #components: ImplicitOptionsComponents
  readonly #effects: EnvironmentEffects

  constructor(components: ImplicitOptionsComponents) {
    this.#components = components
    this.#effects = new EnvironmentEffects(components)
  }

  /** A command line that means the same on every machine as the call does locally, or else one that stays local. */
  async plain(given: OptionsCall): Promise<readonly string[]> {
    const call = { ...given, args: await withoutIdlePrefixes(this.#components, given) }
    if (readsSpecs(call)) return withoutSpecsFiles(this.#components, call)
    return this.#withSdk(call, await withConfigOptions(this.#components, call))
  }

  /** The compile with the files that its options make the driver read, and with the effect of its environment. */
  async withInputs(call: OptionsCall, given: CompileInvocation): Promise<Invocation> {
    const invocation = readsSpecs(call) ? await this.#withSelectedSpecs(call, given) : given
    if (invocation === undefined) return { kind: 'local', reason: 'host-specific', cause: SELECTED_SPECS, light: false }
    const { effect, confirmedBy } = await this.#effects.of(call, invocation)
    if (effect === undefined) return confirmedBy === undefined ? invocation : { ...invocation, confirmedBy }
    const cause = Object.keys(effect.variables).join(', ')
    if (effect.facts !== undefined) return { ...invocation, environment: effect, confirmedBy }
    return { kind: 'local', light: false, ...(cause ? { reason: 'environment', cause } : { reason: 'host-specific' }) }
  }

  /**
   * Follows `Darwin::AddDeploymentTarget` in clang's driver. The option goes first, because an explicit `-isysroot`
   * overrides the variable.
   */
  #withSdk({ env, cwd, toolchain }: OptionsCall, args: readonly string[]): readonly string[] {
    const sdk = env.get('SDKROOT')
    if (sdk === undefined) return args
    const expanded = expandResponseFiles(args, cwd, this.#components.files)
    if (typeof expanded === 'string' || !isAppleTarget(targetOf(expanded, toolchain.target))) return args
    const isTaken = isAbsolute(sdk) && sdk !== '/' && this.#components.files.exists(sdk)
    const isOverridden = expanded.some((arg) => arg.startsWith('-isysroot'))
    return isTaken && !isOverridden && !recordsCommandLine(expanded) ? ['-isysroot', sdk, ...args] : args
  }

  /**
   * Finds the specs files that a compile's options make gcc's driver read, such as `device-specs/specs-atmega328p` for
   * `-mmcu=atmega328p`. They become files of the input tree: so they are part of the action key, a worker compares them
   * with its own, and a shipped toolchain gets them with the compile. Undefined if they are unknown, or make the compiler
   * read or run further files.
   */
  async #withSelectedSpecs(call: OptionsCall, invocation: CompileInvocation): Promise<CompileInvocation | undefined> {
    const { drivers, clock } = this.#components
    const options = withoutInputs(invocation.options)
    const variables = { LIBRARY_PATH: call.env.get('LIBRARY_PATH') }
    const run = await drivers.run(call, { args: dryRunOf(options, invocation.language), variables })
    if (run === undefined) return undefined
    const { read, passed, stamp, isSettled } = run.files
    if (read.length + passed.length === 0) return invocation
    // What the driver reads without any option is part of the toolchain's identity.
    const always = (await drivers.run(call, { args: dryRunOf([], 'c') }))?.files
    if (always === undefined) return undefined
    const paths = [...read, ...passed].filter((path) => !always.read.includes(path) && !always.passed.includes(path))
    if (paths.length === 0) return invocation
    const added = run.commands.flatMap((command) => command.slice(1))
    if (added.some((arg) => READS_MORE.test(arg) && !options.includes(arg))) return undefined
    const state = JSON.stringify([stamp, isSettled || clock.now()])
    // Preprocessed source would be compiled with the worker's own specs files.
    return { ...invocation, specs: { paths, state }, needsTree: invocation.needsTree ?? 'extra-input' }
  }
}

const withoutInputs = oncePerObject((options: CompileInvocation['options']) =>
  options.flatMap(({ args }) => (NAMES_INPUT.test(args[0] ?? '') ? [] : args)),
)

function readsSpecs({ family }: OptionsCall): boolean {
  return FAMILIES[family].driver.implicitOptions === 'specs-files'
}

/** The include scanner and the option allowlist do not see what a specs file adds. */
const READS_MORE = /^(?:@|-(?:include|imacros|fplugin|fprofile-use|fauto-profile))/

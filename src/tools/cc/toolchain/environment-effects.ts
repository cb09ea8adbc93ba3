import { isAbsolute } from 'node:path'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { getOrInsert, memoize, oncePerObject } from '../../../base/collections/memoize.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { HARMLESS_VALUES_MAX, OBSERVED_VARIABLES_MAX, OPTION_SETS_MAX } from '../../../base/limits/limits.ts'
import { noting } from '../../../inputs/dependencies.ts'
import { isPathVariable } from '../../../inputs/node-state.ts'
import { Variables } from '../../../inputs/variables.ts'
import { namesRelativePath, type Queries, type Query } from '../../../toolchain/queries.ts'
import { directoriesWith, isNameOf } from '../../../toolchain/toolchain-driver.ts'
import { comparedVariables, type Variable } from '../calls/environment.ts'
import type { CompileInvocation, EnvironmentEffect } from '../calls/invocation.ts'
import { includeOptions } from '../includes/include-options.ts'
import type { OptionsCall } from './config-options.ts'
import { decidingOptions, NAMES_INPUT, SELECTS_INSTALLATION } from './driver-decision.ts'
import { type DriverRun, type Drivers, dryRunOf } from './drivers.ts'

/** The facts that the environment adds to a compile's key. Empty if it has no effect beyond the variables that are sent. */
export function environmentFacts({ environment }: Pick<CompileInvocation, 'environment'>): readonly string[] {
  return environment?.facts ?? []
}

/** Changes with whatever, apart from the options, can change a compile's default search path. */
export function driverState({ specs, environment }: CompileInvocation): string | undefined {
  return environment === undefined ? specs?.state : JSON.stringify([specs?.state, environment.facts])
}

/** The environment changes a compile in a way that is not understood, so the call must run untouched. */
export interface UnknownEffect {
  readonly facts?: undefined
  /** Empty if the driver did not answer. */
  readonly variables: EnvironmentEffect['variables']
}

type Effect = EnvironmentEffect | UnknownEffect | undefined

interface Comparison {
  readonly effect: Effect
  /** The digest of the driver's commands under the call's environment. */
  readonly commands?: string
  readonly exitCode?: number
}

export interface EnvironmentEffectsComponents {
  readonly drivers: Drivers
  readonly queries: Queries
}

/** What has been seen for one toolchain and set of options. */
interface Observations {
  /** By variable, values that had no effect. */
  readonly harmless: Map<string, Set<string>>
  /** The variables that had an effect last time. */
  suspects: readonly string[]
}

/**
 * Finds out what a call's environment does to its compile, by comparing the driver's commands under that environment
 * and under a worker's. That takes one dry run for each environment and set of options. Environments are compared as a
 * whole, because some variables only have an effect together.
 *
 * Without tracing, each build repeats that dry run. It shows all that the driver makes of the machine for these options,
 * so it also confirms the compile's other answers, such as its search path.
 */
export class EnvironmentEffects {
  readonly #components: EnvironmentEffectsComponents
  readonly #observations = lruCache<string, Observations>(OPTION_SETS_MAX)

  constructor(components: EnvironmentEffectsComponents) {
    this.#components = components
  }

  /** `effect` is undefined if the environment has none. */
  async of(
    call: OptionsCall,
    invocation: CompileInvocation,
  ): Promise<{ effect: Effect; confirmedBy?: string | undefined }> {
    const { drivers, queries } = this.#components
    const { toolchain, compiler, cwd } = call
    const args = dryRunOf(interpretedOptions(invocation.options)(invocation.family), invocation.language)
    const argv = [compiler, ...args]
    const where = namesRelativePath(argv) ? cwd : ''
    const subject = [toolchain.id, compiler, where, invocation.specs?.state, ...args].join('\0')
    const seen = getOrInsert(this.#observations, subject, () => ({ harmless: new Map(), suspects: [] }))
    const variables = comparedVariables(Variables.unnoted(call.env))
    const counted = variables.map((variable) => (isIgnored(variable, seen) ? variable[0] : variable.join('=')))
    // Environments that name the same paths lead the driver to the same files, so they share one confirmation.
    const paths = () => counted.filter((variable) => /[\\/]/.test(variable) && !isPathVariable(variable)).sort()
    const query: Query<Comparison> = {
      kind: 'environment',
      inputs: [toolchain.id, invocation.specs?.state, counted],
      dependsOn: 'installation',
      argv,
      cwd,
      parse: async (run) => {
        const runDriver = drivers.runner(call, run)
        const runWith = (some: readonly Variable[]) => runDriver(args, Object.fromEntries(some))
        const last = queries.last(query)
        const [own, earlier] = await Promise.all([runWith(variables), last ? undefined : drivers.run(call, { args })])
        if (own === undefined) return { effect: { variables: {} } }
        const commands = sha256(textOf(own, own.commands))
        if (last?.commands === commands && hasAnswered(last)) return last
        const effect = areAlike(own, earlier) ? undefined : await explain(own, runWith, variables, seen.suspects)
        observe(seen, variables, effect)
        return { effect, commands, exitCode: own.exitCode }
      },
      holds: hasAnswered,
      confirmed: (answer) => [subject, paths(), answer],
    }
    const { answer, check } = await queries.askWithCheck(query, call)
    const dependencies = noting()
    if (answer.effect !== undefined) dependencies?.addObstacle('its environment has an effect')
    // A record serves another environment only if the record's own checks cover what that leads the driver to.
    dependencies?.harmlessEnvironment.queries.push(subject, check.digest)
    if (dependencies !== undefined) for (const name of check.programs) directoriesWith(name, call.env, cwd)
    for (const [at, [name]] of variables.entries())
      if (counted[at] !== name) dependencies?.harmlessEnvironment.variables.add(name)
    // The dry run bypasses a wrapper, so it does not show what that adds.
    const confirmsOthers = !check.isObserved && answer.exitCode === 0 && isNameOf(compiler, toolchain.driver)
    return { effect: answer.effect, confirmedBy: confirmsOthers ? answer.commands : undefined }
  }
}

/** Finds the variables that make the driver's commands differ from those under a worker's environment. */
async function explain(
  own: DriverRun,
  runWith: (some: readonly Variable[]) => Promise<DriverRun | undefined>,
  variables: readonly Variable[],
  suspects: readonly string[],
): Promise<Effect> {
  // The machine may have changed since the cached run.
  const plain = await runWith([])
  if (plain === undefined) return { variables: {} }
  if (areAlike(own, plain)) return undefined

  const suffice = async (some: readonly Variable[]) => areAlike(own, await runWith(some))
  const suspected = variables.filter(([name]) => suspects.includes(name))
  const candidates = suspected.length > 0 && (await suffice(suspected)) ? suspected : variables
  const needed = Object.fromEntries(await bisect([], candidates, suffice))
  const [mine, theirs] = [withoutDirectories(own), withoutDirectories(plain)]
  if (mine.rest !== theirs.rest || !mine.isAbsolute) return { variables: needed }
  return { variables: needed, facts: [`from the environment: ${JSON.stringify(mine.args)}`] }
}

function hasAnswered({ effect }: Pick<Comparison, 'effect'>): boolean {
  return effect === undefined || Object.keys(effect.variables).length > 0
}

/** The options that may decide which variables a driver reads. `native` is left out: cores of one processor can differ. */
const interpretedOptions = oncePerObject((options: CompileInvocation['options']) =>
  memoize(
    (family: CompileInvocation['family']) =>
      options.flatMap((option) => {
        const [name = ''] = option.args
        if (SELECTS_INSTALLATION.test(name)) return option.args
        if (NAMES_INPUT.test(name) || name.endsWith('=native')) return []
        const isInterpreted =
          decidingOptions(family, option.args).length + includeOptions([option]).targetArgs.length > 0
        return isInterpreted ? option.args : []
      }),
    1,
  ),
)

/**
 * Whether a variable has had so many values without effect that a new one is not tried. Builds change some from call to
 * call. A path is always tried, because its effect depends on what it leads to.
 */
function isIgnored([name, value]: Variable, { harmless }: Observations): boolean {
  return harmless.get(name)?.size === HARMLESS_VALUES_MAX && !isAbsolute(value)
}

function observe(seen: Observations, variables: readonly Variable[], effect: Effect): void {
  if (!hasAnswered({ effect })) return
  if (effect !== undefined) seen.suspects = Object.keys(effect.variables)
  if (seen.harmless.size > OBSERVED_VARIABLES_MAX) seen.harmless.clear()
  for (const [name, value] of variables) {
    const values = seen.harmless.getOrInsertComputed(name, () => new Set())
    if (seen.suspects.includes(name)) values.clear()
    else if (values.size < HARMLESS_VALUES_MAX) values.add(value)
  }
}

/** The fewest of `candidates` that suffice together with `given`. All of them do, and `given` alone does not. */
async function bisect(
  given: readonly Variable[],
  candidates: readonly Variable[],
  suffice: (some: readonly Variable[]) => Promise<boolean>,
): Promise<readonly Variable[]> {
  if (candidates.length <= 1) return candidates
  const [left, right] = [candidates.slice(0, candidates.length >> 1), candidates.slice(candidates.length >> 1)]
  if (await suffice([...given, ...left])) return bisect(given, left, suffice)
  const ofRight = await bisect([...given, ...left], right, suffice)
  if (await suffice([...given, ...ofRight])) return ofRight
  return [...(await bisect([...given, ...ofRight], left, suffice)), ...ofRight]
}

function areAlike(one: DriverRun, other: DriverRun | undefined): boolean {
  return other !== undefined && textOf(one, one.commands) === textOf(other, other.commands)
}

function textOf({ exitCode, diagnostics }: DriverRun, commands: DriverRun['commands']): string {
  const lasting = commands.map((command) => command.filter((arg) => !TEMPORARY.test(arg)))
  return JSON.stringify([exitCode, diagnostics, lasting])
}

/** How gcc and clang name the files between their stages. `Drivers` has already cut the name of an assembly file. */
const TEMPORARY = /(?:^|[\\/])(?:\.s|(?:cc\w{6}|-+[0-9a-f]{6})\.\w+)$/

/** Splits off the arguments that say where headers are, and which version of MSVC they belong to. */
function withoutDirectories(run: DriverRun) {
  const all = run.commands.flat().flatMap((arg) => (/^-I./.test(arg) ? ['-I', arg.slice(2)] : arg))
  const isDirectory = (at: number) => DIRECTORY_OPTION.test(all[at - 1] ?? '')
  const isSplit = (arg: string, at: number) => DIRECTORY_OPTION.test(arg) || isDirectory(at) || MSVC_VERSION.test(arg)
  const rest = all.filter((arg, at) => !isSplit(arg, at)).map((arg) => arg.replace(/(?<=-windows-msvc)[\d.]+/, ''))
  return {
    args: all.filter(isSplit),
    rest: textOf(run, [rest]),
    isAbsolute: all.every((arg, at) => !isDirectory(at) || isAbsolute(arg)),
  }
}

const DIRECTORY_OPTION = /^-(?:I|(?:internal-(?:externc-)?)?isystem|internal-iframework|isysroot)$/
const MSVC_VERSION = /^-fms-compatibility-version=/

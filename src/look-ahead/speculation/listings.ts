import { dirname, resolve } from 'node:path'
import { slashed } from '../../base/paths/file-name.ts'
import { programName } from '../../base/programs/program-name.ts'
import type { findParent } from '../../base/system/parent-processes.ts'
import type { Series } from '../../contract/tool.ts'
import { environmentOf } from '../../execution/calls/call.ts'
import { withAncestors } from '../../execution/privacy/marker.ts'
import type { BuildCommand } from '../../execution/privacy/named-markers.ts'
import {
  type BuildFileAccess,
  BuildFileReader,
  type ListedCompile,
  refusePrivate,
  type Steps,
} from './build-files/build-file.ts'
import { databaseCompiles } from './build-files/database-compiles.ts'
import { MakeListing, type MakeListingInit, type SoughtCall } from './build-files/make-listing.ts'
import { isMake, makeRunOf } from './build-files/make-run.ts'
import { MakeSyntax } from './build-files/make-syntax.ts'
import { NinjaCompiles } from './build-files/ninja-compiles.ts'
import { type EarlierBuilds, earlierCompiles } from './earlier-compiles.ts'
import { Neighbours } from './neighbours.ts'
import type { AskedCompile } from './obstacles.ts'

export interface ObservedCommand extends BuildCommand {
  /** The names of its environment variables. */
  readonly variables?: readonly string[]
}

/** A call that a build has made. */
export interface SeenCall extends AskedCompile {
  readonly cwd: string
  readonly env: ReadonlyMap<string, string>
  readonly series?: Series | undefined
  /** Its launcher's process. */
  readonly pid?: number | undefined
  /** What else its guesses take from it. A call in another context is a better example for those that follow. */
  readonly context?: unknown
}

export interface Listing {
  readonly compiles: readonly ListedCompile[]
  /**
   * `goals`: the build's goals need them. `known`: they belong to the project, but this build may leave them out.
   * `neighbours`: their sources only lie beside one of the build's.
   */
  readonly basis: 'goals' | 'known' | 'neighbours'
}

export interface ListingsComponents {
  readonly buildFiles: BuildFileAccess
  /** Undefined where no past compiles are stored. */
  readonly earlierBuilds?: EarlierBuilds | undefined
  readonly findParent?: typeof findParent
}

/** A compilation database is looked for in this many directories, from the call's upwards. */
const DATABASE_LEVELS = 4
/** A single call may be the whole build, but two in one directory come from a rule. */
const CALLS_OF_A_RULE = 2

/** Finds out which other compiles a build will probably ask for, without running anything. */
export class Listings {
  readonly #components: ListingsComponents
  readonly #command: ObservedCommand
  readonly #reader: BuildFileReader
  /** What has been read, by kind and directory. */
  readonly #read = new Map<string, readonly ListedCompile[]>()
  readonly #neighbours: Neighbours
  readonly #syntax = new MakeSyntax()
  /** What the user's command needs, once that has been looked at. */
  #ofCommand: MakeListing | readonly ListedCompile[] | undefined
  /** The makes that something else has started, by directory and by their arguments if those are known. */
  readonly #makes = new Map<string, MakeListing>()
  /** The number of calls of each series, by directory and command. */
  readonly #unlisted = new Map<string, number>()

  constructor(components: ListingsComponents, command: ObservedCommand) {
    this.#components = components
    this.#command = command
    this.#neighbours = new Neighbours(components.buildFiles, command)
    this.#reader = new BuildFileReader(components.buildFiles)
  }

  /**
   * What the user's own command needs, if that is make, ninja or a program that starts them. The list grows as the
   * build reaches further sub-makes, and is the same array for as long as it does not change.
   */
  *ofCommand(call: SeenCall, sought: SoughtCall): Steps<readonly ListedCompile[]> {
    this.#ofCommand ??= yield* this.#readCommand(call)
    if (!(this.#ofCommand instanceof MakeListing)) return this.#ofCommand
    yield* this.#ofCommand.follow(sought)
    return this.#ofCommand.compiles
  }

  /** Whether `ofCommand` has listed something, and has no sub-make left to read. */
  get isCommandListed(): boolean {
    const listed = this.#ofCommand ?? []
    return listed instanceof MakeListing ? listed.isComplete && listed.compiles.length > 0 : listed.length > 0
  }

  *#readCommand({ env }: SeenCall): Steps<MakeListing | readonly ListedCompile[]> {
    const { words, cwd, variables = [] } = this.#command
    refusePrivate([...words, env.get('MAKEFLAGS')].join(' '))
    for (const word of words) this.#reader.checkScript(resolve(cwd, word))
    const [program = '', ...args] = words
    const at = args.findIndex((arg) => arg === '-C' || arg === '--build')
    const folder = resolve(cwd, at < 0 ? '' : (args[at + 1] ?? ''))
    const outer = { cwd, overrides: [], flags: [] }
    let run = isMake(program) ? makeRunOf(args, outer) : undefined
    if (run === undefined && STARTS_BUILD_TOOL.test(programName(program))) {
      const ninja = new NinjaCompiles(this.#reader, folder)
      yield* ninja.read('build.ninja')
      yield* ninja.add(targetsAmong(programName(program) === 'meson' ? args.slice(1) : args))
      if (ninja.compiles.length > 0) return ninja.compiles
      const [, targets = ''] = / (?:--target|-t)((?: [^-]\S*)+)/.exec(words.join(' ')) ?? []
      if (args[0] === '--build') run = makeRunOf(targets.split(' ').slice(1), { ...outer, cwd: folder })
    }
    // The call also has what the makefiles exported, by which they may tell that they are in a sub-make.
    const own = new Set(variables)
    const inherited = [...env].filter(([name]) => own.size === 0 || own.has(name))
    const atStart = new Map([...inherited, ['MAKELEVEL', '0'], ['PWD', slashed(cwd)]])
    return run === undefined ? [] : this.#make(env, { run, env: atStart, targets: 'goals' })
  }

  /** The compiles that belong with a call which has not been listed so far, from the most reliable source that has it. */
  *around(call: SeenCall, sought: SoughtCall): Steps<Listing | undefined> {
    const { matches } = sought
    const { cwd, env, series } = call
    if (series !== undefined) return this.#ofSeries(call, series)
    const ofParent = env.has('MAKELEVEL') ? yield* this.#ofParentMake(call, sought) : []
    if (ofParent.some(matches)) return { compiles: ofParent, basis: 'goals' }
    // The goals are not known, so only the program or library that needs the call's output is certain.
    const ofMake = env.has('MAKELEVEL') ? yield* this.#allOfMake(call, sought) : []
    for (const all of [ofMake, yield* this.#once(`ninja ${cwd}`, () => this.#allOfNinja(cwd))]) {
      const own = all.find(matches)
      const belongs = (other: ListedCompile) => other === own || (other.group ?? other) === own?.group
      if (own !== undefined) return { compiles: all.filter(belongs), basis: 'goals' }
    }
    for (const folder of [...[...withAncestors([cwd])].slice(0, DATABASE_LEVELS), this.#command.cwd]) {
      const compiles = yield* this.#once(`database ${folder}`, () => databaseCompiles(this.#reader, folder))
      if (!compiles.some(matches)) continue
      // It also has the compiles of sub-makes that have not been read, and that may keep them private.
      for (const make of [this.#ofCommand, ...this.#makes.values()])
        if (make instanceof MakeListing) yield* make.readAll()
      return { compiles, basis: 'known' }
    }
    const { earlierBuilds } = this.#components
    const id = `recipes ${cwd} ${dirname(call.source)}`
    const compiles = earlierBuilds ? yield* this.#once(id, () => earlierCompiles(earlierBuilds, call)) : []
    if (compiles.some(matches)) return { compiles, basis: 'known' }
    // Where build files list compiles, they leave the other sources out on purpose.
    const ofCommand = this.#ofCommand instanceof MakeListing ? this.#ofCommand.compiles : this.#ofCommand
    if ([ofCommand, ofParent, ofMake].some((listed) => listed?.length)) return undefined
    const neighbours = yield* this.#neighbours.around(call)
    return neighbours.length > 0 ? { compiles: neighbours, basis: 'neighbours' } : undefined
  }

  /** What the make that has started a call needs, by its real arguments. */
  *#ofParentMake({ pid, env: seenEnv }: SeenCall, sought: SoughtCall): Steps<readonly ListedCompile[]> {
    const parent = pid === undefined ? undefined : this.#components.findParent?.(pid, isMake)
    if (parent === undefined) return []
    const { words, cwd } = parent
    const env = environmentOf({ hello: parent })
    // A make may also have started `hgbuild` itself, and the user's own make has been read.
    if (env.get('HG_BUILD') !== seenEnv.get('HG_BUILD')) return []
    if (isMake(this.#command.words[0] ?? '') && !env.has('MAKELEVEL')) return []
    refusePrivate([...words, env.get('MAKEFLAGS')].join(' '))
    const run = makeRunOf(words.slice(1), { cwd, overrides: overridesIn(env), flags: [] })
    if (run === undefined) return []
    const id = JSON.stringify([cwd, words])
    // It has already changed to the directory of its `-C`.
    const init = { run: { ...run, cwd }, env: new Map([['MAKELEVEL', '0'], ...env]), targets: 'goals' } as const
    const make = this.#makes.getOrInsertComputed(id, () => this.#make(seenEnv, init))
    yield* make.follow(sought)
    return make.compiles
  }

  *#once(id: string, read: () => Steps<readonly ListedCompile[]>): Steps<readonly ListedCompile[]> {
    const compiles = this.#read.get(id) ?? (yield* read())
    this.#read.set(id, compiles)
    return compiles
  }

  #make(seenEnv: SeenCall['env'], init: MakeListingInit): MakeListing {
    // Homebrew installs a newer one as `gmake`.
    const isMake381 = process.platform === 'darwin' && !this.#command.words[0]?.endsWith('gmake')
    return new MakeListing({ reader: this.#reader, syntax: this.#syntax, seenEnv, isMake381 }, init)
  }

  *#allOfMake({ cwd, env }: SeenCall, sought: SoughtCall): Steps<readonly ListedCompile[]> {
    const run = { cwd: resolve(cwd), files: [], goals: [], overrides: overridesIn(env), flags: [] }
    const make = this.#makes.getOrInsertComputed(cwd, () => this.#make(env, { run, env, targets: 'all' }))
    yield* make.follow(sought)
    return make.compiles
  }

  *#allOfNinja(cwd: string): Steps<readonly ListedCompile[]> {
    const ninja = new NinjaCompiles(this.#reader, resolve(cwd))
    yield* ninja.read('build.ninja')
    yield* ninja.add([])
    yield* ninja.addOthers()
    return ninja.compiles
  }

  /** A single call may be all that is wanted, so a series is listed at its second call. */
  #ofSeries({ cwd, words }: SeenCall, series: Series): Listing | undefined {
    const command = words.slice(0, -1)
    const rule = JSON.stringify([cwd, command])
    const calls = (this.#unlisted.get(rule) ?? 0) + 1
    this.#unlisted.set(rule, calls)
    if (calls !== CALLS_OF_A_RULE) return undefined
    const common = { cwd: resolve(cwd), origin: series, isUncertain: true }
    const compiles = series.all().map((each) => ({ ...common, ...each, words: [...command, each.source] }))
    return { compiles, basis: 'known' }
  }
}

/** make passes its `NAME=value` arguments on after `--`, with a backslash before each blank. Without options, 3.81 omits the `--`. */
export function overridesIn(env: SeenCall['env']): readonly string[] {
  const [, variables = ''] = /(?:(?:^| )-- |^(?=[^-\s=][^\s=]*=))(.*)$/s.exec(env.get('MAKEFLAGS') ?? '') ?? []
  return (variables.match(/(?:\\.|\S)+/gs) ?? []).map((word) => word.replace(/\\(.)/gs, '$1'))
}

/** The arguments of ninja, `cmake --build` or `meson compile` that are neither options nor their values. */
function targetsAmong(args: readonly string[]): readonly string[] {
  const takesValue = /^(?:-[Cdfw]|--build|--config|--preset)$/
  return args
    .map((arg) => arg.replace(/^--target=/, ''))
    .filter((arg, at) => !/^-|^[\d.]+$/.test(arg) && !takesValue.test(args[at - 1] ?? ''))
}

const STARTS_BUILD_TOOL = /^(?:ninja|samu|cmake|meson)/

import { sep } from 'node:path'
import {
  LISTED_COMPILES_MAX,
  SUB_MAKE_BATCH_WORK,
  SUB_MAKE_WORK_PER_CALL,
  SUB_MAKES_PER_SEARCH,
  UNLISTED_CALLS_MAX,
} from '../../../base/limits/speculation-limits.ts'
import type { ListedCompile, Steps } from './build-file.ts'
import { MakeCompiles, type MakeStep, type SubMake } from './make-compiles.ts'
import type { MakeRun } from './make-run.ts'
import { type MakeComponents, Makefile } from './makefile.ts'

export interface MakeListingInit {
  readonly run: MakeRun
  readonly env: ReadonlyMap<string, string>
  /** `all` if the goals are not known. Sub-makes are then only read to find a call. */
  readonly targets: 'goals' | 'all'
}

/** A call of the build, as a listing recognizes it. */
export interface SoughtCall {
  /** Absolute, and without symlinks in its working directory. */
  readonly output: string
  matches(compile: ListedCompile): boolean
  /** Its compile, if the caller knows it from an earlier listing. */
  readonly listed?: ListedCompile | undefined
}

/** The work of starting on a makefile. */
const MAKEFILE_WORK = 20_000
/** A build may generate many included files, one after the other. */
const RESTARTS_MAX = 3
/** The most missing makefiles to check per call. */
const MISSING_MAX = 8

/**
 * The compiles of a make and its sub-makes, in order. It reads the sub-makes that lead to each call, and as many of
 * the following ones as the calls so far have paid for.
 */
export class MakeListing {
  readonly #components: MakeComponents
  readonly #init: MakeListingInit
  #steps: MakeStep[] = []
  #compiles: readonly ListedCompile[] | undefined
  /** The first step, until it has been tried. */
  #top: SubMake | undefined
  /** Sub-makes whose makefile did not exist yet. */
  readonly #unconfigured = new WeakSet<SubMake>()
  /** The runs that have been read, and the origin of the compiles of each makefile. */
  readonly #read = new Set<string>()
  readonly #origins = new Map<string, object>()
  #missing: readonly string[] = []
  #restarts = 0
  /** The index of the step that the build was last seen at. */
  #position = 0
  /** The work that may be spent on sub-makes. */
  #credit = SUB_MAKE_BATCH_WORK
  #unlistedInARow = 0

  constructor(components: MakeComponents, init: MakeListingInit) {
    this.#components = components
    this.#init = init
    this.#start()
  }

  /** Those that have been read. The array is replaced when they change. */
  get compiles(): readonly ListedCompile[] {
    this.#compiles ??= this.#steps.filter(isCompile)
    return this.#compiles
  }

  /** Whether all sub-makes that the goals need have been read. */
  get isComplete(): boolean {
    return !this.#steps.some((step) => !isCompile(step) && step.isNeeded)
  }

  /** Reads on from a call that the build has had to compile. */
  *follow(call: SoughtCall): Steps<void> {
    const { reader } = this.#components
    if (this.#restarts < RESTARTS_MAX && this.#missing.some((path) => reader.exists(path))) {
      this.#restarts += 1
      this.#start()
    }
    yield* this.#readTop()
    const known = call.listed === undefined ? -1 : this.#steps.indexOf(call.listed)
    const at = known < 0 ? yield* this.#search(call) : known
    this.#unlistedInARow = at < 0 ? this.#unlistedInARow + 1 : 0
    if (this.#unlistedInARow > UNLISTED_CALLS_MAX) return
    if (at >= 0) this.#position = at
    this.#credit += SUB_MAKE_WORK_PER_CALL
    reader.allow(SUB_MAKE_WORK_PER_CALL)
    // Each change to the listing renews the predictions, so sub-makes are read in batches.
    const isDue = this.#credit >= SUB_MAKE_BATCH_WORK || (at >= 0 && this.#isNearUnread())
    if (this.#init.targets === 'goals' && isDue) yield* this.#readWhile(() => this.#credit > 0)
  }

  /** Reads all sub-makes that the goals need, whatever it costs. */
  *readAll(): Steps<void> {
    yield* this.#readTop()
    yield* this.#readWhile(() => true)
  }

  #start(): void {
    const { run, env } = this.#init
    this.#top = { run, env: () => env, places: [run.cwd], isNeeded: true }
    this.#steps = [this.#top]
    this.#compiles = undefined
    this.#missing = []
    this.#position = 0
    this.#credit = Math.max(this.#credit, SUB_MAKE_BATCH_WORK)
    this.#read.clear()
  }

  /** The first makefile is read at any price. */
  *#readTop(): Steps<void> {
    if (this.#top === undefined) return
    const [top, credit] = [this.#top, this.#credit]
    this.#top = undefined
    yield* this.#open(top, this.#init.targets)
    this.#credit = credit
  }

  /** The index of a call's compile, or -1. */
  *#search({ output, matches }: SoughtCall): Steps<number> {
    const tried = new Set<SubMake>()
    const isSought = (step: MakeStep) => isCompile(step) && matches(step)
    let found = this.#steps.find(isSought)
    while (found === undefined) {
      const mayTry = tried.size < SUB_MAKES_PER_SEARCH && this.#unlistedInARow <= UNLISTED_CALLS_MAX
      const named = mayTry ? this.#nearest(output, tried) : undefined
      const next = named ?? (this.#credit > 0 ? this.#next() : undefined)
      if (next === undefined) return -1
      if (named !== undefined) tried.add(named)
      found = (yield* this.#open(next)).find(isSought)
    }
    return this.#steps.indexOf(found)
  }

  /** The sub-make whose command names the innermost directory of an output. */
  #nearest(output: string, tried: ReadonlySet<SubMake>): SubMake | undefined {
    let [best, longest] = [undefined as SubMake | undefined, 0]
    for (const step of this.#unread()) {
      for (const place of tried.has(step) ? [] : step.places)
        if (place.length > longest && (output + sep).startsWith(place + sep)) [best, longest] = [step, place.length]
    }
    return best
  }

  #next(): SubMake | undefined {
    return this.#unread().find((step) => step.isNeeded && !this.#unconfigured.has(step))
  }

  #isNearUnread(): boolean {
    return !this.#steps.slice(this.#position, this.#position + NEAR_STEPS).every(isCompile)
  }

  /** From the build's position onwards. Then come those that it has passed over. */
  *#unread(): Generator<SubMake> {
    const { length } = this.#steps
    for (let offset = 0; offset < length; offset += 1) {
      const step = this.#steps[(this.#position + offset) % length]
      if (step !== undefined && !isCompile(step)) yield step
    }
  }

  *#readWhile(mayRead: () => boolean): Steps<void> {
    for (let next = this.#next(); next && mayRead() && this.#steps.length < LISTED_COMPILES_MAX; next = this.#next())
      yield* this.#open(next)
  }

  /** Replaces a sub-make with its steps, and returns those. */
  *#open(subMake: SubMake, targets: MakeListingInit['targets'] = 'goals'): Steps<readonly MakeStep[]> {
    const { reader } = this.#components
    const before = reader.spent
    reader.spend(MAKEFILE_WORK + this.#steps.length)
    const steps = yield* this.#stepsOf(subMake, targets)
    this.#credit -= reader.spent - before
    if (steps === undefined) {
      this.#unconfigured.add(subMake)
      return []
    }
    const at = this.#steps.indexOf(subMake)
    this.#steps = this.#steps.slice(0, at).concat(steps, this.#steps.slice(at + 1))
    if (at < this.#position) this.#position += steps.length - 1
    if (steps.some(isCompile)) this.#compiles = undefined
    return steps
  }

  /** Undefined if there is no makefile. */
  *#stepsOf(subMake: SubMake, targets: MakeListingInit['targets']): Steps<MakeStep[] | undefined> {
    const { run: given, env, isNeeded } = subMake
    const { reader } = this.#components
    const run = { ...given, cwd: reader.files.realPath(given.cwd) }
    const source = JSON.stringify([run.cwd, run.files, run.overrides])
    const id = source + run.goals.join(' ')
    if (this.#read.has(id)) return []
    const makefile = new Makefile(this.#components, run, env())
    if (!(yield* makefile.read())) return undefined
    this.#read.add(id)
    this.#missing = [...this.#missing, ...makefile.missing].slice(0, MISSING_MAX)
    const origin = this.#origins.getOrInsertComputed(source, () => ({}))
    const make = new MakeCompiles(reader, makefile, origin)
    yield* make.addGoals()
    if (targets === 'all') yield* make.addOthers()
    return make.steps.map((step) => (isNeeded || isCompile(step) ? step : { ...step, isNeeded }))
  }
}

/** A build that is this close to an unread sub-make does not wait for a whole batch. */
const NEAR_STEPS = 32

function isCompile(step: MakeStep): step is ListedCompile {
  return 'words' in step
}

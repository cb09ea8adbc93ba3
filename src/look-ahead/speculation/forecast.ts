import { dirname, resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../base/collections/memoize.ts'
import { LISTED_COMPILES_MAX, PREDICTIONS_MAX } from '../../base/limits/speculation-limits.ts'
import { baseName, withSuffix } from '../../base/paths/file-name.ts'
import type { ListedCompile, Steps } from './build-files/build-file.ts'
import { type Listing, Listings, type ListingsComponents, type ObservedCommand, type SeenCall } from './listings.ts'
import { Obstacles } from './obstacles.ts'
import { type CompileCommandLine, predictedCall, unwrappedCall } from './predicted-call.ts'

/** A call that a build will probably make. */
export interface Prediction<Call> extends CompileCommandLine, Pick<ListedCompile, 'isInPool'> {
  /** The call that it is derived from. */
  readonly like: Call
  readonly cwd: string
  /** Its output, as `pathOf` names it. */
  readonly id: string
  /** The directory of the output that the build file names. libtool writes into a subdirectory of that. */
  readonly targetFolder: string
  /** Its position in the build. */
  readonly order: number
  readonly basis: Listing['basis']
}

interface Entry {
  readonly listed: ListedCompile
  /** As `pathOf` names it. */
  readonly source: string
  order: number
  readonly basis: Listing['basis']
}

/** A listed compile with the calls that it led to. libtool makes two. */
interface Example<Call> {
  readonly listed: ListedCompile
  readonly calls: Call[]
}

/** More kinds of rules than most builds use at a time. Each holds its calls with their input trees. */
const EXAMPLES_MAX = 32
/** More compiles than libtool has under way at once. */
const RECENT_MAX = 64
/** If more of the listed compiles have no prediction, a count of the others would mislead. */
const UNPREDICTED_SHARE_MAX = 0.1

/** Predicts the calls of one build, from the compiles that are listed for it and from the calls that it has made. */
export class Forecast<Call extends SeenCall> {
  readonly obstacles: Obstacles
  readonly #components: ListingsComponents
  readonly #listings: Listings
  /** The array is replaced when they change. */
  #entries: Entry[] = []
  #ofCommand: readonly ListedCompile[] = []
  readonly #byCompile = new WeakMap<ListedCompile, Entry>()
  /** By source, and then by directory and output: a build may compile one source thousands of times. */
  readonly #bySource = new Map<string, Map<string, Entry>>()
  /** The latest first. */
  #examples: readonly Example<Call>[] = []
  readonly #recent = lruCache<Entry, Example<Call>>(RECENT_MAX)
  readonly #realFolders = new Map<string, string>()
  /** What the present examples predict. */
  #predicted = lruCache<Entry, readonly Prediction<Call>[]>(PREDICTIONS_MAX)
  /** The calls beyond the last predictions, extrapolated from those. Undefined if too many could not be predicted. */
  #furtherCalls: number | undefined
  /** The order of the compile that the build asked for last. */
  position = 0

  constructor(components: ListingsComponents, command: ObservedCommand) {
    this.#components = components
    this.obstacles = new Obstacles(components.buildFiles)
    this.#listings = new Listings(components, command)
  }

  /** One name for a file, however the directory is spelled. */
  pathOf(cwd: string, name: string): string {
    const real = this.#realFolders.getOrInsertComputed(cwd, () => this.#components.buildFiles.realPath(cwd))
    return resolve(real, name)
  }

  /** Learns from a call of the build. Returns whether the predictions may have changed. */
  *learn(call: Call): Steps<boolean> {
    const known = this.#entries
    const [source, output] = [this.pathOf(call.cwd, call.source), this.pathOf(call.cwd, call.output)]
    const stem = stemOf(call.output)
    const matches = (listed: ListedCompile) =>
      stemOf(listed.output) === stem && this.pathOf(listed.cwd, listed.source) === source
    const find = () => {
      const matching = [...(this.#bySource.get(source)?.values() ?? [])].filter(({ listed }) => matches(listed))
      return matching.find(({ listed }) => this.pathOf(listed.cwd, listed.output) === output) ?? matching[0]
    }
    const expected = find()
    this.obstacles.note(call, expected === undefined ? [] : this.#predict(expected))
    const ofCommand = yield* this.#listings.ofCommand(call, { output, matches, listed: expected?.listed })
    if (ofCommand !== this.#ofCommand) yield* this.#replace(ofCommand)
    const around = find() === undefined ? yield* this.#listings.around(call, { output, matches }) : undefined
    if (around !== undefined) yield* this.#add(around)
    const entry = find()
    const hasChanged = this.#entries !== known
    if (entry === undefined) return hasChanged
    this.position = entry.order
    const predicted = this.#predict(entry)
    const earlier = this.#recent.get(entry)?.calls.filter(({ output }) => output !== call.output) ?? []
    const example = { listed: entry.listed, calls: [...earlier, call] }
    this.#recent.set(entry, example)
    const isPredicted = example.calls.every(({ words, context }, at) =>
      isDeepStrictEqual([words, context], [predicted[at]?.words, predicted[at]?.like.context]),
    )
    if (isPredicted) return hasChanged
    this.#examples = [example, ...this.#examples].slice(0, EXAMPLES_MAX)
    this.#predicted = lruCache(PREDICTIONS_MAX)
    return true
  }

  /** The next calls that `keep` accepts, from the build's position onwards. Then come those that it has passed over. */
  *predictions<T>(keep: (prediction: Prediction<Call>) => T | undefined): Steps<readonly T[]> {
    const kept: T[] = []
    const ahead = this.#entries.slice(this.position)
    let [tried, unpredicted] = [0, 0]
    for (const entry of [...ahead, ...this.#entries.slice(0, this.position)]) {
      if (kept.length >= PREDICTIONS_MAX) break
      const predictions = this.#predict(entry)
      tried += 1
      if (predictions.length === 0) unpredicted += 1
      kept.push(...predictions.flatMap((prediction) => keep(prediction) ?? []))
      yield
    }
    const further = Math.round((Math.max(0, ahead.length - tried) * kept.length) / Math.max(1, tried))
    this.#furtherCalls = unpredicted > UNPREDICTED_SHARE_MAX * tried ? undefined : further
    return kept
  }

  /**
   * About how many more compiles the build will ask for, given those of the last predictions that it has not asked for
   * yet. Undefined unless the build files tell.
   */
  compilesLeft(open: readonly { readonly basis: Listing['basis']; readonly isMaybe: boolean }[]): number | undefined {
    if (this.#furtherCalls === undefined || !this.#listings.isCommandListed) return undefined
    const areCertain = open.every(({ basis, isMaybe }) => basis === 'goals' && !isMaybe)
    return areCertain ? open.length + this.#furtherCalls : undefined
  }

  /** Replaces the command's compiles, which come first. A sub-make's compiles appear in the middle of them. */
  *#replace(compiles: readonly ListedCompile[]): Steps<void> {
    const [old, at] = [new Set(this.#ofCommand), this.#entries[this.position]]
    const others = this.#entries.filter(({ listed }) => !old.has(listed))
    this.#ofCommand = compiles
    this.#furtherCalls = undefined
    this.#entries = []
    this.#bySource.clear()
    yield* this.#add({ compiles, basis: 'goals' })
    for (const entry of others) this.#append(entry)
    this.position = at !== undefined && this.#entries[at.order] === at ? at.order : 0
  }

  *#add({ compiles, basis }: Listing): Steps<void> {
    this.#entries = [...this.#entries]
    for (const listed of compiles) {
      let entry = this.#byCompile.get(listed)
      if (entry === undefined) {
        entry = { listed, source: this.pathOf(listed.cwd, listed.source), order: 0, basis }
        this.#byCompile.set(listed, entry)
        yield
      }
      this.#append(entry)
    }
  }

  #append(entry: Entry): void {
    const { listed, source } = entry
    const key = `${listed.cwd}\0${listed.output}`
    if (this.#entries.length >= LISTED_COMPILES_MAX || this.#bySource.get(source)?.has(key)) return
    entry.order = this.#entries.push(entry) - 1
    this.#bySource.getOrInsertComputed(source, () => new Map()).set(key, entry)
  }

  #predict(entry: Entry): readonly Prediction<Call>[] {
    const predictions = getOrInsert(this.#predicted, entry, () => this.#derive(entry))
    return predictions.map((prediction) => ({ ...prediction, order: entry.order }))
  }

  /** Uses the example whose listed command is most like the entry's, among those that give a prediction at all. */
  #derive({ listed, order, basis }: Entry): readonly Prediction<Call>[] {
    const words = new Set(listed.words)
    const distance = ({ listed: other }: Example<Call>) =>
      listed.words.length + other.words.length - 2 * other.words.filter((word) => words.has(word)).length
    const usable = this.#examples.filter(({ listed: other }) => mayPredict(other, listed))
    const distances = new Map(usable.map((example) => [example, distance(example)]))
    const isOwn = (example: Example<Call>) => Number(example.listed.origin === listed.origin)
    usable.sort((a, b) => isOwn(b) - isOwn(a) || (distances.get(a) ?? 0) - (distances.get(b) ?? 0))
    const targetFolder = dirname(this.pathOf(listed.cwd, listed.output))
    const common = { order, basis, targetFolder, ...(listed.isInPool && { isInPool: true }) }
    const derive = (predict: typeof predictedCall, example: Example<Call>) =>
      example.calls.flatMap((like) => {
        const call = predict({ listed: example.listed, call: like }, listed)
        // The build may spell a directory with symlinks, and compilers record that spelling.
        const cwd = listed.cwd === example.listed.cwd ? like.cwd : listed.cwd
        return call === undefined ? [] : { ...call, ...common, like, cwd, id: this.pathOf(cwd, call.output) }
      })
    for (const example of usable) {
      const predictions = derive(predictedCall, example)
      if (predictions.length > 0) return predictions
    }
    for (const example of listed.isUncertain ? [] : usable) {
      // Only the first of libtool's calls prints to the build's own terminal.
      const [first] = derive(unwrappedCall, example)
      if (first !== undefined) return [first]
    }
    return []
  }
}

/** What is wrong about one makefile's commands says nothing about another's. */
function mayPredict(example: ListedCompile, listed: ListedCompile): boolean {
  return example.origin === listed.origin || !(example.isUncertain || listed.isUncertain)
}

function stemOf(path: string): string {
  return withSuffix(baseName(path), '')
}

import type { Clock } from '../../../base/clock.ts'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { type FileMark, isSameStat, type SyncFiles } from '../../../base/files/sync-files.ts'
import {
  BUILD_FILE_BYTES_MAX,
  BUILD_FILE_STEP_WORK_MAX,
  BUILD_FILE_WORK_MAX,
} from '../../../base/limits/speculation-limits.ts'

/** A compile that a build file describes. Nothing depends on it being right, except how well idle slots are used. */
export interface ListedCompile {
  /** Absolute and normalized. */
  readonly cwd: string
  /** Source and output as the command names them. */
  readonly source: string
  readonly output: string
  /** The command with its program. A word that only running something would reveal is `UNKNOWN`. */
  readonly words: readonly string[]
  /** Compiles of one origin, such as one makefile, differ from the real calls in the same way. Only its identity counts. */
  readonly origin: object
  /** Whether the options may be wrong, because a conditional of its makefile could not be decided. */
  readonly isUncertain?: boolean
  /** Whether the build tool limits how many compiles like it run at once, beyond its `-j`. */
  isInPool?: boolean
  /** The nearest target that needs several compiles, such as a program or a library. */
  group?: string
}

/** Stands for text that only running a command would reveal. No argument or file name can contain it. */
export const UNKNOWN = '\0'

/** Work that yields often, so that the node can serve launchers in between. */
export type Steps<T> = Generator<void, T>

export interface BuildFileAccess extends Pick<SyncFiles, 'stat' | 'read'> {
  /** The names in a directory; none if it cannot be read. */
  names(folder: string): readonly string[]
  /** The path without symlinks, or as given if it cannot be resolved. */
  realPath(path: string): string
}

/** Ends the reading of build files that exceed a limit, or that no guess may be based on. */
export class UnreadableBuildFile extends Error {
  readonly why: 'too-large' | 'mentions-privacy'

  constructor(why: UnreadableBuildFile['why']) {
    super(`the build files are not used: ${why}`)
    this.why = why
  }
}

/** Throws if a build may keep some of its compiles on this machine. The ways of saying which cannot all be recognized. */
export function refusePrivate(text: string): void {
  if (/HG_(?:NO_)?REMOTE|--no-remote/.test(text)) throw new UnreadableBuildFile('mentions-privacy')
}

/** Reads the files of one build description, and bounds the work that they can cause. */
export class BuildFileReader {
  readonly files: BuildFileAccess
  #bytesLeft = BUILD_FILE_BYTES_MAX
  #workMax = BUILD_FILE_WORK_MAX
  #spent = 0
  /** What will have been spent when the step under way has used up its share. */
  #ceiling = Number.POSITIVE_INFINITY
  #pausedAt = 0
  /** Sub-makes include the same files again and again. */
  readonly #texts = lruCache<string, { mark: FileMark; text: string }>(KEPT_BYTES, ({ text }) => text.length)
  /** The names of work that `ifAffordable` gave up. A recursive variable asks again for every recipe. */
  readonly #unaffordable = new Set<string>()
  readonly #words = lruCache<string, string>(KEPT_BYTES, ({ length }) => length)

  constructor(files: BuildFileAccess) {
    this.files = files
  }

  /** Undefined if there is no such regular file. */
  text(path: string): string | undefined {
    const found = this.files.stat(path)
    if (typeof found !== 'object' || found.kind !== 'file') return undefined
    const kept = this.#texts.get(path)
    if (kept !== undefined && isSameStat(kept.mark, found)) return kept.text
    this.#bytesLeft -= found.size
    if (this.#bytesLeft < 0) throw new UnreadableBuildFile('too-large')
    const bytes = this.files.read(path, found.size)
    const text = bytes && new TextDecoder().decode(bytes).replaceAll('\r\n', '\n')
    refusePrivate(text ?? '')
    if (text !== undefined && text.length <= KEPT_BYTES) this.#texts.set(path, { mark: found, text })
    return text
  }

  /** A compile as a build keeps it until its end, without the texts that it was cut from. */
  listed({ cwd, source, output, words }: Omit<ListedCompile, 'origin'>, origin: object): ListedCompile {
    const interned = (word: string) => this.#interned(word)
    return { cwd, source: interned(source), output: interned(output), words: words.map(interned), origin }
  }

  /** A copy of a word that equal words share. A part of a string would keep all of that string in memory. */
  #interned(word: string): string {
    const kept = this.#words.get(word)
    if (kept !== undefined) return kept
    const copy = structuredClone(word)
    this.#words.set(copy, copy)
    return copy
  }

  /** Throws if a path is a script that mentions a privacy setting. */
  checkScript(path: string): void {
    const found = this.exists(path) ? this.files.stat(path) : undefined
    if (typeof found === 'object' && found.size <= SCRIPT_MAX_BYTES) this.text(path)
  }

  exists(path: string): boolean {
    this.spend(STAT_WORK)
    return !path.includes(UNKNOWN) && typeof this.files.stat(path) === 'object'
  }

  /** Accounts for work, in characters of expanded text. */
  spend(work: number): void {
    this.#spent += work
    if (this.#spent > this.#ceiling || this.#spent > this.#workMax) throw new UnreadableBuildFile('too-large')
  }

  get spent(): number {
    return this.#spent
  }

  /** Raises the limit on all work. */
  allow(work: number): void {
    this.#workMax += work
  }

  /** Whether it is time to yield, which costs too much to do after every small step. */
  takesPause(): boolean {
    if (this.#spent - this.#pausedAt < PAUSE_WORK) return false
    this.#pausedAt = this.#spent
    return true
  }

  /** Runs work that cannot yield, under a limit of its own. */
  atOnce<T>(work: () => T): T {
    const outer = this.#ceiling
    this.#ceiling = Math.min(outer, this.#spent + BUILD_FILE_STEP_WORK_MAX)
    try {
      return work()
    } finally {
      this.#ceiling = outer
    }
  }

  /** Runs work that the rest can do without, on half of what its step has left. Undefined if that is not enough. */
  ifAffordable<T>(name: string, work: () => T): T | undefined {
    if (this.#unaffordable.has(name)) return undefined
    const outer = this.#ceiling
    const left = Math.min(outer, this.#workMax) - this.#spent
    this.#ceiling = this.#spent + Math.min(left, BUILD_FILE_STEP_WORK_MAX) / 2
    try {
      return work()
    } catch (error) {
      if (!(error instanceof UnreadableBuildFile) || error.why !== 'too-large') throw error
      this.#unaffordable.add(name)
      return undefined
    } finally {
      this.#ceiling = outer
    }
  }
}

/** A larger file on a command line is no script that somebody wrote. */
const SCRIPT_MAX_BYTES = 256 * 1024
/** Looking at a file takes about as long as expanding this many characters. */
const STAT_WORK = 500
/** Well under a millisecond. */
const PAUSE_WORK = 10_000
/** More than the files that the sub-makes of one project share. */
export const KEPT_BYTES = 1024 ** 2

/** Puts compiles that have no group yet into the group of `target`, if there are several. Returns those still without. */
export function grouped(compiles: readonly ListedCompile[], target: string): readonly ListedCompile[] {
  if (new Set(compiles.map(({ source }) => source)).size < 2) return compiles
  for (const compile of compiles) compile.group = target
  return []
}

const SLICE_MS = 4

/** Runs long work, such as reading build files, with pauses in which launchers are served. */
export async function inSlices<T>(clock: Clock, steps: Steps<T>, signal: AbortSignal): Promise<T> {
  for (let since = clock.now(); ;) {
    const step = steps.next()
    if (step.done) return step.value
    if (clock.now() - since < SLICE_MS) continue
    await clock.sleep(0, signal)
    since = clock.now()
  }
}

import type { Sha256Hex } from '../base/data/digest.ts'
import type { FileStat } from '../base/files/sync-files.ts'

/** A file as input trees describe it. */
export interface RealFile {
  readonly path: string
  readonly digest: Sha256Hex
  readonly bytes: number
  readonly mtimeSeconds: number
}

/** An entry of the path table. It changes in place, and `version` then grows. */
export interface NotedFile {
  /** Absolute, as a compiler would open it. */
  readonly path: string
  readonly name: string
  readonly folder: NotedFolder
  /** `blocked` means inaccessible or neither file nor directory, and stops a compiler's search. */
  readonly state: 'file' | 'folder' | 'absent' | 'blocked'
  /** Set when `state` is `file`. */
  readonly stat: FileStat | undefined
  /** If the file was read, an answer depends on this and not on `stat`. */
  readonly content: { readonly digest: Sha256Hex; readonly bytes: number } | undefined
  /** Whether any change since `content` was read would show in `stat`. */
  readonly settled: boolean
  readonly version: number
  /** Equal to the directory's `changes` if its listing lacks this name. That proof holds until the directory changes again. */
  readonly listedAt: number
  /** What input trees have for this file: `described` if `path` is a real path, and otherwise the route's `file`. */
  readonly described?: RealFile | undefined
  readonly route?: { readonly file: object } | undefined
  notedBy: number
  /** How call records describe `recordedVersion`, which is the same in hundreds of them. */
  recorded: string
  recordedVersion: number
}

/** A directory of the path table. An answer depends on where its path leads, and `pathVersion` grows when that changes. */
export interface NotedFolder {
  readonly path: string
  readonly state: FileStat | 'absent' | 'blocked'
  readonly pathVersion: number
  readonly changes: number
  notedBy: number
}

/** Failed lookups in one directory. */
export interface NotedAbsences {
  readonly folder: NotedFolder
  readonly entries: readonly NotedFile[]
  /** Whether the directory as it was last seen proves them all absent. If not, only the entries tell. */
  readonly areUnlisted: boolean
  /** The sum of the entries' versions. */
  readonly versions: number
  notedBy: number
}

/** One read of an absolute path, with its result. All but `replaceable` follow symlinks. */
export type Observation = { readonly path: string } & (
  | { readonly kind: 'type'; readonly found: FileStat['kind'] | 'absent' | 'blocked' }
  /** Any change counts. For a directory, that includes its entries, so take it before listing them. */
  | { readonly kind: 'stat'; readonly stat: FileStat }
  | { readonly kind: 'real-path'; readonly real: string }
  /** There is nothing, or a regular file without another name. A launcher leaves an empty one to the node. */
  | { readonly kind: 'replaceable' }
  /** Every entry of this directory that matches the shell pattern `pattern` also matches `except`. */
  | { readonly kind: 'no-name'; readonly pattern: string; readonly except: string }
  /** A search of the call's PATH for this file's name finds nothing before it. */
  | { readonly kind: 'first-in-path' }
)

/** What a plan has looked up in the path table. */
export type NotedPaths = Pick<Dependencies, 'files' | 'folders' | 'absences' | 'readsTimes'>
/** That, and all else that a launcher checks among a record's paths. */
export type NotedReads = NotedPaths & Pick<Dependencies, 'observations' | 'programs' | 'answers'>

let current: Dependencies | undefined
let count = 0

/** Where to note a read. Undefined unless a call is being planned. */
export function noting(): Dependencies | undefined {
  return current
}

/** Runs `work` without notes, because nothing that it reads can make a stored result wrong. */
export function unnoted<T>(work: () => T): T {
  const before = current
  current = undefined
  try {
    return work()
  } finally {
    current = before
  }
}

/** Like `unnoted`, for work that waits. The plan must do nothing else meanwhile. */
export async function waitUnnoted<T>(work: () => Promise<T>): Promise<T> {
  const result = unnoted(work)
  await current?.pause(Promise.allSettled([result]).then(() => undefined))
  return result
}

/**
 * All that the plan of one call has read. While that is unchanged, planning the call again gives the same answer.
 *
 * Reads are noted only as long as the plan has the thread to itself. A plan that waits, for a program or for another call,
 * may get an answer whose reads it has not seen, and so its dependencies are incomplete. Planned again, it finds that
 * answer in a cache. Every cache must therefore read again, at each use, all that its entry depends on.
 */
export class Dependencies {
  readonly files: NotedFile[] = []
  readonly folders: NotedFolder[] = []
  readonly absences: NotedAbsences[] = []
  readonly observations: Observation[] = []
  /** The results of the `real-path` observations. Each takes a system call for every part of its path. */
  readonly realPaths = new Map<string, string>()
  /** By a program's name, all the paths at which the call's PATH has it, in order. */
  readonly programs = new Map<string, readonly string[]>()
  /** The variables whose values count. */
  readonly variables = new Set<string>()
  /** The variables that only describe the terminal. They count if the terminal does. */
  readonly terminalVariables = new Set<string>()
  /** Each pattern by which variables were selected, with the names that matched. */
  readonly matchedNames = new Set<string>()
  /** The slots of `NodeState` that count, with their values. */
  readonly states = new Map<number, number>()
  /** The digests of the drivers' answers that the node has to confirm in each build. */
  readonly answers = new Set<string>()
  /** The keys under which the local store had a result, each with whether a storage may learn of that. */
  readonly results = new Map<string, boolean>()
  /** Whether it rests on something that the node finds out once after each start, such as the processor's features. */
  endsWithNode = false
  /** Whether the modification times of all `files` count. */
  readsTimes = false
  /** The queries for which the environment as a whole was found to have no effect, and the values that this covered. */
  readonly harmlessEnvironment = { queries: [] as string[], variables: new Set<string>() }
  /** What else the answer depends on, which nobody could check again. Another plan would meet it too. */
  obstacle: string | undefined
  readonly #id = ++count
  #versions = 0
  #wasInterrupted = false
  /** The lengths of the lists when the plan turned to its source. */
  #beforeSource: Readonly<Record<'files' | 'folders' | 'absences' | 'observations', number>> | undefined

  /** Notes the reads of `plan`. It may wait only by `pause`. */
  async during<T>(plan: () => Promise<T>): Promise<T> {
    this.#resume()
    try {
      return await plan()
    } finally {
      this.#leave()
    }
  }

  /** Lets other calls have the thread, while the plan waits for nothing but its own turn. */
  async pause(turn: Promise<void> | undefined): Promise<void> {
    if (current !== this) return turn
    this.#leave()
    await turn
    this.#resume()
  }

  /** Ends the notes, because the plan uses an answer whose reads it has not seen. */
  interrupt(): void {
    this.#leave('interrupted')
  }

  get wasInterrupted(): boolean {
    return this.#wasInterrupted
  }

  /** Whether all reads were noted, and the table still holds what they found. */
  get areComplete(): boolean {
    let versions = 0
    for (const { version } of this.files) versions += version
    for (const { pathVersion } of this.folders) versions += pathVersion
    for (const each of this.absences) versions += each.versions
    return !this.#wasInterrupted && versions === this.#versions
  }

  addFile(file: NotedFile): void {
    if (file.notedBy === this.#id) return
    file.notedBy = this.#id
    this.files.push(file)
    this.#versions += file.version
  }

  addFolder(folder: NotedFolder): void {
    if (folder.notedBy === this.#id) return
    folder.notedBy = this.#id
    this.folders.push(folder)
    this.#versions += folder.pathVersion
  }

  addAbsences(absences: NotedAbsences): void {
    if (absences.notedBy === this.#id) return
    absences.notedBy = this.#id
    this.absences.push(absences)
    this.#versions += absences.versions
  }

  add(observation: Observation): void {
    this.observations.push(observation)
    if (observation.kind === 'real-path') this.realPaths.set(observation.path, observation.real)
  }

  /**
   * Call this when the plan knows its compiler and its search path. What it has read until then stands for all calls of its
   * option set, so that may depend on the call's own source and outputs only in whether they are ordinary files.
   */
  beginSource(): void {
    const { files, folders, absences, observations } = this
    this.#beforeSource ??= {
      files: files.length,
      folders: folders.length,
      absences: absences.length,
      observations: observations.length,
    }
  }

  /** The reads that hold for the whole option set. */
  beforeSource(isKept: (observation: Observation) => boolean): NotedReads {
    const { programs, answers, readsTimes } = this
    const before = this.#beforeSource
    return {
      files: this.files.slice(0, before?.files),
      folders: this.folders.slice(0, before?.folders),
      absences: this.absences.slice(0, before?.absences),
      observations: this.observations.slice(0, before?.observations).filter(isKept),
      ...{ programs, answers, readsTimes },
    }
  }

  /** Whether the plan has come to its source, and has since read nothing new outside the path table, apart from these paths. */
  hasObservedForSourceOnly(paths: readonly string[]): boolean {
    const count = this.#beforeSource?.observations
    if (count === undefined) return false
    const isRepeated = ({ kind, path }: Observation) =>
      this.observations.findIndex((each) => each.kind === kind && each.path === path) < count
    return this.observations.slice(count).every((each) => paths.includes(each.path) || isRepeated(each))
  }

  addObstacle(what: string): void {
    this.obstacle ??= what
  }

  #resume(): void {
    if (this.#wasInterrupted) return
    current = this
    // A tick that a microtask asks for runs only when no microtask is left.
    queueMicrotask(() => process.nextTick(() => current === this && this.#leave('interrupted')))
  }

  #leave(how?: 'interrupted'): void {
    this.#wasInterrupted ||= how !== undefined || current !== this
    if (current === this) current = undefined
  }
}

/** Makes the current answer invalid when the node stops. */
export function noteUntilRestart(): void {
  if (current !== undefined) current.endsWithNode = true
}

import { basename, dirname, join } from 'node:path'
import type { InputTree, TreeFile } from '../../action/input-tree.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../base/collections/memoize.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { NOT_SHARED, type Sharing } from '../../cache/sharing.ts'
import type { Action } from '../../contract/action.ts'
import type { Call } from '../calls/call.ts'
import type { FilesRead } from '../calls/job-log.ts'
import { foldersIn, type NamedPathsOf } from '../calls/named-paths.ts'
import { CallInputs, type RecordedInputs, type RepeatedInputs, resolvedPath } from './call-inputs.ts'
import type { BuildDestinations, Destinations } from './destinations.ts'
import { wordsIn } from './file-parts.ts'
import type { InputFolders } from './input-folders.ts'
import { MARKED_BUILD, type MarkerFiles, MarkerSearch, projectRoot, withAncestors } from './marker.ts'
import type { NamedDestinations } from './named-destinations.ts'
import type { BuildCommand, namedMarkers } from './named-markers.ts'
import type { OutputRecords, RunningOutputs } from './output-records.ts'
import type { RecordFailure } from './record-failure.ts'
import type { ResultFolders } from './result-folders.ts'
import { fileFinder } from './scanned-files.ts'
import type { UnobservedSteps } from './unobserved-steps.ts'

/** Why nothing about a call may leave this machine: `--no-remote`, a marker, an input, the node's key, state or disk. */
export type PrivateReason =
  'remote-off' | 'local-only' | 'private-input' | 'other-mesh' | 'node-unsafe' | 'records-unavailable'

export interface PrivacyComponents {
  readonly files: MarkerFiles
  readonly namedPaths: NamedPathsOf
  readonly destinations: BuildDestinations
  readonly resultFolders: Pick<ResultFolders, 'note' | 'isAvailable' | 'check'>
  readonly outputs: Pick<OutputRecords, 'begin' | 'addFinished' | 'find' | 'has' | 'isAvailable' | 'check'>
  readonly unobserved?: Pick<UnobservedSteps, 'begin' | 'buildEnded' | 'covers'>
  /** Whether the node may be connected to machines that the user has shut out. */
  readonly isNodeUnsafe?: () => boolean
  /** The command of a build that began under an earlier node. */
  readonly commandOfBuild?: (build: string) => BuildCommand | undefined
  readonly readsSecret?: (call: Call, inputs: () => readonly string[]) => boolean
  readonly namedMarkers?: ReturnType<typeof namedMarkers>
}

/** A build whose end is never reported is dropped after this many others. */
const BUILDS_MAX = 256
/** Line markers name these, but they are no files. */
const PSEUDO_FILES: ReadonlySet<string> = new Set(['<built-in>', '<command line>', '<command-line>'])

/** The parts of an action that tell which files it reads. */
interface ActionSources extends Pick<Action, 'inputs' | 'origins'> {
  readonly command: Pick<Action['command'], 'args'>
}

export interface JobSources {
  readonly call: Call
  readonly action?: ActionSources | undefined
  readonly batch?: RepeatedBatch
}

/** What was found for earlier hits, after the launchers of all of them had reported. */
export class RepeatedBatch {
  readonly unmarked = new Set<string>()
  isNodeSafe = false
  readonly realFolders = new Map<string, string>()
}

interface RepeatedOutput {
  readonly name: string
  readonly bytes: number
  digest(): string | undefined
}

/** What `hgbuild` says about a build. */
interface BuildFacts {
  readonly cwd: string
  readonly words?: readonly string[]
  readonly named: NamedDestinations | undefined
}

interface Build {
  readonly command: BuildCommand | undefined
  /** The directory in which it has started, and its real path. */
  readonly folders: readonly string[]
  /** A marked directory that it names. */
  marked?: string | undefined
}

type Files = Pick<InputTree, 'files' | 'links'>

/**
 * Decides where a job may go. What is made from private input is private: a call has the input directories of every output that it
 * reads, and passes it on to its own outputs and results. Only the places where a marker could be are remembered, never the
 * answer, so a new marker holds from the next question on.
 */
export class Privacy {
  readonly #components: PrivacyComponents
  /** A call is known by its `times`, which all copies of it share. */
  readonly #inputsOfCalls = new WeakMap<Call['times'], CallInputs>()
  readonly #outputsOfCalls = new WeakMap<Call['times'], RunningOutputs>()
  readonly #builds = lruCache<string, Build>(BUILDS_MAX)
  /** The directories of each running build with `--no-remote`. */
  readonly #privateBuilds = lruCache<string, readonly string[]>(BUILDS_MAX)
  #markers: MarkerSearch
  #hasMarkedBitcode = false

  constructor(components: PrivacyComponents) {
    this.#components = components
    this.#markers = new MarkerSearch(components.files)
  }

  /** Until the build ends, every call in `keptLocal` is private: a script may clear the variable that says so. */
  buildBegins(build: string, keptLocal: readonly string[], facts?: BuildFacts): void {
    this.#markers = new MarkerSearch(this.#components.files)
    if (facts?.cwd) this.#builds.set(build, this.#buildOf({ cwd: facts.cwd, words: facts.words ?? [] }))
    // An argument such as `--prefix=/usr` names the root, which would take in every other build.
    const folders = keptLocal.map(this.#components.files.realPath).filter((folder) => dirname(folder) !== folder)
    if (folders.length > 0) this.#privateBuilds.set(build, folders)
    if (facts?.named === undefined) return
    this.#components.destinations.buildBegins(build, facts.cwd, facts.named)
    if (keptLocal.length === 0 && !this.marksFolders([facts.cwd]))
      this.#components.destinations.storageOf(facts.named)?.prepare()
  }

  buildEnded(build: string): void {
    this.#privateBuilds.delete(build)
    this.#components.destinations.buildEnded(build)
    this.#components.unobserved?.buildEnded(build)
  }

  /** Notes that a step of a build may write files unobserved, from this time on. */
  stepBegins(build: string, fromMs: number): void {
    this.#components.unobserved?.begin(build, fromMs)
  }

  /** Whether such a step may have written the file that has this size and these times. */
  isFromUnobservedStep(path: string, bytes: number, timesMs: readonly number[]): boolean {
    const { unobserved, outputs } = this.#components
    return timesMs.some((time) => unobserved?.covers(time) ?? true) && !outputs.has(path, bytes)
  }

  /** Whether a marked project has used ThinLTO. Its headers may then be in any bitcode, which does not name them. */
  get hasMarkedBitcode(): boolean {
    return this.#hasMarkedBitcode
  }

  /**
   * Passes a call's input directories on to the files that it may write. The returned function ends that, and tells whether they are private.
   * It takes the files that the call's launcher still holds back, by name.
   */
  trackOutputs(call: Call, names: readonly string[]): (held?: ReadonlyMap<string, Uint8Array>) => boolean {
    const realFolders = new Map<string, string>()
    const pathOf = (name: string) => this.#outputPath(call, name, realFolders)
    const outputs = this.#components.outputs.begin(this.#inputsOf(call).inputFolders(), names.map(pathOf))
    this.#outputsOfCalls.set(call.times, outputs)
    return (held) => outputs.end(held && new Map(Array.from(held, ([name, contents]) => [pathOf(name), contents])))
  }

  /** Makes a call count as made from all that another one has read so far. One of them is a part of the other. */
  inherit(call: Call, from: Call): void {
    this.ofJob({ call: from }) // Completes its input directories.
    this.#inputsOf(call).inputFolders().inherit(this.#inputsOf(from).inputFolders())
  }

  /** Makes a call private, with all that is made from its outputs. */
  keepPrivate(call: Call): void {
    this.#inputsOf(call).inputFolders().isPrivate = true
    this.ofJob({ call }) // Records that of its outputs.
  }

  /** Call this with the contents of a private job's outputs, before its launcher ends. */
  noteOutputs(call: Call, outputs: ReadonlyMap<string, Uint8Array>): void {
    for (const [name, contents] of outputs)
      this.#outputsOfCalls.get(call.times)?.wrote(this.#outputPath(call, name), contents)
  }

  /** What a call's record keeps for `noteRepeated`. Undefined if that would not tell all. */
  inputsOf(job: JobSources & { readonly action: ActionSources }): RecordedInputs | undefined {
    const { compiler, args } = job.call.hello
    const inputFolders = this.#inputFoldersOf(job)
    if (inputFolders.isPrivate || inputFolders.deferred.size > 0) return undefined
    const expanded = this.#components.namedPaths(compiler, args).responseFiles.length > 0 && {
      args: job.action.command.args,
    }
    return { folders: inputFolders.innermostFolders(), files: this.#inputsOf(job.call).files, ...expanded }
  }

  /** Like `destinationsOf` and `trackOutputs`, for a hit that a launcher has served by itself. */
  noteRepeated(
    call: Call,
    recorded: RepeatedInputs,
    outputs: readonly RepeatedOutput[],
    batch: RepeatedBatch,
  ): Destinations | PrivateReason {
    const inputs = this.#inputsOf(call)
    const { args = call.hello.args } = recorded
    inputs.restore([call.hello.args, args], recorded)
    const allowed = this.destinationsOf({ call, action: { command: { args }, inputs: undefined }, batch })
    const isPrivate = typeof allowed === 'string'
    const inputFolders = inputs.inputFolders()
    batch.isNodeSafe ||= !isPrivate
    this.#components.outputs.addFinished(
      inputFolders,
      outputs.map(({ name, bytes, digest }) => ({
        path: this.#outputPath(call, name, batch.realFolders),
        bytes,
        digest: isPrivate ? (digest() ?? '') : undefined,
      })),
    )
    return allowed
  }

  #outputPath({ hello }: Call, name: string, realFolders = new Map<string, string>()): string {
    const path = inFolder(hello.cwd, name)
    return join(realFolders.getOrInsertComputed(dirname(path), this.#components.files.realPath), basename(path))
  }

  /** Where a job may go, or why it is private. Inputs that an earlier question about its call has named still count. */
  destinationsOf(job: JobSources): Destinations | PrivateReason {
    const allowed = this.#whyPrivate(job) ?? this.#components.destinations.ofCall(job.call)
    if (allowed === 'node-unsafe') return allowed
    if (typeof allowed !== 'string') {
      const isComplete = this.#inputsOf(job.call).inputFolders().deferred.size === 0
      return isComplete && this.#areRecordsAvailable() ? allowed : 'records-unavailable'
    }
    if (allowed !== 'local-only') this.#inputsOf(job.call).inputFolders().isPrivate = true
    this.#outputsOfCalls.get(job.call.times)?.provedPrivate()
    return allowed
  }

  /** Why a job is private, if it is. */
  ofJob(job: JobSources): PrivateReason | undefined {
    const allowed = this.destinationsOf(job)
    return typeof allowed === 'string' ? allowed : undefined
  }

  /** Like `ofJob`, but relies on nothing that the job's scan has seen. */
  beforeSending(job: JobSources): PrivateReason | undefined {
    this.#inputFoldersOf(job)
    return this.ofJob({ call: job.call })
  }

  /** The variables that give a call the same destinations when it is repeated. Undefined if it must not be compiled ahead. */
  destinationVariables(call: Call): readonly string[] | undefined {
    const allowed = this.#components.destinations.ofCall(call)
    return typeof allowed === 'string' || allowed.peer !== undefined ? undefined : allowed.variables
  }

  /** The caches that a call's build uses. This does not look at what the call reads. */
  sharingOf(call: Call): Sharing {
    const allowed = this.#components.destinations.ofCall(call)
    return typeof allowed === 'string' ? NOT_SHARED : allowed
  }

  /** Gives the results under these keys a job's input directories, which are checked again whenever a result is about to leave. */
  noteResults(keys: readonly string[], job: JobSources): void {
    const folders = this.#inputFoldersOf(job).innermostFolders()
    for (const key of keys) this.#components.resultFolders.note(key, folders)
  }

  #whyPrivate(job: JobSources): PrivateReason | undefined {
    const { options, hello } = job.call
    const { inputs, command = hello } = job.action ?? {}
    const named = ({ args }: typeof command) => this.#components.namedPaths(hello.compiler, args)
    const namedFolders = () => [hello, command].flatMap((each) => foldersIn(hello.cwd, named(each)))
    if (!options.remote || this.#isInPrivateBuild(namedFolders)) return 'remote-off'
    const inputFolders = this.#inputFoldersOf(job)
    const unmarked = job.batch?.unmarked
    const folders = unmarked ? withAncestors(inputFolders.innermostFolders(), unmarked) : inputFolders.folders
    if (this.#markers.findsIn(folders, inputs?.kind === 'tree' ? inputs.lacked : undefined)) {
      if (named(command).hidesOrigins) this.#hasMarkedBitcode = true
      return 'local-only'
    }
    if (unmarked) for (const folder of folders) unmarked.add(folder)
    if (inputFolders.isPrivate) return 'private-input'
    return !job.batch?.isNodeSafe && this.#components.isNodeUnsafe?.() ? 'node-unsafe' : undefined
  }

  #areRecordsAvailable(): boolean {
    return this.#components.outputs.isAvailable && this.#components.resultFolders.isAvailable
  }

  /** Tries the records without which nothing may leave, and lists those that fail. */
  checkRecords(): readonly RecordFailure[] {
    return [this.#components.outputs, this.#components.resultFolders].flatMap((record) => record.check() ?? [])
  }

  #inputFoldersOf({ call, action }: JobSources): InputFolders {
    const known = this.#inputsOf(call)
    const { inputs, command, origins = [] } = action ?? {}
    // The action's arguments include those from response files.
    for (const { args } of [call.hello, command ?? call.hello])
      known.addCommand(call.hello.compiler, args, inputs?.kind === 'tree' ? inputs.tree : undefined)
    if (inputs?.kind === 'project') known.addFiles(inputs.files.map(({ path }) => path))
    known.addFiles(origins)
    const read = () => [...known.namedFiles, ...(inputs?.kind === 'tree' ? inputs.tree.files.map(resolvedPath) : [])]
    if (this.#components.readsSecret?.(call, read)) known.inputFolders().isPrivate = true
    return known.inputFolders()
  }

  #inputsOf(call: Call): CallInputs {
    const { times, hello, options, env } = call
    const known = this.#inputsOfCalls.get(times)
    if (known !== undefined) return known
    const inputs = new CallInputs(this.#components, hello.cwd)
    const { commandOfBuild, namedMarkers } = this.#components
    const recall = (id: string) => this.#buildOf(commandOfBuild?.(id))
    const build = options.build ? getOrInsert(this.#builds, options.build, recall) : this.#buildOf(undefined)
    build.marked ??= namedMarkers?.(call, build.command)
    inputs.inputFolders().addFolders([...build.folders, ...this.#withRealPath(env.get(MARKED_BUILD))])
    if (build.marked !== undefined) inputs.inputFolders().addFolders([build.marked])
    this.#inputsOfCalls.set(times, inputs)
    return inputs
  }

  #buildOf(command: BuildCommand | undefined): Build {
    return { command, folders: this.#withRealPath(command?.cwd) }
  }

  #withRealPath(folder: string | undefined): readonly string[] {
    return folder ? [folder, this.#components.files.realPath(folder)] : []
  }

  /** Whether the node may send work of its own accord for the project in this absolute directory. */
  allowsSendingFrom(folder: string): boolean {
    if (this.#components.isNodeUnsafe?.() || !this.#areRecordsAvailable()) return false
    return !this.#isInPrivateBuild(() => [folder]) && !this.marksFolders([folder])
  }

  /** Why a call is private, now that it has turned out to read these files. Those of `checked` are known already. */
  ofFilesRead(call: Call, names: readonly string[], checked?: Files): PrivateReason | undefined {
    const find = checked && fileFinder(checked, { cwd: call.hello.cwd, realPath: this.#components.files.realPath })
    const unknown = names.filter((name) => !PSEUDO_FILES.has(name) && find?.(name) === undefined)
    if (checked !== undefined && unknown.length === 0) return undefined // `beforeSending` looks for new markers.
    this.#inputsOf(call).addFiles(unknown)
    return this.ofJob({ call })
  }

  /** What a call that has ended has read. `listed` are the files of its key, if that covers all of them. */
  filesRead(job: JobSources, listed: readonly TreeFile[] | undefined): FilesRead {
    const { files, namedPaths } = this.#components
    const { compiler, args, cwd } = job.call.hello
    this.#inputFoldersOf(job)
    const { namedFiles } = this.#inputsOf(job.call)
    const digests = new Map(namedFiles.map((path) => [path, '']))
    for (const file of listed ?? []) digests.set(resolvedPath(file), file.digest)
    if (listed !== undefined || this.ofJob(job) === undefined) return { digests, directories: [] }
    const inFiles = namedPaths(compiler, args).responseFiles.flatMap((name) => wordsIn(inFolder(cwd, name)))
    const named = foldersIn(cwd, namedPaths(compiler, [...args, ...inFiles])).map(files.realPath)
    // An `#include` may leave those with `..`.
    const projects = [...new Set([cwd, ...namedFiles.map(dirname)])].map((folder) => this.projectOf(folder))
    const directories = [...new Set([...named, ...projects])].filter((folder) => dirname(folder) !== folder)
    return { digests, directories }
  }

  /** Whether one of these files is private, or may be. For work that belongs to no call. */
  marksFiles(cwd: string, names: readonly string[]): boolean {
    const inputs = new CallInputs(this.#components, cwd)
    inputs.addFiles(names)
    const { folders, isPrivate, deferred } = inputs.inputFolders()
    return isPrivate || deferred.size > 0 || this.#markers.findsIn(folders)
  }

  /** Whether one of these absolute directories, or what it links to, belongs to a marked project. */
  marksFolders(folders: readonly string[]): boolean {
    const around = withAncestors(folders.flatMap((folder) => this.#withRealPath(folder)))
    return this.#markers.findsIn(around)
  }

  /** The directory that stands for the whole project of an absolute directory. */
  projectOf(folder: string): string {
    return projectRoot(this.#components.files, folder)
  }

  #isInPrivateBuild(folders: () => readonly string[]): boolean {
    const keptLocal = [...this.#privateBuilds.values()].flat()
    if (keptLocal.length === 0) return false
    const around = withAncestors(folders())
    return keptLocal.some((folder) => around.has(folder))
  }
}

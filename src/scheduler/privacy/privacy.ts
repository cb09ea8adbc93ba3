import { dirname, resolve, sep } from 'node:path'
import { AgingMap } from '../../base/aging-map.ts'
import { isAmongDrives } from '../../base/windows-path.ts'
import { inFolder } from '../../compiler/calls/file-name.ts'
import type { InputTree } from '../../compiler/trees/input-tree.ts'
import type { Call } from '../calls/call.ts'
import type { RemoteRequest, Shipment, TreeShipment } from '../remote/shipment.ts'
import type { BuildDestinations, Destinations } from './destinations.ts'
import { MARKER_NAMES, type MarkerFiles, misspeltMarkers, projectRoot, withAncestors } from './marker.ts'
import type { NamedDestinations } from './named-destinations.ts'
import { namedFolders } from './named-paths.ts'
import type { ResultFolders } from './result-folders.ts'
import { fileFinder } from './scanned-files.ts'

/** Why nothing about a call may leave this machine: `--no-remote`, a project's marker, the node's state, or its key. */
export type PrivateReason = 'remote-off' | 'local-only' | 'node-unsafe' | 'other-mesh'

export interface PrivacyComponents {
  readonly files: MarkerFiles
  readonly destinations: BuildDestinations
  readonly resultFolders: Pick<ResultFolders, 'note'>
  /** Whether the node may be connected to machines that the user has shut out. */
  readonly isNodeUnsafe?: () => boolean
}

/** More directories than the command lines of one build name. */
const LISTED_FOLDERS_MAX = 4_096
/** A job asks about its input tree several times, so this is about the number of running jobs. */
const TREES_MAX = 64
/** A build whose end is never reported is dropped after this many others. */
const PRIVATE_BUILDS_MAX = 256

/** The parts of an action that tell which files it reads. */
interface ActionSources {
  readonly command: Pick<RemoteRequest, 'args'>
  readonly inputs: Shipment | undefined
  readonly origins?: readonly string[] | undefined
}

export interface JobSources {
  readonly call: Call
  readonly action?: ActionSources | undefined
}

/** What `hgbuild` says about a build. Older versions name no destinations. */
interface BuildFacts {
  readonly cwd: string
  readonly named: NamedDestinations | undefined
}

type Files = Pick<InputTree, 'files' | 'links'>

/**
 * Decides where a job may go. Only the places where a marker could be are cached, never the answer, so a new
 * marker holds from the next call on. A directory that the call's own scan has just checked is not searched again.
 * Finding a misspelt marker takes a listing, so it is searched once per build, in the directories that calls name.
 */
export class Privacy {
  readonly #files: MarkerFiles
  readonly #destinations: BuildDestinations
  readonly #resultFolders: PrivacyComponents['resultFolders']
  readonly #foldersOfTrees = new AgingMap<Files['files'], ReadonlySet<string>>(TREES_MAX)
  readonly #isNodeUnsafe: () => boolean
  /** The directories of each running build with `--no-remote`. */
  readonly #privateBuilds = new AgingMap<string, readonly string[]>(PRIVATE_BUILDS_MAX)
  #hasMisspelt = new AgingMap<string, boolean>(LISTED_FOLDERS_MAX)
  #hasMarkedBitcode = false

  constructor({ files, destinations, resultFolders, isNodeUnsafe = () => false }: PrivacyComponents) {
    this.#files = files
    this.#destinations = destinations
    this.#resultFolders = resultFolders
    this.#isNodeUnsafe = isNodeUnsafe
  }

  /** Until the build ends, every call in `keptLocal` is private: a script may clear the variable that says so. */
  buildBegins(build: string, keptLocal: readonly string[], facts?: BuildFacts): void {
    this.#hasMisspelt = new AgingMap(LISTED_FOLDERS_MAX)
    // An argument such as `--prefix=/usr` names the root, which would take in every other build.
    const folders = keptLocal.map(this.#files.realPath).filter((folder) => dirname(folder) !== folder)
    if (folders.length > 0) this.#privateBuilds.set(build, folders)
    if (facts?.named === undefined) return
    this.#destinations.buildBegins(build, facts.cwd, facts.named)
    if (keptLocal.length === 0 && !this.marksFolders([facts.cwd])) this.#destinations.storageOf(facts.named)?.prepare()
  }

  buildEnded(build: string): void {
    this.#privateBuilds.delete(build)
    this.#destinations.buildEnded(build)
  }

  /** Whether a marked project has used ThinLTO. Its headers may then be in any bitcode, which does not name them. */
  get hasMarkedBitcode(): boolean {
    return this.#hasMarkedBitcode
  }

  /** Where a job may go, or why it is private. */
  destinationsOf(job: JobSources): Destinations | PrivateReason {
    return this.#whyPrivate(job) ?? this.#destinations.ofCall(job.call)
  }

  /** Why a job is private, if it is. */
  ofJob(job: JobSources): PrivateReason | undefined {
    const allowed = this.destinationsOf(job)
    return typeof allowed === 'string' ? allowed : undefined
  }

  /** The variables that a call's recipe needs to keep its destinations. Undefined if it must not be compiled ahead. */
  recipeVariables(call: Call): readonly string[] | undefined {
    const allowed = this.#destinations.ofCall(call)
    return typeof allowed === 'string' || allowed.peer !== undefined ? undefined : allowed.variables
  }

  /** Records the directories that a job runs in and reads from, for the results under these keys. */
  noteResults(keys: readonly string[], { call: { hello }, action }: JobSources): void {
    const { inputs, origins = [] } = action ?? {}
    const folders = new Set([
      hello.cwd,
      ...(inputs?.kind === 'tree' ? this.#foldersOf(inputs.tree) : []),
      ...origins.map((name) => dirname(resolve(hello.cwd, nativePath(name)))),
    ])
    const parents = new Set([...folders].map((folder) => dirname(folder)))
    const innermost = [...folders].filter((folder) => folder === hello.cwd || !parents.has(folder)).sort()
    for (const key of keys) this.#resultFolders.note(key, innermost)
  }

  /** A call is private if it runs in a marked project, names a path in one, or reads a file of one. */
  #whyPrivate({ call, action }: JobSources): PrivateReason | undefined {
    if (!call.options.remote) return 'remote-off'
    const { cwd, args } = call.hello
    const { inputs, command, origins } = action ?? {}
    // The action's arguments include those from response files.
    const named = namedFolders(cwd, command === undefined ? args : [...args, ...command.args])
    const sent = inputs?.kind === 'project' ? inputs.files.map(({ path }) => path) : []
    const around = withAncestors(named)
    if (this.#isInPrivateBuild(around)) return 'remote-off'
    // Only a tree has its symlinks resolved already.
    const isMarked =
      inputs?.kind === 'tree'
        ? this.#marksTreeOrFolders(inputs, around) || this.#hasMisspeltMarker(around)
        : this.marksFolders(named) || this.marksFiles(cwd, sent)
    if (isMarked && (command?.args ?? args).includes('-flto=thin')) this.#hasMarkedBitcode = true
    if (isMarked || (origins !== undefined && this.marksFiles(cwd, origins))) return 'local-only'
    return this.#isNodeUnsafe() ? 'node-unsafe' : undefined
  }

  /** Whether the node may send work of its own accord for the project in this absolute directory. */
  allowsSendingFrom(folder: string): boolean {
    return !this.#isNodeUnsafe() && !this.#isInPrivateBuild(withAncestors([folder])) && !this.marksFolders([folder])
  }

  /** Whether one of these files, or what it links to, belongs to a marked project. Those of `checked` do not. */
  marksFiles(cwd: string, names: readonly string[], checked?: Files): boolean {
    const find = checked && fileFinder(checked, { cwd, realPath: this.#files.realPath })
    const paths = names.filter((name) => find?.(name) === undefined).map((name) => inFolder(cwd, nativePath(name)))
    const folders = paths.flatMap((path) => [dirname(resolve(path)), dirname(this.#files.realPath(path))])
    return this.#hasMarker(withAncestors(folders))
  }

  /** Whether one of these absolute directories, or what it links to, belongs to a marked project. */
  marksFolders(folders: readonly string[]): boolean {
    const around = withAncestors(folders.flatMap((folder) => [folder, this.#files.realPath(folder)]))
    return this.#hasMarker(around) || this.#hasMisspeltMarker(around)
  }

  /** The directory that stands for the whole project of an absolute directory. */
  projectOf(folder: string): string {
    return projectRoot(this.#files, folder)
  }

  #marksTreeOrFolders({ tree, lacked }: TreeShipment, named: ReadonlySet<string>): boolean {
    const ofTree = this.#foldersOf(tree)
    const all = [...ofTree, ...[...named].filter((folder) => !ofTree.has(folder))]
    return this.#hasMarker(all, lacked)
  }

  #isInPrivateBuild(folders: ReadonlySet<string>): boolean {
    return [...this.#privateBuilds.values()].some((keptLocal) => keptLocal.some((folder) => folders.has(folder)))
  }

  #hasMisspeltMarker(folders: ReadonlySet<string>): boolean {
    return [...folders].some((folder) => {
      if (this.#hasMisspelt.get(folder) === false) return false
      const isFound = misspeltMarkers(this.#files, folder).length > 0
      this.#hasMisspelt.set(folder, isFound)
      return isFound
    })
  }

  #foldersOf({ files, links }: Files): ReadonlySet<string> {
    const known = this.#foldersOfTrees.get(files)
    if (known !== undefined) return known
    const folders = withAncestors([...files, ...links].map(({ path }) => dirname(nativePath(path))))
    this.#foldersOfTrees.set(files, folders)
    return folders
  }

  #hasMarker(folders: Iterable<string>, lacked?: TreeShipment['lacked']): boolean {
    for (const folder of folders) {
      const prefix = folder.endsWith(sep) ? folder : folder + sep
      if (MARKER_NAMES.some((name) => !lacked?.(folder, name) && this.#files.mayExist(prefix + name))) return true
    }
    return false
  }
}

/** Input trees spell a Windows path as `/C:/code/x.c`. */
export function nativePath(path: string): string {
  return isAmongDrives(path) ? path.slice(1) : path
}

import { dirname, resolve, sep } from 'node:path'
import { isAmongDrives } from '../../base/windows-path.ts'
import { inFolder } from '../../compiler/calls/file-name.ts'
import type { InputTree } from '../../compiler/trees/input-tree.ts'
import type { Action } from '../execution/action.ts'
import type { Call } from '../execution/call.ts'
import type { TreeShipment } from '../remote/shipment.ts'
import { MARKER_NAME, type MarkerFiles, projectRoot, withAncestors } from './marker.ts'
import { namedFolders } from './named-paths.ts'

/** Why nothing about a call may leave this machine: `--no-remote`, or a project's marker. */
export type PrivateReason = 'remote-off' | 'local-only'

type Files = Pick<InputTree, 'files' | 'links'>

/**
 * Decides which calls are private. Only the places where a marker could be are cached, never the answer, so a new
 * marker holds from the next call on. A directory that the call's own scan has just checked is not searched again.
 */
export class Privacy {
  readonly #files: MarkerFiles
  readonly #foldersOfTrees = new WeakMap<Files['files'], ReadonlySet<string>>()
  #hasMarkedBitcode = false

  constructor({ files }: { readonly files: MarkerFiles }) {
    this.#files = files
  }

  /** Whether a marked project has used ThinLTO. Its headers may then be in any bitcode, which does not name them. */
  get hasMarkedBitcode(): boolean {
    return this.#hasMarkedBitcode
  }

  /** A call is private if it runs in a marked project, names a path in one, or reads a file of one. */
  ofJob({ call, action }: { readonly call: Call; readonly action?: Action | undefined }): PrivateReason | undefined {
    if (!call.options.remote) return 'remote-off'
    const { cwd, args } = call.hello
    const { inputs, command, origins } = action ?? {}
    // The action's arguments include those from response files.
    const named = namedFolders(cwd, command === undefined ? args : [...args, ...command.args])
    const sent = inputs?.kind === 'project' ? inputs.files.map(({ path }) => path) : []
    // Only a tree has its symlinks resolved already.
    const isMarked =
      inputs?.kind === 'tree'
        ? this.#marksTreeOrFolders(inputs, named)
        : this.marksFolders(named) || this.marksFiles(cwd, sent)
    if (isMarked && (command?.args ?? args).includes('-flto=thin')) this.#hasMarkedBitcode = true
    return isMarked || (origins !== undefined && this.marksFiles(cwd, origins)) ? 'local-only' : undefined
  }

  /** Whether an input tree has a file of a marked project. */
  marksTree(tree: Files): boolean {
    return this.#hasMarker(this.#foldersOf(tree))
  }

  /** Whether one of these files, or what it links to, belongs to a marked project. */
  marksFiles(cwd: string, names: readonly string[]): boolean {
    const paths = names.map((name) => inFolder(cwd, nativePath(name)))
    const folders = paths.flatMap((path) => [dirname(resolve(path)), dirname(this.#files.realPath(path))])
    return this.#hasMarker(withAncestors(folders))
  }

  /** Whether one of these absolute directories, or what it links to, belongs to a marked project. */
  marksFolders(folders: readonly string[]): boolean {
    return this.#hasMarker(withAncestors(folders.flatMap((folder) => [folder, this.#files.realPath(folder)])))
  }

  /** The directory that stands for the whole project of an absolute directory. */
  projectOf(folder: string): string {
    return projectRoot(this.#files, folder)
  }

  #marksTreeOrFolders({ tree, lacked }: TreeShipment, named: readonly string[]): boolean {
    const ofTree = this.#foldersOf(tree)
    const all = [...ofTree, ...[...withAncestors(named)].filter((folder) => !ofTree.has(folder))]
    return this.#hasMarker(lacked ? all.filter((folder) => !lacked(folder, MARKER_NAME)) : all)
  }

  #foldersOf({ files, links }: Files): ReadonlySet<string> {
    const known = this.#foldersOfTrees.get(files)
    if (known !== undefined) return known
    const folders = withAncestors([...files, ...links].map(({ path }) => dirname(nativePath(path))))
    this.#foldersOfTrees.set(files, folders)
    return folders
  }

  #hasMarker(folders: Iterable<string>): boolean {
    for (const folder of folders) {
      if (this.#files.mayExist(folder.endsWith(sep) ? folder + MARKER_NAME : folder + sep + MARKER_NAME)) return true
    }
    return false
  }
}

/** Input trees spell a Windows path as `/C:/code/x.c`. */
function nativePath(path: string): string {
  return isAmongDrives(path) ? path.slice(1) : path
}

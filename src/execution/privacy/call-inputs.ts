import { dirname, resolve, sep } from 'node:path'
import type { InputTree, TreeFile } from '../../action/input-tree.ts'
import { Tree } from '../../action/tree.ts'
import { HEADER } from '../../action/tree-files.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { isAmongDrives } from '../../base/paths/windows-path.ts'
import { foldersIn, type NamedPathsOf } from '../calls/named-paths.ts'
import { wordsIn } from './file-parts.ts'
import { InputFolders, type RecordedInputFolders } from './input-folders.ts'
import type { MarkerFiles } from './marker.ts'
import type { OutputRecords } from './output-records.ts'

export interface CallInputsComponents {
  readonly files: Pick<MarkerFiles, 'realPath' | 'mayExist'>
  readonly namedPaths: NamedPathsOf
  readonly outputs: Pick<OutputRecords, 'find'>
}

/** What a call has read, as its record keeps it. */
export interface RecordedInputs {
  readonly folders: readonly string[]
  readonly files: readonly string[]
  /** Its arguments with those from response files, if it has any. */
  readonly args?: readonly string[] | undefined
}

export type RepeatedInputs = RecordedInputs & { readonly headers: () => readonly string[] | undefined }

/** Collects all that one call is known to read. Each input is examined once. */
export class CallInputs {
  readonly #components: CallInputsComponents
  readonly #cwd: string
  readonly #inputFolders = new InputFolders()
  readonly #inherited = new Set<RecordedInputFolders>()
  /** Paths, and lists of arguments or files. */
  readonly #seen = new Set<unknown>()
  /** The real paths of the inputs that are not named like headers. */
  readonly files: string[] = []
  /** The real paths of the inputs that were added by name. */
  readonly namedFiles: string[] = []

  constructor(components: CallInputsComponents, cwd: string) {
    this.#components = components
    this.#cwd = cwd
  }

  /** The call that writes an input may still be running, and has then perhaps read more since the last time. */
  inputFolders(): InputFolders {
    for (const each of this.#inherited) this.#inputFolders.inherit(each)
    return this.#inputFolders
  }

  #addFolders(folders: readonly string[]): void {
    const added = folders.filter((folder) => this.#isNew(`${folder}/`))
    this.#inputFolders.addFolders([...added, ...added.map(this.#components.files.realPath)])
  }

  /** A tree has all inputs of its command, with their symlinks resolved. */
  addCommand(program: string, args: readonly string[], tree?: Pick<InputTree, 'files' | 'links'>): void {
    if (tree !== undefined && this.#isNew(tree.files)) {
      const { directories, nonHeaders, files } = Tree.of(tree)
      this.#inputFolders.addFolders(directories.map(nativeFolder))
      this.#inputFolders.addFolders(tree.links.map(({ path }) => dirname(nativePath(path))))
      const unseen = nonHeaders.map(resolvedPath).filter((path) => this.#isNew(path))
      this.#inherit(unseen, () => files.map(resolvedPath))
    }
    if (!this.#isNew(args)) return
    const named = this.#components.namedPaths(program, args)
    for (const name of named.responseFiles)
      if (this.#isNew(`@${name}`)) this.addCommand(program, wordsIn(inFolder(this.#cwd, name)), tree)
    const folders = foldersIn(this.#cwd, named)
    if (tree === undefined) this.#addFolders(folders)
    else this.#inputFolders.addFolders(folders)
    // Even with a tree: the call may also link.
    const isUnseenFile = (path: string) => !this.#seen.has(path) && this.#components.files.mayExist(path)
    this.addFiles(named.inputs.filter((name) => isUnseenFile(inFolder(this.#cwd, name))))
  }

  addFiles(names: readonly string[]): void {
    const paths = names.map((name) => inFolder(this.#cwd, nativePath(name))).filter((path) => this.#isNew(path))
    if (paths.length === 0) return
    const real = paths.map(this.#components.files.realPath)
    for (const path of real) this.namedFiles.push(path)
    this.#inputFolders.addFolders([...paths, ...real].map((path) => dirname(resolve(path))))
    const nonHeaders = real.filter((path) => !HEADER.test(path))
    this.#inherit(nonHeaders, () => real)
  }

  /** Takes over what an earlier call with these arguments was found to read. Its headers are undefined if they are lost. */
  restore(args: readonly (readonly string[])[], { folders, files, headers }: RepeatedInputs): void {
    for (const each of args) this.#seen.add(each)
    this.#inputFolders.restore(folders)
    this.#inherit(files, () => {
      const paths = headers()
      this.#inputFolders.isPrivate ||= paths === undefined
      return paths ?? []
    })
  }

  /** `headers` may list other files too. */
  #inherit(paths: readonly string[], headers: () => readonly string[]): void {
    const { outputs } = this.#components
    for (const path of paths) this.files.push(path)
    for (const each of outputs.find(paths, headers)) this.#inherited.add(each)
  }

  #isNew(input: unknown): boolean {
    return this.#seen.size < this.#seen.add(input).size
  }
}

/** The path of a tree's file, as this platform spells it. */
export function resolvedPath({ path }: TreeFile): string {
  return sep === '/' ? path : resolve(nativePath(path))
}

/** The root of a drive needs its slash. */
function nativeFolder(folder: string): string {
  return folder[2] === ':' ? dirname(nativePath(`${folder}/file`)) : folder
}

/** Input trees spell a Windows path as `/C:/code/x.c`. */
export function nativePath(path: string): string {
  return isAmongDrives(path) ? path.slice(1) : path
}

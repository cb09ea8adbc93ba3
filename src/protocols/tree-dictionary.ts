import type { InputTree, TreeFile, TreeLink } from '../action/input-tree.ts'
import { HybridgridError } from '../base/errors.ts'
import { TREE_ENTRIES_HELD_MAX, TREE_ENTRIES_PER_SESSION_MAX } from '../base/limits/limits.ts'
import type { TreeInput } from './compile.ts'
import type { TreeEntry } from './tree-entries.ts'

export type TreeDictionaryFailure =
  { readonly code: 'TREE_NUMBER_UNKNOWN'; readonly number: number } | { readonly code: 'TREE_ENTRIES_TOO_MANY' }

/** A peer referred to an undefined entry or defined too many. */
export class TreeDictionaryError extends HybridgridError<TreeDictionaryFailure> {}

/**
 * The client's side of a session's dictionary of tree entries. A build's trees share nearly all their files, so each is
 * sent in full once and as a two-byte number after that. Dictionaries that are out of sync would select the wrong
 * files, so either side ends the session if it fails during a request.
 */
export class TreeEncoder {
  readonly #files = new Map<TreeFile, number>()
  readonly #links = new Map<string, number>()
  readonly #folders = new Map<string, number>()
  readonly #absent = new Map<string, number>()
  #count = 0

  /** Encodes `tree`, adding its new entries to the dictionary. */
  name(tree: InputTree): Pick<TreeInput, 'restart' | 'defined' | 'used'> {
    const entries = tree.files.length + tree.links.length + tree.folders.length + tree.absent.length
    const restart = this.#count + entries > TREE_ENTRIES_PER_SESSION_MAX
    if (restart) this.#forget()
    const defined: TreeEntry[] = []
    const used: number[] = []
    const define = <K>(numbers: Map<K, number>, key: K, entry: TreeEntry) => {
      numbers.set(key, this.#count)
      defined.push(entry)
      return this.#count++
    }
    const [files, links, folders, absent] = [this.#files, this.#links, this.#folders, this.#absent]
    for (const file of tree.files) used.push(files.get(file) ?? define(files, file, { kind: 'file', file }))
    for (const link of tree.links) {
      const key = `${link.path}\0${link.target}`
      used.push(links.get(key) ?? define(links, key, { kind: 'link', link }))
    }
    for (const path of tree.folders) used.push(folders.get(path) ?? define(folders, path, { kind: 'folder', path }))
    for (const path of tree.absent) used.push(absent.get(path) ?? define(absent, path, { kind: 'absent', path }))
    return { restart, defined, used }
  }

  #forget(): void {
    for (const numbers of [this.#files, this.#links, this.#folders, this.#absent]) numbers.clear()
    this.#count = 0
  }
}

/** Counts the dictionary entries of all of a worker's sessions. */
export class TreeEntryBudget {
  held = 0
}

/** An input tree as decoded by the worker. */
export interface ReceivedTree extends InputTree {
  /** The dictionary number of each of `files`. */
  readonly numbers: readonly number[]
  /** The content of the first of `files`, not yet verified. */
  readonly source: Uint8Array | undefined
}

/** The worker's side of a session's dictionary. */
export class TreeDecoder {
  readonly #budget: TreeEntryBudget
  #entries: TreeEntry[] = []

  constructor(budget: TreeEntryBudget) {
    this.#budget = budget
  }

  /** Adds new entries. Throws `TreeDictionaryError` if that would exceed a limit. */
  learn({ restart, defined }: Pick<TreeInput, 'restart' | 'defined'>): void {
    if (restart) this.forget()
    const isSessionFull = this.#entries.length + defined.length > TREE_ENTRIES_PER_SESSION_MAX
    if (isSessionFull || this.#budget.held + defined.length > TREE_ENTRIES_HELD_MAX) {
      throw new TreeDictionaryError({ code: 'TREE_ENTRIES_TOO_MANY' }, 'too many tree entries')
    }
    this.#budget.held += defined.length
    for (const entry of defined) this.#entries.push(entry)
  }

  /** Resolves entry numbers. Throws `TreeDictionaryError` for an undefined one. */
  tree(used: readonly number[]): Omit<ReceivedTree, 'source'> {
    const files: TreeFile[] = []
    const links: TreeLink[] = []
    const folders: string[] = []
    const absent: string[] = []
    const numbers: number[] = []
    for (const number of used) {
      const entry = this.#entries[number]
      if (entry === undefined) {
        throw new TreeDictionaryError({ code: 'TREE_NUMBER_UNKNOWN', number }, `tree entry ${number} is not defined`)
      }
      if (entry.kind === 'file') {
        files.push(entry.file)
        numbers.push(number)
      } else if (entry.kind === 'link') links.push(entry.link)
      else (entry.kind === 'folder' ? folders : absent).push(entry.path)
    }
    return { files, links, folders, absent, numbers }
  }

  /** Clears the dictionary and releases its budget. Must be called when the session ends. */
  forget(): void {
    this.#budget.held -= this.#entries.length
    this.#entries = []
  }
}

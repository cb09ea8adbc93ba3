import { lruCache } from '../../../base/collections/lru-cache.ts'
import type { Sha256Hex } from '../../../base/data/digest.ts'
import type { ActionKey } from '../../../cache/digest.ts'
import { isProjectHeader } from '../includes/system-headers.ts'
import type { ActionDescription } from '../keys/action-key.ts'
import { LEXED_MAX_BYTES } from './comments.ts'
import { fileFacts, type Sources } from './source-digest.ts'
import type { SourceLines } from './source-lines.ts'

/** A compile whose result has been stored. */
export interface StoredCompile {
  readonly key: ActionKey
  readonly description: ActionDescription
}

/** An earlier compile with the same command as the present one. */
export interface EarlierCompile extends StoredCompile {
  /** Its files, as they were then. */
  readonly sources: Sources
  readonly changes: readonly ChangedFile[]
  /** Whether it had the same files in the same order, apart from their contents. */
  readonly hasSamePaths: boolean
}

export interface ChangedFile {
  /** Among the present files. */
  readonly index: number
  /** The digests of both versions. */
  readonly id: string
  /** Its earlier lines. Undefined if they are no longer known, or if the file has to count as a whole. */
  before(): SourceLines | undefined
}

/** For each command. That covers a few edits that are undone, or switching among branches. */
const VERSIONS_MAX = 4
/** A compile's list of files takes a pointer for each, and the rest as much as a few hundred. */
const [COMPILES_MAX_BYTES, COMPILE_BYTES, POINTER_BYTES] = [16 * 1024 * 1024, 4096, 8]
/** The sources and headers of a medium-sized project. A larger one relies on the keys that idle cores derive. */
const CONTENTS_MAX_BYTES = 16 * 1024 * 1024

/** The latest compiles of each command, with the contents of their files. They are held in memory, and lost on restart. */
export class EarlierCompiles {
  readonly #compiles = lruCache<string, readonly StoredCompile[]>(COMPILES_MAX_BYTES, (versions) =>
    versions.reduce((sum, { description }) => sum + COMPILE_BYTES + POINTER_BYTES * description.tree.files.length, 0),
  )
  readonly #contents = lruCache<Sha256Hex, Uint8Array>(CONTENTS_MAX_BYTES, ({ length }) => length)

  /** The same files. Whatever is read of the project's is kept, to be compared with its next version. */
  keeping({ files, contents }: Sources): Sources {
    const read = (index: number) => {
      const [file, bytes] = [files[index], contents(index)]
      if (file && bytes && bytes.length <= LEXED_MAX_BYTES && isProjectHeader(file.path))
        this.#contents.set(file.digest, new Uint8Array(bytes)) // A copy does not keep a pool of buffers alive.
      return bytes
    }
    return { files, contents: read }
  }

  remember(command: string, { key, description }: StoredCompile): void {
    const { files, links, folders } = description.tree
    const others = this.#compiles.get(command)?.filter((other) => other.key !== key) ?? []
    const kept = { key, description: { ...description, tree: { files, links, folders } } } // Omits the absent paths.
    this.#compiles.set(command, [kept, ...others].slice(0, VERSIONS_MAX))
  }

  /** The latest first. */
  of(command: string, now: Sources): readonly EarlierCompile[] {
    return (this.#compiles.get(command) ?? []).map((stored) => this.#compared(stored, now))
  }

  #compared(stored: StoredCompile, now: Sources): EarlierCompile {
    const { files } = stored.description.tree
    const hasSamePaths =
      files.length === now.files.length && files.every(({ path }, at) => path === now.files[at]?.path)
    const contents = (index: number) => {
      const digest = files[index]?.digest
      return digest === now.files[index]?.digest ? now.contents(index) : digest && this.#contents.get(digest)
    }
    const sources = { files, contents }
    const indexes = hasSamePaths ? undefined : new Map(files.map(({ path }, at) => [path, at]))
    const changes = now.files.flatMap(({ path, digest }, index) => {
      const at = indexes === undefined ? index : (indexes.get(path) ?? -1)
      const old = files[at]?.digest ?? digest
      return old === digest ? [] : { index, id: old + digest, before: () => fileFacts(sources, at)?.lines() }
    })
    return { ...stored, sources, changes, hasSamePaths }
  }
}

import type { RunFile } from '../action/runner.ts'
import { pathRefused } from './job-paths.ts'
import type { PooledPart } from './pooled-part.ts'

interface PooledFile {
  readonly file: RunFile
  /** Its name in the pool. */
  readonly name: string
  /** Whether a sandbox has copied it into the pool. */
  isCopied: boolean
  /** The last list of files that it was seen in. */
  mark: number
}

/** A directory tree in the pool, which one sandbox uses at a time. */
interface View {
  readonly name: string
  readonly files: readonly PooledFile[]
  /** Parents come first. */
  readonly folders: ReadonlySet<string>
}

/** Turns a view that no sandbox uses into the directories of one compile. */
export interface ViewUpdate {
  /** The view's name and its changes, in the format of messages.h. */
  readonly list: readonly string[]
  /** Reports that a sandbox has processed the whole list. */
  applied(): void
  /** Reports that the sandbox's processes have ended, so that the view may change again. */
  leave(): void
}

/**
 * The node's record of one client's pool (place.h). Each path has its own file there, so equal headers keep distinct
 * inodes. The record is right only as long as every update is applied in full.
 */
export class FilePool {
  /** The latest file for each path. */
  readonly #files = new Map<string, PooledFile>()
  readonly #unused: View[] = []
  #marks = 0
  #names = 0

  /** The number of paths that it knows. */
  get size(): number {
    return this.#files.size
  }

  update(part: PooledPart): ViewUpdate {
    const old = this.#unused.pop() ?? { name: this.#nextName(), files: [], folders: new Set<string>() }
    const files = part.files.map((file) => this.#pooled(file))
    const { folders } = part
    const list = [old.name]

    const needed = this.#mark(files)
    for (const { file, mark } of old.files) if (mark !== needed) list.push(`U${file.path}`)
    for (const folder of [...old.folders].reverse()) if (!folders.has(folder)) list.push(`R${folder}`)
    for (const folder of folders) if (!old.folders.has(folder)) list.push(`D${folder}`)
    const present = this.#mark(old.files)
    const added = files.filter(({ mark }) => mark !== present)
    for (const { file, name, isCopied } of added)
      list.push(`F${file.path}`, name, isCopied ? '' : part.sourceOf(file), `${file.mtimeSeconds}`)
    for (const folder of part.mounts) list.push(`M${folder}`)

    return {
      list,
      applied: () => {
        for (const file of added) file.isCopied = true
      },
      leave: () => void this.#unused.push({ name: old.name, files, folders }),
    }
  }

  #pooled(file: RunFile): PooledFile {
    const known = this.#files.get(file.path)
    if (known?.file.digest === file.digest && known.file.mtimeSeconds === file.mtimeSeconds) return known
    const pooled = { file, name: this.#nextName(), isCopied: false, mark: 0 }
    this.#files.set(file.path, pooled)
    return pooled
  }

  #nextName(): string {
    this.#names += 1
    return `${this.#names}`
  }

  /** Gives files a new mark, which is cheaper than putting them into a set. */
  #mark(files: readonly PooledFile[]): number {
    this.#marks += 1
    for (const file of files) {
      if (file.mark === this.#marks) throw pathRefused('a file is in the tree twice')
      file.mark = this.#marks
    }
    return this.#marks
  }
}

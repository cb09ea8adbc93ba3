import { readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { type Sha256Hex, sha256 } from '../../../base/data/digest.ts'
import { statStamp } from '../../../base/files/file-stamp.ts'
import { ifThere } from '../../../base/files/if-there.ts'
import { statWithExactInode } from '../../../base/files/inodes.ts'
import { INPUT_MAX_BYTES } from '../../../base/limits/limits.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import { disk } from '../../../inputs/reads.ts'
import { readBitcodeModule } from '../thin-lto/bitcode-module.ts'
import type { ArchiveFiles, LinkedModule } from '../thin-lto/module-order.ts'

export interface ModuleContents {
  readonly digest: Sha256Hex
  readonly bytes: number
  readonly readsFiles: boolean
  /** The files that it was made from, for the privacy check. */
  readonly origins: readonly string[]
}

/** One module of a ThinLTO link. Many jobs import from it, so it is examined once, and not kept in memory. */
export class ThinModule {
  readonly name: string
  /** Its place in the order of imports. */
  readonly rank: number
  readonly path: string
  readonly #origin: string
  #contents: Promise<ModuleContents | undefined> | undefined
  #stamp: string | undefined

  constructor({ path, name, origin }: LinkedModule, { cwd, rank }: { readonly cwd: string; readonly rank: number }) {
    this.name = name
    this.rank = rank
    this.path = inFolder(cwd, path)
    this.#origin = inFolder(cwd, origin)
  }

  /** Undefined if it is too large or not understood. */
  contents(): Promise<ModuleContents | undefined> {
    this.#contents ??= this.#examine()
    return this.#contents
  }

  /** Undefined if the file no longer has this digest. */
  read(digest: Sha256Hex): Uint8Array | undefined {
    const bytes = disk.read(this.path)
    return bytes !== undefined && sha256(bytes) === digest ? bytes : undefined
  }

  isUnchanged(): boolean {
    return this.#stamp !== undefined && this.#stamp === stampOf(this.path)
  }

  async #examine(): Promise<ModuleContents | undefined> {
    this.#stamp = stampOf(this.path)
    const bytes = await readFile(this.path)
    const module = bytes.length > INPUT_MAX_BYTES ? undefined : readBitcodeModule(bytes)
    if (module === undefined) return undefined
    // The directory of its compile is not recorded. It is usually that of the link or of the object.
    const { source, readsFiles } = module
    const origins = [this.#origin, this.path, source, inFolder(dirname(this.#origin), source)]
    return { digest: sha256(bytes), bytes: bytes.length, readsFiles, origins }
  }
}

function stampOf(path: string): string | undefined {
  const found = ifThere(() => statWithExactInode(path)) // A file that is gone has changed.
  return found && statStamp(found)
}

const THIN_ARCHIVE_MAGIC = '!<thin>\n'

/** The archives of a link that runs in `cwd`. */
export function archiveFiles(cwd: string): ArchiveFiles {
  return {
    exists: (path) => disk.exists(inFolder(cwd, path)),
    thinArchive(given) {
      const path = inFolder(cwd, given)
      return disk.head(path, THIN_ARCHIVE_MAGIC.length).toString() === THIN_ARCHIVE_MAGIC ? disk.read(path) : undefined
    },
  }
}

import { posix } from 'node:path'
import { AgingMap } from '../../../base/aging-map.ts'
import { PRECOMPILED_KNOWN_MAX } from '../../../base/cache-limits.ts'
import type { Sha256Hex } from '../../../base/digest.ts'
import type { SyncFiles } from '../../../base/sync-files.ts'
import type { FileEntry } from '../../../cache/inputs/file-cache.ts'
import type { Language } from '../calls/invocation.ts'
import type { KnownFiles } from './known-files.ts'

/** What a precompiled header was made from. */
export interface PrecompiledSource {
  /** The header's absolute path. */
  readonly path: string
  readonly language: Language
}

export interface PrecompiledSourcesComponents {
  readonly files: Pick<KnownFiles, 'lookup' | 'content' | 'bytes'>
  readonly disk: Pick<SyncFiles, 'stat' | 'list'>
}

/** qmake keeps one precompiled header for each of four languages. */
const FOLDER_ENTRIES_MAX = 16
const ELF_MAGIC = Buffer.from('\x7fELF', 'latin1')

/** Knows where precompiled headers came from, for build systems that do not keep `x.h.gch` next to `x.h`. */
export class PrecompiledSources {
  readonly #files: PrecompiledSourcesComponents['files']
  readonly #disk: PrecompiledSourcesComponents['disk']
  /** By the precompiled header's normalized path. */
  readonly #sources = new AgingMap<string, PrecompiledSource>(PRECOMPILED_KNOWN_MAX / 2)
  readonly #programs = new AgingMap<Sha256Hex, boolean>(PRECOMPILED_KNOWN_MAX / 2)

  constructor({ files, disk }: PrecompiledSourcesComponents) {
    this.#files = files
    this.#disk = disk
  }

  set(precompiled: string, source: PrecompiledSource): void {
    this.#sources.set(posix.normalize(precompiled), source)
  }

  get(precompiled: string): PrecompiledSource | undefined {
    return this.#sources.get(posix.normalize(precompiled))
  }

  /** The files in a directory `x.gch`, which gcc tries in no fixed order. Undefined if it holds anything else. */
  filesIn({ path }: FileEntry, epoch: number): readonly FileEntry[] | undefined {
    const stat = this.#disk.stat(path)
    const names = typeof stat === 'object' ? this.#disk.list(path, stat.dev) : undefined
    if (names === undefined || names.length > FOLDER_ENTRIES_MAX) return undefined
    const entries = names.map((name) => this.#files.lookup(`${path}/${name}`, epoch))
    return entries.every(({ state }) => state === 'file') ? entries : undefined
  }

  /** Whether a file is a linked program, which no successful compile can have included. */
  isProgram(entry: FileEntry): boolean {
    const digest = this.#files.content(entry)?.digest
    if (digest === undefined) return false
    const head = () => this.#files.bytes(entry)?.subarray(0, ELF_MAGIC.length) ?? new Uint8Array()
    const isProgram = this.#programs.get(digest) ?? ELF_MAGIC.equals(head())
    this.#programs.set(digest, isProgram)
    return isProgram
  }
}

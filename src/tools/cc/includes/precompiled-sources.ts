import { posix } from 'node:path'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { PRECOMPILED_KNOWN_MAX } from '../../../base/limits/cache-limits.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { Fact, PathTable } from '../../../inputs/path-table.ts'
import { isElf } from '../../../toolchain/formats/elf.ts'
import type { Language } from '../calls/invocation.ts'

/** What a precompiled header was made from. */
export interface PrecompiledSource {
  /** The header's absolute path. */
  readonly path: string
  readonly language: Language
}

/** qmake keeps one precompiled header for each of four languages. */
const FOLDER_ENTRIES_MAX = 16
const IS_PROGRAM: Fact<boolean> = { of: isElf, keptMax: PRECOMPILED_KNOWN_MAX }

/** Knows where precompiled headers came from, for build systems that do not keep `x.h.gch` next to `x.h`. */
export class PrecompiledSources {
  readonly #files: PathTable
  /** By the precompiled header's normalized path. */
  readonly #sources = lruCache<string, PrecompiledSource>(PRECOMPILED_KNOWN_MAX)

  constructor({ files }: { readonly files: PathTable }) {
    this.#files = files
  }

  set(precompiled: string, source: PrecompiledSource): void {
    this.#sources.set(posix.normalize(precompiled), source)
  }

  get(precompiled: string): PrecompiledSource | undefined {
    return this.#sources.get(posix.normalize(precompiled))
  }

  /** The files in a directory `x.gch`, which gcc tries in no fixed order. Undefined if it holds anything else. */
  filesIn({ path }: FileEntry, pass: number): readonly FileEntry[] | undefined {
    const names = this.#files.list(path)
    if (names === undefined || names.length > FOLDER_ENTRIES_MAX) return undefined
    const entries = names.map((name) => this.#files.lookup(`${path}/${name}`, pass))
    return entries.every(({ state }) => state === 'file') ? entries : undefined
  }

  /** Whether a file is a linked program, which no successful compile can have included. */
  isProgram(entry: FileEntry): boolean {
    return this.#files.fact(entry, IS_PROGRAM) ?? false
  }
}

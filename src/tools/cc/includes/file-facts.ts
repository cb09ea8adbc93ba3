import { AgingMap } from '../../../base/aging-map.ts'
import type { FileEntry } from '../../../cache/inputs/file-cache.ts'
import type { DirectiveScan } from './directive-scan.ts'
import type { KnownFiles } from './known-files.ts'

/** Macros that files are searched for. A project has a few. */
const MACROS_MAX = 256

/** Caches what only some compiles need to know about a source file's content, for as long as its scan is cached. */
export class SourceFacts<T> {
  readonly #files: Pick<KnownFiles, 'scan' | 'bytes'>
  readonly #derive: (bytes: Uint8Array, macro: string) => T | undefined
  readonly #byMacro = new AgingMap<string, WeakMap<DirectiveScan, T>>(MACROS_MAX / 2)

  constructor(
    { files }: { readonly files: Pick<KnownFiles, 'scan' | 'bytes'> },
    derive: (bytes: Uint8Array, macro: string) => T | undefined,
  ) {
    this.#files = files
    this.#derive = derive
  }

  /** Undefined if it cannot be derived, or the file has changed since its scan. */
  of(entry: FileEntry, macro = ''): T | undefined {
    const scan = this.#files.scan(entry)
    if (scan === undefined) return undefined
    const facts = this.#byMacro.get(macro) ?? new WeakMap<DirectiveScan, T>()
    const known = facts.get(scan)
    if (known !== undefined) return known
    const bytes = this.#files.bytes(entry)
    const fact = bytes && this.#derive(bytes, macro)
    if (fact !== undefined) this.#byMacro.set(macro, facts.set(scan, fact))
    return fact
  }
}

import { AgingMap } from '../../../base/aging-map.ts'
import type { Sha256Hex } from '../../../base/digest.ts'
import { INCLUDE_SCANS_MAX } from '../../../base/limits.ts'
import type { FileEntry, KnownFiles } from '../../../compiler/includes/known-files.ts'
import { readingsOf } from '../../../compiler/includes/source-text.ts'
import { mayComposeInclusion } from './composed-directives.ts'

/** Checks assembly sources for hidden includes. Few scanned files reach an assembler, so this is done on demand. */
export class AssemblyTexts {
  readonly #files: Pick<KnownFiles, 'content' | 'bytes'>
  readonly #composing = new AgingMap<Sha256Hex, boolean>(INCLUDE_SCANS_MAX / 2)

  constructor({ files }: { readonly files: Pick<KnownFiles, 'content' | 'bytes'> }) {
    this.#files = files
  }

  /** Whether macros in a file may build an `.incbin` or `.include`. Also true if the file changes while being read. */
  mayCompose(entry: FileEntry): boolean {
    const digest = this.#files.content(entry)?.digest
    if (digest === undefined) return true
    const cached = this.#composing.get(digest)
    if (cached !== undefined) return cached
    const bytes = this.#files.bytes(entry)
    if (bytes === undefined) return true
    const composing = readingsOf(bytes).some(mayComposeInclusion)
    this.#composing.set(digest, composing)
    return composing
  }
}

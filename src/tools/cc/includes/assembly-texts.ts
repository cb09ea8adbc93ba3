import { AgingMap } from '../../../base/aging-map.ts'
import type { Sha256Hex } from '../../../base/digest.ts'
import { INCLUDE_SCANS_MAX } from '../../../base/limits.ts'
import { inertRanges } from '../../../compiler/includes/inert-text.ts'
import type { FileEntry, KnownFiles } from '../../../compiler/includes/known-files.ts'
import { scanAssembly } from '../../../compiler/includes/scan-assembly.ts'
import { ScanFindings } from '../../../compiler/includes/scan-findings.ts'
import { readingsOf } from '../../../compiler/includes/source-text.ts'
import { TextScanner } from '../../../compiler/includes/text-scanner.ts'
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
    const composing = readingsOf(bytes)
      .map((text) => withoutLeadingComments(text, bytes))
      .some((text) => mayComposeInclusion(text) || hasComputedName(text))
    this.#composing.set(digest, composing)
    return composing
  }
}

/** Removes the comments that every assembler skips: those that begin a line, and that no line splice may have extended. */
function withoutLeadingComments(text: string, written: Uint8Array): string {
  const opening = text.length === written.length ? '/' : '/*'
  const scanner = new TextScanner(text, new ScanFindings())
  let [kept, keptUntil] = ['', 0]
  for (const [from, to] of inertRanges(text) ?? []) {
    if (!text.startsWith(opening, from) || scanner.lineBefore(from)?.trim() !== '') continue
    kept += text.slice(keptUntil, from)
    keptUntil = to
  }
  return kept + text.slice(keptUntil)
}

/** A file's own scan does not tell, because it skips all comments of C. */
function hasComputedName(text: string): boolean {
  const scanner = new TextScanner(text, new ScanFindings())
  for (const { index } of text.matchAll(/\.inc/gi)) scanAssembly(scanner, index)
  return scanner.findings.opaque !== undefined
}

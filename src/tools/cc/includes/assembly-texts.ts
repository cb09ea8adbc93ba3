import { mayComposeInclusion } from './composed-directives.ts'
import { inertRanges } from './inert-text.ts'
import { scanAssembly } from './scan-assembly.ts'
import { ScanFindings } from './scan-findings.ts'
import { readingsOf } from './source-text.ts'
import { TextScanner } from './text-scanner.ts'

/** Whether assembly may read a file that it does not name. Few scanned files reach an assembler, so scans leave this out. */
export function mayHideInclusion(bytes: Uint8Array): boolean {
  return readingsOf(bytes)
    .map((text) => withoutLeadingComments(text, bytes))
    .some((text) => mayComposeInclusion(text) || hasComputedName(text))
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

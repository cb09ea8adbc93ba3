import type { DirectiveScan, IncludeRequest } from '../../../../../src/tools/cc/includes/directive-scan.ts'
import { scanDirectives } from '../../../../../src/tools/cc/includes/scan-directives.ts'

/** Scans bytes, or a string with one character per byte. */
export function scanOf(source: string | Uint8Array): DirectiveScan {
  return scanDirectives(typeof source === 'string' ? Buffer.from(source, 'utf8') : source)
}

/**
 * One string per request: `"x.h"`, `<x.h>`, `next x.h`, `embed "x"`, `assembler x`, or `"x"?` if only presence matters.
 */
export function asked(source: string | Uint8Array): readonly string[] {
  return scanOf(source).requests.map(spelled).sort()
}

function spelled({ start, purpose, name }: IncludeRequest): string {
  const mark = purpose === 'presence' ? '?' : ''
  if (start === 'quote') return `"${name}"${mark}`
  if (start === 'angle') return `<${name}>${mark}`
  if (start === 'embed-quote') return `embed "${name}"`
  if (start === 'embed-angle') return `embed <${name}>`
  return `${start} ${name}${mark}`
}

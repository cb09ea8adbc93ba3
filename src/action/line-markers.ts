import { asBuffer } from '../base/bytes.ts'
import { oncePerObject } from '../base/memoize.ts'

/** The names of the files that preprocessed source was made from, according to its line markers. */
export function preprocessedFiles(text: Uint8Array): readonly string[] {
  return [...markedFiles(text).keys()]
}

type MarkedFiles = ReadonlyMap<string, { readonly isSystem: boolean }>

/**
 * The same, each with whether it is a system header.
 * A guess's text is checked twice: for private files, and for files that no scan saw.
 */
export const markedFiles = oncePerObject((text: Uint8Array) => parseMarkers(asBuffer(text).toString('latin1')))

function parseMarkers(lines: string): MarkedFiles {
  const files = new Map<string, boolean>()
  for (let at = lines.indexOf('#'); at >= 0; at = lines.indexOf('#', at + 1)) {
    LINE_MARKER.lastIndex = at
    const [, name, flag] = LINE_MARKER.exec(lines) ?? []
    if (name !== undefined) files.set(name, flag !== undefined && files.get(name) !== false)
  }
  return new Map([...files].map(([name, isSystem]) => [unescaped(name), { isSystem }]))
}

/** Flag 3 marks a system header: https://gcc.gnu.org/onlinedocs/cpp/Preprocessor-Output.html */
const LINE_MARKER = /^#(?:line)? \d+ "([^"\\\n]*(?:\\.[^"\\\n]*)*)"((?: [12])? 3)?/my

/** Compilers escape quotes and backslashes in a file's name, and clang writes other bytes in octal. */
function unescaped(name: string): string {
  if (!/[\\\x80-\xff]/.test(name)) return name
  const bytes = name.replace(/\\(?:([0-7]{3})|(.))/g, (_, octal: string | undefined, plain: string) =>
    octal === undefined ? (CONTROLS[plain] ?? plain) : String.fromCharCode(Number.parseInt(octal, 8)),
  )
  return Buffer.from(bytes, 'latin1').toString()
}

const CONTROLS: Readonly<Record<string, string>> = { n: '\n', t: '\t' }

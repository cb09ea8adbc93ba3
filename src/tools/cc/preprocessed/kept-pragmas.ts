/** Reads a source or header by the name in its line marker; undefined if it cannot be read. */
export type ReadIncluded = (name: string) => Uint8Array | undefined

/**
 * Restores the `push_macro` and `pop_macro` pragmas that gcc drops from its preprocessed output. gcc leaves only spaces
 * in place of a dropped pragma, so the original line is read from its file. Returns undefined if another pragma that
 * matters was dropped, such as `poison`, or if the original line cannot be identified.
 */
export function withKeptPragmas(text: Buffer, read: ReadIncluded): Buffer | undefined {
  const pieces: Buffer[] = []
  const locations = new SourceLocations(text)
  const files = new Map<string, readonly string[]>()
  let copied = 0
  for (let end = text.indexOf(BLANK_END); end >= 0; end = text.indexOf(BLANK_END, end + 1)) {
    const start = text.lastIndexOf('\n', end) + 1
    if (end + 1 - start < PRAGMA_LENGTH || !isBlank(text, start, end)) continue
    const { file, line } = locations.at(start)
    const lines = files.get(file) ?? linesOf(read(file))
    if (lines === undefined) return undefined
    files.set(file, lines)
    const pragma = keptIn(lines[line - 1] ?? '')
    if (pragma === undefined) return undefined
    if (pragma === '') continue
    pieces.push(text.subarray(copied, start), Buffer.from(pragma))
    copied = end + 1
    const undone = undoneBehind(text, end + 2, { pragma, line })
    if (undone === undefined) continue
    pieces.push(text.subarray(copied, undone.start))
    copied = undone.end
  }
  return copied === 0 ? text : Buffer.concat([...pieces, text.subarray(copied)])
}

function linesOf(bytes: Uint8Array | undefined): readonly string[] | undefined {
  return bytes && Buffer.from(bytes).toString('latin1').split('\n')
}

const BLANK_END = ' \n'
const PRAGMA_LENGTH = '#pragma'.length

function isBlank(text: Buffer, start: number, end: number): boolean {
  for (let at = start; at <= end; at += 1) if (text[at] !== SPACE && text[at] !== TAB) return false
  return true
}

const SPACE = 32
const TAB = 9

/** Finds the `#undef` that gcc emits after a `pop_macro`. It has to go, because gcc omits the restored definition. */
function undoneBehind(text: Buffer, at: number, { pragma, line }: { readonly pragma: string; readonly line: number }) {
  const [, name] = /^#pragma pop_macro\W+(\w+)/.exec(pragma) ?? []
  if (name === undefined) return undefined
  const behind = text.toString('latin1', at, at + MARKER_MAX_BYTES)
  const [found, marker = ''] = new RegExp(`^(# ${line} "[^\n]*\n)#undef ${name}(?=\n)`).exec(behind) ?? []
  return found === undefined ? undefined : { start: at + marker.length, end: at + found.length }
}

const MARKER_MAX_BYTES = 4096 + 256

/** The pragma to restore for a source line: `''` if none is needed, undefined if the line is not understood. */
function keptIn(line: string): string | undefined {
  if (line.trim() === '') return ''
  const [, words = ''] = /^\s*#\s*pragma\s+(.*?)\s*(?:\/\/.*|\/\*[^*]*\*\/\s*)?$/.exec(line) ?? []
  if (/^(?:once|GCC\s+system_header)$/.test(words)) return '' // Both already show in the output.
  return /^(?:push|pop)_macro\s*\(\s*"\w+"\s*\)$/.test(words) ? `#pragma ${words}` : undefined
}

/** Maps offsets in preprocessed source to their original file and line. Offsets must be queried in ascending order. */
class SourceLocations {
  readonly #text: Buffer
  #marker = { end: 0, file: '', line: 1 }
  #counted = { at: 0, line: 1 }

  constructor(text: Buffer) {
    this.#text = text
  }

  at(start: number): { readonly file: string; readonly line: number } {
    this.#findMarker(start)
    let { at, line } = this.#counted
    for (let next = this.#text.indexOf('\n', at); next >= 0 && next < start; next = this.#text.indexOf('\n', at)) {
      at = next + 1
      line += 1
    }
    this.#counted = { at, line }
    return { file: this.#marker.file, line }
  }

  /** Finds the last line marker before `start`, such as `# 12 "dir/file.h" 1 3`. */
  #findMarker(start: number): void {
    const text = this.#text
    for (let at = text.lastIndexOf('\n# ', start); at >= this.#marker.end; at = text.lastIndexOf('\n# ', at - 1)) {
      const end = text.indexOf('\n', at + 1)
      const [, line, name] = /^# (\d+) "((?:[^"\\]|\\.)*)"/.exec(text.toString('utf8', at + 1, end)) ?? []
      if (line === undefined || name === undefined) continue
      this.#marker = { end, file: name.replace(/\\(.)/g, '$1'), line: Number(line) }
      this.#counted = { at: end + 1, line: Number(line) }
      return
    }
  }
}

import { hash } from 'node:crypto'
import { asBuffer } from '../../../base/data/bytes.ts'
import { elfSections } from '../../../toolchain/formats/elf.ts'

/** pause.c needs three whole pages of padding, and a page has up to 64 KiB. */
const PADDING_MIN_BYTES = 4 * 65_536 + 64
/** How much a source may grow before it needs another paused compiler. */
const GROWTH = { bytes: 32_768, share: 0.25 }
/** MD5 reads whole blocks first. With one byte beyond them, the access to that byte marks the end of a checksum. */
const MD5_BLOCK_BYTES = 64
const SPACE = 0x20

/**
 * The form in which a paused compiler gets every version of a source. Spaces at the end of one line bring it to a fixed
 * size, which changes no line or column of a token.
 */
export class PaddedSource {
  /** The text before the padding, which must not change. */
  readonly prefix: Buffer
  readonly bytes: number
  /** Whether the padded line has other text, so that a message may quote it. */
  readonly mayBeQuoted: boolean
  /** It must not change either, because it is part of the first checksum. */
  readonly lastByte: number

  /** Pads the first line after the leading includes. Undefined if there is none, or if spaces there could have a meaning. */
  static of(source: Uint8Array): PaddedSource | undefined {
    const text = asBuffer(source).toString('latin1')
    const start = lineAfterIncludes(text)
    if (start === undefined) return undefined
    const [line = ''] = /^[^\r\n]*/.exec(text.slice(start)) ?? []
    const end = start + line.length
    if (MAY_KEEP_SPACES.test(text.slice(0, end))) return undefined
    const padded = new PaddedSource(asBuffer(source), end, /[^ \t]/.test(line))
    return padded.fits(source) ? padded : undefined
  }

  private constructor(source: Buffer, prefixBytes: number, mayBeQuoted: boolean) {
    const bytes = PADDING_MIN_BYTES + GROWTH.bytes + source.length * (1 + GROWTH.share)
    this.prefix = Buffer.from(source.subarray(0, prefixBytes))
    this.bytes = Math.ceil(bytes / MD5_BLOCK_BYTES) * MD5_BLOCK_BYTES + 1
    this.mayBeQuoted = mayBeQuoted
    this.lastByte = source.at(-1) ?? SPACE
  }

  /** Whether a version of the source can take this form. If only spaces followed, an error at its end would be in the padding. */
  fits(source: Uint8Array): boolean {
    const { prefix } = this
    return (
      source.length + PADDING_MIN_BYTES <= this.bytes &&
      source.at(-1) === this.lastByte &&
      prefix.equals(source.subarray(0, prefix.length)) &&
      /^\r?\n\s*\S/.test(asBuffer(source).toString('latin1', prefix.length))
    )
  }

  /** Requires `fits`. */
  pad(source: Uint8Array): Buffer {
    const padded = Buffer.alloc(this.bytes, SPACE)
    const rest = source.subarray(this.prefix.length)
    padded.set(this.prefix)
    padded.set(rest, this.bytes - rest.length)
    return padded
  }

  /** All that the compiler may see before it pauses. */
  blank(): Buffer {
    return this.pad(Buffer.concat([this.prefix, Buffer.of(this.lastByte)]))
  }

  /** Puts the source's own checksum in place of the blank text's. Undefined if that may be hidden or wrong. */
  withChecksumOf(source: Uint8Array, object: Buffer): Buffer | undefined {
    const isCompressed = elfSections(object)?.some((section) => section.isCompressed)
    if (isCompressed || object.includes(md5(this.pad(source)))) return undefined
    const [blank, own] = [md5(this.blank()), md5(source)]
    for (let at = object.indexOf(blank); at >= 0; at = object.indexOf(blank, at + 1)) object.set(own, at)
    return object
  }
}

function md5(bytes: Uint8Array): Buffer {
  return hash('md5', bytes, 'buffer')
}

/** A raw string literal, also with a line splice in its opening, or a backslash that continues the padded line. */
const MAY_KEEP_SPACES = /R(?:"|\\|\?\?\/)|(?:\\|\?\?\/)\s*$/

const LINE_COMMENT = /\/\/(?:\\[ \t]*\r?\n|[^\r\n])*/.source
const BLOCK_COMMENT = /\/\*.*?\*\//.source
const IN_DIRECTIVE = [/\\[ \t]*\r?\n|"[^"\r\n]*"|<[^>\r\n]*>/.source, BLOCK_COMMENT, LINE_COMMENT, /[^\r\n]/.source]
/** One of the pieces before the first line of code. The group is a directive with its line end. */
const PREAMBLE = new RegExp(
  `^\xef\xbb\xbf|\\s|${LINE_COMMENT}|${BLOCK_COMMENT}|([ \\t]*#(?:${IN_DIRECTIVE.join('|')})*(?:\\r\\n?|\\n|$))`,
  'gsy',
)
const INCLUDE = /^\s*#\s*(?:include|import)/

/** Where the first line begins that is no directive and follows the last include before any code. */
function lineAfterIncludes(text: string): number | undefined {
  let start: number | undefined
  for (const { 1: directive, index } of text.matchAll(PREAMBLE)) {
    if (directive === undefined) continue
    const isAdjacent = start !== undefined && /^[ \t]*$/.test(text.slice(start, index))
    if (isAdjacent || INCLUDE.test(directive)) start = index + directive.length
  }
  return start
}

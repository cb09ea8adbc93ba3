import { asBuffer } from '../../../base/data/bytes.ts'

/** What a group's process has printed for one source. Strings hold one byte in each character. */
export interface SourceOutput {
  readonly text: Buffer
  /** Its dependency rule after the colon. */
  readonly rule: string
  /** Its diagnostics, followed by its include graph. */
  readonly stderr: string
}

const GRAPH_END = '\n}\n'
const [NEWLINE, BACKSLASH] = [10, 92]

/**
 * Splits the output of a group's process as it arrives. clang never detaches a source's dependency collector, so the nth
 * source has n rules, of which only the first is its own. They follow the text, except that newer versions hold the
 * output of `-frewrite-includes` back until after them.
 */
export class GroupOutput {
  readonly #ruleStart: Buffer
  readonly #texts: Buffer[] = []
  readonly #rules: string[] = []
  #stderr = ''
  /** The text or rule that is being read. Its last bytes are kept apart if they may begin a delimiter. */
  #chunks: Buffer[] = []
  #tail: Buffer = Buffer.of()
  #sources = 0
  #rulesLeft = 0

  constructor(target: string) {
    this.#ruleStart = Buffer.from(`${target}:`)
  }

  /** The size of what is incomplete. */
  get heldBytes(): number {
    return this.#chunks.reduce((sum, { length }) => sum + length, this.#stderr.length)
  }

  /** Returns the sources that these bytes complete, in order. */
  push(stream: 'stdout' | 'stderr', bytes: Uint8Array): readonly SourceOutput[] {
    if (stream === 'stdout')
      this.#readStdout(this.#tail.length > 0 ? Buffer.concat([this.#tail, bytes]) : asBuffer(bytes))
    else this.#stderr += asBuffer(bytes).toString('latin1')
    const complete: SourceOutput[] = []
    for (;;) {
      const [[text], [rule], end] = [this.#texts, this.#rules, this.#stderr.indexOf(GRAPH_END)]
      if (text === undefined || rule === undefined || end < 0) return complete
      complete.push({ text, rule, stderr: this.#stderr.slice(0, end + 1) })
      this.#stderr = this.#stderr.slice(end + GRAPH_END.length)
      for (const queue of [this.#texts, this.#rules]) queue.shift()
    }
  }

  /** Returns the last source if its text came last. Call this only if the process has succeeded. */
  end(): readonly SourceOutput[] {
    return this.push('stdout', this.#ruleStart)
  }

  #readStdout(bytes: Buffer): void {
    let rest = bytes
    for (let end = this.#endIn(rest); end >= 0; end = this.#endIn(rest)) {
      const chunks = [...this.#chunks, rest.subarray(0, end)]
      this.#chunks = []
      rest = rest.subarray(end + (this.#rulesLeft === 0 ? this.#ruleStart.length : 1))
      if (this.#rulesLeft === 0) {
        const text = Buffer.concat(chunks)
        if (text.length > 0 || this.#sources > 0) this.#texts.push(text)
        this.#sources += 1
        this.#rulesLeft = this.#sources
        continue
      }
      if (this.#rulesLeft === this.#sources) this.#rules.push(Buffer.concat(chunks).toString('latin1'))
      this.#rulesLeft -= 1
    }
    const start =
      this.#rulesLeft === 0
        ? rest.indexOf(this.#ruleStart.subarray(0, 1), -this.#ruleStart.length)
        : rest.indexOf(BACKSLASH, -1)
    const cut = start < 0 ? rest.length : start
    this.#chunks.push(rest.subarray(0, cut))
    this.#tail = rest.subarray(cut)
  }

  /** Where the present text or rule ends; -1 if not in these bytes. */
  #endIn(bytes: Buffer): number {
    if (this.#rulesLeft === 0) return bytes.indexOf(this.#ruleStart)
    const beforeNext = this.#rulesLeft > 1 ? bytes.indexOf(this.#ruleStart, 1) - 1 : -1
    if (beforeNext >= 0) return beforeNext
    let end = bytes.indexOf(NEWLINE)
    while (end > 0 && bytes[end - 1] === BACKSLASH) end = bytes.indexOf(NEWLINE, end + 1)
    return end
  }
}

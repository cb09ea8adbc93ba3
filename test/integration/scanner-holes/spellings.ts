/** Seeded ways to write directives and builtin macros. Not every compiler accepts each of them. */
export class Spellings {
  readonly #next: () => number
  readonly #gaps: readonly string[]
  /** The definitions that the spellings so far rely on. */
  definitions = '#define CAT2(a, b) a##b\n#define CAT(a, b) CAT2(a, b)\n#define STR2(x) #x\n#define STR(x) STR2(x)\n'
  #macros = 0

  constructor(next: () => number, compiler: string) {
    this.#next = next
    this.#gaps = compiler.startsWith('clang') ? [...GAPS, ...UNICODE_GAPS] : GAPS
  }

  pick<T>(values: readonly T[]): T {
    return values[this.#next() % values.length] as T
  }

  /** A whole line. */
  directive(name: string, rest: string): string {
    const hash = this.pick(['#', '#', '%:', '??=', '%\\\n:'])
    return `${this.pick(LINE_STARTS)}${this.#gap()}${hash}${this.#gap()}${this.#spliced(name)}${this.#space()}${rest}${this.pick(LINE_ENDS)}`
  }

  /** What follows `#include`, or stands in `__has_include`. */
  header(stem: string): string {
    return this.pick([
      () => `"${this.#spliced(stem)}.h"`,
      () => `<${this.#spliced(stem)}.h>`,
      () => this.#macro(this.pick([`"${stem}.h"`, `<${stem}.h>`])),
      () => `<${this.#macro(stem)}.h>`,
      () => `STR(${stem}.h)`,
    ])()
  }

  probe(stem: string): string {
    const call = `${this.builtin('__has_include')}${this.#gap()}(${this.#gap()}${this.header(stem)}${this.#gap()})`
    return this.pick([() => call, () => this.#macro(call)])()
  }

  /** A name that the preprocessor knows: as it is, through a macro, or pasted from two or three pieces. */
  builtin(name: string): string {
    const cut = 1 + (this.#next() % (name.length - 1))
    const second = cut + 1 + (this.#next() % (name.length - cut))
    const [first, middle, last] = [name.slice(0, cut), name.slice(cut, second), name.slice(second)]
    return this.pick([
      () => `${this.#space()}${this.#spliced(name)}${this.#space()}`,
      () => this.#macro(this.#spliced(name)),
      () => this.#macro(`${first}${this.#gap()}${this.pick(['##', '%:%:', '??=??='])}${this.#gap()}${middle}${last}`),
      () => `CAT(${first},${this.#gap()}${middle}${last})`,
      () => `CAT(${first}, CAT(${middle}, ${last}))`,
      () => `${this.#macro(last ? `${first}##x##${last}` : `${first}##x`, '(x)')}(${middle})`,
    ])()
  }

  #macro(body: string, parameters = ''): string {
    const name = `M${++this.#macros}`
    this.definitions += this.directive('define', `${name}${parameters}${this.#space()}${body}`)
    return name
  }

  #spliced(word: string): string {
    const at = this.#next() % (2 * word.length)
    return at === 0 || at >= word.length ? word : word.slice(0, at) + this.pick(SPLICES) + word.slice(at)
  }

  #gap(): string {
    return this.pick([() => '', () => this.#space()])()
  }

  #space(): string {
    return this.pick(this.#gaps)
  }
}

const GAPS = [' ', ' ', '\t', '\f', '\v', '\0', '/**/', '/* a\nb */', ' \\\n', '/\\\n* *\\\n/']
const UNICODE_GAPS = ['\u00a0', '\u3000', '\u2003', '\u0085', '\u180e', '\u2028', ' \\u00a0', ' \\U00003000']
const SPLICES = ['\\\n', '\\\r\n', '\\ \n', '\\\t\r\n', '??/\n', '\\\n\\\n']
const LINE_STARTS = ['', '', '\r', '/* a */', '\\\n', '// a\r\n']
const LINE_ENDS = ['\n', '\r\n', ' // a\n', '/* a\nb */\n']

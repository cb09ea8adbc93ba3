import type { SimRandom } from '../../sim/random.ts'

/** Changes the lines of a file in place. Most edits are harmless, and many only look so. */
type Edit = (lines: string[], random: SimRandom) => void

const word = (random: SimRandom) => random.hex(random.integer(1, 4))

/** A line that passes a test, or else any. */
function lineWhere(lines: readonly string[], random: SimRandom, pattern: RegExp): number {
  const fitting = lines.flatMap((line, at) => (pattern.test(line) ? at : []))
  return fitting.length > 0 ? random.pick(fitting) : random.integer(0, lines.length - 1)
}

const replace =
  (pattern: RegExp, by: (random: SimRandom) => string): Edit =>
  (lines, random) => {
    const at = lineWhere(lines, random, pattern)
    lines[at] = (lines[at] ?? '').replace(pattern, by(random))
  }

/** After a statement, a directive or a blank line, or in place of a blank line, so that no line moves. */
const insert =
  (text: (random: SimRandom) => string): Edit =>
  (lines, random) => {
    if (random.float() < 0.4) lines.splice(lineWhere(lines, random, /^\r?$/), 1, text(random))
    else lines.splice(lineWhere(lines, random, /[;{}]\r?$|^\r?$|^#endif/) + 1, 0, text(random))
  }

const remove =
  (pattern: RegExp): Edit =>
  (lines, random) =>
    void lines.splice(lineWhere(lines, random, pattern), 1)

const ODD_COMMENTS = [
  '/* /* */',
  '// a \\',
  '/* fall through */',
  '/* ??/ */',
  '/** @param none */',
  '/* \xe2\x80\xae */',
  '//* a */',
]
const PRAGMAS = [
  'GCC diagnostic ignored "-Wunused"',
  'GCC diagnostic warning "-Wundef"',
  'GCC diagnostic warning "-Wcomment"',
  'GCC diagnostic push',
  'GCC diagnostic pop',
  'GCC system_header',
  'pack(1)',
  'pack()',
  'once',
  'push_macro("NULL")',
  'message("a")',
  'unknown',
]

export const EDITS: Readonly<Record<string, Edit>> = {
  'a word in a comment': replace(/(?<=(?:\/\*|\/\/|^ ?\*+) [\w ]*)[a-z]+/, word),
  'another word in a comment': replace(/[a-z]+(?=[\w .]*\*\/)/, word),
  'a sentence in a comment': replace(/(?<=^\s*(?:\/\*+|\/\/|\*+) )[A-Za-z][\w ,.]*/, (random) => `${word(random)}. `),
  'a comment after a directive': replace(
    /(?<=^#\s*(?:endif|else|define [^\\/]*))$/,
    (random) => ` /* ${word(random)} */`,
  ),
  'a comment after code': replace(/(?<=[;{}])$/, (random) => ` /* ${word(random)} */`),
  'a comment before code': replace(/(?<=^ *)(?=\w)/, (random) => `/* ${word(random)} */ `),
  'a comment line': insert((random) => `${' '.repeat(random.integer(0, 8))}/* ${word(random)} */`),
  'a line comment': insert((random) => `// ${word(random)}`),
  'an odd comment': insert((random) => random.pick(ODD_COMMENTS)),
  'a comment less': remove(/^\s*(?:\/\*.*\*\/|\/\/.*)\s*$/),
  'a blank line': insert(() => ''),
  'a blank line less': remove(/^\s*$/),
  'spaces at the end of a line': replace(/(?<!\\)$/, (random) => random.pick([' ', '\t', '   '])),
  'a space between tokens': replace(/(?<=[\w)]) (?=[=(*{])/, (random) => random.pick(['', '  ', '\t'])),
  indentation: replace(/^ +(?=\w)/, (random) => random.pick(['', '  ', '    ', '      ', '\t'])),
  'a line break': replace(/(?<=^[^#"/]*[,;)]) (?=\w.*;$)/, (random) => random.pick(['\n', '\\\n', '\n    '])),
  'two lines in one'(lines, random) {
    const at = lineWhere(lines, random, /^ +[^/#]*[);]$/)
    lines.splice(at, 2, lines.slice(at, at + 2).join(' '))
  },
  'the end of a line': replace(/(?<!\r)$/, () => '\r'),
  'the end of the file'(lines) {
    if (lines.at(-1) === '') lines.pop()
    else lines.push('')
  },
  'a new macro': insert((random) => `#define NEW_${word(random)} ${random.integer(0, 9)}`),
  'a macro that is undefined': insert((random) => `#undef OLD_${word(random)}`),
  'a macro within a statement': replace(/(?<=^ +[^#"/]*\w)(?=\(.*;$)/, (random) => `\n#define NEW_${word(random)}\n`),
  'a macro that is its own name': insert((random) => {
    const name = random.pick(['n', 'L', 'size', 'i', 'int', 'p', 'value'])
    return `#define ${name} ${name}`
  }),
  'the value of a macro': replace(/(?<=^#\s*define \w+\s+\(?)\d+/, (random) => `${random.integer(1, 64)}`),
  'spaces in a macro': replace(/(?<=^#\s*define \w+(?:\(.*?\))?)\s+(?=\S)/, (random) =>
    ' '.repeat(random.integer(1, 9)),
  ),
  'a macro less': remove(/^#\s*define NEW_|^#\s*undef/),
  'a number through a macro': replace(/(?<=^ +[^"/]*[ (])0(?=[;,)])/, () => 'ZERO'),
  'a branch that is not taken': insert(
    (random) => `#if ${random.pick(['0', 'UNDEFINED'])}\nint a${word(random)};\n#endif`,
  ),
  'a longer condition': replace(/(?<=^#\s*if [^\\/]*)$/, (random) => ` || defined(NO_${word(random)})`),
  'a pragma': insert((random) => `#pragma ${random.pick(PRAGMAS)}`),
  'a #line': insert((random) => `#line ${random.integer(1, 500)}`),
}

/** Options that come and go between two compiles. */
export const OPTION_EDITS: readonly ((random: SimRandom) => readonly string[])[] = [
  (random) => [`-DCOMMIT=${word(random)}`],
  (random) => [`-DZERO_${word(random)}`, '-UNOTHING'],
  (random) => [random.pick(['-DNDEBUG', '-DLUA_USE_APICHECK', '-D_GNU_SOURCE'])],
  (random) => [random.pick(['-I..', '-I.', '-Inone', '-isystem..', '-iquote..'])],
  (random) => [random.pick(['-fdiagnostics-color=always', '-fdiagnostics-color=never'])],
  (random) => [random.pick(['-L.', '-Wl,-z,now'])],
  (random) => [random.pick(['-MD', '-MMD']), ...random.pick([[], ['-MP'], ['-MT', `${word(random).repeat(9)}.o`]])],
]

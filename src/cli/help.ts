import { type Command, type CommandSections, HELP_FLAG } from './command.ts'
import { wrap } from './terminal/wording.ts'

/** Help fits 100 columns, also where a line's `hg` is replaced with `hybridgrid`. */
const WIDTH = 92

type Row = readonly [term: string, text: string]

/** The help of `hg` itself, which is called `name`. */
export function mainHelp(sections: CommandSections, name: string): string {
  const first: readonly Row[] = [
    [`${name} node start`, 'run this on every machine'],
    [`${name} peers`, 'check that they have found each other'],
    ['hgbuild make -j4', 'put `hgbuild` in front of your build command'],
  ]
  const width = Math.max(...commandRows(Object.values(sections).flat()).map(([term]) => term.length))
  return [
    'hybridgrid compiles C, C++ and Rust on every machine of the local network.\n',
    `Your first build:\n${helpTable(first, width)}`,
    'Usage: hg COMMAND [OPTIONS]\n',
    ...Object.entries(sections).map(([title, commands]) => `${title}:\n${helpTable(commandRows(commands), width)}`),
    'Every command has --help, and so does `hgbuild`.\n',
  ].join('\n')
}

/** The help of a group such as `hg node`. */
export function groupHelp(commands: readonly Command[], words: readonly string[]): string {
  const members = commands.filter((command) => words.every((word, at) => command.words[at] === word))
  return `Usage: hg ${words.join(' ')} COMMAND [OPTIONS]\n\n${helpTable(commandRows(members))}\nEvery command has --help.\n`
}

/** The help of one command. */
export function commandHelp({ words, summary, notes, flags, argument, trailing }: Command): string {
  const shown = [...flags, HELP_FLAG].filter((flag) => !flag.hidden)
  const usage = ['hg', ...words, ...(argument === undefined ? [] : [argument])].join(' ')
  return [
    wrapLines(`hg ${words.join(' ')}: ${summary}`),
    `Usage: ${usage} [OPTIONS]${trailing === undefined ? '' : ` [-- ${trailing}]`}\n`,
    helpTable(shown.map((flag) => [flag.usage, flag.help])),
    ...(notes === undefined ? [] : [wrapLines(notes)]),
  ].join('\n')
}

/** Indented terms, with their wrapped texts in a second column. */
export function helpTable(rows: readonly Row[], minWidth = 0): string {
  const width = Math.max(minWidth, ...rows.map(([term]) => term.length))
  const indent = ' '.repeat(width + 4)
  return rows
    .map(([term, text]) => `  ${term.padEnd(width)}  ${wrap(text, WIDTH - indent.length).join(`\n${indent}`)}\n`)
    .join('')
}

/** Turns the first sentence of an option's text in the manual into a phrase for the help. */
export function firstSentence(markdown: string): string {
  const [sentence = ''] = markdown.replace(/\[([^\]]+)\]\([^)]+\)/g, '$1').split(/\.(?: |$)/)
  return sentence.charAt(0).toLowerCase() + sentence.slice(1)
}

function commandRows(commands: readonly Command[]): readonly Row[] {
  return commands.map(({ words, summary }) => [words.join(' '), summary])
}

/** Lines that fit keep their spacing. */
function wrapLines(text: string): string {
  return `${text.replace(/.+/g, (line) => (line.length <= WIDTH ? line : wrap(line, WIDTH).join('\n')))}\n`
}

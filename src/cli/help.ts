import { type Command, type CommandSections, HELP_FLAG } from './command.ts'
import { wrap } from './terminal/wording.ts'

const WIDTH = 80
/** A longer term has its text on the next line, so that it does not narrow all other texts. */
const TERM_MAX_WIDTH = 24

type Row = readonly [term: string, text: string]

// The commands' texts say `hg`. `name` is what the user calls it, and replaces that before a text is wrapped.

/** The help of `hg` itself, which fits one screen. `manual` is the directory of the manual. */
export function mainHelp(sections: CommandSections, name: string, manual: string): string {
  const first: readonly Row[] = [
    ['hg node start', 'run this on every machine; the first shows a code for the others'],
    ['hg peers', 'check that they have found each other'],
    ['hgbuild make -j4', 'put `hgbuild` in front of your build command'],
    ['hg why', 'see what would make that build faster'],
  ]
  const groups = Object.entries(sections).map(
    ([title, commands]): Row => [title, [...new Set(commands.map(({ words }) => words[0]))].join(', ')],
  )
  return [
    'hybridgrid compiles C, C++ and Rust on every machine of the local network.\n',
    `Your first build:\n${helpTable(first, name)}`,
    `Usage: ${name} COMMAND [OPTIONS]\n${helpTable(groups, name)}`,
    `${wrapLines('`hg help all` describes the commands. Each has --help, and so does `hgbuild`.', name)}The manual is in ${manual}\n`,
  ].join('\n')
}

/** What `hg help all` prints. */
export function commandList(sections: CommandSections, name: string): string {
  const width = termWidth(commandRows(Object.values(sections).flat()))
  const tables = Object.entries(sections).map(
    ([title, all]) => `${title}:\n${helpTable(commandRows(all), name, width)}`,
  )
  return [`Usage: ${name} COMMAND [OPTIONS]\n`, ...tables].join('\n')
}

/** The help of a group such as `hg node`. */
export function groupHelp(commands: readonly Command[], words: readonly string[], name = 'hg'): string {
  const members = commands.filter((command) => words.every((word, at) => command.words[at] === word))
  return `Usage: ${name} ${words.join(' ')} COMMAND [OPTIONS]\n\n${helpTable(commandRows(members), name)}\nEvery command has --help.\n`
}

/** The help of one command. */
export function commandHelp({ words, summary, notes, flags, argument, trailing }: Command, name = 'hg'): string {
  const rows = [...flags, HELP_FLAG].filter(({ hidden }) => !hidden).map(({ usage, help }): Row => [usage, help])
  const usage = [name, ...words, ...(argument === undefined ? [] : [argument])].join(' ')
  return [
    wrapLines(`hg ${words.join(' ')}: ${summary}`, name),
    `Usage: ${usage} [OPTIONS]${trailing === undefined ? '' : ` [-- ${trailing}]`}\n`,
    helpTable(rows, name),
    ...(notes === undefined ? [] : [wrapLines(notes, name)]),
  ].join('\n')
}

/** Indented terms, with their wrapped texts in a second column. */
export function helpTable(given: readonly Row[], name = 'hg', minWidth = 0): string {
  const rows = given.map(([term, text]): Row => [named(term, name), named(text, name)])
  const width = Math.max(minWidth, termWidth(rows))
  const indent = ' '.repeat(width + 4)
  return rows
    .map(([term, text]) => {
      const head = term.length > width ? `${term}\n${indent}` : term.padEnd(width + 2)
      return `  ${head}${wrap(text, WIDTH - indent.length).join(`\n${indent}`)}\n`
    })
    .join('')
}

/** Turns the first sentence of an option's text in the manual into a phrase for the help. */
export function firstSentence(markdown: string): string {
  const [sentence = ''] = markdown.replace(/\[([^\]]+)\]\([^)]+\)/g, '$1').split(/\.(?: |$)/)
  return sentence.charAt(0).toLowerCase() + sentence.slice(1)
}

function termWidth(rows: readonly Row[]): number {
  return Math.max(0, ...rows.map(([{ length }]) => length).filter((length) => length <= TERM_MAX_WIDTH))
}

function commandRows(commands: readonly Command[]): readonly Row[] {
  return commands.map(({ words, summary }) => [words.join(' '), summary])
}

/** Lines that fit keep their spacing. */
function wrapLines(text: string, name: string): string {
  return `${named(text, name).replace(/.+/g, (line) => (line.length <= WIDTH ? line : wrap(line, WIDTH).join('\n')))}\n`
}

function named(text: string, name: string): string {
  return text.replace(/\bhg\b/g, name)
}

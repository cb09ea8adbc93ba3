import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Command } from '../../src/cli/command.ts'
import { COMMANDS } from '../../src/cli/commands.ts'
import { packageVersion } from '../../src/cli/package-folder.ts'
import {
  buildEntries,
  type Entry,
  nodeEntries,
  PRECEDENCE,
  STATE_DIRECTORY,
  variableEntries,
} from './settings-reference.ts'

/** Writes hybridgrid.1 and hgbuild.1. There is no hg.1, because that would replace or hide Mercurial's page. */
export function writeManPages(folder: string): void {
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'hybridgrid.1'), hybridgridPage())
  writeFileSync(join(folder, 'hgbuild.1'), hgbuildPage())
}

function hybridgridPage(): string {
  return page('hybridgrid', {
    NAME: ['hybridgrid, hg \\- compile C, C++ and Rust on all machines of a local network'],
    SYNOPSIS: [roff('`hybridgrid` COMMAND [OPTIONS]'), '.br', roff('`hg` COMMAND [OPTIONS]')],
    DESCRIPTION: paragraphs(
      'Each machine runs a node, a background process that compiles for the other machines. The first node shows a code, with which the others join its mesh. This command starts, configures and inspects the node; `hgbuild`(1) runs a build on the mesh.',
      "`hybridgrid` and `hg` are two names of the same command. Where `hg` is Mercurial's, type `hybridgrid`. Every command has `--help`.",
    ),
    COMMANDS: COMMANDS.flatMap(commandItem),
    SETTINGS: [...paragraphs(PRECEDENCE), ...nodeEntries().flatMap(entryItem)],
    ENVIRONMENT: variableEntries().flatMap(entryItem),
    FILES: paragraphs(STATE_DIRECTORY),
    'SEE ALSO': [roff('`hgbuild`(1)')],
  })
}

function hgbuildPage(): string {
  return page('hgbuild', {
    NAME: ['hgbuild \\- run a build with all machines of a hybridgrid mesh'],
    SYNOPSIS: [roff('`hgbuild` [OPTIONS] COMMAND [ARGUMENTS]')],
    DESCRIPTION: paragraphs(
      'Runs COMMAND, such as make, ninja, cargo or a compiler, and sends its compiles to other machines or takes their results from the cache. What no other machine can compile is compiled locally. After a build, a summary says where the compiles ran.',
      'If no node is running on this machine, `hgbuild` starts one, which stops after 15 idle minutes.',
    ),
    OPTIONS: [
      ...buildEntries().flatMap(entryItem),
      ...item('--help, -h', 'Print a list of the options.'),
      ...item('--version', 'Print the version.'),
    ],
    ENVIRONMENT: variableEntries().flatMap(entryItem),
    'EXIT STATUS': paragraphs('That of COMMAND.'),
    EXAMPLES: [
      ...item('hgbuild make -j8', 'Builds a project that has a makefile.'),
      ...item('hgbuild cmake --build build', 'Builds a project that CMake has configured.'),
      ...item('hgbuild cc -c hello.c', 'Compiles one file, and says where.'),
    ],
    'SEE ALSO': [roff('`hybridgrid`(1)')],
  })
}

/** Source of the macros: man(7). Hyphenation is off, so that no flag is split. */
function page(name: string, sections: Readonly<Record<string, readonly string[]>>): string {
  const body = Object.entries(sections).flatMap(([title, lines]) => [`.SH "${title}"`, ...lines])
  return [`.TH ${name.toUpperCase()} 1 "" "hybridgrid ${packageVersion}"`, '.nh', '.ad l', ...body, ''].join('\n')
}

function commandItem({ words, argument, summary, flags }: Command): readonly string[] {
  const settings = new Set(nodeEntries().map(({ flag }) => flag))
  const shown = flags.filter(({ hidden }) => !hidden)
  const own = shown.filter(({ usage }) => !settings.has(usage))
  const more = own.length < shown.length ? ' Takes the flags that are listed under SETTINGS.' : ''
  return [
    ...item([...words, ...(argument ? [argument] : [])].join(' '), `${sentence(summary)}${more}`),
    ...(own.length === 0 ? [] : ['.RS', ...own.flatMap(({ usage, help }) => item(usage, sentence(help))), '.RE']),
  ]
}

function entryItem({ flag, variable, key, default: fallback, meaning }: Entry): readonly string[] {
  const facts = [
    ...(flag && variable ? [`Variable: \`${variable}\`.`] : []),
    ...(key ? [`In config.toml: \`${key}\`.`] : []),
    ...(fallback ? [`Default: ${fallback}.`] : []),
  ]
  return [...item(flag ?? variable ?? '', meaning), ...(facts.length === 0 ? [] : ['.br', roff(facts.join(' '))])]
}

function item(term: string, text: string): readonly string[] {
  return ['.TP', roff(`\`${term}\``), roff(text)]
}

function paragraphs(...texts: readonly string[]): readonly string[] {
  return texts.flatMap((text, at) => (at === 0 ? [roff(text)] : ['.PP', roff(text)]))
}

function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`
}

/** Converts one line of Markdown: code becomes bold, and a link becomes its text. */
function roff(markdown: string): string {
  return markdown
    .replace(/\[([^\]]+)\]\([^)]+\)/g, '$1')
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll('~', '\\(ti')
    .replace(/[^ -~]/gu, (character) => `\\[u${character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0')}]`)
    .replace(/`([^`]+)`/g, '\\fB$1\\fR')
    .replace(/^[.']/, '\\&$&')
}

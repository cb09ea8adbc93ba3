import { existsSync, statSync } from 'node:fs'
import { ifThere } from '../../base/files/if-there.ts'
import { resolveUserPath } from '../../base/launcher/user-path.ts'
import type { SharingSetup } from '../../tools/definition.ts'
import { type Command, option } from '../command.ts'
import { commandFailed, usageError } from '../exit-codes.ts'

export const cacheShare: Command = {
  words: ['cache', 'share'],
  summary: 'print the settings that let colleagues share a project’s results',
  notes: 'DIR is the build directory or the checkout; by default the current directory. No file is changed.',
  argument: '[DIR]',
  verbatim: true,
  flags: [option('--dependency DIR', 'another directory whose path differs between colleagues', { shape: 'repeated' })],
  run: async ({ argument = '.', flags }, { cwd, env, terminal }) => {
    const { TOOLS } = await import('../../tools/registry.ts')
    const directory = (name: unknown) => {
      const path = resolveUserPath(cwd, String(name))
      if (ifThere(() => statSync(path).isDirectory())) return path
      throw usageError(`'${name}' is not a directory`, 'see `hg cache share --help`')
    }
    const request = {
      cwd: directory(argument),
      home: env['HOME'],
      dependencies: [flags['dependency'] ?? []].flat().map(directory),
    }
    const setups = Object.values(TOOLS).flatMap((tool) => tool.sharingSetup?.(request) ?? [])
    if (setups.length === 0)
      throw commandFailed(
        `no build files were found for ${request.cwd}`,
        'name the build directory, or see “A team” in docs/recipes.md for other build systems',
      )
    terminal.out(setups.flatMap(sectionsOf).join('\n'))
  },
}

function sectionsOf({ where, lines, mapped, notes }: SharingSetup): readonly string[] {
  // Both debuggers take the first rule that matches.
  const rules = mapped.toSorted((one, other) => other.name.length - one.name.length)
  const gdb = rules.map(({ name, directory }) => `set substitute-path ${name} ${JSON.stringify(directory)}`)
  // lldb refuses a rule for a missing directory, and may then skip the others.
  const missing = rules.map(({ directory }) => directory).filter((directory) => !existsSync(directory))
  const lldb = rules
    .filter(({ directory }) => !missing.includes(directory))
    .map(({ name, directory }) => `settings append target.source-map ${name} "${directory.replace(/["\\`]/g, '\\$&')}"`)
  const setup = gdb.map((text) => ({ text }))
  return [
    lines.length === 0
      ? `${where} has the settings for the team.\n`
      : section(`Once for the team, add this to ${where}:`, lines),
    section('For gdb, each member runs this command too, and adds these lines to ~/.gdbinit:', gdb),
    section('For lldb, to ~/.lldbinit:', lldb),
    section('For VS Code with gdb, to the configuration in launch.json:', member('setupCommands', setup)),
    section('For VS Code with CodeLLDB or LLDB DAP:', member('initCommands', lldb)),
    [
      ...missing.map((directory) => `lldb has no line for ${directory}; run this command again once that exists.`),
      ...notes,
    ]
      .map((note) => `${note}\n`)
      .join(''),
  ]
}

function section(heading: string, lines: readonly string[]): string {
  return `${heading}\n\n${lines.map((line) => `    ${line.replaceAll('\n', '\\n')}\n`).join('')}`
}

/** A list as a member of a JSON object. */
function member(name: string, values: readonly unknown[]): readonly string[] {
  return `"${name}": [\n${values.map((value) => `  ${JSON.stringify(value)}`).join(',\n')}\n]`.split('\n')
}

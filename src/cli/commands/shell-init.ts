import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Command } from '../command.ts'
import { CommandError, EXIT } from '../exit-codes.ts'
import { packageFolder } from '../package-folder.ts'

/** By shell. bin/hg prints these files by itself, because a shell's start must not wait for Node.js. */
const SCRIPTS: ReadonlyMap<string, string> = new Map([
  ['bash', 'shell-init.sh'],
  ['zsh', 'shell-init.sh'],
  ['fish', 'shell-init.fish'],
  ['powershell', 'shell-init.ps1'],
])

const SHELLS = [...SCRIPTS.keys()].join('|')

export const shellInit: Command = {
  words: ['shell-init'],
  verbatim: true,
  summary: 'print a script that makes your shell’s builds use the mesh without `hgbuild`',
  argument: `[${SHELLS}]`,
  notes: `To use it, add one line at the end:
  of ~/.bashrc or ~/.zshrc       eval "$(hg shell-init)"
  of ~/.config/fish/config.fish  hg shell-init fish | source
  of PowerShell’s $PROFILE       hg shell-init powershell | Out-String | iex
It covers make, ninja, cmake and cargo. \`command make\` runs one build without the mesh, and in PowerShell \`& make\`.`,
  flags: [],
  run: async ({ argument = 'bash' }, { terminal }) => {
    const script = SCRIPTS.get(argument)
    if (script === undefined)
      throw new CommandError(EXIT.usage, `there is no script for ${argument}`, `write \`hg shell-init ${SHELLS}\``)
    terminal.out(await readFile(join(packageFolder, 'bin', script), 'utf8'))
    return EXIT.ok
  },
}

import { BUILD_OPTION_NAMES } from '../build/hgbuild-options.ts'
import type { Command } from '../command.ts'
import { hgPrograms } from '../command-name.ts'
import { usageError } from '../exit-codes.ts'

/** Creates the `hg completion` command. `all` is a function because the list includes this command. */
export const completionOf = (all: () => readonly Command[]): Command => ({
  words: ['completion'],
  summary: 'print a script that completes `hg` and `hgbuild` in your shell',
  argument: 'bash|zsh|fish',
  notes: `To use it, add one line:
  to ~/.bashrc                   eval "$(hg completion bash)"
  to ~/.zshrc, after compinit    eval "$(hg completion zsh)"
  to ~/.config/fish/config.fish  hg completion fish | source`,
  flags: [],
  run: async ({ argument }, { terminal, env }) => {
    if (!isShell(argument)) throw usageError('no shell was given', `write \`hg completion ${SHELLS.join('|')}\``)
    const names = hgPrograms(env).other === undefined ? ['hg', 'hybridgrid'] : ['hybridgrid'] // Mercurial keeps its own.
    terminal.out(completionScript(argument, all(), names))
  },
})

export const SHELLS = ['bash', 'zsh', 'fish'] as const
type Shell = (typeof SHELLS)[number]

function isShell(word: string | undefined): word is Shell {
  return SHELLS.some((shell) => shell === word)
}

/** The completion script for `hg`, under these names, and `hgbuild`. After its own options, `hgbuild` defers to the wrapped command. */
export function completionScript(shell: Shell, commands: readonly Command[], names: readonly string[]): string {
  return { bash, zsh, fish }[shell](continuations(commands), names)
}

/** Maps each command prefix to its completions: `node` → `start stop …`, `node start` → its flags. */
function continuations(commands: readonly Command[]): ReadonlyMap<string, readonly string[]> {
  const following = new Map<string, Set<string>>()
  const add = (before: readonly string[], word: string) => {
    const key = before.join(' ')
    following.set(key, (following.get(key) ?? new Set()).add(word))
  }
  for (const { words, flags } of commands) {
    for (const [at, word] of words.entries()) add(words.slice(0, at), word)
    for (const { name, hidden } of flags) if (!hidden) add(words, `--${name}`)
    add(words, '--help')
  }
  return new Map(Array.from(following, ([key, words]) => [key, [...words]]))
}

function bash(following: ReadonlyMap<string, readonly string[]>, names: readonly string[]): string {
  return `_hybridgrid() {
  local before="\${COMP_WORDS[*]:1:COMP_CWORD-1}" words=
  before="\${before%% -*}"
  case "$before" in
${cases(following)}
  esac
  COMPREPLY=($(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _hybridgrid ${names.join(' ')}
_hgbuild() {
  local at=1
  while [ "$at" -lt "$COMP_CWORD" ] && [[ "\${COMP_WORDS[at]}" == -* ]]; do at=$((at + 1)); done
  if [ "$at" -eq "$COMP_CWORD" ] && [[ "\${COMP_WORDS[at]}" == -* ]]; then
    COMPREPLY=($(compgen -W "${BUILD_OPTION_NAMES.join(' ')}" -- "\${COMP_WORDS[at]}"))
  elif [ "$at" -eq "$COMP_CWORD" ]; then
    COMPREPLY=($(compgen -c -- "\${COMP_WORDS[at]}"))
  elif declare -F _command_offset > /dev/null; then
    _command_offset "$at"
  fi
}
complete -o default -F _hgbuild hgbuild
`
}

function zsh(following: ReadonlyMap<string, readonly string[]>, names: readonly string[]): string {
  return `_hybridgrid() {
  local before="\${(j: :)words[2,CURRENT-1]}" words_=
  before="\${before%% -*}"
  case "$before" in
${cases(following).replaceAll('words=', 'words_=')}
  esac
  compadd -- \${=words_} || _files
}
compdef _hybridgrid ${names.join(' ')}
_hgbuild() {
  if [[ "\${words[CURRENT]}" == -* && CURRENT -eq 2 ]]; then
    compadd -- ${BUILD_OPTION_NAMES.join(' ')}
  else
    _precommand
  fi
}
compdef _hgbuild hgbuild
`
}

function cases(following: ReadonlyMap<string, readonly string[]>): string {
  return Array.from(following, ([key, words]) => `    '${key}') words='${words.join(' ')}' ;;`).join('\n')
}

function fish(following: ReadonlyMap<string, readonly string[]>, names: readonly string[]): string {
  const lines = Array.from(
    following,
    ([key, words]) =>
      `complete ${names.map((name) => `-c ${name}`).join(' ')} -n '__hg_after "${key}"' ${key === '' ? '-f ' : ''}-a '${words.join(' ')}'`,
  )
  return `function __hg_after
  set -l words (commandline -opc)
  test (string join ' ' (string match -v -- '-*' $words[2..-1])) = "$argv[1]"
end
${lines.join('\n')}
complete -c hgbuild -n 'test (count (commandline -opc)) -eq 1' -a '${BUILD_OPTION_NAMES.join(' ')}'
complete -c hgbuild -a '(__fish_complete_subcommand)'
`
}

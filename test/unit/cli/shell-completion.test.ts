import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'
import { completionScript, SHELLS } from '../../../src/cli/commands/completion.ts'
import { COMMANDS } from '../../../src/cli/commands.ts'

/** The completions that bash offers for these arguments; the last one is incomplete. */
function offered(...words: readonly string[]): readonly string[] {
  const script = `${completionScript('bash', COMMANDS, ['hg', 'hybridgrid'])}
COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); $(complete -p "$1" | sed 's/.*-F //; s/ .*//') "$1"; printf '%s\\n' "\${COMPREPLY[@]}"`
  const { stdout, stderr } = spawnSync('bash', ['--norc', '-c', script, 'bash', ...words], { encoding: 'utf8' })
  assert.equal(stderr, '')
  return stdout.split('\n').filter((word) => word !== '')
}

test('bash completes commands, then their flags', () => {
  assert.deepEqual(offered('hg', 'pe'), ['peers', 'peer'])
  assert.deepEqual(offered('hg', 'node', 'sta'), ['start', 'status'])
  assert.deepEqual(offered('hg', 'node', 'start', '--sl'), ['--slots'])
  assert.deepEqual(offered('hg', 'node', 'start', '--name', 'x', '--sl'), ['--slots'])
  assert.deepEqual(offered('hgbuild', '--no-f'), ['--no-fallback'])
})

test('each shell completes each command', () => {
  for (const shell of SHELLS) {
    const script = completionScript(shell, COMMANDS, ['hg', 'hybridgrid'])
    for (const { words } of COMMANDS) for (const word of words) assert.ok(script.includes(word), `${shell}: ${word}`)
  }
})

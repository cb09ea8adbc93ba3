import { spawnSync } from 'node:child_process'
import type { Command } from './command.ts'
import { hgPrograms } from './command-name.ts'
import { EXIT } from './exit-codes.ts'

/** Counts the nested calls that were passed on, in case the other `hg` is a script that starts this one. */
const PASSED_ON = 'HG_PASSED_ON'
/** Mercurial's hooks and aliases call `hg` too, even with the same arguments, as in a nested repository. */
const NESTED_MAX = 8

/**
 * If this `hg` hides another one in PATH, usually Mercurial, runs that one for everything but hybridgrid's own
 * commands, and does not return.
 */
export function passToMercurial(words: readonly string[], commands: readonly Command[]): void {
  const [first, second] = words.slice(words[0] === 'help' ? 1 : 0)
  // Mercurial has a `config` too, as in `hg config ui.username`.
  if (commands.some(({ words: own }) => own[0] === first && (first !== 'config' || own[1] === second))) return
  const depth = Number(process.env[PASSED_ON]) || 0
  if (depth >= NESTED_MAX) return
  const { oursIsFirst, other } = hgPrograms(process.env)
  if (!oursIsFirst || other === undefined) return
  const env = { ...process.env, [PASSED_ON]: String(depth + 1) }
  process.removeAllListeners('warning') // execve is experimental.
  if (process.platform !== 'win32') process.execve?.(other, [other, ...words], env)
  const { status, error } = spawnSync(other, words, { env, stdio: 'inherit' })
  if (error === undefined) process.exit(status ?? EXIT.failed)
  process.stderr.write(`hybridgrid's \`hg\` hides ${other}, and cannot start it: ${error.message}\n`)
  process.exit(EXIT.failed)
}

import { spawnSync } from 'node:child_process'
import { systemClock } from '../base/clock.ts'
import { systemRandom } from '../base/random.ts'
import { agentOf } from './agent-client.ts'
import type { Command, CommandSections } from './command.ts'
import { commandName, hgPrograms } from './command-name.ts'
import { currentFolder } from './current-folder.ts'
import { EXIT } from './exit-codes.ts'
import { askingOnlyOwnRelease } from './nodes/other-version.ts'
import { chooseStateDirectory } from './nodes/state-directory.ts'
import { packageVersion } from './package-folder.ts'
import { runHg } from './run-hg.ts'
import { processTerminal } from './terminal/terminal.ts'

/** Runs the command on this process's command line, and exits. */
export async function runHgProcess(sections: CommandSections): Promise<void> {
  const [, , ...words] = process.argv
  const isCalledHg = process.env.HG_CALLED_AS !== 'hybridgrid'
  delete process.env.HG_CALLED_AS
  if (isCalledHg) passToMercurial(words, Object.values(sections).flat())

  // The reader has closed the pipe, as in `hg peers | head -1`, so there is nothing left to do.
  process.stdout.on('error', () => process.exit())
  // A message that cannot be written, as to a log on a full disk, must not end a node.
  process.stderr.on('error', () => undefined)

  const { platform, env } = process
  const cwd = currentFolder()
  const clock = systemClock
  const startsNode = words[0] === 'selftest' || (words[0] === 'node' && words[1] === 'start')
  const stateDirectory = await chooseStateDirectory({ platform, env, cwd, clock, startsNode })
  const interruption = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    // `once` restores the default action, so a second signal ends the process immediately.
    process.once(signal, () => interruption.abort(new Error(signal)))
  }

  const ask = askingOnlyOwnRelease(agentOf(stateDirectory, clock), packageVersion)
  const interrupted = interruption.signal
  const context = { terminal: processTerminal, ask, stateDirectory, env, cwd, clock, random: systemRandom, interrupted }
  process.exitCode = await runHg(sections, words, context, () => (isCalledHg ? commandName(env) : 'hybridgrid'))
  // Exit even if handles are still open, but only after stdout has been flushed.
  process.stdout.write('', () => process.exit())
}

/** Counts the nested calls that were passed on, in case the other `hg` is a script that starts this one. */
const PASSED_ON = 'HG_PASSED_ON'
/** Mercurial's hooks and aliases call `hg` too, even with the same arguments, as in a nested repository. */
const NESTED_MAX = 8

/**
 * If this `hg` hides another one in PATH, usually Mercurial, runs that one for everything but hybridgrid's own
 * commands, and does not return.
 */
function passToMercurial(words: readonly string[], commands: readonly Command[]): void {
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

import { systemClock } from '../base/clock.ts'
import { systemRandom } from '../base/random.ts'
import { agentOf } from './agent-client.ts'
import type { CommandSections } from './command.ts'
import { commandName } from './command-name.ts'
import { currentFolder } from './current-folder.ts'
import { passToMercurial } from './mercurial.ts'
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

  const cwd = currentFolder()
  const stateDirectory = await chooseStateDirectory({
    platform: process.platform,
    env: process.env,
    cwd,
    clock: systemClock,
    startsNode: words[0] === 'selftest' || (words[0] === 'node' && words[1] === 'start'),
  })
  const interruption = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    // `once` restores the default action, so a second signal ends the process immediately.
    process.once(signal, () => interruption.abort(new Error(signal)))
  }

  process.exitCode = await runHg(
    sections,
    words,
    {
      terminal: processTerminal,
      ask: askingOnlyOwnRelease(agentOf(stateDirectory, systemClock), packageVersion),
      stateDirectory,
      env: process.env,
      cwd,
      clock: systemClock,
      random: systemRandom,
      interrupted: interruption.signal,
    },
    () => (isCalledHg ? commandName(process.env) : 'hybridgrid'),
  )
  // Exit even if handles are still open, but only after stdout has been flushed.
  process.stdout.write('', () => process.exit())
}

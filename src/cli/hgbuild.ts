import { spawnSync } from 'node:child_process'
import { writeSync } from 'node:fs'
import { constants } from 'node:os'
import { isatty } from 'node:tty'
import { systemClock } from '../base/clock.ts'
import { printableLines } from '../base/data/printable.ts'
import { ENCODING_VARIABLE, NO_ENCODING_VARIABLE } from '../base/launcher/launcher-constants.ts'
import { systemRandom } from '../base/random.ts'
import { MADE_BY_PEERS } from '../toolchain/targets.ts'
import { agentOf, holdBuild } from './agent-client.ts'
import { descriptorsToPass, openDescriptors } from './build/descriptors.ts'
import { ignoreSignals, inProcessState, takeProcessState } from './build/process-state.ts'
import type { Screen } from './build/progress-line.ts'
import { endAs, runCommand, startBuildSpawner } from './build/run-command.ts'
import { runHgbuild } from './build/run-hgbuild.ts'
import { linksPrograms } from './build/target-option.ts'
import { commandName, naming } from './command-name.ts'
import { currentFolder } from './current-folder.ts'
import { inForeground } from './nodes/processes.ts'
import { chooseStateDirectory } from './nodes/state-directory.ts'
import { packageVersion } from './package-folder.ts'
import { CompilersFolder } from './wrappers/compilers-folder.ts'
import { launcherProgram } from './wrappers/programs-in-path.ts'

// Entry point of `hgbuild`, for the cases that the native launcher cannot handle alone.

const { env, platform } = process
if (NO_ENCODING_VARIABLE in env) for (const name of [ENCODING_VARIABLE, NO_ENCODING_VARIABLE]) delete env[name]
const state = takeProcessState(env)
const ignored = state?.ignored ?? []
ignoreSignals(ignored)
const descriptors = state?.descriptors ?? descriptorsToPass(openDescriptors(), env.MAKEFLAGS ?? '') // Before we open any.
const cwd = currentFolder()

/**
 * Writes to stdout or stderr. Avoids `process.stderr`, which would make a pipe shared with the build non-blocking.
 * Write errors are ignored, as in a shell.
 */
function write(descriptor: number, text: string): void {
  try {
    // A Windows console would interpret raw bytes in its own code page.
    if (platform === 'win32' && isatty(descriptor)) (descriptor === 1 ? process.stdout : process.stderr).write(text)
    else writeSync(descriptor, text)
  } catch {
    // Closed or full. The build's exit code matters more than our message.
  }
}

/** Runs a program with one option and returns its output; empty if it cannot be started. */
function outputOf(program: string, option: string): string {
  const { stdout, stderr } = spawnSync(program, [option], {
    env: { ...env, LC_ALL: 'C' },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  return `${stdout ?? ''}${stderr ?? ''}`
}

const screen: Screen = {
  isForeground: inForeground,
  beforeSuspension: (listener) => {
    if (platform === 'win32' || ignored.includes(constants.signals.SIGTSTP)) return
    const suspend = () => {
      listener()
      process.off('SIGTSTP', suspend).kill(process.pid, 'SIGTSTP') // Returns when this process is resumed.
      process.on('SIGTSTP', suspend)
    }
    process.on('SIGTSTP', suspend)
  },
  write: (text) => write(2, text),
  size: () => {
    const [columns = 0, rows = 0] = process.stderr.getWindowSize()
    return { rows, columns }
  },
}

const writeMessage = naming(
  () => commandName(env),
  (text) => write(2, printableLines(text)),
)

async function main(): Promise<void> {
  const clock = systemClock
  const stateDirectory = await chooseStateDirectory({ platform, env, cwd, clock, startsNode: true })
  const launcher = launcherProgram()
  const ending = await runHgbuild(
    {
      clock,
      random: systemRandom,
      ask: agentOf(stateDirectory, clock),
      holdBuild: (build) => holdBuild(stateDirectory, build),
      startSpawner: (build) =>
        launcher && platform !== 'win32' ? startBuildSpawner(launcher.file, stateDirectory, build) : undefined,
      terminal: { out: (text) => write(1, printableLines(text)), err: writeMessage },
      compilers: new CompilersFolder({ clock, random: systemRandom }, { stateDirectory, launcher }),
      run: (given) => {
        const command = { ...given, descriptors, ignored }
        return runCommand(state && launcher ? inProcessState(state, launcher.file, command) : command)
      },
    },
    {
      argv: process.argv.slice(2),
      env,
      cwd,
      stateDirectory,
      launcher,
      version: packageVersion,
      arch: process.arch,
      outputOf,
      links: (compiler) => linksPrograms(compiler, env),
      madeByPeers: env[MADE_BY_PEERS],
      stderrIsTerminal: isatty(2),
      screen: isatty(1) && isatty(2) && env.TERM !== undefined && env.TERM !== 'dumb' ? screen : undefined,
    },
  )
  endAs(ending)
}

process.exitCode = 1 // Node would report success if `main` were left waiting for nothing.
void main()

import { constants } from 'node:os'
import { resolve } from 'node:path'
import { RESTORE_OPTION, STATE_VARIABLE } from '../../base/launcher/launcher-constants.ts'
import { findProgram, isProgram } from '../wrappers/programs-in-path.ts'
import type { CommandRun } from './run-command.ts'

/** What `hgbuild` inherited from its caller, as the native launcher saw it before Node.js changed it. Mirrors process-state.c. */
export interface ProcessState {
  readonly recorded: string
  /** Numbers of the signals that are ignored (`nohup hgbuild make`) or blocked. */
  readonly ignored: readonly number[]
  /** Open descriptors beyond stdio. */
  readonly descriptors: readonly number[]
}

/** Takes the state out of the environment. Undefined on Windows and without the native launcher. */
export function takeProcessState(env: Record<string, string | undefined>): ProcessState | undefined {
  const recorded = env[STATE_VARIABLE]
  delete env[STATE_VARIABLE]
  if (recorded === undefined || !/^\d+(?: \d+){2,}$/.test(recorded)) return undefined
  const [, ignored = 0n, blocked = 0n, ...open] = recorded.split(' ').map(BigInt)
  return {
    recorded,
    ignored: [...NAMES.keys()].filter((number) => ((ignored | blocked) >> BigInt(number - 1)) & 1n),
    descriptors: open.map(Number).filter((number) => number > 2),
  }
}

/** Keeps these signals from ending this process. */
export function ignoreSignals(ignored: readonly number[]): void {
  for (const number of ignored) process.on(NAMES.get(number) ?? '', () => undefined)
}

/** The command as the launcher runs it in the recorded state. One that cannot be run is left as it is, so that starting it fails. */
export function inProcessState(state: ProcessState, launcher: string, command: CommandRun): CommandRun {
  const { words, env } = command
  const [program = ''] = words
  const exists = program.includes('/')
    ? isProgram(resolve(program))
    : env['PATH'] === undefined || findProgram(program, env['PATH'].replace(/(?<=^|:)(?=:|$)/g, '.')) !== undefined
  if (!exists) return command
  const withState = { ...env, [STATE_VARIABLE]: state.recorded }
  return { ...command, words: [launcher, RESTORE_OPTION, ...words], env: withState }
}

const NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(constants.signals).map(([name, number]) => [number, name]),
)

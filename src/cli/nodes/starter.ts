import { readFileSync } from 'node:fs'
import { ifThere } from '../../base/if-there.ts'
import type { Starter } from '../../node/networks/network-trust.ts'
import type { CommandCall, Context } from '../command.ts'
import { SERVICE_NAME } from '../service/service-program.ts'

/** How this process was started. */
export interface ProcessOrigin {
  readonly env: Context['env']
  /** Node's own options. */
  readonly execArgv: readonly string[]
  /** Whether the parent is process 1 or a user's systemd. */
  readonly isChildOfInit: () => boolean
}

/**
 * Who runs `hg node start`. A background node was started by a program unless `--by-hand` says otherwise. Services are
 * recognized by what their managers do, because those that older versions installed carry no mark of ours.
 */
export function starterOf(flags: CommandCall['flags'], { env, execArgv, isChildOfInit }: ProcessOrigin): Starter {
  if (flags.restarted === true) return 'program' // A restart must not make the current network trusted.
  if (flags.background === true) return flags['by-hand'] === true ? 'user' : 'program'
  const isService =
    (env.INVOCATION_ID !== undefined && isChildOfInit()) || // A terminal's shell may have inherited the variable.
    env.XPC_SERVICE_NAME === SERVICE_NAME ||
    execArgv.some((option) => option.endsWith('service-variables.cjs'))
  return isService ? 'program' : 'user'
}

export function ownOrigin(env: Context['env']): ProcessOrigin {
  const parent = () => ifThere(() => readFileSync(`/proc/${process.ppid}/comm`, 'utf8'))
  return { env, execArgv: process.execArgv, isChildOfInit: () => process.ppid === 1 || parent() === 'systemd\n' }
}

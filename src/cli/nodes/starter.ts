import { readFileSync } from 'node:fs'
import { ifThere } from '../../base/files/if-there.ts'
import type { Starter } from '../../node/networks/network-trust.ts'
import { STARTED_BY_BUILD } from '../../status/node-fit.ts'
import { closeInherited } from '../build/descriptors.ts'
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

/** Frees a background node from the process that started it, because it outlives that process and serves others. */
export function leaveStarter(stateDirectory: string): void {
  closeInherited()
  process.chdir(stateDirectory)
  if (process.env[STARTED_BY_BUILD] === undefined) return
  process.umask((process.umask(0o077) & 0o077) | 0o022) // Only the wish to hide files from others is kept.
  for (const [name, value = ''] of Object.entries(process.env)) if (!isKept(name, value)) delete process.env[name]
}

/** Whether a variable is a setting, or describes the user and the machine rather than one build. */
function isKept(name: string, value: string): boolean {
  if (name === 'TMPDIR') return MAC_USER_TMPDIR.test(value)
  return KEPT.test(name) || (process.platform === 'win32' && KEPT_ON_WINDOWS.test(name))
}

/** PATH, RUSTUP_HOME and DEVELOPER_DIR tell where the machine's compilers are. */
const KEPT = /^(?:HG_?\w+|XDG_\w+|HOME|PATH|SUDO_UID|TZ|RUSTUP_HOME|DEVELOPER_DIR|KUBERNETES_SERVICE_HOST)$/i
const KEPT_ON_WINDOWS = /^(?:System\w+|Program.+|User\w+|Home\w+|\w*AppData|WinDir|ComSpec|PathExt|Te?mp)$/i
const MAC_USER_TMPDIR = /^(?:\/private)?\/var\/folders\/[^/]+\/[^/]+\/T\/?$/

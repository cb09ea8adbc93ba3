import { existsSync } from 'node:fs'
import { namesFile, type StorageEnvironment, storageEnvironment } from '../../cache/remote/storage-environment.ts'
import { keyLocation } from '../../node/settings/key-location.ts'
import { type Command, type CommandCall, type Context, JSON_FLAG, option, printResult } from '../command.ts'
import { commandFailed } from '../exit-codes.ts'
import { otherOwner } from '../nodes/directory-owner.ts'
import { aloneNotice } from '../nodes/invitation-notices.ts'
import { nodeSettings, SETTING_FLAGS } from '../nodes/node-settings.ts'
import { closedToOthers, nodeProgram } from '../service/node-program.ts'
import { localServicePlan, registerService, removeService, runSteps, serviceState } from '../service/service.ts'
import type { ServicePlan } from '../service/service-plan.ts'
import { textTable } from '../terminal/text-table.ts'
import { stopNode } from './node-stop.ts'

const SYSTEM_FLAG = option('--system', 'use a system-wide service instead of a per-user one; needs root')

export const serviceInstall: Command = {
  words: ['service', 'install'],
  summary: 'install a service that starts the node automatically',
  notes:
    'Uses systemd, launchd or the Windows Task Scheduler. Takes the options of `hg node start`, and the ' +
    'settings in the current environment. Run it again to change them.',
  flags: [SYSTEM_FLAG, ...SETTING_FLAGS],
  run: async ({ flags, words }, context) => {
    const { terminal } = context
    const scope = scopeOf(flags)
    const plan = planFor(flags, context)
    if (scope === 'user' && otherOwner(plan.file) !== undefined) {
      throw commandFailed(
        `root cannot install a service for another user (${plan.file})`,
        'run this command without sudo, or add --system',
      )
    }
    const { meshKey, cacheRemote } = await nodeSettings(flags, context) // Report invalid settings now rather than in the service's log.
    const args = words.filter((word) => word !== '--system')
    const { command, variables } = nodeProgram(args, context)
    if (scope === 'system') refuseClosed([process.execPath, command[1] ?? ''])
    const secrets = cacheRemote === undefined ? undefined : serviceStorage(context, scope)
    const program = { command, variables: { ...variables, ...plan.variables }, ...(secrets && { secrets }) }
    await registerService(plan, program, context)
    if (scope === 'user') await stopNode(context) // It may have been started by hand.
    await runSteps(plan.start, context)
    terminal.err(`the node starts with the machine from now on (${plan.file})\n${plan.notice ?? ''}`)
    if (secrets !== undefined) terminal.err(keptStorageNotice(secrets, plan.variablesFile))
    const { hasMembers } = keyLocation(plan.variables.HG_HOME ?? context.stateDirectory, { meshKey })
    if (!hasMembers) terminal.err(aloneNotice(scope === 'system' ? 'sudo hg' : 'hg'))
  },
}

export const serviceRemove: Command = {
  words: ['service', 'remove'],
  summary: 'stop and remove the service',
  flags: [SYSTEM_FLAG],
  run: async ({ flags }, context) => {
    const plan = planFor(flags, context)
    const isRemoved = await removeService(plan, context)
    if (isRemoved && plan.isActive === undefined) await stopNode(context) // The service manager has lost track of it.
    context.terminal.err(isRemoved ? 'the service is removed\n' : 'no service is installed\n')
  },
}

export const serviceStatus: Command = {
  words: ['service', 'status'],
  summary: 'show whether the service is installed and running',
  flags: [SYSTEM_FLAG, JSON_FLAG],
  run: async ({ flags }, context) => {
    const state = await serviceState(planFor(flags, context), context)
    const rows = [
      ['installed', state.installed ? 'yes' : 'no; run `hg service install`'],
      ['running', state.active ? 'yes' : 'no'],
      ['description', state.file],
    ]
    printResult(context, flags, state, () => textTable(rows))
  },
}

function scopeOf(flags: CommandCall['flags']): 'user' | 'system' {
  return flags.system === true ? 'system' : 'user'
}

function planFor(flags: Readonly<Record<string, unknown>>, context: Context): ServicePlan {
  const plan = localServicePlan(context, scopeOf(flags))
  if (plan !== undefined) return plan
  throw commandFailed('this kind of service is not supported on this system', 'use `hg node start --detach`')
}

/** The system service runs as an unprivileged user, so its files must be world-readable. */
function refuseClosed(files: readonly string[]): void {
  const closed = closedToOthers(files)
  if (closed === undefined) return
  throw commandFailed(
    `${closed} is not readable by other users, and the system service runs as another user`,
    'install Node and hybridgrid for all users, for example under /usr',
  )
}

/** The variables that a service needs to reach its bucket as this shell does. Undefined if there are none. */
export function serviceStorage(
  { env, cwd }: Pick<Context, 'env' | 'cwd'>,
  scope: 'user' | 'system',
): StorageEnvironment | undefined {
  const kept = storageEnvironment({ ...env, HOME: undefined, USERPROFILE: undefined }, cwd) // A service has its own.
  const unusable = scope === 'system' ? unusableByOthers(kept) : undefined
  if (unusable !== undefined) {
    throw commandFailed(
      `the system service runs as another user, who cannot read what ${unusable} names`,
      'give the server and credentials in variables instead, and put certificates where all users can read them',
    )
  }
  return Object.keys(kept).length > 0 ? kept : undefined
}

/** Names the variables, without their values. */
function keptStorageNotice(kept: StorageEnvironment, file: string): string {
  const expiry =
    'warning: credentials with AWS_SESSION_TOKEN expire\n  hint: give the service a profile or lasting keys\n'
  return `for its storage, it keeps ${Object.keys(kept).join(', ')} in ${file}\n${kept.AWS_SESSION_TOKEN ? expiry : ''}`
}

function unusableByOthers(kept: StorageEnvironment): string | undefined {
  if (kept.AWS_PROFILE && !kept.AWS_CONFIG_FILE && !kept.AWS_SHARED_CREDENTIALS_FILE) return 'AWS_PROFILE'
  return Object.entries(kept).find(([name, path]) => namesFile(name) && existsSync(path) && closedToOthers([path]))?.[0]
}

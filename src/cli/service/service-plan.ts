import { join } from 'node:path'
import { launchdPlist } from './launchd-plist.ts'
import { SERVICE_NAME, type ServiceProgram } from './service-program.ts'
import { systemdUnit } from './systemd-unit.ts'
import { windowsTask } from './windows-task.ts'

/** A command of the service manager. */
export interface Step {
  readonly command: readonly string[]
  /** Makes the step optional: what to tell the user when it fails, if anything. */
  readonly otherwise?: string
  /** Exit codes that mean "not yet": the step is repeated for a while. */
  readonly retryOn?: readonly number[]
}

/** How to install and remove the service on one platform. Both operations are idempotent. */
export interface ServicePlan {
  /** The unit, property list or task definition. */
  readonly file: string
  readonly description: (program: ServiceProgram) => Buffer
  /** A private file with the variables that the description cannot hold, or must not because others can read it. */
  readonly variablesFile: string
  /** Its content; undefined if the program needs none. */
  readonly variablesText: (program: ServiceProgram) => string | undefined
  /** Registers the service. A running node is stopped only after this has succeeded. */
  readonly register: readonly Step[]
  readonly start: readonly Step[]
  /** Before the file is removed. */
  readonly remove: readonly Step[]
  /** After the file is removed. */
  readonly forget: readonly Step[]
  /** Succeeds, and prints `output`, while the service runs. Absent where the service manager does not know, and the node is asked. */
  readonly isActive?: { readonly command: readonly string[]; readonly output?: RegExp }
  /** The directories of a system service. */
  readonly variables: Readonly<Record<string, string>>
  /** What the user has to know after installing. */
  readonly notice?: string
}

export interface ServicePlanContext {
  readonly platform: NodeJS.Platform
  readonly scope: 'user' | 'system'
  readonly userHome: string
  readonly userId: number
  /** The user's account on Windows: `DOMAIN\name`. */
  readonly account: string
  /** `XDG_CONFIG_HOME`, or its default. */
  readonly configFolder: string
  readonly stateDirectory: string
}

/** The plan for a platform and scope; undefined if that combination is not supported. */
export function servicePlan(context: ServicePlanContext): ServicePlan | undefined {
  if (context.platform === 'linux') return systemdPlan(context)
  if (context.platform === 'darwin') return launchdPlan(context)
  return context.platform === 'win32' && context.scope === 'user' ? windowsPlan(context) : undefined
}

function systemdPlan({ scope, configFolder }: ServicePlanContext): ServicePlan {
  const isSystem = scope === 'system'
  const unit = `${SERVICE_NAME}.service`
  const systemctl = (...args: readonly string[]) => ['systemctl', ...(isSystem ? [] : ['--user']), ...args]
  const atBoot = {
    command: ['loginctl', 'enable-linger'],
    otherwise: 'it starts when you log in; `sudo loginctl enable-linger $USER` makes it start at boot',
  }
  const folder = isSystem ? '/etc/systemd/system' : join(configFolder, 'systemd/user')
  const variablesFile = join(folder, `${SERVICE_NAME}.env`) // systemd reads it before it changes the user.
  return {
    file: join(folder, unit),
    description: (program) => Buffer.from(systemdUnit(program, scope, program.secrets && variablesFile)),
    variablesFile,
    variablesText: secretAssignments,
    register: [{ command: systemctl('daemon-reload') }, { command: systemctl('enable', unit) }],
    start: [{ command: systemctl('restart', unit) }, ...(isSystem ? [] : [atBoot])],
    remove: [{ command: systemctl('disable', '--now', unit) }],
    forget: [{ command: systemctl('daemon-reload') }],
    isActive: { command: systemctl('is-active', '--quiet', unit) },
    variables: isSystem
      ? { HOME: '/var/lib/hybridgrid', HG_HOME: '/var/lib/hybridgrid', XDG_CACHE_HOME: '/var/cache/hybridgrid' }
      : {},
  }
}

/** Lines that both the shell and systemd read. */
function secretAssignments({ secrets }: ServiceProgram): string | undefined {
  const line = ([name, value]: [string, string]) => `${name}="${value.replace(/["\\`$]/g, '\\$&')}"\n`
  return secrets && Object.entries(secrets).map(line).join('')
}

/** The user that the system service runs as on macOS, which has no dynamic users. */
const MAC_USER = 'nobody'
const MAC_FOLDER = '/var/db/hybridgrid'

/** `bootout` returns before the job has ended; until then `bootstrap` fails with an I/O error or "already in progress". */
const JOB_STILL_UNLOADING = [5, 37]

/** Source: Apple's TN3179, which exempts launchd daemons and programs started from Terminal, but not launchd agents. */
const LAUNCH_AGENT_NOTICE = `macOS does not give a service the permissions of your terminal:
  - Local network (macOS 15 and later): without this permission the node reaches no other machine, and macOS may not ask.
    Allow "node" in System Settings > Privacy & Security > Local Network, then check \`hg peers\`.
  - Documents, Desktop, Downloads, iCloud Drive and external disks: projects there are not cached until you allow "node"
    to read them (Privacy & Security > Files & Folders). \`hg doctor\` in the project's directory checks this.
The Mac on which you build needs no service: after \`hg service remove\`, hgbuild starts a node with your terminal's permissions.
`

function launchdPlan({ scope, userHome, userId, stateDirectory }: ServicePlanContext): ServicePlan {
  const isSystem = scope === 'system'
  const domain = isSystem ? 'system' : `gui/${userId}`
  const file = join(
    isSystem ? '/' : userHome,
    isSystem ? 'Library/LaunchDaemons' : 'Library/LaunchAgents',
    'hybridgrid.plist',
  )
  const leave = { command: ['launchctl', 'bootout', `${domain}/${SERVICE_NAME}`], otherwise: '' }
  const ownFolder = { command: ['install', '-d', '-o', MAC_USER, '-m', '700', MAC_FOLDER] }
  const variablesFile = isSystem ? `${MAC_FOLDER}.env` : join(stateDirectory, 'service.env')
  const ownVariables = { command: ['chown', MAC_USER, variablesFile], otherwise: '' } // There may be none.
  const withSecrets = ['/bin/sh', '-ac', '. "$0" && exec "$@"', variablesFile]
  return {
    file,
    description: ({ command, variables, secrets }) => {
      const program = { command: [...(secrets ? withSecrets : []), ...command], variables }
      return Buffer.from(launchdPlist(program, isSystem ? MAC_USER : undefined))
    },
    variablesFile,
    variablesText: secretAssignments,
    register: isSystem ? [ownFolder, ownVariables] : [],
    start: [leave, { command: ['launchctl', 'bootstrap', domain, file], retryOn: JOB_STILL_UNLOADING }],
    remove: [leave],
    forget: [],
    isActive: { command: ['launchctl', 'print', `${domain}/${SERVICE_NAME}`], output: /^\s*state = running$/m },
    ...(isSystem ? {} : { notice: LAUNCH_AGENT_NOTICE }),
    variables: isSystem
      ? { HOME: MAC_FOLDER, HG_HOME: `${MAC_FOLDER}/state`, XDG_CACHE_HOME: `${MAC_FOLDER}/cache` }
      : {},
  }
}

function windowsPlan({ stateDirectory, account }: ServicePlanContext): ServicePlan {
  const file = join(stateDirectory, 'service.xml')
  const variablesFile = join(stateDirectory, 'service-variables.cjs')
  const task = ['/TN', SERVICE_NAME]
  return {
    file,
    variablesFile,
    variablesText: ({ variables, secrets }) =>
      `Object.assign(process.env, ${JSON.stringify({ ...variables, ...secrets })})\n`,
    description: ({ command: [node = '', ...args] }) => {
      const command = [node, '--require', variablesFile, ...args]
      return Buffer.from(`\ufeff${windowsTask({ command }, account)}`, 'utf16le')
    },
    register: [{ command: ['schtasks', '/Create', ...task, '/XML', file, '/F'] }],
    start: [{ command: ['schtasks', '/Run', ...task] }],
    // Earlier versions left the file behind when the task was refused.
    remove: [
      {
        command: ['schtasks', '/Delete', ...task, '/F'],
        otherwise: `no task was deleted; see \`schtasks /Query ${task.join(' ')}\``,
      },
    ],
    forget: [],
    variables: {},
  }
}

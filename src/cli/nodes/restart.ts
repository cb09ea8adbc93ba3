import { accessSync, constants } from 'node:fs'
import { fields, nullable, type Shaped, text } from '../../base/data/shape.ts'
import { messageOf } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { readMeshKey } from '../../node/settings/mesh-key.ts'
import type { Settings } from '../../node/settings/settings-table.ts'
import type { CommandCall, Context } from '../command.ts'
import { installedFolder, programCommand } from '../package-folder.ts'
import { nodeSettings } from './node-settings.ts'
import { checkStartNeeds } from './start-needs.ts'

/** A node's answer to `hg node restart`: why it would not start again, or null if it restarts. */
export const isRestartAnswer = fields({ problem: nullable(text) })

export interface RestartComponents extends Pick<Context, 'stateDirectory' | 'env' | 'cwd'> {
  readonly flags: CommandCall['flags']
  readonly settings: () => Settings
  readonly restart: (settings: Settings) => void
}

/** Restarts the node with its settings as they are saved now, unless it could not start with them. */
export async function answerRestart(components: RestartComponents): Promise<Shaped<typeof isRestartAnswer>> {
  const { flags, settings, restart } = components
  try {
    const saved = await nodeSettings(flags, components)
    if (saved.meshKey !== undefined) await readMeshKey(saved.meshKey)
    else if (settings().meshKey !== undefined) return { problem: 'its mesh key is gone, so it would leave its mesh' }
    const command = installedCommand(components)
    accessSync(command[0] ?? '', constants.X_OK)
    accessSync(command.at(-1) ?? '')
    await checkStartNeeds(saved, components.stateDirectory)
    restart(saved)
    return { problem: null }
  } catch (error) {
    return { problem: messageOf(error) }
  }
}

/**
 * Replaces this process with the installed version of `hg node start`, so that its terminal or service manager keeps
 * it. Returns on Windows, which cannot do that.
 */
export function replaceProcess(words: CommandCall['words'], { env, cwd }: Pick<Context, 'env' | 'cwd'>): void {
  if (process.platform === 'win32') return
  ifThere(() => process.chdir(cwd)) // Options may name relative paths.
  process.removeAllListeners('warning') // execve is experimental.
  const options = ['--restarted', ...words.filter((word) => word !== '--restarted')]
  const command = installedCommand({ env, cwd })
  process.execve?.(command[0] ?? '', [...command, 'node', 'start', ...options], { ...env })
}

/** The package's own script, because this process may run from a copy that was built for an earlier version. */
function installedCommand({ env, cwd }: Pick<Context, 'env' | 'cwd'>): readonly string[] {
  if (env['HG_PACKAGE'] === undefined || process.platform === 'win32') return programCommand('hg')
  return ['/bin/sh', `${installedFolder({ env, cwd })}/bin/hg`]
}

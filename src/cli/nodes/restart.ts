import { once } from 'node:events'
import { accessSync, constants } from 'node:fs'
import { rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { fields, nullable, type Shaped, text } from '../../base/data/shape.ts'
import { errnoOf, messageOf } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { isPortTaken } from '../../base/system/ports.ts'
import { readMeshKey } from '../../node/settings/mesh-key.ts'
import type { Settings } from '../../node/settings/settings-table.ts'
import type { CommandCall, Context } from '../command.ts'
import { installedFolder, programCommand } from '../package-folder.ts'
import { nodeSettings, type SettingsPlace } from './node-settings.ts'
import type { StartedNode } from './settings-answers.ts'

/** A node's answer to `hg node restart`: why it would not start again, or null if it restarts. */
export const isRestartAnswer = fields({ problem: nullable(text) })

/** Restarts the node with its settings as they are saved now, unless it could not start with them. */
export async function answerRestart(
  components: StartedNode,
  restart: (settings: Settings) => void,
): Promise<Shaped<typeof isRestartAnswer>> {
  try {
    const saved = await settingsForRestart(components.flags, components, components.settings().meshKey)
    const command = installedCommand(components)
    accessSync(command[0] ?? '', constants.X_OK)
    accessSync(command.at(-1) ?? '')
    restart(saved)
    return { problem: null }
  } catch (error) {
    return { problem: messageOf(error) }
  }
}

/** The settings that a node would restart with. Rejects if it could not. `keyFile` is the key that the user had supplied. */
export async function settingsForRestart(
  flags: CommandCall['flags'],
  place: SettingsPlace,
  keyFile: unknown,
): Promise<Settings> {
  const saved = await nodeSettings(flags, place)
  if (saved.meshKey !== undefined) await readMeshKey(saved.meshKey)
  else if (keyFile) throw new Error('its mesh key is gone, so it would leave its mesh')
  await checkStartNeeds(saved, place.stateDirectory)
  return saved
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

/** Tries what a node needs from the machine to start, while another may be running. Rejects with what is lacking. */
async function checkStartNeeds(
  { httpHost, httpPort, port }: Pick<Settings, 'httpHost' | 'httpPort' | 'port'>,
  stateDirectory: string,
): Promise<void> {
  await tryListening('http-port', httpPort, httpHost)
  await tryListening('port', port)
  const probe = join(stateDirectory, 'write-test')
  try {
    await writeFile(probe, '\n')
  } catch (error) {
    throw new Error(`${stateDirectory} cannot be written to: ${messageOf(error)}`)
  } finally {
    await rm(probe, { force: true }).catch(() => undefined) // It may not have been created.
  }
}

/** A taken port is no obstacle: the running node holds it, or the new one picks another. */
async function tryListening(setting: string, port: number, host?: string): Promise<void> {
  const server = createServer((socket) => socket.destroy()).listen({ host, port })
  try {
    await once(server, 'listening')
  } catch (error) {
    const errno = errnoOf(error)
    if (isPortTaken(errno, port)) return
    if (errno === 'EACCES') throw new Error(`this user may not listen on ${setting} ${port}`)
    throw host === undefined ? error : new Error(`http-host ${host} is not an address of this machine (${errno})`)
  } finally {
    server.close()
  }
}

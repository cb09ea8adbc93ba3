import { once } from 'node:events'
import { rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { errnoOf, messageOf } from '../../base/errors.ts'
import { isPortTaken } from '../../base/system/ports.ts'
import type { Settings } from '../../node/settings/settings-table.ts'

/** Tries what a node needs from the machine to start, while another may be running. Rejects with what is lacking. */
export async function checkStartNeeds(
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

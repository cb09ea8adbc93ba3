import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { HybridgridError } from '../errors.ts'
import { isPrivateFolder, privateFolder } from '../files/private-folder.ts'
import { agentAddress, nearAgent } from './agent-address.ts'
import { isTrustedAgent } from './agent-owner.ts'

/** The directories where the agent's socket may be: the state directory, then the private fallback directory. */
export function agentFolders(stateDirectory: string | undefined): readonly string[] {
  const fallback = privateFolder(stateDirectory)
  return [...(stateDirectory === undefined ? [] : [stateDirectory]), ...(isPrivateFolder(fallback) ? [fallback] : [])]
}

/** Connects to the agent in the first of these directories that has one. Rejects with the first directory's error. */
export async function connectToAgent(folders: readonly string[]): Promise<Socket> {
  const errors: unknown[] = []
  for (const folder of folders) {
    try {
      return await connectIn(folder)
    } catch (error) {
      errors.push(error)
    }
  }
  throw errors[0] ?? new Error('this user has no directory for an agent socket')
}

async function connectIn(folder: string): Promise<Socket> {
  const socket = nearAgent(folder, (address) => connect(address))
  socket.on('error', () => undefined) // It may break during the check.
  try {
    await once(socket, 'connect')
    const address = agentAddress(folder)
    const isTrusted = await isTrustedAgent(socket, address)
    if (socket.destroyed) throw Object.assign(new Error(`${address} was closed`), { code: 'ECONNREFUSED' })
    if (!isTrusted) throw new ForeignAgentError({ code: 'AGENT_FOREIGN' }, `${address} ${FOREIGN}`)
    return socket
  } catch (error) {
    socket.destroy()
    throw error
  }
}

/** Somebody else listens at the agent's address. Nothing was sent. */
class ForeignAgentError extends HybridgridError<{ readonly code: 'AGENT_FOREIGN' }> {}

const FOREIGN = 'belongs to another user\n  hint: set HG_HOME to a directory of your own'

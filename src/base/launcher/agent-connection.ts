import { once } from 'node:events'
import { existsSync, statSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { join } from 'node:path'
import { HybridgridError } from '../errors.ts'
import { findPackage } from '../files/find-package.ts'
import { isPrivateFolder, privateFolder } from '../files/private-folder.ts'
import { userId } from '../system/user-id.ts'
import { agentAddress, nearAgent } from './agent-address.ts'
import { CHECK_PIPE_OPTION } from './launcher-constants.ts'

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

/** Whether the agent at the other end may be sent keys and commands, and is no other user's program at its address. */
async function isTrustedAgent(socket: Socket, address: string): Promise<boolean> {
  if (process.platform === 'win32') return isOwnPipe(socket)
  // An agent's socket has mode 0600, so its owner is whoever can connect, whatever a network disk reports.
  const { uid, mode } = statSync(address)
  return uid === userId() || uid === 0 || (mode & 0o022) === 0
}

/**
 * Anyone can create a pipe of any name, and Node cannot ask who did. So the native launcher gets this very connection as
 * its standard input. A package without native programs has no way to check.
 */
async function isOwnPipe(socket: Socket): Promise<boolean> {
  const launcher = join(findPackage(), 'dist', 'launcher.exe')
  if (!existsSync(launcher)) return true
  const { spawn } = await import('node:child_process') // Other systems need not load it.
  const child = spawn(launcher, [CHECK_PIPE_OPTION], { stdio: [socket, 'ignore', 'ignore'], windowsHide: true })
  const [exitCode] = await once(child, 'exit')
  socket.resume() // `spawn` has paused it.
  return exitCode === 0
}

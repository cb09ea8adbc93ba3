import { connect, type Socket } from 'node:net'
import { isPrivateFolder, privateFolder } from '../files/private-folder.ts'
import { nearAgent } from './agent-address.ts'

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

function connectIn(folder: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = nearAgent(folder, (address) => connect(address))
    socket.once('error', reject)
    socket.once('connect', () => {
      socket.off('error', reject)
      resolve(socket)
    })
  })
}

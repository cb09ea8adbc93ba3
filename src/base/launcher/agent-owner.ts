import { once } from 'node:events'
import { existsSync, statSync } from 'node:fs'
import type { Socket } from 'node:net'
import { join } from 'node:path'
import { findPackage } from '../files/find-package.ts'
import { userId } from '../system/user-id.ts'
import { CHECK_PIPE_OPTION } from './launcher-constants.ts'

/** Whether the agent at the other end may be sent keys and commands, and is no other user's program at its address. */
export async function isTrustedAgent(socket: Socket, address: string): Promise<boolean> {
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

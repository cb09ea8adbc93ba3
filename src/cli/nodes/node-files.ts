import { existsSync, statSync } from 'node:fs'
import { agentAddress } from '../../base/agent-address.ts'
import { agentFolders } from '../../base/agent-connection.ts'
import type { Clock } from '../../base/clock.ts'
import { ifThere } from '../../base/if-there.ts'
import { pause } from '../../base/repeat.ts'

const CHECK_MS = 2_000

/**
 * Watches the files that a node which has just started depends on. `displaced` if its state directory or socket was
 * removed or replaced, `restart` if it needs another temporary directory, and undefined once `stopping` is aborted.
 */
export async function watchNodeFiles(
  clock: Clock,
  { stateDirectory, temporary }: { readonly stateDirectory: string; readonly temporary: string },
  stopping: AbortSignal,
): Promise<'displaced' | 'restart' | undefined> {
  const sockets = process.platform === 'win32' ? [] : agentFolders(stateDirectory).map((each) => agentAddress(each))
  const socket = sockets.find(existsSync)
  const inode = socket && inodeOf(socket)
  const hasLostSocket = () => (socket === undefined ? sockets.length > 0 : (inodeOf(socket) ?? inode) !== inode)
  while (true) {
    await pause(clock, CHECK_MS, stopping)
    if (stopping.aborted) return undefined
    if (inodeOf(stateDirectory) === 'gone' || hasLostSocket()) return 'displaced'
    if (inodeOf(temporary) === 'gone') return 'restart'
  }
}

/** Undefined after an error, such as a network disk may have for a moment. */
function inodeOf(path: string): bigint | 'gone' | undefined {
  return ifThere(() => statSync(path, { bigint: true, throwIfNoEntry: false })?.ino ?? 'gone')
}

import { readlinkSync, statSync } from 'node:fs'
import { ifThere } from './if-there.ts'
import { inodeOf } from './inodes.ts'

/**
 * Identifies the file system view of a process (by default this one). Two processes have the same value if they share a
 * mount namespace and a root directory. Empty on systems other than Linux. Mirrored in agent-socket.c.
 */
export function fileView(pid?: number): string {
  if (process.platform !== 'linux') return ''
  const { dev, ino } = statSync(pid === undefined ? '/' : `/proc/${pid}/root/`, { bigint: true })
  // A chroot may have no /proc, but its root directory still identifies it.
  const namespace = ifThere(() => readlinkSync(`/proc/${pid ?? 'self'}/ns/mnt`)) ?? ''
  return `${namespace} ${dev}:${inodeOf(ino)}`
}

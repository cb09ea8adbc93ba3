import { existsSync, readFileSync, type Stats, statfsSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Clock } from '../../base/clock.ts'
import { flag } from '../../base/data/shape.ts'
import { fileView } from '../../base/files/file-view.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { seenLocally } from '../../base/files/path-states.ts'
import { connectToAgent } from '../../base/launcher/agent-connection.ts'
import { machineId } from '../../base/system/machine-id.ts'
import { userId } from '../../base/system/user-id.ts'
import { ownerOf } from '../../node/settings/state-owner.ts'
import { readToolchainFiles } from '../../toolchain/toolchain-cache.ts'
import { isSameStamp, stampFile } from '../../toolchain/toolchain-files.ts'
import { agentOf } from '../agent-client.ts'
import { commandFailed } from '../exit-codes.ts'

/** If this process is root: the other user who owns a path or, if it is missing, its nearest existing ancestor. */
export function otherOwner(path: string): Stats | undefined {
  if (userId() !== 0) return undefined
  const owner = ifThere(() => statSync(nearestExisting(path)))
  return owner?.uid === 0 ? undefined : owner
}

/** A path that shows whose state directory this is: whoever ran a node there owns it, even on another user's volume. */
export function ownerMarker(stateDirectory: string): string {
  return join(stateDirectory, 'logs')
}

/**
 * Runs `work`, which writes to a state directory. If root does this in another user's directory, the whole process
 * acts as that user meanwhile, because the user's node could not use files that belong to root.
 */
export async function asDirectoryOwner<T>(directory: string, work: () => Promise<T>): Promise<T> {
  const marker = ownerMarker(directory)
  const owner = otherOwner(marker)
  if (owner === undefined) return work()
  const [existing, group] = [nearestExisting(marker), process.getegid?.() ?? 0]
  try {
    const isReachable = ifThere(() => {
      process.setegid?.(owner.gid)
      process.seteuid?.(owner.uid)
      return statSync(existing)
    })
    if (isReachable) return await work()
  } finally {
    if (process.geteuid?.() !== 0) process.seteuid?.(0)
    if (process.getegid?.() !== group) process.setegid?.(group)
  }
  // A container volume may belong to a user who does not exist here or cannot reach it.
  if (existing !== marker) return work()
  throw commandFailed(
    `${directory} belongs to user ${owner.uid}, whose node could not use files written by root`,
    'run this command as that user',
  )
}

function nearestExisting(path: string): string {
  return existsSync(path) || dirname(path) === path ? path : nearestExisting(dirname(path))
}

/**
 * Whether a state directory is used by a node on another machine or in another container, since home directories can be
 * shared. Two nodes would overwrite each other's cache, and neither could reach the other's socket.
 */
export async function belongsToOtherMachine(folder: string, cwd: string, clock: Clock): Promise<boolean> {
  if (isOnNetwork(folder)) return !(await belongsTo(machineId(), folder, clock.wallTime()))
  // On a local disk, any node that uses the directory runs on this machine and can be queried.
  const view = ifThere(() => readFileSync(join(folder, VIEW_FILE), 'utf8'))
  if (view === undefined || view === fileView() || !(await isListening(folder))) return false
  // The views differ, but one side may only be in a sandbox that leaves the relevant paths unchanged.
  const places = ['/usr', '/etc/machine-id', cwd].map(seenLocally)
  return !(await agentOf(folder, clock)('sees', flag, { places }).catch(() => false))
}

/** Whether a node is listening on the socket in this directory. */
export async function isListening(folder: string): Promise<boolean> {
  const socket = await connectToAgent([folder]).catch(() => undefined)
  socket?.destroy()
  return socket !== undefined
}

/** Records the starting node's file system view, for `belongsToOtherMachine`. */
export function recordFileView(folder: string): void {
  ifThere(() => writeFileSync(join(folder, VIEW_FILE), fileView(), { mode: 0o600 })) // Optional: the disk may be full.
}

const VIEW_FILE = 'file-view'

/** Whether a state directory on a shared disk is unclaimed or this machine's. True if the machine has no ID. */
export async function belongsTo(machine: string | undefined, folder: string, wallTime: number): Promise<boolean> {
  const owner = ownerOf(folder)
  if (owner !== undefined || machine === undefined) return owner === machine || machine === undefined
  // Version 0.1 recorded no owner, but its toolchain cache identifies the machine's compilers.
  const file = join(folder, 'toolchains.json')
  const known = await readToolchainFiles(file)
  const learnedAt = ifThere(() => statSync(file).mtimeMs) ?? 0
  return (
    known.length === 0 ||
    wallTime - learnedAt > USED_MS ||
    known.some((stamp) => isSameStamp(stampFile(stamp.path), stamp))
  )
}

/** An ownerless directory unused for this long is free: its machine may have had all its compilers replaced. */
const USED_MS = 30 * 86_400_000

function isOnNetwork(folder: string): boolean {
  if (process.platform !== 'linux') return false
  const type = ifThere(() => statfsSync(folder).type)
  return type !== undefined && NETWORK_DISKS.has(type)
}

/** statfs(2) types of NFS, SMB, CIFS, 9P, Ceph, Lustre, AFS, GPFS, BeeGFS and FUSE (such as sshfs). */
const NETWORK_DISKS: ReadonlySet<number> = new Set([
  0x6969, 0xfe534d42, 0xff534d42, 0x01021997, 0x00c36400, 0x0bd00bd0, 0x5346414f, 0x47504653, 0x19830326, 0x65735546,
])

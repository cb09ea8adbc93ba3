import { existsSync, type Stats, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import { userId } from '../../base/system/user-id.ts'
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

import { readFileSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { statStamp } from '../base/files/file-stamp.ts'
import { statWithExactInode } from '../base/files/inodes.ts'
import type { DistrustedPeers } from '../scheduler/peers/distrusted-peers.ts'
import { type KeyLocation, meshKeyFile } from './settings/key-location.ts'
import { isPresent, misnamedFile } from './settings/misnamed-file.ts'
import { decodeTextFile } from './settings/text-file.ts'

export interface NodeSafetyInit {
  readonly stateDirectory: string
  /** The key that the node runs with, and where it is from. */
  readonly meshKey: Uint8Array
  readonly location: KeyLocation | undefined
}

const RESTART = '`hg node restart`'

/** Why a node sends nothing, and the remedy. The tests follow each piece by its name. */
export const SAFETY_ADVICE = {
  'block-list': (blockList: string) =>
    `the list of blocked machines is damaged or from a newer version; remove ${blockList}, repeat each \`hg peer block\`, and restart the node: ${RESTART}`,
  'changed-key': (keyFile: string) =>
    `the mesh key in ${keyFile} has changed since the node started; restart it: ${RESTART}`,
  'new-key': `the node was started without your mesh key; restart it: ${RESTART}`,
  'misnamed-key': (misnamed: string) =>
    `${misnamed} looks like a mesh key; rename it to mesh.key, and restart the node: ${RESTART}`,
} as const

/**
 * Returns a check for whether the node may be connected to machines that the user has shut out. It gives the reason
 * and its remedy, and is cheap enough to run for every compile.
 */
export function nodeSafety(
  distrusted: Pick<DistrustedPeers, 'isUnreadable'>,
  { stateDirectory, meshKey, location }: NodeSafetyInit,
): () => string | undefined {
  const blockList = join(stateDirectory, 'distrusted-peers.cbor')
  const isReplaced = location && keyWatch(location.file, Buffer.from(meshKey).toString('hex'))
  // A key that the user supplies takes the place of an automatic one.
  const supplied = location?.isAutomatic === false ? undefined : meshKeyFile(stateDirectory)
  const misnamedKey = supplied === undefined ? undefined : misnamedWatch(supplied)
  return () => {
    if (distrusted.isUnreadable) return SAFETY_ADVICE['block-list'](blockList)
    if (location && isReplaced?.()) return SAFETY_ADVICE['changed-key'](location.file)
    if (supplied !== undefined && isPresent(supplied)) return SAFETY_ADVICE['new-key']
    const misnamed = misnamedKey?.()
    return misnamed && SAFETY_ADVICE['misnamed-key'](misnamed)
  }
}

/** Lists the file's directory only after that has changed. */
function misnamedWatch(file: string): () => string | undefined {
  let last: { readonly changedAt: number; readonly found: string | undefined } | undefined
  return () => {
    try {
      const changedAt = statSync(dirname(file)).ctimeMs
      if (changedAt !== last?.changedAt) last = { changedAt, found: misnamedFile(file) }
    } catch {
      // The last answer stands.
    }
    return last?.found
  }
}

/** A file that is gone or out of reach changes nothing: the key may come from a pipe or a removable disk. */
function keyWatch(file: string, hex: string): () => boolean {
  let last = { stamp: '', isReplaced: false }
  return () => {
    try {
      const stat = statWithExactInode(file)
      if (stat === undefined) return last.isReplaced
      const stamp = statStamp(stat)
      if (!stat.isFile() || stamp === last.stamp) return last.isReplaced
      if (last.stamp !== '') last.isReplaced = true // A changed file that cannot be read may hold another key.
      last = { stamp, isReplaced: decodeTextFile(file, readFileSync(file)).trim().toLowerCase() !== hex }
    } catch {
      // The last answer stands.
    }
    return last.isReplaced
  }
}

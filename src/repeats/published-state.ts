import { closeSync, fstatSync, openSync, renameSync, rmSync, statSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { ifThere } from '../base/files/if-there.ts'
import { DIGESTS_NAME, RECORD_FORMAT, STATE_HEAD_BYTES, STATE_NAME } from '../base/launcher/record-constants.ts'
import type { NodeState } from '../inputs/node-state.ts'
import { u8, u32 } from '../protocols/launcher-fields.ts'

export interface PublishedStateInit {
  readonly socketFolder: string
  readonly stateDirectory: string
  readonly fileView: string
  /** Whether launchers are to have each record confirmed before they use it. */
  readonly checksRecords: boolean
}

/**
 * Lets launchers use call records, until the returned function is called. The file has a head with the format, the node's
 * process ID, a flag, the state directory and the node's file view, and then the slots of its state. A change is in the file
 * before it returns. If that fails, the file is removed, so that all calls come to the node.
 */
export function publishState(
  state: NodeState,
  { socketFolder, stateDirectory, fileView, checksRecords }: PublishedStateInit,
): () => void {
  const path = join(socketFolder, STATE_NAME)
  const head = [
    u32(RECORD_FORMAT),
    u32(process.pid),
    u8(Number(checksRecords)),
    Buffer.from(`${stateDirectory}\0${fileView}`),
  ]
  const slots = new Uint8Array(state.slots.buffer)
  closeSync(openSync(join(stateDirectory, DIGESTS_NAME), 'a', 0o600))
  const file = openSync(`${path}.new`, 'w', 0o600)
  try {
    writeFileSync(file, Buffer.concat([Buffer.concat(head, STATE_HEAD_BYTES), slots]))
    renameSync(`${path}.new`, path)
  } catch (error) {
    closeSync(file)
    rmSync(`${path}.new`, { force: true })
    throw error
  }
  let isPublished = true
  const withdraw = () => {
    if (!isPublished) return
    isPublished = false
    state.follow(undefined)
    // Another node may have taken this one's place.
    if (ifThere(() => statSync(path, { bigint: true }).ino) === fstatSync(file, { bigint: true }).ino)
      withdrawState(socketFolder)
    closeSync(file)
  }
  state.follow((slot) => {
    if (ifThere(() => writeSync(file, slots, 4 * slot, 4, STATE_HEAD_BYTES + 4 * slot)) !== 4) withdraw()
  })
  return withdraw
}

/** Removes the published state, whichever node has left it. */
export function withdrawState(socketFolder: string): void {
  ifThere(() => rmSync(join(socketFolder, STATE_NAME)))
}

import {
  closeSync,
  fstatSync,
  linkSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { join } from 'node:path'
import { disposable } from '../base/async/disposable.ts'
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
export function publishState(state: NodeState, init: PublishedStateInit): () => void {
  const { socketFolder, stateDirectory } = init
  const path = join(socketFolder, STATE_NAME)
  const slots = new Uint8Array(state.slots.buffer)
  closeSync(openSync(join(stateDirectory, DIGESTS_NAME), 'a', 0o600))
  const file = openSync(`${path}.new`, 'w', 0o600)
  try {
    writeFileSync(file, Buffer.concat([headOf(process.pid, init), slots]))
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

/**
 * Leaves the final state of a node to the launchers, with 0 as its process ID and with the builds that it holds for. Whatever
 * changes that state later must withdraw it first.
 */
export function leaveState(state: NodeState, builds: Uint8Array, init: PublishedStateInit): void {
  const path = join(init.socketFolder, STATE_NAME)
  const temporary = `${path}.${process.pid}`
  using _removed = disposable(() => rmSync(temporary, { force: true }))
  const slots = new Uint8Array(state.slots.buffer)
  writeFileSync(temporary, Buffer.concat([headOf(0, init), slots, builds]), { mode: 0o600 })
  linkSync(temporary, path) // Unlike renaming, this fails if another node has started meanwhile.
}

function headOf(pid: number, { stateDirectory, fileView, checksRecords }: PublishedStateInit): Buffer {
  const names = Buffer.from(`${stateDirectory}\0${fileView}`)
  return Buffer.concat([u32(RECORD_FORMAT), u32(pid), u8(Number(checksRecords)), names], STATE_HEAD_BYTES)
}

/** The settings that call records depend on. */
export function settingsOfRecords(
  settings: Readonly<Record<'safeOptions' | 'cacheSize' | 'compatible' | 'sharedDebugInfo', unknown>>,
): string {
  return JSON.stringify([settings.safeOptions, settings.cacheSize, settings.compatible, settings.sharedDebugInfo])
}

/** Removes the published state, whichever node has left it. */
export function withdrawState(socketFolder: string): void {
  ifThere(() => rmSync(join(socketFolder, STATE_NAME)))
}

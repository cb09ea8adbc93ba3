import { hash } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { CONFIRMED_ANSWERS, ENVIRONMENT_SLOTS, STATE_SLOTS } from '../base/launcher/record-constants.ts'
import { type Dependencies, noting } from './dependencies.ts'

/**
 * A summary of the node's own state that answers depend on, such as its settings and the results that it has withdrawn.
 * Each name has a slot, which holds the sum of the checksums of all values that were added for it. The owner of a name adds
 * its saved values at each start, so equal state gives equal slots after a restart.
 */
export class NodeState {
  /** The slots of the names, and then those that mark harmless environments and confirmed answers. */
  readonly slots = new Uint32Array(STATE_SLOTS + ENVIRONMENT_SLOTS + 2 * CONFIRMED_ANSWERS)
  #onChange: ((slot: number) => void) | undefined

  /** Invalidates every answer that depends on `name`. */
  add(name: string, value: string): void {
    const slot = slotOf(name)
    this.#set(slot, (this.slots[slot] ?? 0) + crc32(value, crc32(name)))
  }

  /** Makes the current answer depend on `name`. */
  note(name: string, dependencies: Dependencies | undefined = noting()): void {
    const slot = slotOf(name)
    if (dependencies?.states.has(slot) === false) dependencies.states.set(slot, this.slots[slot] ?? 0)
  }

  /** Marks the environment with this digest as harmless, until another takes its slot. */
  markEnvironment(digest: Buffer): void {
    this.#set(STATE_SLOTS + (digest.readUInt32LE(0) % ENVIRONMENT_SLOTS), digest.readUInt32LE(4) | 1)
  }

  /** Tells the launchers of one build when a driver last gave the answer with this digest. Mirrored in node-state.c. */
  confirmAnswer(digest: string, build: string, wallTime: number): void {
    const mark = hash('sha256', digest + build, 'buffer')
    const slot = STATE_SLOTS + ENVIRONMENT_SLOTS + 2 * (mark.readUInt32LE(0) % CONFIRMED_ANSWERS)
    const seconds = Math.floor(wallTime / 1000)
    // The check value covers the time, so a launcher that reads between the two writes finds no confirmation.
    this.#set(slot, mark.readUInt32LE(4) ^ seconds)
    this.#set(slot + 1, seconds)
  }

  /** Has one listener called as part of each change. */
  follow(onChange: ((slot: number) => void) | undefined): void {
    this.#onChange = onChange
  }

  #set(slot: number, value: number): void {
    if (this.slots[slot] === value >>> 0) return
    this.slots[slot] = value
    this.#onChange?.(slot)
  }
}

function slotOf(name: string): number {
  return crc32(name) % STATE_SLOTS
}

import assert from 'node:assert'
import { AHEAD_AT_ONCE_MAX } from '../../base/ahead-limits.ts'
import { Slots } from '../../base/slots.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { ToolchainId } from '../../toolchain/toolchain.ts'
import type { KnownPeer, PeerTable } from '../peers/peer-table.ts'
import type { Dispatcher, DispatchJob, Lease } from '../placing/dispatcher.ts'

/** What is needed to find a slot for a compile. */
export interface AheadJob extends Pick<DispatchJob, 'toolchain' | 'costMs' | 'memoryBytes'> {
  readonly suits: SuitsPeer
}

/** Whether a peer can do a compile, if it has room. */
export type SuitsPeer = (peer: Pick<KnownPeer, 'id' | 'announcement'>) => boolean

/** This machine's own slots, if it compiles ahead too. */
export interface OwnSlots {
  readonly self: PeerId
  /** Idle slots, including those that run compiles ahead. */
  readonly free: () => number
  readonly freeMemoryBytes: () => number
  readonly toolchains: () => readonly ToolchainId[]
}

export interface IdleSlotsComponents {
  readonly peers: Pick<PeerTable, 'schedulable'>
  readonly dispatcher: Pick<Dispatcher, 'acquire'>
  /** Undefined if nothing is to be compiled ahead locally. */
  readonly own: OwnSlots | undefined
}

/** Queues compiles on save at the lowest priority. Those that stay on this machine go to its own worker. */
export class IdleSlots {
  readonly #components: IdleSlotsComponents
  readonly #all = new Slots(AHEAD_AT_ONCE_MAX)
  readonly #local = new Set<Lease>()

  constructor(components: IdleSlotsComponents) {
    this.#components = components
  }

  /** Whether any machine could compile ahead. */
  get any(): boolean {
    return this.#components.own !== undefined || this.#peers().length > 0
  }

  /** Whether any machine could do this compile, now or when it has room. */
  anyFor({ toolchain, suits }: AheadJob): boolean {
    return this.#components.own?.toolchains().includes(toolchain) || this.#peers().some(suits)
  }

  /** Rejects with the reason of `signal`. */
  async wait({ toolchain, costMs, suits, ...job }: AheadJob, signal: AbortSignal): Promise<Lease> {
    const { dispatcher, own } = this.#components
    const memoryBytes = 2 * job.memoryBytes // As much again stays free for others.
    const fitsLocally = () => own?.toolchains().includes(toolchain) && own.freeMemoryBytes() >= memoryBytes
    const queued: DispatchJob = {
      ...{ kind: 'idle', toolchain, costMs, memoryBytes, prefersPeer: true },
      suits: (id) => this.#peers().some((peer) => peer.id === id && suits(peer)),
      localRoom: () => (own && fitsLocally() ? own.free() - this.#local.size : 0),
    }
    const slot = await this.#all.acquire(signal)
    const given = await dispatcher.acquire(queued, new Set(), signal).catch((error: unknown) => {
      slot.release()
      throw error
    })
    const lease: Lease = {
      ...(given.to === 'peer' ? given : { to: 'peer', peer: (own ?? assert.fail()).self, expectedMs: costMs }),
      release: () => {
        slot.release()
        this.#local.delete(lease)
        if (given.to === 'peer') given.release()
      },
    }
    if (given.to === 'local') this.#local.add(lease)
    return lease
  }

  /** Version 0.1.0 cannot preempt, so builds would wait behind these compiles. */
  #peers(): readonly KnownPeer[] {
    return this.#components.peers.schedulable().filter(({ announcement }) => announcement.ahead !== undefined)
  }
}

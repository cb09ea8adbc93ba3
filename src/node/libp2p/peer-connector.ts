import { multiaddr } from '@multiformats/multiaddr'
import type { Libp2p } from 'libp2p'
import { withDeadline } from '../../base/async/deadline.ts'
import type { Clock } from '../../base/clock.ts'
import { messageOf } from '../../base/errors.ts'
import { DIAL_MS } from '../../base/limits/limits.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { InviterAddress } from '../invite/trusted-network.ts'
import { hostOf, hostPortOf, portIn } from './discovery-addresses.ts'
import { peerIdOf } from './peer-id.ts'
import type { UnreachedPeers } from './unreached-peers.ts'

export interface PeerConnectorComponents {
  readonly clock: Clock
  readonly node: Pick<Libp2p, 'dial' | 'peerId'>
  readonly unreached: Pick<UnreachedPeers, 'heard' | 'failed' | 'reached'>
  /** Called for a static peer that has another key. */
  readonly onOtherMesh: (address: InviterAddress) => void
}

/** Dials peers, and records the reason when a dial fails. */
export class PeerConnector {
  readonly #components: PeerConnectorComponents
  readonly #platform: NodeJS.Platform

  constructor(components: PeerConnectorComponents, platform: NodeJS.Platform = process.platform) {
    this.#platform = platform
    this.#components = components
  }

  /** Dials these addresses and resolves with the id of the node that answers. If `peer` is given, it must match. */
  dial(addresses: readonly string[], peer: PeerId | undefined, signal: AbortSignal): Promise<PeerId> {
    return this.#dial(addresses, { peer, reportAs: peer }, signal)
  }

  /** Dials a static peer, and records the outcome under `reportAs`, the multiaddr that the user gave. */
  async dialStatic(address: string, reportAs: string | undefined, signal: AbortSignal): Promise<PeerId> {
    if (reportAs !== undefined) this.#expect(reportAs)
    const peer = await this.#dial([address], { peer: undefined, reportAs }, signal)
    if (reportAs !== undefined) this.#components.unreached.reached(reportAs, peer)
    return peer
  }

  /** Records that the name of a static peer has no address. */
  unresolved(name: string): void {
    this.#expect(name)
    this.#components.unreached.failed(name, STATIC_REASONS.silent)
  }

  /** Being configured counts as evidence that a peer exists, like an mDNS announcement. */
  #expect(address: string): void {
    const port = portIn(address)
    const unknown = { name: undefined, version: undefined, firewall: undefined, port, cannotReachUs: false }
    this.#components.unreached.heard(address, { ...unknown, address: hostPortOf(hostOf(address), port) })
  }

  async #dial(
    addresses: readonly string[],
    { peer, reportAs = '' }: { readonly peer: PeerId | undefined; readonly reportAs: string | undefined },
    signal: AbortSignal,
  ): Promise<PeerId> {
    const { clock, node, unreached, onOtherMesh } = this.#components
    const suffix = peer === undefined ? '' : `/p2p/${peer}`
    const targets = addresses.map((address) => multiaddr(`${address}${suffix}`))
    let isOpen = false
    const onProgress = ({ type }: { readonly type: string }) => {
      if (type.startsWith('upgrader:')) isOpen = true
    }
    try {
      const connection = await withDeadline(clock, DIAL_MS, signal, (deadline) =>
        node.dial(targets, { signal: deadline, onProgress }),
      )
      return peerIdOf(connection.remotePeer)
    } catch (error) {
      if (messageOf(error).includes('dial self')) return peerIdOf(node.peerId)
      const isOther = messageOf(error).includes(OTHER_PROLOGUE)
      const reasons = peer === undefined ? STATIC_REASONS : DISCOVERED_REASONS
      const reason = isOther ? reasons.other : isOpen ? 'no-answer' : (this.#localFault(error) ?? reasons.silent)
      if (!signal.aborted) unreached.failed(reportAs, reason)
      const [first = ''] = addresses
      if (reason === STATIC_REASONS.other) onOtherMesh({ host: hostOf(first), port: portIn(first) })
      throw isOther ? new Error('it has a different mesh key or an incompatible version', { cause: error }) : error
    }
  }

  /** macOS fails each connection that Local Network privacy forbids with EHOSTUNREACH. A firewall times out or refuses. */
  #localFault(error: unknown): 'local-network-denied' | undefined {
    const errors: readonly unknown[] = error instanceof AggregateError ? error.errors : [error]
    const isDenied = errors.length > 0 && errors.every((each) => messageOf(each).includes('EHOSTUNREACH'))
    return this.#platform === 'darwin' && isDenied ? 'local-network-denied' : undefined
  }
}

/** Failure reasons. A discovered peer is known to exist and to have our mesh key; a static peer is not. */
const DISCOVERED_REASONS = { silent: 'no-connection', other: 'other-version' } as const
const STATIC_REASONS = { silent: 'not-there', other: 'other-key-or-version' } as const

/** The error of Noise when the two sides use different handshake prologues. */
const OTHER_PROLOGUE = 'handshake stage 1 validation fail'

import { connect } from 'node:net'
import { withDeadline } from '../../base/async/deadline.ts'
import type { Clock } from '../../base/clock.ts'
import { minorRelease } from '../../base/data/versions.ts'
import { errnoOf, messageOf } from '../../base/errors.ts'
import { EXCHANGE_MAX_MS, type JoinRequest, type Redemption, readBytes, redeem } from './exchange.ts'
import type { InviterAddress } from './trusted-network.ts'

/** Negotiated in place of Noise, so that an invitation needs only the mesh port, which firewalls already let through. */
export function inviteProtocol(version: string): string {
  return `/hybridgrid/invite/${minorRelease(version)}`
}

/** `absent` means that something listens at the address, but no node of this version. */
export type JoinAttempt =
  Redemption | { readonly outcome: 'absent' } | { readonly outcome: 'failed'; readonly why: string }

/** Asks for the key of the node at this address. Rejects only if `interrupted` is aborted. */
export async function dialInviter(
  clock: Clock,
  address: InviterAddress,
  { version, ...request }: JoinRequest & { readonly version: string },
  interrupted?: AbortSignal,
): Promise<JoinAttempt> {
  const proposal = selectMessage(inviteProtocol(version))
  const socket = connect({ host: address.host, port: address.port, noDelay: true })
  socket.on('error', () => undefined) // Reported by the reads below.
  try {
    return await withDeadline<JoinAttempt>(clock, EXCHANGE_MAX_MS, interrupted, async (signal) => {
      for (const message of [MULTISTREAM, proposal]) socket.write(message)
      // A listener agrees by echoing. Its refusal, "na", is shorter, so the length byte is compared first.
      for (const expected of [MULTISTREAM, proposal.subarray(0, 1), proposal.subarray(1)]) {
        if (!expected.equals(await readBytes(socket, expected.length, signal))) return { outcome: 'absent' }
      }
      return redeem(socket, request, signal)
    })
  } catch (error) {
    interrupted?.throwIfAborted()
    return { outcome: 'failed', why: errnoOf(error) || messageOf(error) }
  } finally {
    socket.destroy()
  }
}

/** A message of multistream-select: https://github.com/libp2p/specs/blob/master/connections/README.md */
function selectMessage(text: string): Buffer {
  return Buffer.concat([Uint8Array.of(text.length + 1), Buffer.from(`${text}\n`)])
}

const MULTISTREAM = selectMessage('/multistream/1.0.0')

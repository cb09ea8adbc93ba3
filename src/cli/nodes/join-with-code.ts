import { isIPv6 } from 'node:net'
import { flag } from '../../base/data/shape.ts'
import { CODE_LENGTH, type InviteCode, parseCode, preSharedKey } from '../../node/invite/code.ts'
import type { JoinAttempt } from '../../node/invite/dial-inviter.ts'
import { INVITATION_VALID_MS } from '../../node/invite/invitations.ts'
import type { InviterAddress } from '../../node/invite/trusted-network.ts'
import { peerAddresses } from '../../node/settings/setting-kinds.ts'
import { SETTINGS } from '../../node/settings/settings-table.ts'
import type { Context } from '../command.ts'
import { type CommandError, commandFailed, usageError } from '../exit-codes.ts'
import { packageVersion } from '../package-folder.ts'
import type { JoinableNode } from './joinable-node.ts'
import { refuseLeaving } from './key-change.ts'

export interface JoinRequest {
  readonly code: InviteCode
  /** The inviting machine, if the user has named it. */
  readonly named?: InviterAddress | undefined
  readonly replaces?: boolean
}

/** Fetches the key that a code stands for, and resolves once the node runs with it. Changes nothing unless it gets the key. */
export async function joinWithCode(context: Context, node: JoinableNode, request: JoinRequest): Promise<void> {
  const { code, named, replaces } = request
  if (await node.ask('has-issued', flag, code.id)) {
    throw usageError('this is the code of this machine', 'enter it on the machine that is to join')
  }
  refuseLeaving(node, { replaces })
  const known = named ? [named] : node.peers.flatMap((peer) => (HOST_PORT.test(peer) ? parseInviterAddress(peer) : []))
  if (known.length === 0 && !node.mdns) {
    throw usageError('mDNS is off, so the inviting machine cannot be found', PEER_HINT)
  }
  const inviters = findInviters(context, { known, mdns: node.mdns && named === undefined })
  const { name, meshKey, isAutomatic } = await fetchKey(context, { code, name: node.name }, inviters)
  const peer = named && hostPort(named)
  await node.connect({ key: { meshKey, isAutomatic }, replaces, peer })
  context.terminal.err(`node ${node.name} has joined the mesh of ${name}\n`)
  if (peer !== undefined) {
    context.terminal.err(`to find it after the next start too, run \`hg config set peers ${peer}\`\n`)
  }
}

export function typedCode(argument: string | undefined): InviteCode {
  const code = parseCode(argument ?? '')
  if (code !== undefined) return code
  throw usageError(
    argument?.trim() ? 'the code has a typo' : 'the code is missing',
    `type the ${CODE_LENGTH} letters and digits that the other machine shows`,
  )
}

/** Parses `HOST`, `HOST:PORT`, `IPV6` or `[IPV6]:PORT`. */
export function parseInviterAddress(typed: string): InviterAddress {
  const { bracketed, plain, port } = HOST_PORT.exec(isIPv6(typed) ? `[${typed}]` : typed)?.groups ?? {}
  const defaultPort = SETTINGS.port.fallback({ hostname: '', cores: 0 })
  const address = { host: bracketed ?? plain ?? '', port: Number(port ?? defaultPort) }
  const isValid = peerAddresses.parse([hostPort(address)], { folder: '' }) !== undefined
  if (isValid && (bracketed === undefined || isIPv6(bracketed))) return address
  throw usageError(`--peer cannot be '${typed}'`, 'it takes HOST or HOST:PORT')
}

const HOST_PORT = /^(?:\[(?<bracketed>[^\]]+)\]|(?<plain>[^:/]+))(?::(?<port>\d+))?$/

function hostPort({ host, port }: InviterAddress): string {
  return isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`
}

type Refusal = Exclude<JoinAttempt, { readonly outcome: 'accepted' }>

/** Several queries, because WiFi loses multicast packets. */
const SEARCH_MS = 5_000
/** Bounds the connections that forged answers can cause. */
const INVITERS_MAX = 16

/** Yields the known addresses, and then the nearby nodes that claim to have issued a code. */
async function* findInviters(
  { clock, interrupted }: Context,
  { known, mdns }: { readonly known: readonly InviterAddress[]; readonly mdns: boolean },
): AsyncGenerator<InviterAddress> {
  yield* known
  if (!mdns) return
  const { lookAround } = await import('../../node/libp2p/look-around.ts') // Lazy: no other command needs mDNS.
  const tried = new Set(known.map(hostPort))
  for await (const { advertisement, host } of lookAround(clock, SEARCH_MS, interrupted)) {
    const { code, port } = advertisement.about
    if ((code !== 'valid' && code !== 'expired') || port === undefined || tried.has(hostPort({ host, port }))) continue
    if (tried.add(hostPort({ host, port })).size > known.length + INVITERS_MAX) return
    yield { host, port }
  }
}

/** Tries each inviter until one proves that it knows the code. Anyone can claim to be one, so others are passed over. */
async function fetchKey(
  { clock, interrupted }: Context,
  { code, name }: { readonly code: InviteCode; readonly name: string },
  inviters: AsyncIterable<InviterAddress>,
) {
  const { dialInviter } = await import('../../node/invite/dial-inviter.ts') // Lazy: no other command needs TLS.
  const request = { id: code.id, psk: await preSharedKey(code), name, version: packageVersion }
  const refusals: { readonly refusal: Refusal; readonly address: InviterAddress }[] = []
  try {
    for await (const address of inviters) {
      const attempt = await dialInviter(clock, address, request, interrupted)
      if (attempt.outcome === 'accepted') return attempt
      if (attempt.outcome === 'expired') throw refusalError(attempt, address)
      refusals.push({ refusal: attempt, address })
    }
  } catch (error) {
    throw interrupted.aborted ? commandFailed('interrupted', 'run the command again') : error
  }
  // An inviter that did not look at the code may be the right one, so it is reported first.
  const first = refusals.find(({ refusal }) => refusal.outcome !== 'wrong') ?? refusals[0]
  if (first !== undefined) throw refusalError(first.refusal, first.address)
  throw commandFailed(
    `no machine of this version on this network has an invitation; ${LIFETIME}`,
    `${NEW_CODE_HINT}; without multicast, ${PEER_HINT}`,
  )
}

/** Explains why the node at this address gave no key. */
export function refusalError(refusal: Refusal, address: InviterAddress): CommandError {
  const who = hostPort(address)
  switch (refusal.outcome) {
    case 'expired':
      return commandFailed(`this code has expired; ${LIFETIME}`, NEW_CODE_HINT)
    case 'offered':
    case 'wrong':
      return commandFailed(
        `${who} refused the code: it is wrong or too old; ${LIFETIME}`,
        `check it, or ${NEW_CODE_HINT}`,
      )
    case 'limited':
      return commandFailed(`${who} has had too many failed attempts`, `try again in ${refusal.retryAfterSeconds} s`)
    case 'absent':
      return commandFailed(
        `${who} runs no node of this version`,
        `install hybridgrid ${packageVersion} on both machines`,
      )
    case 'failed':
      return commandFailed(
        `cannot get the mesh key from ${who}: ${refusal.why}`,
        `check that its node runs, and that its firewall lets TCP port ${address.port} through`,
      )
  }
}

const LIFETIME = `a code lasts ${INVITATION_VALID_MS / 60_000} minutes, or until the inviting node stops`
const NEW_CODE_HINT = 'run `hg mesh invite` on the other machine for a new code'
const PEER_HINT = 'name that machine with `--peer HOST[:PORT]`'

import { lstat } from 'node:fs/promises'
import { encode } from 'cborg'
import { withDeadline } from '../../base/async/deadline.ts'
import type { Clock } from '../../base/clock.ts'
import { added, amount, fields, flag, type Shaped } from '../../base/data/shape.ts'
import { messageOf } from '../../base/errors.ts'
import type { Logger } from '../../base/log.ts'
import type { Random } from '../../base/random.ts'
import type { SavedStateComponents } from '../../base/state/saved-state.ts'
import { SavedMap } from '../../cache/saved-map.ts'
import { decodeAs } from '../../protocols/cbor.ts'
import {
  isRotateReply,
  isRotateRequest,
  ROTATE_ANSWER_MS,
  ROTATE_FRAME_MAX_BYTES,
  ROTATE_PROTOCOL,
  type RotateOutcome,
} from '../../protocols/key-rotation.ts'
import type { Mesh, MeshSession, PeerId } from '../../protocols/mesh.ts'
import { isNodeId, isNodeName, type Producer } from '../../protocols/producer.ts'
import type { Delivery, RotationReport } from '../../status/rotation.ts'
import { MESH_KEY_BYTES, readMeshKey, replaceMeshKey } from '../settings/mesh-key.ts'

export interface RotationComponents {
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
  readonly mesh: Pick<Mesh, 'connected' | 'open'>
  readonly storeKey: StoreKey
  readonly isBlocked: (peer: string) => boolean
}

/**
 * Makes a new key and sends it to these members, and to nobody else. The key is stored first: if this node crashes
 * halfway, it returns with the new key and can invite the rest. Spec: docs/protocols/rotate.md
 */
export async function rotateKey(
  components: RotationComponents,
  members: readonly string[],
  port: number,
): Promise<RotationReport> {
  const { random, log, mesh, storeKey } = components
  const key = Buffer.from(random.hex(MESH_KEY_BYTES), 'hex')
  const own = await storeKey(key)
  if (own !== 'accepted') return { own, deliveries: [] }
  log.info('rotating the mesh key', { members: members.length })
  const request = encode({ key, port })
  const connected = new Map<string, PeerId>(mesh.connected().map((peer) => [peer, peer]))
  const deliver = async (id: string): Promise<Delivery> => {
    const peer = connected.get(id)
    return { id, outcome: peer === undefined ? 'unanswered' : await sendKey(components, peer, request) }
  }
  return { own, deliveries: await Promise.all([...new Set(members)].map(deliver)) }
}

async function sendKey(
  { clock, log, mesh }: RotationComponents,
  peer: PeerId,
  request: Uint8Array,
): Promise<Delivery['outcome']> {
  try {
    return await withDeadline(clock, ROTATE_ANSWER_MS, undefined, async (signal) => {
      const session = await mesh.open(peer, ROTATE_PROTOCOL, signal)
      await session.write(request, signal)
      const reply = decodeAs(isRotateReply, await session.read(ROTATE_FRAME_MAX_BYTES, signal))
      void session.close().catch(() => undefined) // The member may be restarting already.
      return reply?.outcome ?? 'unanswered'
    })
  } catch (error) {
    log.warn('a member did not confirm the new mesh key', { peer, why: messageOf(error) })
    return 'unanswered'
  }
}

/** Serves one request. Resolves to the sender's mesh port if its key was stored, and the node must then restart. */
export async function receiveKey(
  { clock, storeKey, isBlocked }: RotationComponents,
  session: MeshSession,
): Promise<number | undefined> {
  const read = (signal: AbortSignal) => session.read(ROTATE_FRAME_MAX_BYTES, signal)
  const request = decodeAs(isRotateRequest, await withDeadline(clock, ROTATE_ANSWER_MS, undefined, read))
  if (request === undefined) throw new Error('a malformed request to rotate the mesh key')
  const outcome = isBlocked(session.peer) ? 'blocked' : await storeKey(request.key)
  await withDeadline(clock, ROTATE_ANSWER_MS, undefined, async (signal) => {
    await session.write(encode({ outcome }), signal)
    await read(signal) // Until the sender closes the session: a restart would drop an unread answer.
  }).catch(() => undefined) // A stored key takes effect even if the sender is gone.
  return outcome === 'accepted' ? request.port : undefined
}

interface KeyFileInit {
  readonly file: string
  /** The key that the node runs with. */
  readonly meshKey: Uint8Array
}

/** Stores a rotated key. At every moment the file holds either the old key or the new one. Never rejects. */
type StoreKey = (key: Uint8Array) => Promise<Exclude<RotateOutcome, 'blocked'>>

const OWNER_WRITES = 0o200

/** Accepts one key in the life of a node, so that no holder of the old key can overwrite it before the restart. */
export function keyStore(
  { random, log }: { readonly random: Random; readonly log: Logger },
  { file, meshKey }: KeyFileInit,
): StoreKey {
  let isTaken = false
  const store: StoreKey = async (key) => {
    const stat = await lstat(file)
    // Something else manages a link, a pipe or another user's file, and would restore the old key or lose access.
    const isOwn = stat.isFile() && stat.uid === (process.geteuid?.() ?? stat.uid) && (stat.mode & OWNER_WRITES) !== 0
    if (!isOwn) return 'read-only'
    const stored = Buffer.from(await readMeshKey(file))
    // The user may have replaced the key to shut the sender out. A node that shares the file may have the new one.
    if (!stored.equals(meshKey) && !stored.equals(key)) return 'changed'
    await replaceMeshKey(random, file, Buffer.from(key).toString('hex'))
    return 'accepted'
  }
  return async (key) => {
    if (isTaken) return 'changed'
    isTaken = true
    const outcome = await store(key).catch((error: unknown) => {
      log.warn('the mesh key cannot be replaced', { why: messageOf(error) })
      return 'read-only' as const
    })
    isTaken = outcome === 'accepted'
    return outcome
  }
}

/** Four full meshes. The members that have not joined for the longest time go first. */
const MEETINGS_MAX = 1_024

const isMeeting = fields({ id: isNodeId, name: isNodeName, at: amount, excluded: added(flag) })
type Meeting = Shaped<typeof isMeeting>

/** When and under which name this node first met each member. It exposes a new identity or name before a rotation. */
export class FirstMeetings extends SavedMap<Meeting> {
  readonly #clock: SavedStateComponents['clock']

  constructor(components: SavedStateComponents) {
    super(components, { shape: isMeeting, keyOf: ({ id }) => id, max: MEETINGS_MAX })
    this.#clock = components.clock
  }

  met({ id, name }: Producer): void {
    this.set({ ...(this.get(id) ?? { id, name, at: this.#clock.wallTime() }), excluded: false })
  }

  /** Records that a rotation has left a member out. That holds until it joins again. */
  exclude(id: string): void {
    const meeting = this.get(id)
    if (meeting !== undefined) this.set({ ...meeting, excluded: true })
  }
}

import { encode } from 'cborg'
import { repeat } from '../../../src/base/async/repeat.ts'
import { systemClock as clock } from '../../../src/base/clock.ts'
import type { Sha256Hex } from '../../../src/base/data/digest.ts'
import { silentLog } from '../../../src/base/log.ts'
import { systemRandom } from '../../../src/base/random.ts'
import { packageVersion } from '../../../src/cli/package-folder.ts'
import { createLibp2pMesh } from '../../../src/node/libp2p/libp2p-mesh.ts'
import { ACTIVITY_PROTOCOL, type ActivityRequest, encodeActivityRequest } from '../../../src/protocols/activity.ts'
import { ANNOUNCE_PROTOCOL, type Announcement } from '../../../src/protocols/announcement.ts'
import { decodeAnnouncement, encodeAnnouncement } from '../../../src/protocols/announcement-codec.ts'
import {
  CACHE_PROTOCOL,
  decodeCacheReply,
  decodeCacheRequest,
  encodeCacheReply,
  encodeCacheRequest,
} from '../../../src/protocols/cache.ts'
import { decodeAs } from '../../../src/protocols/cbor.ts'
import { COMPILE_PROTOCOL } from '../../../src/protocols/compile.ts'
import type { MeshSession } from '../../../src/protocols/mesh.ts'
import { isNoticeOffer, NOTICES_PROTOCOL } from '../../../src/protocols/notices.ts'
import { PROGRAM_PROTOCOL } from '../../../src/protocols/program.ts'
import { receiveJson } from '../../../src/status/json-answer.ts'
import { MEMBER_KEY } from '../../lab/mesh-member.ts'

const FRAME_MAX_BYTES = 4 << 20
const ANNOUNCE_EVERY_MS = 200
const NEVER = new AbortController().signal
/** The key with which a node opens its first session to a replica. */
const NO_KEY = /^0+$/
const CACHE_REPLIES = {
  find: { status: 'miss', claimed: false },
  store: { status: 'refused' },
  relay: { status: 'refused' },
  end: { status: 'ended' },
} as const

export type RecordingPeer = Awaited<ReturnType<typeof startRecordingPeer>>

/** A peer with free slots, a cache and the compilers of the node that it meets. It records every request and does no work. */
export async function startRecordingPeer(keyFile: string) {
  const about = { name: 'recorder', version: packageVersion }
  const mesh = await createLibp2pMesh(
    { clock, random: systemRandom, log: silentLog },
    {
      keyFile,
      host: '127.0.0.1',
      port: 0,
      mdns: false,
      peers: [],
      meshKey: Buffer.from(MEMBER_KEY, 'hex'),
      about: { ...about, firewall: 'iptables' },
    },
  )
  const requests: { readonly kind: string; readonly text: string }[] = []
  const announcements: string[] = []
  const textOf = (frame: Uint8Array) => Buffer.from(frame).toString('latin1')

  mesh.handle(ANNOUNCE_PROTOCOL, async (session) => {
    let heard: Announcement | undefined
    const answer = await mesh.open(session.peer, ANNOUNCE_PROTOCOL)
    const announce = async () => heard && answer.write(encodeAnnouncement({ ...heard, ...about, ...IDLE_WORKER }))
    void repeat(clock, { everyMs: ANNOUNCE_EVERY_MS, stopping: session.closed }, () =>
      announce().catch(() => undefined),
    )
    for await (const frame of framesOf(session)) {
      announcements.push(textOf(frame))
      heard = decodeAnnouncement(frame, heard)
    }
  })
  mesh.handle(CACHE_PROTOCOL, async (session) => {
    for await (const frame of framesOf(session)) {
      const { ask, key } = decodeCacheRequest(frame)
      if (!NO_KEY.test(key)) requests.push({ kind: ask, text: textOf(frame) })
      await session.write(encodeCacheReply(CACHE_REPLIES[ask]))
    }
  })
  for (const protocol of [COMPILE_PROTOCOL, PROGRAM_PROTOCOL]) {
    mesh.handle(protocol, async (session) => {
      for await (const frame of framesOf(session)) {
        requests.push({ kind: 'compile', text: textOf(frame) })
        await session.write(encode({ status: 'refused', code: 'busy' }))
      }
    })
  }
  mesh.handle(NOTICES_PROTOCOL, async (session) => {
    const offer = decodeAs(isNoticeOffer, await session.read(FRAME_MAX_BYTES))
    for (const notice of offer?.notices ?? []) requests.push({ kind: 'notice', text: JSON.stringify(notice) })
    await session.write(encode({ wanted: [] }))
    await session.close()
  })
  await mesh.start()

  async function ask<T>(protocol: string, frame: Uint8Array, read: (session: MeshSession) => Promise<T>): Promise<T> {
    const [node] = mesh.connected()
    if (node === undefined) throw new Error('no node is connected')
    const session = await mesh.open(node, protocol)
    await session.write(frame)
    return read(session).finally(() => session.abort(new Error('done')))
  }

  return {
    requests,
    announcements,
    address: `127.0.0.1:${/\/tcp\/(\d+)/.exec(String(mesh.addresses()[0]))?.[1]}`,
    stop: () => mesh.stop(),
    /** The node's answer to a query about its activity, as JSON. */
    activity: (request: ActivityRequest) =>
      ask(ACTIVITY_PROTOCOL, encodeActivityRequest(request), async (session) =>
        JSON.stringify(await receiveJson(session, isJson, NEVER)),
      ),
    /** The status of the node's answer when it is asked as a replica. */
    find: (key: Sha256Hex) =>
      ask(CACHE_PROTOCOL, encodeCacheRequest({ ask: 'find', key, claim: false }), async (session) => {
        const frame = await session.read(FRAME_MAX_BYTES)
        return frame && decodeCacheReply(frame).status
      }),
  }
}

const isJson = (value: unknown): value is unknown => value !== undefined

const IDLE_WORKER = {
  slots: 8,
  running: 0,
  queued: 0,
  ahead: 0,
  loadByOthers: 0,
  freeMemoryBytes: 2 ** 34,
  sandboxed: true,
  takesTrees: true,
  makesPrograms: true,
  failing: false,
  user: undefined,
} as const

async function* framesOf(session: MeshSession): AsyncGenerator<Uint8Array> {
  for (let frame = await session.read(FRAME_MAX_BYTES); frame; frame = await session.read(FRAME_MAX_BYTES)) yield frame
}

import { added, bytesUpTo, count, countUpTo, fields, list, type Shaped, textUpTo } from '../base/data/shape.ts'
import { isNodeId, isNodeName } from './producer.ts'

/** Spec: docs/protocols/cache.md. One exchange per session. */
export const NOTICES_PROTOCOL = '/hybridgrid/notices/1.0.0'

/** Notices that a node holds and passes on: at most 8 MiB. */
export const NOTICES_MAX = 256
/** The part of them that one author may fill: enough to replace the results of a build of 16,000 files. */
export const NOTICES_PER_AUTHOR_MAX = 33
/** Key rules in one notice, which is sent again whenever it grows. */
export const NOTICE_RULES_MAX = 1_024
/** Peers that one node may accuse. A mesh with more faulty machines has another problem. */
export const NOTICE_ACCUSED_MAX = 32
export const REASON_MAX_LENGTH = 200
/** Holds a full notice, and a full list of notices. */
export const NOTICE_FRAME_MAX_BYTES = 64 * 1024

/** Leaves room to count on from any epoch that a peer sends, without losing precision. */
export const EPOCH_MAX = 2 ** 52

/** The first 52 bits of an action key and of the valid result's fingerprint (0 if none is known), and an epoch. */
export type KeyRule = readonly [key: number, fingerprint: number, at: number]

export const isKeyRule = (value: unknown): value is KeyRule =>
  Array.isArray(value) && value.length === 3 && value.every(count)

/** A producer whose results are not to be used. After `liftedAt`, this holds only for results from before that epoch. */
export const isAccused = fields({
  id: isNodeId,
  name: isNodeName,
  reason: textUpTo(REASON_MAX_LENGTH),
  at: count,
  liftedAt: added(count),
})
export type Accused = Shaped<typeof isAccused>

const version = { author: isNodeId, page: count, at: countUpTo(EPOCH_MAX) }

/** Names a notice by author and page. A later `at` replaces an earlier one. */
const isNoticeVersion = fields(version)
export type NoticeVersion = Shaped<typeof isNoticeVersion>

/** Page 0 lists whom the author accuses, and every other page some results that it has replaced. */
export const isNotice = fields({
  ...version,
  accused: list(isAccused, NOTICE_ACCUSED_MAX),
  rules: list(isKeyRule, NOTICE_RULES_MAX),
})
export type Notice = Shaped<typeof isNotice>

/** An encoded notice with its author's signature, so that any node can pass it on. */
export const isSignedNotice = fields({ body: bytesUpTo(NOTICE_FRAME_MAX_BYTES), signature: bytesUpTo(128) })
export type SignedNotice = Shaped<typeof isSignedNotice>

/** The first frame: what the sender has. */
export const isNoticeOffer = fields({ epoch: count, notices: list(isNoticeVersion, NOTICES_MAX) })

/** The reply: positions in the offer. One frame follows for each. */
export const isNoticeRequest = fields({ wanted: list(count, NOTICES_MAX) })

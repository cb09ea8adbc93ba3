import { asBuffer } from '../base/data/bytes.ts'
import { type Shape, text } from '../base/data/shape.ts'
import { clamped, converted, type Decoded, ifValid, taggedTuple, tuple } from './schema.ts'

/** Spec: docs/protocols/README.md. One request at a time per session; sessions are reused. */
export const ACTIVITY_PROTOCOL = '/hybridgrid/activity/1.0.0'

const decimal = converted(matching(/^\d{1,15}$/), { read: Number, write: String })

const REQUEST = taggedTuple('about', {
  /** Everything running, plus jobs that ended since a time (ms since 1970, by the peer's clock) and after a job ID. */
  jobs: tuple({ since: clamped(decimal, (ms) => Math.max(0, Math.floor(ms))), after: decimal }, 'refused'),
  /** One build, with all its jobs. */
  build: tuple({ id: matching(/^[\w-]{1,40}$/) }, 'refused'),
  /** One job by ID, with its command line. */
  job: tuple({ id: decimal }, 'refused'),
})

/** A query to a peer about its builds. */
export type ActivityRequest = Decoded<typeof REQUEST>

/** A request is one frame of text: `jobs 1766000000000 4711`, `build 9f86d081884c7d65` or `job 4711`. */
export function encodeActivityRequest(request: ActivityRequest): Uint8Array {
  return Buffer.from(REQUEST.write(request).join(' '))
}

/** Decodes a request, or returns undefined if it is malformed. */
export function decodeActivityRequest(frame: Uint8Array): ActivityRequest | undefined {
  return ifValid(REQUEST).read(asBuffer(frame).toString('latin1').split(' '), 'request')
}

function matching(pattern: RegExp): Shape<string> {
  return (value): value is string => text(value) && pattern.test(value)
}

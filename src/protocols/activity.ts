import { asBuffer } from '../base/bytes.ts'

/** Spec: docs/protocols/README.md. One request at a time per session; sessions are reused. */
export const ACTIVITY_PROTOCOL = '/hybridgrid/activity/1.0.0'

/** A query to a peer about its builds. */
export type ActivityRequest =
  /** Everything running, plus jobs that ended since a time (ms since 1970, by the peer's clock) and after a job ID. */
  | { readonly about: 'jobs'; readonly since: number; readonly after: number }
  /** One build, with all its jobs. */
  | { readonly about: 'build'; readonly id: string }
  /** One job by ID, with its command line. */
  | { readonly about: 'job'; readonly id: number }

/** A request is one frame of text: `jobs 1766000000000 4711`, `build 9f86d081884c7d65` or `job 4711`. */
export function encodeActivityRequest(request: ActivityRequest): Uint8Array {
  if (request.about !== 'jobs') return Buffer.from(`${request.about} ${request.id}`)
  return Buffer.from(`jobs ${Math.max(0, Math.floor(request.since))} ${request.after}`)
}

/** Decodes a request, or returns undefined if it is malformed. */
export function decodeActivityRequest(frame: Uint8Array): ActivityRequest | undefined {
  const text = asBuffer(frame).toString('latin1')
  const [, since, after, id, job] =
    /^(?:jobs (\d{1,15}) (\d{1,15})|build ([\w-]{1,40})|job (\d{1,15}))$/.exec(text) ?? []
  if (id !== undefined) return { about: 'build', id }
  if (job !== undefined) return { about: 'job', id: Number(job) }
  return since === undefined ? undefined : { about: 'jobs', since: Number(since), after: Number(after) }
}

import { count, fields, list, text } from '../base/data/shape.ts'
import { PEER_FAILURES_MAX, type PeerFailure } from '../execution/serving/peer-failures.ts'

/** The agent's answer to `peer-failures`. */
export const isPeerFailureList = list(
  fields<PeerFailure>({ peer: text, compiler: text, count, source: text, message: text }),
  PEER_FAILURES_MAX,
)

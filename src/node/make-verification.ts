import { arch, platform } from 'node:os'
import { fields, text } from '../base/data/shape.ts'
import { messageOf } from '../base/errors.ts'
import { stateFile } from '../base/state/state-files.ts'
import { compileInPlace } from '../execution/serving/compile-in-place.ts'
import type { RunInNode } from '../execution/serving/run-in-node.ts'
import {
  createVerification,
  type Verification,
  type VerificationComponents,
} from '../execution/verification/verification.ts'
import type { PeerId } from '../protocols/mesh.ts'
import type { Producer } from '../protocols/producer.ts'
import type { Provenance } from '../scheduler/peers/provenance.ts'
import { distrustList } from '../status/distrust-listing.ts'
import { JOBS_LISTED_MAX } from '../status/job-listing.ts'
import { type BuildChecks, faultyPeers } from '../status/verification.ts'
import type { Answers, NodeBasics } from './node-basics.ts'
import type { NodeParts } from './node-parts.ts'

export interface VerificationParts extends NodeParts, Pick<VerificationComponents, 'hasIdleCore'> {
  readonly runInBackground: RunInNode
}

type Client = Omit<
  VerificationComponents,
  'self' | 'isAlike' | 'provenance' | 'file' | 'compileInBackground' | 'hasIdleCore'
>

/** Starts checking the results of peers. */
export function startVerification(
  { settings, stateDirectory, version, stops }: NodeBasics,
  { mesh, peers, shared, hasIdleCore, runInBackground }: VerificationParts,
  client: Client,
): Verification {
  const isAlike = (peer: PeerId) => {
    const other = peers.get(peer)?.announcement
    return other?.version === version && other.arch === arch() && other.os === platform()
  }
  const verification = createVerification(
    {
      ...client,
      self: mesh.self,
      isAlike,
      provenance: shared.provenance,
      file: stateFile(client.log, stateDirectory, 'sampling.cbor'),
      compileInBackground: (job, signal) => compileInPlace({ ...client, runInNode: runInBackground }, job, signal),
      hasIdleCore,
    },
    { sampling: settings.sampling },
  )
  stops.add(() => verification.stop())
  return verification
}

/** Handlers for the requests of `hg` and `hgbuild` about wrong results, by request name. */
export function verificationAnswers(verification: Verification, { mesh, shared, history }: NodeParts): Answers {
  const { provenance } = shared
  const faulty = (isWanted: (id: string) => boolean) =>
    faultyPeers({
      distrusted: distrustList(provenance).filter(({ id }) => isWanted(id)),
      suspects: verification.suspects().filter((id) => id !== mesh.self && isWanted(id)),
      nameOf: (id) => provenance.names.get(id) ?? id,
      producedBy: (id) => history.producedBy([id], JOBS_LISTED_MAX),
    })
  // The history has the name that a machine had at the time.
  const producedBy = (machine: string) => {
    const ids = provenance.names.all().flatMap(({ id, name }) => (name === machine ? id : []))
    return history.producedBy([machine, ...ids], JOBS_LISTED_MAX)
  }
  const buildChecks = (args: unknown): BuildChecks => {
    const unreported = verification.takeUnreported()
    return {
      verified: (namesBuild(args) && verification.verified.of(args.build)) || null,
      faulty: faulty((id) => unreported.includes(id)),
    }
  }
  return [
    ['faulty-peers', () => faulty(() => true)],
    ['build-checks', buildChecks],
    ['produced-by', (args) => (namesMachine(args) ? producedBy(args.machine) : [])],
  ]
}

const namesBuild = fields({ build: text })
const namesMachine = fields({ machine: text })

const namesPeer = fields({ peer: text })

/** Handlers for the requests of `hg peer` and `hg peers`, by request name. */
export function peerAnswers(provenance: Provenance, self: string): Answers {
  const { distrusted, names } = provenance
  const change = async (args: unknown, among: readonly Producer[], apply: (peer: Producer) => Promise<void>) => {
    const named = among.filter(({ id, name }) => namesPeer(args) && (args.peer === id || args.peer === name))
    const matches = [...new Map(named.map(({ id, name }) => [id, { id, name }])).values()]
    if (matches[0] === undefined || matches.length > 1) return matches
    return apply(matches[0]).then(
      () => matches,
      (error: unknown) => ({ notSaved: messageOf(error) }),
    )
  }
  const others = () => [...distrustList(provenance), ...names.all()].filter(({ id }) => id !== self)
  // Also under the name that it had when it was blocked.
  const unblockable = () => [...distrusted.list().map(({ peer }) => peer), ...distrustList(provenance)]
  return [
    ['distrusted-peers', () => distrustList(provenance)],
    ['block-peer', (args) => change(args, others(), (peer) => distrusted.block(peer))],
    ['unblock-peer', (args) => change(args, unblockable(), (peer) => distrusted.lift(peer))],
  ]
}

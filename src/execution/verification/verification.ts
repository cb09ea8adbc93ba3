import { encode } from 'cborg'
import { SavedState, type StateFile } from '../../base/state/saved-state.ts'
import { decodeAs } from '../../protocols/cbor.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { Provenance } from '../../scheduler/peers/provenance.ts'
import type { ResultChecks } from '../serving/components.ts'
import type { CheckComponents } from './components.ts'
import { Sampler } from './sampler.ts'
import { isSavedLedger, SamplingLedger } from './sampling-ledger.ts'
import { VerifiedBuilds } from './verified-builds.ts'
import { correct, verify } from './verify.ts'

export interface VerificationComponents extends Omit<CheckComponents, 'ledger' | 'verified' | 'distrusted'> {
  readonly provenance: Pick<Provenance, 'distrusted' | 'names' | 'notices' | 'standingAccusations'>
  /** Where the ledger is kept. */
  readonly file: StateFile
}

export type Verification = ReturnType<typeof createVerification>

/** The checks, and what they have found. */
export function createVerification(parts: VerificationComponents, init: { readonly sampling: boolean }) {
  const { provenance, self } = parts
  const { distrusted } = provenance
  const saved = new SavedState(parts, () => encode(ledger.saved()))
  const ledger: SamplingLedger = new SamplingLedger(decodeAs(isSavedLedger, parts.file.read()), () => saved.changed())
  ledger.forgetWhere((worker) => provenance.names.get(worker) === undefined)
  const verified = new VerifiedBuilds()
  const components = { ...parts, distrusted, ledger, verified }
  const sampler = init.sampling ? new Sampler(components) : undefined

  // Another node's accusation is hearsay: it may be wrong itself, or lie.
  const heed = () => {
    for (const { by, id, at } of provenance.standingAccusations()) if (by !== self) ledger.accused(id as PeerId, at)
  }
  heed()
  provenance.notices.subscribe(heed)

  const checks: ResultChecks = {
    giveWay: () => sampler?.giveWay(),
    sample: async (job, result) => sampler?.sample(job, result),
    verify: (job, result) => verify(components, job, result),
    correct: (...withheld) => correct(components, ...withheld),
  }
  return {
    ...checks,
    totals: ledger.totals,
    verified,
    /** The peers that were accused, suspected or quarantined since the last call, even before a restart. */
    takeUnreported: () => ledger.takeUnreported(),
    /** The peers that gave a wrong result, but could not be quarantined for it. */
    suspects: () => ledger.suspects(),
    async stop() {
      await sampler?.stop()
      await saved.flush()
    },
  }
}

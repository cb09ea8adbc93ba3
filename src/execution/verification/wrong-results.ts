import { formatName, PLAIN_FORMAT } from '../../action/diagnostic-format.ts'
import type { Logger } from '../../base/log.ts'
import type { CompileCache } from '../../cache/compile-cache.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { NOT_SHARED } from '../../cache/sharing.ts'
import { withDiagnosticsIn } from '../../cache/stored-diagnostics.ts'
import type { Job } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { DistrustedPeers } from '../../scheduler/peers/distrusted-peers.ts'
import type { JobDestinations } from '../serving/job-destinations.ts'
import type { SamplingLedger } from './sampling-ledger.ts'

/** The machine that ran the compiler. */
export interface Suspect {
  readonly id: PeerId
  readonly name: string
}

export interface WrongResultsComponents {
  readonly log: Logger
  readonly cache: Pick<CompileCache, 'replace' | 'overrule'>
  readonly distrusted: Pick<DistrustedPeers, 'has' | 'quarantine'>
  readonly ledger: Pick<SamplingLedger, 'suspect' | 'quarantined'>
}

/** A worker's result that differs from two equal local compiles of unchanged inputs. */
export interface Accusation {
  readonly worker: Suspect
  /** Whether it has this node's version and platform, and therefore runs the same compiler in the same way. */
  readonly isAlike: boolean
  /** The source's path. */
  readonly source: string
  /** Whether the worker gives another result when it is asked again. False if it cannot be asked. */
  contradictsItself(): Promise<boolean>
}

/** Acts on results that the local compiler has shown to be wrong. */
export class WrongResults {
  readonly #components: WrongResultsComponents

  constructor(components: WrongResultsComponents) {
    this.#components = components
  }

  /**
   * Quarantines the worker. One with another version or an equivalent toolchain may differ through no fault of the machine, but
   * then does so every time; unless it contradicts itself, it is only reported and checked more often.
   */
  async accuse({ worker, isAlike, source, contradictsItself }: Accusation): Promise<void> {
    const { log, distrusted, ledger } = this.#components
    if (distrusted.has(worker.id)) return
    const isProven = isAlike || (await contradictsItself())
    log.warn("a peer's result differs from the local compiler's", { peer: worker.name, source, quarantined: isProven })
    if (!isProven) return ledger.suspect(worker.id)
    ledger.quarantined(worker.id)
    // The whole mesh hears the reason, so it names no file. If saving fails, the quarantine holds until the node stops.
    await distrusted.quarantine(worker, 'it returned a wrong result').catch(() => undefined)
  }

  /** Puts a local result, with diagnostics in the reader's own format, in the place of the wrong one under `key`. */
  async replace(
    { action, call, steps: { reader, comparison } }: Job,
    { isPrivate, sharing }: JobDestinations,
    key: ActionKey,
    result: CompileResult,
  ): Promise<void> {
    const { cache } = this.#components
    // Under any other key, the result is bound to its directory.
    const made = withDiagnosticsIn(result, formatName(reader.ownFormat ?? PLAIN_FORMAT))
    const stored = key === action.identity?.key ? action.identity.toStored(made) : made
    if (isPrivate) return cache.overrule(key, stored, NOT_SHARED)
    const isCommon = result.stderr.length === 0 || reader.format === undefined || (await reader.isCommon(result.stderr))
    // A result that may not be stored still rules out all others. An unobserved run does not show all its inputs.
    if (!stored || !isCommon || !call.options.cache || comparison?.learnsInputs)
      return cache.overrule(key, stored, sharing)
    await cache.replace(key, stored, result.costMs ?? 0, sharing)
  }
}

import { formatName, PLAIN_FORMAT } from '../../action/diagnostic-format.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { NOT_SHARED } from '../../cache/sharing.ts'
import { withDiagnosticsIn } from '../../cache/stored-diagnostics.ts'
import type { Comparison, Job } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { objectDigest } from '../../toolchain/formats/object-formats.ts'
import type { JobDestinations } from '../serving/job-destinations.ts'
import type { CheckComponents } from './components.ts'

/** The machine that ran the compiler. */
export interface Suspect {
  readonly id: PeerId
  readonly name: string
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

/**
 * Quarantines the worker. One with another version or an equivalent toolchain may differ through no fault of the machine, but
 * then does so every time; unless it contradicts itself, it is only reported and checked more often.
 */
export async function accuse({ log, distrusted, ledger }: CheckComponents, accusation: Accusation): Promise<void> {
  const { worker, isAlike, source, contradictsItself } = accusation
  if (distrusted.has(worker.id)) return
  const isProven = isAlike || (await contradictsItself())
  log.warn("a peer's result differs from the local compiler's", { peer: worker.name, source, quarantined: isProven })
  if (!isProven) return ledger.suspect(worker.id)
  ledger.quarantined(worker.id)
  // The whole mesh hears the reason, so it names no file. If saving fails, the quarantine holds until the node stops.
  await distrusted.quarantine(worker, 'it returned a wrong result').catch(() => undefined)
}

/** Puts a local result, with diagnostics in the reader's own format, in the place of the wrong one under `key`. */
export async function replaceResult(
  { cache }: CheckComponents,
  { action, call, steps: { reader, comparison } }: Job,
  { isPrivate, sharing }: JobDestinations,
  key: ActionKey,
  result: CompileResult,
): Promise<void> {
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

/** A digest of the outputs whose bytes are promised to be equal on every machine. */
export function outputsDigest(
  comparison: Comparison,
  { outputs }: Pick<CompileResult, 'outputs'>,
  known?: CompileResult['digests'],
): string {
  const digests = comparison.outputs.map((name) => {
    const bytes = outputs.get(name)
    return bytes === undefined ? 'absent' : objectDigest(bytes, known?.get(name))
  })
  return digests.join(' ')
}

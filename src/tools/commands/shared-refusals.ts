import type { Sha256Hex } from '../../base/data/digest.ts'
import { fields, type Shaped, word } from '../../base/data/shape.ts'
import type { Sharing } from '../../cache/sharing.ts'
import type { Call } from '../../execution/calls/call.ts'
import type { CommandComponents } from './components.ts'
import { sharingOf } from './destinations.ts'
import { entryResult, refusalAt } from './entries.ts'
import { findEntry, findEntryAnywhere } from './find-entry.ts'
import { isReportedRun } from './messages.ts'

// A node learns which commands are observed in vain, but a CI job has a new node each time. So that is kept in the cache too.

/** A command's script may change so that it can be cached after all. */
export const UNOBSERVED_MS = 7 * 24 * 3600 * 1000

const isRefusal = fields({ kind: word('unobserved', 'paused'), run: isReportedRun })
export type SharedRefusal = Shaped<typeof isRefusal>

function keyOf({ clock }: CommandComponents, name: Sha256Hex, stage: 'once' | 'final'): ReturnType<typeof refusalAt> {
  return refusalAt(name, `${Math.floor(clock.wallTime() / UNOBSERVED_MS)} ${stage}`)
}

/** A pause counts from the second time on, because other commands may have interfered by chance. */
export async function shareRefusal(
  components: CommandComponents,
  call: Call,
  name: Sha256Hex,
  { kind, run }: SharedRefusal,
): Promise<void> {
  const sharing = sharingOf(components, call, { inputs: [] })
  if (sharing === undefined) return
  const once = keyOf(components, name, 'once')
  const isFinal = kind === 'unobserved' || (await findEntry(components, once, isRefusal, sharing)) !== undefined
  const key = isFinal ? keyOf(components, name, 'final') : once
  // Its inputs may be private, so the cause stays here.
  const entry: SharedRefusal = { kind, run: { reason: run.reason, cause: '', cpuMs: run.cpuMs } }
  components.privacy.noteResults([key], { call })
  await components.cache.store(key, entryResult(entry), run.cpuMs, undefined, sharing)
}

export async function findRefusal(
  components: CommandComponents,
  name: Sha256Hex,
  sharing: () => Sharing,
): Promise<SharedRefusal | undefined> {
  return (await findEntryAnywhere(components, keyOf(components, name, 'final'), isRefusal, sharing))?.entry
}

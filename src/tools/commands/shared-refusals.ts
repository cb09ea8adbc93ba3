import type { Sha256Hex } from '../../base/data/digest.ts'
import { fields, type Shaped, word } from '../../base/data/shape.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { Sharing } from '../../cache/sharing.ts'
import type { Call } from '../../execution/calls/call.ts'
import type { CommandComponents } from './components.ts'
import { callOfCommand, hasProtectedFile, sharingOf } from './destinations.ts'
import { entryResult, findEntry, findEntryAnywhere, refusalAt } from './entries.ts'
import { type AboutCommand, isReportedRun, type ReportedRun } from './messages.ts'
import { readListRecord } from './records.ts'

// A node learns which commands are observed in vain, but a CI job has a new node each time. So that is kept in the cache too.

/** A command's script may change so that it can be cached after all. */
export const UNOBSERVED_MS = 7 * 24 * 3600 * 1000
/** No job that follows such an entry can notice that its cause has gone, so it holds only until the day ends. */
const SHARED_MS = 24 * 3600 * 1000

const isRefusal = fields({ kind: word('unobserved', 'paused'), run: isReportedRun })
export type SharedRefusal = Shaped<typeof isRefusal>

function keyOf({ clock }: CommandComponents, name: Sha256Hex, stage: 'once' | 'final' | 'new-inputs'): ActionKey {
  return refusalAt(name, `${Math.floor(clock.wallTime() / SHARED_MS)} ${stage}`)
}

/** With `mayBeChance`, it counts only from the second time on. */
export async function shareRefusal(
  components: CommandComponents,
  ofRun: Call,
  about: AboutCommand,
  { kind, run }: SharedRefusal,
  mayBeChance = false,
): Promise<void> {
  if (components.privacy.ofJob({ call: ofRun }) !== undefined) return
  // The entry says nothing about the run's inputs, so it does not inherit their unknown origin.
  const call = callOfCommand(components, about)
  const { name } = about
  const sharing = sharingOf(components, call, { inputs: [] })
  if (sharing === undefined) return
  const once = keyOf(components, name, 'once')
  const isFinal = !mayBeChance || (await findEntry(components, once, isRefusal, sharing)) !== undefined
  const key = isFinal ? keyOf(components, name, 'final') : once
  // Its inputs may be private, so the cause stays here.
  await store(components, call, key, { kind, run: { reason: run.reason, cause: '', cpuMs: run.cpuMs } }, sharing)
}

async function store(
  { cache, privacy }: CommandComponents,
  call: Call,
  key: ActionKey,
  entry: SharedRefusal,
  sharing: Sharing,
): Promise<void> {
  privacy.noteResults([key], { call })
  await cache.store(key, entryResult(entry), entry.run.cpuMs, undefined, sharing)
}

export async function findRefusal(
  components: CommandComponents,
  name: Sha256Hex,
  sharing: () => Sharing,
): Promise<SharedRefusal | undefined> {
  return (await findEntryAnywhere(components, keyOf(components, name, 'final'), isRefusal, sharing))?.entry
}

/** Says that a lookup has ended at this key before. */
const reachedAt = (looked: Sha256Hex) => refusalAt(looked, 'reached')

/** Tells later nodes that a command's inputs were new, and where its lookup has ended. */
export async function shareNewInputs(
  components: CommandComponents,
  call: Call,
  { name, looked, lists }: AboutCommand,
  run: ReportedRun,
): Promise<void> {
  const list = readListRecord(components, lists.at(-1))
  const sharing = list === undefined || list.staysHere ? undefined : sharingOf(components, call, list)
  // A run that was not observed may have read a secret from a file that was public when the list was made.
  if (sharing === undefined || hasProtectedFile(list?.inputs ?? [])) return
  for (const key of [keyOf(components, name, 'new-inputs'), reachedAt(looked)])
    await store(components, call, key, { kind: 'paused', run }, sharing)
}

/** For a lookup that has found no result: the pause of a command whose inputs were new before, and are new again. */
export async function findNewInputs(
  components: CommandComponents,
  { name, looked }: AboutCommand,
  sharing: () => Sharing,
): Promise<SharedRefusal | undefined> {
  const find = (key: ActionKey) => findEntryAnywhere(components, key, isRefusal, sharing)
  const paused = await find(keyOf(components, name, 'new-inputs'))
  return paused && (await find(reachedAt(looked))) === undefined ? paused.entry : undefined
}

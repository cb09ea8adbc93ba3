import type { Sha256Hex } from '../../base/data/digest.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { NOT_SHARED, type Sharing } from '../../cache/sharing.ts'
import type { CommandComponents } from './components.ts'
import {
  entryResult,
  isResultEntry,
  isRunEntry,
  type ListEntry,
  listAt,
  packContents,
  type ResultEntry,
  type RunEntry,
  resultAt,
  runAt,
} from './entries.ts'
import type { ObservedRun } from './identify-run.ts'
import { MAY_HOLD_DATE } from './inputs.ts'
import { findEntry, periodsOf, recordResult } from './lookup.ts'
import { ALWAYS, agreedPeriod, offsetsOf, type Period, periodAt } from './periods.ts'
import { digestsOf, type Refusal } from './run-outputs.ts'

// Every shell reads the clock, its process ID and random bytes, whether it uses them or not. So a run only leaves a digest of
// its outputs. They are stored when a later run with the same inputs has given the same.

/** Any clock that an output may show has moved on by then. */
const RUNS_APART_MIN_MS = 1_000

export interface IdentifiedRun extends ObservedRun, ListEntry {
  readonly key: Sha256Hex
  /** Undefined if nothing about it may leave this machine. */
  readonly sharing: Sharing | undefined
  /** Whether a secret or an inner call has made it private, whatever its paths and its build are. */
  readonly isMadePrivate: boolean
}

/** Compares a run with earlier ones, and starts to store what follows from that. Resolves to why the command had to run. */
export async function storeRun(components: CommandComponents, run: IdentifiedRun): Promise<Refusal> {
  const { outcome, call, key, inputs, staysHere, outputs, endedMs, sharing } = run
  const own = {
    ...(await digestsOf(outputs, outcome)),
    beganMs: outcome.beganMs,
    endedMs,
    temporary: outcome.temporary,
  }
  const hasResult = await checkResult(components, run, own.digest)
  if (!call.options.cache && !call.options.recache) return { reason: 'cache-off' }
  // With `--recache`, the lookup has ended at the command's name. The old list may have an input that changes in every build.
  const list = { ...entryResult({ inputs, staysHere }), replaces: call.options.recache }
  if (list.replaces) components.cache.overrule(listAt(outcome.looked), list, sharing ?? NOT_SHARED)
  if (key !== outcome.looked) save(components, run, listAt(outcome.looked), list)

  const isDated = inputs.includes(MAY_HOLD_DATE)
  const offsets = offsetsOf(inputs, outcome.utcOffset, endedMs)
  // Tomorrow's outputs may rightly differ from today's, so only runs of one day can contradict each other.
  const today = runAt(key, `${periodAt('day', endedMs, offsets).fromMs}`)
  const ofToday = isDated ? await firstRun(components, { ...run, sharing: undefined }, today, own) : own
  const first = await firstRun(components, { ...run, sharing }, runAt(key, isDated ? own.digest : ''), own)
  const other = [first, ofToday].find(({ digest }) => digest !== own.digest)
  const differing = own.files.find((file) => other?.files.includes(file) === false) ?? ''
  if (other !== undefined) return { reason: 'differs', cause: differing.slice(differing.indexOf(' ') + 1) }
  const isForced = call.options.verify || call.options.recache
  const apartMs = Math.max(own.beganMs - first.endedMs, first.beganMs - own.endedMs)
  if (apartMs < RUNS_APART_MIN_MS) return { reason: isForced ? 'cache-off' : 'first-run' }
  if (!hasResult) storeResult(components, run, first, isDated ? agreedPeriod(first, own, offsets) : ALWAYS)
  return { reason: isForced ? 'cache-off' : 'second-run' }
}

/** Withdraws a cached result that this run contradicts. Returns whether there is one that it confirms. */
async function checkResult(components: CommandComponents, run: IdentifiedRun, digest: Sha256Hex): Promise<boolean> {
  const { cache, verified } = components
  const { outcome, call, key, inputs, endedMs, outputs, sharing = NOT_SHARED } = run
  const keys = periodsOf(inputs, outcome, endedMs).map((period) => resultAt(key, period))
  const found = await Promise.all(keys.map((each) => findEntry(components, each, isResultEntry, NOT_SHARED)))
  const results = found.filter((each) => each !== undefined)
  const wrong = results.filter(({ entry }) => entry.digest !== digest)
  for (const each of wrong) cache.overrule(each.key, undefined, sharing)
  if (call.options.verify && call.options.build !== undefined && results.length > 0) {
    const [output = ''] = outputs.contents.keys()
    const from = wrong[0]?.result.producer?.name ?? 'the cache'
    verified.add(call.options.build, wrong.length === 0 ? 'same' : { output, from })
  }
  return results.length > wrong.length
}

/** The earlier run under this key. This one takes that place if there is none, or if `--recache` overrules it. */
async function firstRun(
  components: CommandComponents,
  run: IdentifiedRun,
  at: ActionKey,
  own: RunEntry,
): Promise<RunEntry> {
  const sharing = run.sharing ?? NOT_SHARED
  const { entry } = (await findEntry(components, at, isRunEntry, sharing)) ?? {}
  const isOverruled = entry !== undefined && entry.digest !== own.digest && run.call.options.recache
  if (entry !== undefined && !isOverruled) return entry
  if (isOverruled) components.cache.overrule(at, undefined, sharing)
  save(components, run, at, { ...entryResult(own), replaces: isOverruled })
  return own
}

function storeResult(components: CommandComponents, run: IdentifiedRun, first: RunEntry, period: Period): void {
  const { outcome, key, inputs, inner, outputs, isMadePrivate } = run
  const packed = packContents(outputs.contents)
  const ofFirst = new Set(first.temporary)
  const entry: ResultEntry = {
    digest: first.digest,
    effects: outputs.effects.map(({ kind, path, mode, target }) => {
      const bytes = kind === 'file' || kind === 'append' ? packed.places.get(path) : undefined
      return { kind, path, mode, target, bytes }
    }),
    prints: outcome.prints,
    temporary: outcome.temporary.filter((path) => ofFirst.has(path)).sort(),
    innerKeys: inner.keys,
    innerPeers: inner.peers,
    isPrivate: isMadePrivate,
  }
  const at = resultAt(key, period)
  const record = async () => {
    const found = await findEntry(components, at, isResultEntry, NOT_SHARED)
    if (found !== undefined) await recordResult(components, key, { ...found, period, inputs })
  }
  const stored = save(components, run, at, entryResult(entry, packed.outputs))
  components.cache.expectStore(stored.then(record).catch(() => undefined)) // A lookup then writes the record.
}

/** Never rejects. Each kind of entry is needed for a hit, so each counts with the command's time. */
function save(
  { cache, privacy }: CommandComponents,
  { call, outcome, sharing }: IdentifiedRun,
  key: ActionKey,
  result: CompileResult,
): Promise<void> {
  if (sharing !== undefined) privacy.noteResults([key], { call })
  const stored = cache.store(
    key,
    { ...result, isPrivate: sharing === undefined },
    outcome.cpuMs,
    undefined,
    sharing ?? NOT_SHARED,
  )
  cache.expectStore(stored, key)
  return stored
}

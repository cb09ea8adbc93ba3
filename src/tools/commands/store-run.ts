import type { Sha256Hex } from '../../base/data/digest.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { NOT_SHARED } from '../../cache/sharing.ts'
import type { CommandComponents } from './components.ts'
import { conditionFor, differingInputs, meetsCondition } from './context.ts'
import {
  entryResult,
  findEntry,
  isResultEntry,
  isRunEntry,
  listAt,
  packContents,
  pieceAt,
  REST,
  RESULT_VERSIONS_MAX,
  type ResultEntry,
  type RunEntry,
  resultAt,
  runAt,
} from './entries.ts'
import type { IdentifiedRun } from './identify-run.ts'
import { MAY_HOLD_DATE } from './inputs.ts'
import { nextVersion, periodsOf, recordResult } from './lookup.ts'
import { hasContents } from './messages.ts'
import { ALWAYS, agreedPeriod, offsetsOf, type Period, periodAt } from './periods.ts'
import { digestsOf, type Piece, type Refusal } from './run-outputs.ts'

// Every shell reads the clock, its process ID and random bytes, whether it uses them or not. So a run only leaves a digest of
// its outputs. They are stored when a later run with the same inputs has given the same.

/** Any clock that an output may show has moved on by then. */
const RUNS_APART_MIN_MS = 1_000

/** Why a command had to run. The run's files are needed until `stored` has resolved. */
export type Verdict = Refusal & {
  readonly stored?: Promise<void>
  /** Set if observing it again would only confirm a result that its lookups do not reach. */
  readonly isFutile?: boolean
}

/** Compares a run with earlier ones, and starts to store what follows from that. */
export async function storeRun(components: CommandComponents, run: IdentifiedRun): Promise<Verdict> {
  const { outcome, call, key, inputs, staysHere, outputs, endedMs, sharing } = run
  const { beganMs, temporary, context } = outcome
  const own = { ...digestsOf(outputs, outcome), beganMs, endedMs, temporary, context }
  const confirmed = await checkResult(components, run, own.digest)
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
  const hasResult = confirmed.some(({ context }) => meetsCondition(outcome.context, context))
  const period = isDated ? agreedPeriod(first, own, offsets) : ALWAYS
  const version = nextVersion(components, key, period)
  const reason = isForced ? 'cache-off' : 'second-run'
  // The lookup has followed the very list of this run, so another command has changed an input between the two.
  if (hasResult && !isForced && key !== outcome.looked && run.isListKnown) return { reason: 'changed', isFutile: true }
  if (hasResult || version === RESULT_VERSIONS_MAX) return { reason }
  const stored = storeResult(components, run, { first, confirmed, period, version })
  components.cache.expectStore(stored, resultAt(key, period, version))
  return { reason, stored }
}

/** Withdraws the cached results that this run contradicts, whatever context they require. Returns those that it confirms. */
async function checkResult(
  components: CommandComponents,
  run: IdentifiedRun,
  digest: Sha256Hex,
): Promise<readonly ResultEntry[]> {
  const { cache, verified } = components
  const { outcome, call, key, inputs, endedMs, outputs, sharing = NOT_SHARED } = run
  const versionsIn = (period: Period) =>
    Array.from({ length: RESULT_VERSIONS_MAX }, (_, at) => resultAt(key, period, at))
  const isKnown = (each: ActionKey, version: number) => version === 0 || cache.has(each) // The first may be on its way.
  const keys = periodsOf(inputs, outcome, endedMs).flatMap((period) => versionsIn(period).filter(isKnown))
  const found = await Promise.all(keys.map((each) => findEntry(components, each, isResultEntry, NOT_SHARED)))
  const results = found.filter((each) => each !== undefined)
  const wrong = results.filter(({ entry }) => entry.digest !== digest)
  for (const each of wrong) cache.overrule(each.key, undefined, sharing)
  if (call.options.verify && call.options.build !== undefined && results.length > 0) {
    const [output = ''] = outputs.files.byPath.keys()
    const from = wrong[0]?.result.producer?.name ?? 'the cache'
    verified.add(call.options.build, wrong.length === 0 ? 'same' : { output, from })
  }
  return results.flatMap(({ entry }) => (entry.digest === digest ? entry : []))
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

/** The earlier runs that a run agrees with, and for how long that holds. */
interface Agreement {
  readonly first: RunEntry
  readonly confirmed: readonly ResultEntry[]
  readonly period: Period
  readonly version: number
}

/** Stores no result if a large output has changed since the run. */
async function storeResult(
  components: CommandComponents,
  run: IdentifiedRun,
  { first, confirmed, period, version }: Agreement,
): Promise<void> {
  const { outcome, key, inputs, inner, outputs, isMadePrivate, hasUnknownOrigin } = run
  const kept = new Map<Piece, Uint8Array>()
  const saving: Promise<void>[] = []
  for (const [path, { pieces }] of outputs.files.byPath) {
    for (const piece of pieces) {
      if (piece.bytes !== undefined) kept.set(piece, piece.bytes)
      else if (!(await storePiece(components, run, { path, piece, saving }))) return
    }
  }
  await Promise.all(saving)
  const packed = packContents(kept)
  const placeOf = (piece: Piece) => {
    const { position, size, digest } = piece
    return { position, size, ...(packed.places.get(piece) ?? { output: REST, offset: REST.length, digest }) }
  }
  const ofFirst = new Set(first.temporary)
  const entry: ResultEntry = {
    digest: first.digest,
    context: conditionFor(outcome.context, [
      ...differingInputs(first.context, outcome.context),
      ...confirmed.flatMap(({ context }) => context.ignored),
      ...(inner.asksAboutStdin ? [] : ['mstdin']),
    ]),
    effects: outputs.effects.map(({ kind, path, mode, target, rank }) => {
      const file = hasContents({ kind }) ? outputs.files.byPath.get(path) : undefined
      return { kind, path, mode, target, rank, file: file && { ...file, pieces: file.pieces.map(placeOf) } }
    }),
    prints: outcome.prints,
    temporary: outcome.temporary.filter((path) => ofFirst.has(path)).sort(),
    innerKeys: inner.keys,
    innerPeers: inner.peers,
    isPrivate: isMadePrivate,
    hasUnknownOrigin,
  }
  const at = resultAt(key, period, version)
  const record = async () => {
    const found = await findEntry(components, at, isResultEntry, NOT_SHARED)
    if (found !== undefined)
      await recordResult(components, key, { ...found, period, version, inputs, sharing: () => NOT_SHARED })
  }
  const stored = save(components, run, at, entryResult(entry, packed.outputs))
  components.cache.expectStore(stored.then(record).catch(() => undefined)) // A lookup then writes the record.
  await stored
}

/** False if its file has changed. Resolves when its bytes have left the memory; the rest of the work goes into `saving`. */
async function storePiece(
  components: CommandComponents,
  run: IdentifiedRun,
  { path, piece, saving }: { readonly path: string; readonly piece: Piece; readonly saving: Promise<void>[] },
): Promise<boolean> {
  const bytes = Buffer.allocUnsafeSlow(REST.length + piece.size)
  if (!(await run.outputs.files.readAgain(path, piece, bytes.subarray(bytes.write(REST))))) return false
  const outputs = await components.cache.offload(new Map([[REST, bytes]]))
  const saved = save(components, run, pieceAt(run.key, piece.digest), entryResult({ digest: piece.digest }, outputs))
  if (outputs.get(REST) === bytes) await saved
  saving.push(saved)
  return true
}

/** Never rejects. Each kind of entry is needed for a hit, so each counts with the command's time. */
function save(
  { cache, privacy }: CommandComponents,
  { call, outcome, sharing }: IdentifiedRun,
  key: ActionKey,
  result: CompileResult,
): Promise<void> {
  if (sharing !== undefined) privacy.noteResults([key], { call })
  const marked = { ...result, isPrivate: sharing === undefined }
  const stored = cache.store(key, marked, outcome.cpuMs, undefined, sharing ?? NOT_SHARED)
  cache.expectStore(stored, key)
  return stored
}

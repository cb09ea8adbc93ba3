import { isBelowAny } from '../../action/shown-paths.ts'
import { lazy } from '../../base/collections/memoize.ts'
import type { Sha256Hex } from '../../base/data/digest.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { NOT_SHARED, type Sharing } from '../../cache/sharing.ts'
import type { CommandComponents } from './components.ts'
import { meetsCondition } from './context.ts'
import { callOfCommand, originsOf, sharingOf } from './destinations.ts'
import {
  type Found,
  findEntryAnywhere,
  isList,
  isPieceEntry,
  isResultEntry,
  listAt,
  pieceAt,
  RESULT_VERSIONS_MAX,
  type ResultEntry,
  resultAt,
  runAt,
} from './entries.ts'
import { MAY_HOLD_DATE } from './inputs.ts'
import type { CommandQuery } from './messages.ts'
import { ALWAYS, offsetsOf, type Period, periodsAt } from './periods.ts'
import { readListRecord, statesOf, writeListRecord, writeResultRecord } from './records.ts'

/** The periods under which a command with these inputs may have a result now, the longest first. */
export function periodsOf(inputs: readonly string[], { utcOffset }: CommandQuery, nowMs: number): readonly Period[] {
  return inputs.includes(MAY_HOLD_DATE) ? periodsAt(nowMs, offsetsOf(inputs, utcOffset, nowMs)) : [ALWAYS]
}

/** What else is looked up for a command. `sharing` tells whom that may ask. */
export interface SideLookups {
  /** Runs beside the first step. */
  atName(sharing: () => Sharing, hasList: Promise<boolean>): Promise<void>
  /** Runs if the command's lists of inputs have led to no result. */
  afterMiss(sharing: () => Sharing): Promise<void>
}

/** Writes the record for the key that a lookup has reached, and returns whether there is one. */
export async function lookUpCommand(
  components: CommandComponents,
  query: CommandQuery,
  side: SideLookups,
): Promise<boolean> {
  const { cache, clock } = components
  const { looked, lists } = query
  const call = callOfCommand(components, query)
  const list = lists.length === 0 ? { inputs: [], staysHere: false } : readListRecord(components, lists.at(-1))
  if (list === undefined) return false
  const periods = lists.length === 0 ? [] : periodsOf(list.inputs, query, clock.wallTime())
  const local = periods.filter((period) => cache.has(resultAt(looked, period, 0)))
  const sharing = lazy(() => (list.staysHere ? undefined : sharingOf(components, call, list)) ?? NOT_SHARED)
  const states = statesOf(components, [listAt(looked)])
  const findList = () => findEntryAnywhere(components, listAt(looked), isList, sharing)
  const nextList = local.length === 0 ? findList() : undefined
  if (lists.length === 0) {
    // Other machines need not be asked what they know about a command whose list of inputs is here.
    await side.atName(cache.has(listAt(looked)) ? () => NOT_SHARED : sharing, Promise.resolve(nextList).then(Boolean))
  }
  const candidates = local.length === 0 ? periods : local
  const results = await Promise.all(candidates.map((period) => findResult(components, query, period, sharing)))
  const directories = components.directories.of(query, call)
  for (const found of results) {
    if (found === undefined || !staysWithin(found.entry, directories)) continue
    if (await recordResult(components, looked, { ...found, inputs: list.inputs, sharing })) return true
  }
  const next = await (nextList ?? findList())
  if (next === undefined && lists.length > 0) await side.afterMiss(sharing)
  return next !== undefined && writeListRecord(components, looked, states, next.entry)
}

interface FoundResult extends Found<ResultEntry> {
  readonly period: Period
  readonly version: number
}

/** The first version that allows the command's context, from the latest one on this machine on. */
async function findResult(
  components: CommandComponents,
  { looked, context }: CommandQuery,
  period: Period,
  sharing: () => Sharing,
): Promise<FoundResult | undefined> {
  const first = Math.max(nextVersion(components, looked, period) - 1, 0)
  for (let version = first; version < RESULT_VERSIONS_MAX; version += 1) {
    const found = await findEntryAnywhere(components, resultAt(looked, period, version), isResultEntry, sharing)
    if (found === undefined || meetsCondition(context, found.entry.context))
      return found && { ...found, period, version }
  }
  return undefined
}

/** The first version of a result that this machine lacks. */
export function nextVersion({ cache }: CommandComponents, key: Sha256Hex, period: Period): number {
  let version = 0
  while (version < RESULT_VERSIONS_MAX && cache.has(resultAt(key, period, version))) version += 1
  return version
}

/** A result from another machine could name any file. */
function staysWithin({ effects }: ResultEntry, directories: readonly string[]): boolean {
  const links = effects.flatMap(({ kind, path }) => (kind === 'symlink' ? path : []))
  const isBehindLink = (path: string) => links.some((link) => link !== path && isBelow(path, link))
  return effects.every(({ kind, path }) => isBelowAny(path, directories) && (kind === 'remove' || !isBehindLink(path)))
}

/** Lets the command runner use a result. False if that is incomplete, or a compile within it has been withdrawn. */
export async function recordResult(
  components: CommandComponents,
  name: Sha256Hex,
  found: FoundResult & { readonly inputs: readonly string[]; readonly sharing: () => Sharing },
): Promise<boolean> {
  const { cache, localStore, clock } = components
  const { key, entry, result, period, version, inputs, sharing } = found
  const madeAt = localStore.results.find(key)?.createdAt ?? clock.wallTime()
  const isWithdrawn =
    entry.innerKeys.some((inner) => localStore.rules.ruledAt(inner as ActionKey) > madeAt) ||
    entry.innerPeers.some((peer) => cache.distrusted().includes(peer))
  if (isWithdrawn) cache.overrule(key, undefined, NOT_SHARED)
  if (isWithdrawn) return false
  const firstRun = runAt(name, inputs.includes(MAY_HOLD_DATE) ? entry.digest : '')
  const earlier = Array.from({ length: version }, (_, at) => resultAt(name, period, at))
  const pieces = entry.effects.flatMap(({ file }) => file?.pieces.flatMap(({ digest }) => digest ?? []) ?? [])
  const summary = {
    ...originsOf(inputs, entry.hasUnknownOrigin),
    cpuMs: result.costMs ?? 0,
    entries: [key, firstRun, ...earlier, ...pieces.map((digest) => pieceAt(name, digest))],
    innerKeys: entry.innerKeys,
    isPrivate: entry.isPrivate,
  }
  const states = statesOf(components, [key, ...entry.innerKeys])
  const findPiece = async (digest: Sha256Hex) =>
    (await findEntryAnywhere(components, pieceAt(name, digest), isPieceEntry, sharing))?.result
  return writeResultRecord(components, name, { entry, result, findPiece, summary, period, states })
}

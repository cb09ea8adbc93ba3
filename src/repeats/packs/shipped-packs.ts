import { memoize } from '../../base/collections/memoize.ts'
import type { Sha256Hex } from '../../base/data/digest.ts'
import type { CallRecords } from '../../cache/call-records.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { SignedPack } from '../../cache/pack-entry.ts'
import type { ResultRules } from '../../cache/result-rules.ts'
import { withoutStamps } from './checks.ts'
import { idOf, Pack, type Part, type PartDetails, SHIPPED_PARTS_MIN } from './pack.ts'
import type { Packs } from './packs.ts'
import { foldersOf } from './part-paths.ts'

export interface ShippedPacksComponents {
  readonly packs: Pick<Packs, 'find' | 'open' | 'save'>
  readonly records: Pick<CallRecords, 'packsUsedSince'>
  readonly rules: Pick<ResultRules, 'trusts'>
  /** Whether a directory belongs to a project that is marked local-only. */
  readonly isMarkedFolder: (folder: string) => boolean
}

const FOLDERS_MAX = 4_096
const UNCHECKED = { state: 'unchecked', local: new Uint8Array() } as const

/** Converts between this node's packs and those that travel. */
export function shippedPacks(components: ShippedPacksComponents) {
  const { packs, rules } = components

  /** Adds the parts of a verified pack, and returns their keys. A malformed pack adds nothing. */
  function take(name: Sha256Hex, { bytes, signer }: SignedPack): readonly ActionKey[] {
    const shipped = Pack.decode(name, bytes)
    if (!shipped?.isPortable) return []
    const parts = shipped.parts()
    const pack = packs.open(name)
    const asImported = (part: Part): Part => ({ ...part, ...UNCHECKED, details: { ...known(part.details), signer } })
    const isNew = (part: Part) => pack.find(part.name, idOf(part)) === undefined
    const imported = oldestFirst(parts).filter(isNew).map(asImported)
    pack.addAll(imported, shipped)
    for (const next of shipped.next) pack.addNext(next)
    packs.save(pack, 'soon')
    return parts.map(({ details }) => details.key)
  }

  /** The selected parts that may leave, without anything about this machine. Undefined if there are too few. */
  function ship(name: Sha256Hex, isSelected: (details: PartDetails) => boolean): Uint8Array | undefined {
    const pack = packs.find(name)
    if (pack === undefined || pack.count < SHIPPED_PARTS_MIN) return undefined
    const isMarked = memoize(components.isMarkedFolder, FOLDERS_MAX)
    const mayLeave = ({ details, checks }: Part) =>
      (details.signer === undefined || rules.trusts(details.signer)) &&
      isSelected(details) &&
      !foldersOf(pack, checks).some(({ spelled }) => isMarked(spelled))
    const portable = withoutStamps(pack)
    const shipped = new Pack(name)
    for (const next of pack.next) shipped.addNext(next)
    for (const { name: call, checks, details } of oldestFirst(pack.parts().filter(mayLeave))) {
      const own = portable(checks)
      if (own !== undefined) shipped.add({ name: call, ...UNCHECKED, details: known(details) }, own)
    }
    return shipped.count < SHIPPED_PARTS_MIN ? undefined : shipped.encode()
  }

  /** The parts with these keys, from the packs that were used after a wall time. */
  function* forArchive(keys: ReadonlySet<ActionKey>, usedSince: number): Iterable<readonly [Sha256Hex, Uint8Array]> {
    for (const name of components.records.packsUsedSince(usedSince)) {
      const bytes = ship(name, ({ key }) => keys.has(key))
      if (bytes !== undefined) yield [name, bytes]
    }
  }

  return { take, ship, forArchive }
}

export type ShippedPacks = ReturnType<typeof shippedPacks>

/** Reverses the versions of each call, so that adding them in turn restores their order. */
function oldestFirst<T extends Pick<Part, 'name'>>(parts: readonly T[]): readonly T[] {
  return [...Map.groupBy(parts, ({ name }) => name).values()].flatMap((versions) => versions.toReversed())
}

/** Without the signer, and without fields that this version does not know. */
function known({ key, source, outputs }: PartDetails): PartDetails {
  return {
    key,
    source: { name: source.name, digest: source.digest, bytes: source.bytes },
    outputs: outputs.map(({ digest, bytes, crc32 }) => ({ digest, bytes, crc32 })),
  }
}

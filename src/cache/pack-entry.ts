import type { Clock } from '../base/clock.ts'
import { type Sha256Hex, sha256 } from '../base/data/digest.ts'
import { PACK_MAX_BYTES } from '../base/limits/cache-limits.ts'
import type { Producer } from '../protocols/producer.ts'
import type { ActionResult } from './action-result.ts'
import { type ActionKey, blobDigest } from './digest.ts'
import { type Signatures, signedResult } from './mesh/signatures.ts'
import {
  type EntryChecks,
  encodePortableEntry,
  type PortableEntry,
  portableEntryMaxBytes,
  verifyPortableEntry,
} from './portable-entry.ts'
import type { ResultRules } from './result-rules.ts'

// A pack (src/repeats/packs) travels like a result with one output, whose key is the pack's name.

/** No compile can write to this path. */
const OUTPUT_NAME = '/dev/null/pack'
/** Tells packs from the other call records without reading them. */
const NAME_ENDING = '00000000'

export const PACK_ENTRY_MAX_BYTES = portableEntryMaxBytes(PACK_MAX_BYTES)

export interface SignedPack {
  readonly bytes: Uint8Array
  readonly signer: string
}

/** What an import or an export needs of this machine's packs. */
export interface ArchivedPacks {
  readonly shipped: {
    /** The parts with these keys, from the packs that were used after a wall time. */
    forArchive(keys: ReadonlySet<ActionKey>, usedSince: number): Iterable<readonly [Sha256Hex, Uint8Array]>
    take(name: Sha256Hex, pack: SignedPack): unknown
  }
  /** Resolves when the calls so far have their parts, and all packs are on disk and on their way. */
  flush(): Promise<void>
  signer(): Promise<PackSigner>
}

export interface PackSigner {
  readonly clock: Pick<Clock, 'wallTime'>
  readonly producer: Producer
  readonly signatures: Pick<Signatures, 'sign'>
  readonly rules: Pick<ResultRules, 'epoch'>
}

export function packName(facts: unknown): Sha256Hex {
  return (sha256(JSON.stringify(['hybridgrid pack', facts])).slice(0, -NAME_ENDING.length) + NAME_ENDING) as Sha256Hex
}

export function isPackName(name: string): boolean {
  return name.endsWith(NAME_ENDING)
}

export function isPackEntry({ key, result: { outputs } }: Pick<PortableEntry, 'key' | 'result'>): boolean {
  return isPackName(key) && outputs.length === 1 && outputs[0]?.path === OUTPUT_NAME
}

/** Signs a pack, and encodes it as a portable entry. */
export async function encodePackEntry(
  { clock, producer, signatures, rules }: PackSigner,
  meshKey: Uint8Array | undefined,
  [name, bytes]: readonly [Sha256Hex, Uint8Array],
): Promise<Uint8Array | undefined> {
  const key = name as ActionKey
  const unsigned: ActionResult = {
    outputs: [{ path: OUTPUT_NAME, digest: blobDigest(bytes), bytes: bytes.length }],
    stdout: new Uint8Array(),
    stderr: new Uint8Array(),
    producer: producer.id,
    origin: { id: producer.id, name: producer.name, epoch: rules.epoch, replaces: false },
    costMs: 0,
    createdAt: clock.wallTime(),
  }
  return encodePortableEntry(meshKey, key, { result: await signedResult(signatures, key, unsigned), contents: [bytes] })
}

/** Undefined unless the entry is the pack with this name, and passes the checks of a result. Never rejects. */
export async function verifyPackEntry(
  checks: EntryChecks,
  name: Sha256Hex,
  entry: PortableEntry | undefined,
): Promise<SignedPack | undefined> {
  if (entry?.key !== name || !isPackEntry(entry) || entry.result.origin?.replaces) return undefined
  if (entry.result.outputs.some(({ bytes }) => bytes > PACK_MAX_BYTES)) return undefined
  const verified = await verifyPortableEntry(checks, entry)
  const [bytes] = typeof verified === 'string' ? [] : verified.contents
  return bytes && { bytes, signer: entry.result.producer }
}

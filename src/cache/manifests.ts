import { encode } from 'cborg'
import { isInStore } from '../base/data/content.ts'
import { bytesUpTo, fields, text } from '../base/data/shape.ts'
import type { SavedStateComponents } from '../base/state/saved-state.ts'
import { decodeAs } from '../protocols/cbor.ts'
import type { ActionResult } from './action-result.ts'
import type { CompileCache } from './compile-cache.ts'
import type { CompileResult } from './compile-result.ts'
import type { ActionKey } from './digest.ts'
import type { Lookup } from './lookup.ts'
import { SavedMap } from './saved-map.ts'
import type { Sharing } from './sharing.ts'

/** What a tool stores under one key in order to get to another, such as a list of inputs. */
export interface Manifest {
  readonly key: ActionKey
  readonly name: string
  readonly bytes: Uint8Array
}

/** A manifest is stored as a result with one output, and so is evicted, signed and shared like any other. */
export function manifestResult(
  { name, bytes }: Omit<Manifest, 'key'>,
  { isPrivate }: { readonly isPrivate: boolean },
): CompileResult {
  return { outputs: new Map([[name, bytes]]), stdout: new Uint8Array(), stderr: new Uint8Array(), isPrivate }
}

export async function findManifest(
  cache: Pick<CompileCache, 'look'>,
  { key, name }: Omit<Manifest, 'bytes'>,
  sharing: Sharing,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  const hit = await cache.look(key, [name], 'mesh', signal, sharing)
  const content = hit?.result.outputs.get(name)
  const bytes = content && isInStore(content) ? content.read() : content
  hit?.result.stored?.release()
  return bytes
}

/** The manifests that one job may read. */
export interface Manifests {
  readonly recent: RecentManifests | undefined
  /** Whether the last few lookups on other machines have missed. */
  readonly expectsMiss: boolean
  find(manifest: Omit<Manifest, 'bytes'> & { readonly isLocal: boolean }): Promise<Uint8Array | undefined>
}

/** The name of the one output of a second key's manifest. */
export const SECOND_KEY = 'second key'

/** Users know nothing of these entries, so they are not counted as results. */
export function isOfSecondKey({ outputs }: Pick<ActionResult, 'outputs'>): boolean {
  return outputs[0]?.path === SECOND_KEY
}

/** Replicas keep the first manifest of a key, so a second key has several places for manifests. */
export interface ManifestPlaces {
  /** A new manifest takes the first that is free. */
  readonly sharedKeys: readonly ActionKey[]
  /** For a private manifest, or the latest if no other place is free. No other machine learns of it, or of where it leads. */
  readonly localKey: ActionKey
}

export interface SecondKeyManifest extends Omit<Manifest, 'key'>, ManifestPlaces {
  /** Set if it is the same for every result. */
  readonly isConstant?: boolean
}

/** Keys that stay the same when an action's inputs change without effect. Each leads to a result through a manifest. */
export interface SecondKeys {
  /** Whether `manifests` has all keys. Others take a run of a program. */
  readonly isComplete: boolean
  /** Set by `lookups` if a local run should complete them before its call ends, because its inputs may be edited at once. */
  readonly isUrgent: boolean
  /** Where an equal result may be, in order. `hasPeers`: whether another machine could run the action instead. */
  lookups(manifests: Manifests, hasPeers: boolean): AsyncIterable<Lookup>
  complete(): Promise<void>
  /** For the action's own result. */
  manifests(result: CompileResult): readonly SecondKeyManifest[]
}

export const RECENT_MANIFESTS_FILE = 'cache-layouts.cbor'

/** A few large builds, in a file of about 5 MB. The oldest go first. */
const RECENT_MAX = 10_000
/** Room for about a hundred paths. */
export const MANIFEST_MAX_BYTES = 8_192

const isRecent = fields({ digest: text })

/** Small manifests that every miss replaces. They share one file, which spares each its own writes, and stay on this machine. */
export class RecentManifests extends SavedMap<Uint8Array> {
  constructor(components: SavedStateComponents) {
    // They stay encoded, which makes saving cheap.
    const keyOf = (bytes: Uint8Array) => decodeAs(isRecent, bytes)?.digest ?? ''
    super(components, { shape: bytesUpTo(MANIFEST_MAX_BYTES), keyOf, max: RECENT_MAX, field: 'layouts' })
  }

  remember<Fields extends { readonly digest: string }>(manifest: Fields): void {
    const bytes = encode(manifest)
    if (bytes.length <= MANIFEST_MAX_BYTES) this.set(new Uint8Array(bytes))
    else this.delete(manifest.digest)
  }
}

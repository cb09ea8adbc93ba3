import type { Clock } from '../base/clock.ts'
import type { Producer } from '../protocols/producer.ts'
import { digestOf, outputsOf, resultOf } from './compile-entry.ts'
import type { CompileResult } from './compile-result.ts'
import type { ActionKey } from './digest.ts'
import { fingerprintOf } from './fingerprint.ts'
import { type LocalStore, openEntry, storeEntry } from './mesh/cache-entry.ts'
import { type Signatures, signedResult } from './mesh/signatures.ts'
import type { ResultRules } from './result-rules.ts'
import { diagnosticsPath, mergedDiagnostics } from './stored-diagnostics.ts'

export interface StoreResultComponents {
  readonly localStore: LocalStore
  readonly clock: Clock
  readonly signatures: Pick<Signatures, 'sign'>
  /** This node, which signs the results that it stores. */
  readonly producer: Producer
  /** The rules by which the local store and the mesh refuse results. */
  readonly rules: ResultRules
}

/** Lets a result that a build here has just used overrule a different one. Returns it with its digests. */
export function prevailing(components: StoreResultComponents, key: ActionKey, made: CompileResult): CompileResult {
  const { localStore, rules } = components
  if (made.wasCached) return made
  const outputs = outputsOf(made)
  const fingerprint = fingerprintOf(outputs)
  const existing = localStore.results.find(key)?.outputs
  // A result from another worktree has other paths, and may rightly differ.
  const isComparable = existing !== undefined && outputs.every(({ path }) => existing.some((old) => old.path === path))
  if (rules.requiresOther(key, fingerprint) || (isComparable && fingerprintOf(existing) !== fingerprint)) {
    rules.require(key, fingerprint)
  }
  return { ...made, digests: new Map(outputs.map(({ path, digest }) => [path, digest])) }
}

/** The node that made a result, if that is known. */
export function producerOf(components: StoreResultComponents, made: CompileResult): Producer | undefined {
  return made.producer ?? (made.wasCached ? undefined : components.producer)
}

/** Signs a result and writes it to the local store. Resolves to whether the key now has a result. */
export async function storeResult(
  components: StoreResultComponents,
  key: ActionKey,
  made: CompileResult,
  costMs: number,
): Promise<boolean> {
  const { clock, localStore, signatures, producer, rules } = components
  const maker = producerOf(components, made)
  const epoch = made.wasCached ? 0 : rules.epoch
  const origin = maker && { id: maker.id, name: maker.name, epoch, replaces: made.replaces === true }
  if (made.replaces) localStore.results.discard(key)
  const { stdout, stderr, ...merged } = await withStoredDiagnostics(localStore, key, made)
  const diagnostics = [...(merged.diagnostics ?? [])].map(
    ([format, bytes]) => [diagnosticsPath(format), bytes] as const,
  )
  const outputs = [...merged.outputs, ...diagnostics]
  const contents = outputs.map(([, bytes]) => bytes)
  const unsigned = {
    outputs: outputs.map(([path, bytes]) => ({
      path,
      digest: digestOf(made, path, bytes),
      bytes: bytes.length,
      ...(made.executables && { isExecutable: made.executables.includes(path) }),
    })),
    stdout,
    stderr,
    producer: producer.id,
    ...(origin && { origin }),
    costMs,
    createdAt: clock.wallTime(),
  }
  const result = made.isPrivate ? unsigned : await signedResult(signatures, key, unsigned)
  return storeEntry(localStore, key, { result, contents })
}

/** Adds the diagnostics that are already stored for this action in other formats. */
async function withStoredDiagnostics(store: LocalStore, key: ActionKey, made: CompileResult): Promise<CompileResult> {
  const found = made.diagnostics === undefined && made.stderr.length === 0 ? undefined : store.results.find(key)
  const cacheEntry = found && (await openEntry(store, found))
  const cached = cacheEntry && (made.moveMessages ?? ((same) => same))(resultOf(cacheEntry))
  return cached === undefined ? made : mergedDiagnostics(made, cached)
}

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { readJson } from '../base/data/json.ts'
import { fields, list, text } from '../base/data/shape.ts'
import type { Logger } from '../base/log.ts'
import { stateFile } from '../base/state/state-files.ts'
import type { Cache } from '../cache/cache.ts'
import type { ResultRules } from '../cache/result-rules.ts'
import { storedPeerNames } from '../scheduler/peers/peer-names.ts'

export interface OpenMeshUpgradeComponents {
  readonly log: Logger
  readonly cache: Pick<Cache, 'list' | 'whenLoaded'>
  readonly rules: ResultRules
}

/** An empty file, which says that the old node last ran with a key. A key that is there now may have come since. */
const HAD_KEY = 'private-mesh'

const isTrustList = fields({ peers: list(fields({ id: text }), Number.POSITIVE_INFINITY) })

/**
 * Migrates the state of a node that ran without a key, up to 0.9.0. Any machine could then store results in its cache, so those
 * of other machines are withheld until each joins. A node that never had a peer keeps all: they came from its own storage.
 */
export async function upgradeOpenMesh(
  { log, cache, rules }: OpenMeshUpgradeComponents,
  stateDirectory: string,
): Promise<void> {
  const trusted = rules.withheld === undefined ? await readJson(join(stateDirectory, 'networks.json')) : undefined
  if (trusted === undefined) return
  const names = storedPeerNames(stateFile(log, stateDirectory, 'peer-names.cbor'))
  const met = [...(isTrustList(trusted) ? trusted.peers : []), ...names.filter(({ seenAt }) => seenAt !== undefined)]
  const others = new Set(existsSync(join(stateDirectory, HAD_KEY)) ? [] : met.map(({ id }) => id))
  if (others.size > 0) {
    await cache.whenLoaded()
    for (const [, { producer, origin }] of cache.list()) others.add(producer).add(origin?.id ?? producer)
  }
  rules.withhold(others) // The node releases its own as soon as it knows its id.
  await rules.flush()
}

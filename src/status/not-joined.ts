import type { WorkerStatus } from './snapshot.ts'
import type { UnreachedPeer } from './unreached.ts'

/** The machines that mDNS has found, but that have another key or version, as `/workers` and `hg peers` list them. */
export function notJoined(unreached: readonly UnreachedPeer[]): readonly WorkerStatus[] {
  const sorted = unreached.filter(isNotJoined).toSorted((a, b) => (`${a.name} ${a.id}` < `${b.name} ${b.id}` ? -1 : 1))
  return sorted.map(({ id = '', name, version, address, problem, hint, reason }) => ({
    name: name ?? address,
    version: version ?? '',
    id,
    joined: false,
    hint: reason === 'other-version' ? `${problem}; ${hint}` : hint,
    ...UNKNOWN,
  }))
}

export function isNotJoined({ reason, id }: Pick<UnreachedPeer, 'reason' | 'id'>): boolean {
  return id !== undefined && (reason === 'other-key' || reason === 'other-version')
}

/** A machine tells these only to members. */
const UNKNOWN = {
  arch: '',
  os: '',
  slots: 0,
  running: 0,
  queued: 0,
  load: 0,
  freeMemoryBytes: 0,
  toolchains: [],
  fetchedPercent: null,
  role: 'worker',
  coordinator: false,
  coordinatorRole: false,
  sandboxed: false,
  failing: false,
  latencyMs: null,
  foundBy: 'mdns',
  foundInMs: null,
  upMs: 0,
  cacheBytes: 0,
  self: false,
} as const

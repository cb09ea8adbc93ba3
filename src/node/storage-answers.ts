import { withDeadline } from '../base/async/deadline.ts'
import { added, fields, flag, type Shaped, text, word } from '../base/data/shape.ts'
import { messageOf } from '../base/errors.ts'
import { runArchiveTask } from '../cache/archive.ts'
import { type Connection, isUploading } from '../cache/remote/storages.ts'
import { isNamedDestinations } from '../execution/privacy/named-destinations.ts'
import {
  type ArchiveProgress,
  isArchiveRequest,
  type PostponedUploads,
  type StorageStatus,
} from '../status/storage-listing.ts'
import { signatureChecks } from './libp2p/peer-signatures.ts'
import type { Answers, NodeBasics } from './node-basics.ts'
import type { NodeParts } from './node-parts.ts'
import { isHexKey } from './settings/mesh-key.ts'

/** How long a query waits for its work before it reports the progress. Shorter than the request timeout of `hg`. */
const POLL_MS = 500

const hasOwnKey = fields({ meshKey: isHexKey })

const isStorageQuery = fields({
  waitFor: added(word('uploads', 'probe')),
  build: added(text),
  /** Whether the build's last results must be among the pending uploads. */
  afterStores: added(flag),
  named: added(isNamedDestinations),
})

/** The queries about a build's destinations, the remote storage and archives. */
export function storageAnswers({ clock, settings, stops }: NodeBasics, parts: NodeParts): Answers {
  const { cache, jobs, membership } = parts
  const { compiles, storages, destinations, resultFolders, recentManifests, fitFor, packs } = parts.shared
  const poll = <T>(work: Promise<T>) => withDeadline(clock, POLL_MS, undefined, () => work).catch(() => undefined)

  /** The connections that a query is about, the caller's own first. */
  function connectionsFor({ waitFor, build, named }: Shaped<typeof isStorageQuery>): readonly Connection[] {
    const all = storages.connections()
    if (named === undefined) return all
    // A private build has never connected.
    const used = build === undefined ? undefined : destinations.storagesOfBuild(build, named)
    if (used !== undefined) return used.flatMap((label) => all.filter(({ storage }) => storage.label === label))
    const own = destinations.storageOf(named)?.connect()
    if (waitFor !== 'uploads') return own ? [own] : []
    // A job's last step may lack some of the variables of its build, or all.
    if (own === undefined) return all.filter(({ storage }) => storage.isWritable)
    return [own, ...all.filter((each) => each.storage.settings.url === own.storage.settings.url && isUploading(each))]
  }

  /** A command that names a bucket retries that one's uploads itself, and those of other jobs are not its concern. */
  function postponed(named: unknown): PostponedUploads {
    return isNamedDestinations(named) && destinations.storageOf(named) !== undefined ? [] : storages.postponed()
  }

  const probes = new WeakMap<Connection, Promise<void>>()
  async function storage(args: unknown): Promise<StorageStatus | null> {
    const query = isStorageQuery(args) ? args : {}
    const connections = connectionsFor(query)
    const [first] = connections
    if (first === undefined) return null
    const work = async () => {
      if (query.waitFor === 'probe') {
        if (!probes.has(first)) probes.set(first, first.remote.probe())
        await probes.get(first)
      } else if (query.waitFor === 'uploads' || query.afterStores) {
        if (query.build !== undefined) await jobs.over(query.build)
        await compiles.flush()
      }
      if (query.waitFor === 'uploads') await packs.ofAgent?.flush()
      if (query.waitFor === 'uploads') await Promise.all(connections.map((each) => storages.flush(each)))
      return true
    }
    const isSettled = (await poll(work())) ?? false
    if (isSettled) probes.delete(first)
    const isWaiting = ({ remote }: Connection) => !remote.isRefused && remote.unsentKeys().length > 0
    const shown = connections.find(isUploading) ?? connections.find(isWaiting) ?? first
    const { url, mode } = shown.storage.settings
    return { url, mode, ...shown.remote.status(), isSettled }
  }

  /** Puts on disk all that a later node needs to use a build's results, because this one may be killed next. */
  async function saveResults(args: unknown): Promise<null> {
    if (isStorageQuery(args) && args.build !== undefined) await jobs.over(args.build)
    await compiles.flush()
    resultFolders.write()
    await Promise.all([recentManifests.flush(), cache.saveUses()])
    return null
  }

  const stopping = new AbortController()
  /** Archive tasks run one after the other. Each is kept until its end has been reported. */
  const tasks = new Map<string, Promise<ArchiveProgress>>()
  let lastTask: Promise<unknown> = Promise.resolve()
  stops.add(() => lastTask)
  stops.add(() => stopping.abort(new Error('the node has stopped')))
  async function archive(request: unknown): Promise<ArchiveProgress | null> {
    if (!isArchiveRequest(request)) return null
    let task = tasks.get(request.id)
    if (task === undefined) {
      const parts = {
        cache,
        rules: cache.rules,
        meshKey: hasOwnKey(request) ? Buffer.from(request.meshKey, 'hex') : membership.storageKey,
        signatures: signatureChecks(),
        markedKeys: () => resultFolders.markedKeys(),
        maxBytes: settings.cacheSize,
        packs: packs.ofAgent,
      }
      task = lastTask
        .then(() => compiles.flush())
        .then(() => runArchiveTask(parts, request, stopping.signal))
        .then(
          (done) => ({ done }),
          (error: unknown) => ({ error: messageOf(error) }),
        )
      tasks.set(request.id, task)
      lastTask = task
    }
    const ended = await poll(task)
    if (ended !== undefined) tasks.delete(request.id)
    return ended ?? {}
  }

  return [
    ['fit', fitFor],
    ['storage', storage],
    ['save-results', saveResults],
    ['postponed-uploads', postponed],
    ['cache-archive', archive],
  ]
}

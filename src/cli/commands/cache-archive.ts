import { dirname } from 'node:path'
import { flag } from '../../base/data/shape.ts'
import { seenLocally } from '../../base/files/path-states.ts'
import { resolveUserPath } from '../../base/launcher/user-path.ts'
import { silentLog } from '../../base/log.ts'
import { type StateFileName, stateFile } from '../../base/state/state-files.ts'
import { type ArchiveCounts, ArchiveError, type ArchiveTask, runArchiveTask } from '../../cache/archive.ts'
import { NoticeBoard } from '../../cache/mesh/notice-board.ts'
import { systemMarkerFiles } from '../../execution/privacy/marker.ts'
import { namedDestinations } from '../../execution/privacy/named-destinations.ts'
import { readMeshKey } from '../../node/settings/mesh-key.ts'
import { DistrustedPeers } from '../../scheduler/peers/distrusted-peers.ts'
import { restrictProducers } from '../../scheduler/peers/provenance.ts'
import { isArchiveProgress } from '../../status/storage-listing.ts'
import { withStoppedCache } from '../cache-access.ts'
import { type Command, type CommandCall, type Context, JSON_FLAG, option, printResult } from '../command.ts'
import { answered, commandFailed, usageError } from '../exit-codes.ts'
import { nodeSettings } from '../nodes/node-settings.ts'
import { byteSize, counted } from '../terminal/wording.ts'

export const cacheExport: Command = {
  words: ['cache', 'export'],
  summary: 'write the cached results to one file, for a CI system to keep',
  notes: 'Results that never leave this machine, such as links and those of local-only projects, are left out.',
  argument: 'FILE',
  flags: [option('--used', 'only results that were used or made since this job’s import'), JSON_FLAG],
  run: async (call, context) => {
    const task = call.flags['used'] === true ? 'export-used' : 'export-all'
    const { results, bytes, kept } = await runTask(task, call, context)
    if (kept) context.terminal.err(NOTHING_TO_EXPORT)
    const summary = `${kept ? 'kept' : 'exported'} ${counted(results, 'result')} (${byteSize(bytes)})`
    printResult(context, call.flags, { results, bytes, kept }, () => `${summary}\n`)
  },
}

export const cacheImport: Command = {
  words: ['cache', 'import'],
  summary: 'add the results in an exported file to this machine’s cache',
  notes: 'With `mesh.key` or HG_MESH_KEY, only results that were exported with the same key are added.',
  argument: 'FILE',
  flags: [JSON_FLAG],
  run: async (call, context) => {
    const counts = await runTask('import', call, context)
    const skipped = Object.entries(counts.skipped).map(([why, count]) => `; skipped ${count} ${SKIPPED[why] ?? why}`)
    const summary = `imported ${counted(counts.results, 'result')} (${byteSize(counts.bytes)})${skipped.join('')}`
    printResult(context, call.flags, counts, () => `${summary}\n`)
  },
}

const NOTHING_TO_EXPORT =
  'warning: there are no results to export, so the existing archive is unchanged\n  hint: remove it if its results are no longer wanted\n'

const SKIPPED: Readonly<Record<string, string>> = {
  damaged: 'with a wrong signature or content',
  'other-key': 'not exported with this mesh key',
  refused: 'blocked, cleared or replaced on this machine',
  unwritten: 'for lack of disk space',
}

const REQUEST_ID_BYTES = 8

/** Has the node run the task, or runs it here if there is none. */
async function runTask(task: ArchiveTask['task'], { argument }: CommandCall, context: Context): Promise<ArchiveCounts> {
  const { ask, cwd, random, interrupted } = context
  if (!argument) throw usageError('no file was named', 'name one, such as hg-cache.bin')
  if (argument === '-')
    throw usageError('an archive cannot be standard input or output', 'name a file, such as hg-cache.bin')
  const file = resolveUserPath(cwd, argument)
  const request = { id: random.hex(REQUEST_ID_BYTES), task, file, cwd, umask: process.umask() }
  await requireSharedPath(task === 'import' ? file : dirname(file), context)
  // The node may still have the key of an earlier job.
  const named = namedDestinations(context.env, cwd).meshKey
  const meshKey = named?.digest && Buffer.from(await readMeshKey(named.file)).toString('hex')
  let progress = await ask('cache-archive', isArchiveProgress, { ...request, meshKey })
  if (progress === undefined) return runWithoutNode(request, context)
  while (progress.done === undefined) {
    if (progress.error !== undefined) throw new ArchiveError({ code: 'ARCHIVE_REFUSED' }, progress.error)
    if (interrupted.aborted) throw commandFailed('interrupted', 'the node finishes the work by itself')
    progress = answered(await ask('cache-archive', isArchiveProgress, request))
  }
  return progress.done
}

/** A node outside this container, or with a private /tmp, would read or overwrite another file of the same name. */
async function requireSharedPath(path: string, { ask }: Context): Promise<void> {
  if (process.platform !== 'linux') return
  // Without a node, or with one that fails, the task's own request says so.
  const isShared = await ask('sees', flag, { places: [seenLocally(path)] }).catch(() => undefined)
  if (isShared !== false) return
  throw commandFailed(
    `the node does not see the same ${path} as this command`,
    'name a file in a directory that both see, such as the project’s, or run `hg node stop` first',
  )
}

async function runWithoutNode(task: ArchiveTask, context: Context): Promise<ArchiveCounts> {
  const { clock, stateDirectory, interrupted } = context
  const { signatureChecks } = await import('../../node/libp2p/peer-signatures.ts') // Lazy: libp2p is large.
  const { ResultFolders } = await import('../../execution/privacy/result-folders.ts') // So is SQLite.
  const { stoppedPacks } = await import('../stopped-packs.ts')
  const markedKeys = () => {
    const folders = new ResultFolders({ clock, log: silentLog, files: systemMarkerFiles }, { stateDirectory })
    const keys = folders.markedKeys()
    folders.stop()
    return keys
  }
  const settings = await nodeSettings({}, context)
  const meshKey = settings.meshKey === undefined ? undefined : await readMeshKey(settings.meshKey)
  const signatures = signatureChecks()
  return withStoppedCache(context, async (stopped) => {
    const { rules } = stopped
    const components = { clock, log: silentLog, rules }
    const saved = (name: StateFileName) => ({ ...components, file: stateFile(silentLog, stateDirectory, name) })
    const distrusted = new DistrustedPeers(saved('distrusted-peers.cbor'))
    if (distrusted.isUnreadable) throw commandFailed('the list of blocked machines cannot be read', 'see `hg doctor`')
    const ignores = (author: string) => distrusted.has(author)
    const readOnly = { ...signatures, sign: () => Promise.reject(new Error('only a node signs notices')) }
    const notices = new NoticeBoard({ ...saved('notices.cbor'), self: '', signatures: readOnly, ignores })
    restrictProducers(rules, distrusted, notices)
    const packs = stoppedPacks(context, stopped, settings.name)
    const parts = { ...stopped, meshKey, signatures, markedKeys, packs }
    return runArchiveTask(parts, task, interrupted).catch((error: unknown) => {
      throw interrupted.aborted ? commandFailed('interrupted', 'run it again') : error
    })
  })
}

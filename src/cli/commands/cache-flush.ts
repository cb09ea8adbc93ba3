import { silentLog } from '../../base/log.ts'
import { stateFile } from '../../base/state/state-files.ts'
import { decodeUnsent } from '../../cache/remote/unsent-uploads.ts'
import { namedDestinations } from '../../execution/privacy/named-destinations.ts'
import { wholeNumber } from '../../node/settings/setting-kinds.ts'
import { isPostponedUploads, type StorageStatus } from '../../status/storage-listing.ts'
import { flushStorage, isRefused } from '../build/build-storage.ts'
import { type Command, type Context, option } from '../command.ts'
import { commandFailed } from '../exit-codes.ts'
import { ensureNode } from '../nodes/ensure-node.ts'
import { numberFlag } from '../number-flag.ts'
import { packageVersion } from '../package-folder.ts'
import { storageNotices, unfinishedUploads } from '../storage-notices.ts'
import { counted } from '../terminal/wording.ts'

const TIMEOUT_SECONDS = 60

export const cacheFlush: Command = {
  words: ['cache', 'flush'],
  summary: 'wait until the results are uploaded to the storage of --cache-remote',
  notes: 'If the variable CI is set, `hgbuild` does this itself.',
  flags: [option('--timeout SECONDS', `give up after this long (default: ${TIMEOUT_SECONDS})`)],
  run: async ({ flags }, context) => {
    const { ask, terminal, interrupted } = context
    const seconds = numberFlag('timeout', flags['timeout'], wholeNumber(1, 86_400)) ?? TIMEOUT_SECONDS
    const named = namedDestinations(context.env, context.cwd)
    await startNodeIfNeeded(context)
    const givesUp = (now: StorageStatus) => interrupted.aborted || isRefused(now)
    const status = await flushStorage(context, { named, timeoutMs: 1000 * seconds, givesUp })
    if (status?.mode === 'read-write' && (status.pending > 0 || !status.isSettled)) {
      const [notice] = storageNotices(status, 0)
      const problem = [unfinishedUploads(status), ...(notice ? [notice.problem] : [])].join(': ')
      throw commandFailed(problem, notice?.hint ?? 'run it again, or raise --timeout')
    }
    const [left] = (await ask('postponed-uploads', isPostponedUploads, named)) ?? []
    if (left !== undefined) {
      const problem = unfinishedUploads({ url: left.url || 'a bucket', pending: left.count })
      throw commandFailed(problem, 'run this with the HG_CACHE_REMOTE and AWS settings of that build')
    }
    if (!status || status.mode === 'read-only') {
      const why = status === undefined ? 'no node is running' : 'the node has no storage to write to'
      return terminal.err(`nothing to upload: ${why}\n`)
    }
    const lost = status.dropped === 0 ? '' : `; ${counted(status.dropped, 'earlier one')} had failed`
    terminal.err(`all uploads to ${status.url} are done${lost}\n`)
  },
}

/** Only a node can retry the uploads that an earlier one has left. */
async function startNodeIfNeeded(context: Context): Promise<void> {
  const saved = stateFile(silentLog, context.stateDirectory, 'unsent-uploads.cbor').read()
  if (decodeUnsent(saved, context.clock.wallTime()).length === 0) return
  const node = await ensureNode(context, { ...context, version: packageVersion, waiting: () => undefined })
  if (node.kind === 'none')
    throw commandFailed(`uploads remain, and no node could be started: ${node.why}`, 'see `hg doctor`')
}

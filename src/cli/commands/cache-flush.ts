import { wholeNumber } from '../../node/settings/setting-kinds.ts'
import { namedDestinations } from '../../scheduler/privacy/named-destinations.ts'
import type { Command } from '../command.ts'
import { CommandError } from '../command-error.ts'
import { EXIT } from '../exit-codes.ts'
import { flushStorage, isRefused } from '../flush-storage.ts'
import { numberFlag } from '../number-flag.ts'
import { storageNotices, unfinishedUploads } from '../storage-notices.ts'
import { counted } from '../terminal/wording.ts'

const TIMEOUT_SECONDS = 60

export const cacheFlush: Command = {
  words: ['cache', 'flush'],
  summary: 'wait until the results are uploaded to the storage of --cache-remote',
  notes: 'If the variable CI is set, `hgbuild` does this itself.',
  flags: [
    {
      name: 'timeout',
      shape: 'value',
      usage: '--timeout SECONDS',
      help: `give up after this long (default: ${TIMEOUT_SECONDS})`,
    },
  ],
  run: async ({ flags }, context) => {
    const { terminal, interrupted } = context
    const seconds = numberFlag('timeout', flags['timeout'], wholeNumber(1, 86_400)) ?? TIMEOUT_SECONDS
    const status = await flushStorage(context, {
      named: namedDestinations(context.env, context.cwd),
      timeoutMs: 1000 * seconds,
      givesUp: (now) => interrupted.aborted || isRefused(now),
    })
    if (!status || status.mode === 'read-only') {
      const why = status === undefined ? 'no node is running' : 'the node has no storage to write to'
      terminal.err(`nothing to upload: ${why}\n`)
      return EXIT.ok
    }
    if (status.pending > 0 || !status.isSettled) {
      const [notice] = storageNotices(status, 0)
      const problem = [unfinishedUploads(status), ...(notice ? [notice.problem] : [])].join(': ')
      throw new CommandError(EXIT.failed, problem, notice?.hint ?? 'run it again, or raise --timeout')
    }
    const lost = status.dropped === 0 ? '' : `; ${counted(status.dropped, 'earlier one')} had failed`
    terminal.err(`all uploads to ${status.url} are done${lost}\n`)
    return EXIT.ok
  },
}

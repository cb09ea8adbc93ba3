import { withDeadline } from '../../base/async/deadline.ts'
import { STORAGE_NEXT_ANSWER_MS } from '../../base/limits/storage-limits.ts'
import { silentLog } from '../../base/log.ts'
import { parseBucketUrl } from '../../cache/remote/bucket.ts'
import { PROBE_NAME } from '../../cache/remote/remote-cache.ts'
import { openS3Bucket } from '../../cache/remote/s3-bucket.ts'
import { accessWith } from '../../cache/remote/storage-choice.ts'
import { storageEnvironment } from '../../cache/remote/storage-environment.ts'
import { WatchedBucket } from '../../cache/remote/watched-bucket.ts'
import { namedDestinations } from '../../execution/privacy/named-destinations.ts'
import { isStorageStatus, type StorageStatus } from '../../status/storage-listing.ts'
import { storageNotices } from '../storage-notices.ts'
import { counted } from '../terminal/wording.ts'
import { type CheckContext, type Diagnosis, ok, warn } from './diagnosis.ts'

/** Problems with single objects are reported for this long. */
const RECENT_MS = 3_600_000

type Trial = Pick<StorageStatus, 'url' | 'mode' | 'downloaded' | 'problems'>

/** Makes a request to the storage that a build in this shell would use. Says nothing if there is none. */
export async function checkStorage(context: CheckContext): Promise<readonly Diagnosis[]> {
  const trial = (await throughNode(context)) ?? (await withoutNode(context))
  if (trial === undefined) return []
  const notices = storageNotices(trial, RECENT_MS)
  if (notices.length > 0) return notices.map(({ problem, hint }) => warn(problem, hint))
  return [ok(`${trial.url} (${trial.mode}), ${counted(trial.downloaded, 'result')} downloaded`)]
}

/** Only the node knows the settings of its service, and what has gone wrong in builds. */
async function throughNode({ ask, clock, env, cwd }: CheckContext): Promise<Trial | undefined> {
  const query = { waitFor: 'probe', named: namedDestinations(env, cwd) }
  const until = clock.now() + STORAGE_NEXT_ANSWER_MS
  for (;;) {
    const status = await ask('storage', isStorageStatus, query).catch(() => undefined) // Another check says why.
    if (!status || status.isSettled || (clock.now() > until && status.problems.length > 0)) return status ?? undefined
  }
}

async function withoutNode({ clock, env, cwd, settings }: CheckContext): Promise<Trial | undefined> {
  const { cacheRemote: url = '', cacheRemoteMode: mode } = settings
  const place = parseBucketUrl(url)
  if (place === undefined) return undefined
  const open = () =>
    openS3Bucket({ ...place, ...accessWith(storageEnvironment(env, cwd)), allowsAnonymous: mode === 'read-only' })
  const bucket = new WatchedBucket({ clock, log: silentLog, open })
  const probe = () => bucket.get(PROBE_NAME, 0)
  await withDeadline(clock, STORAGE_NEXT_ANSWER_MS, undefined, probe).catch(() => undefined) // Then it counts as hanging.
  const problems = bucket.problems()
  bucket.stop()
  return { url, mode, downloaded: 0, problems }
}

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { headOf, ifThere } from '../../base/files/if-there.ts'
import { damagedCopyOf, ifNewer } from '../../base/state/format-versions.ts'
import {
  isRecordFailureList,
  RECORD_NAMES,
  type RecordFailure,
  type RecordName,
} from '../../execution/privacy/record-failure.ts'
import { askList } from '../agent-client.ts'
import { bad, type CheckContext, type Diagnosis, warn } from './diagnosis.ts'
import { DOCTOR_ADVICE } from './doctor-advice.ts'

/** What happens while a record is unavailable, and what to do if it has lost rows. */
const RECORDS: Readonly<Record<RecordName, { readonly effect: string; readonly afterLoss: string }>> = {
  'outputs.sqlite': {
    effect: 'builds stay on this machine',
    afterLoss: 'rebuild private and local-only projects from scratch',
  },
  'result-folders.sqlite': {
    effect: 'builds and cached results stay on this machine',
    afterLoss: 'run `hg cache clear` if a project has been marked local-only after it was built',
  },
  'sources.sqlite': {
    effect: 'the node does not compile ahead',
    afterLoss: 'rebuild private and local-only projects from scratch',
  },
}

/** Reports the records of what is private that are unavailable, or were damaged. Says nothing about sound ones. */
export async function checkRecords(
  context: Pick<CheckContext, 'ask' | 'stateDirectory'>,
): Promise<readonly Diagnosis[]> {
  const { ask, stateDirectory } = context
  const failures = await askList(ask, 'record-failures', isRecordFailureList)
  return RECORD_NAMES.flatMap((name) => {
    const path = join(stateDirectory, name)
    const failure = failures.find(({ file }) => file === name)
    return newer(name, path) ?? (failure && unavailable(name, path, failure)) ?? damaged(name, path) ?? []
  })
}

function newer(name: RecordName, path: string): Diagnosis | undefined {
  const problem = ifNewer(name, path, ifThere(() => formatInHeader(path)) ?? 0)
  if (problem === undefined) return undefined
  const { effect, afterLoss } = RECORDS[name]
  const todo = DOCTOR_ADVICE['newer-records'](afterLoss)
  return bad(`${problem}, so ${effect}`, todo)
}

function unavailable(name: RecordName, path: string, { why, hasLostChanges }: RecordFailure): Diagnosis {
  const { effect, afterLoss } = RECORDS[name]
  const then = hasLostChanges ? `then run \`hg node restart\`, and ${afterLoss}` : 'the node then recovers by itself'
  return bad(`${path} cannot be read or written (${why}), so ${effect}`, DOCTOR_ADVICE['repair-records'](then))
}

function damaged(name: RecordName, path: string): Diagnosis | undefined {
  const copy = damagedCopyOf(path)
  if (!existsSync(copy)) return undefined
  const withheld =
    name === 'result-folders.sqlite' ? ', so only results that builds here have used since are shared' : ''
  return warn(
    `${path} was damaged and has been replaced by an empty one${withheld}`,
    DOCTOR_ADVICE['damaged-records'](RECORDS[name].afterLoss, copy),
  )
}

/** SQLite's `user_version`, without opening the database. Source: sqlite.org/fileformat.html#the_database_header. */
function formatInHeader(path: string): number {
  const header = headOf(path, 64)
  return header.toString('latin1').startsWith('SQLite format 3\0') ? header.readInt32BE(60) : 0
}

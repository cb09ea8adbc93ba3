import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import type { LocalReason } from '../../../src/action/local-reason.ts'
import type { JobStatus } from '../../../src/status/job-listing.ts'
import { assertWorkWasOffloaded, IS_LARGE_MACHINE } from '../../lab/large-machine.ts'
import { RUNS_SLOW_TESTS } from '../../lab/slow-tests.ts'
import { calledTwice, type PlainCall, writeProject } from './called-twice.ts'
import { CHAPTERS } from './chapters.ts'
import { type OracleMesh, startOracleMesh } from './oracle-mesh.ts'
import { type OracleRow, oracleTable, type Place } from './oracle-table.ts'
import { ORACLE_LINKS, ORACLE_PROJECT } from './project.ts'
import { reasonToSkip, sampleOf } from './row-selection.ts'

const WAYS = ['trees', 'text'] as const

/** Found only once a peer or the preprocessor has the source. For any other reason a call stays here before it matters what peers take. */
const FOUND_ON_THE_WAY: ReadonlySet<LocalReason> = new Set([
  'preprocess-failed',
  'remote-failed',
  'remote-printed',
  'tells-time',
  'text-unfit',
  'write-failed',
])

/** The other source may end on the peer or be cancelled, so these calls have no single place. */
const SPLIT_AND_FAILING = oracleTable(`
  two C++ sources linked, the first fails | g++ clang++ | -g -Wall one.cc two.cc -o out/program | remote-failed | | before: echo 'int one() { return absent; }' >one.cc; echo 'int main() { int unused; }' >two.cc; echo old >out/program
`)

/** More than cores: a row waits for its processes most of the time. */
const ROWS_AT_ONCE = 4

/** Each way runs one in so many rows, and all that need a new compiler. */
const EVERY = {
  trees: Number(process.env['HG_ORACLE_EVERY'] ?? 1),
  text: RUNS_SLOW_TESTS ? 1 : 3,
}

const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-oracle-')))
const project = join(root, 'project')
const plainCalls = new Map<OracleRow, PlainCall>()

for (const way of WAYS) {
  suite(`as if compiled locally, shipping ${way}`, { concurrency: 1 }, () => {
    let mesh: OracleMesh
    before(async () => {
      writeProject(project, ORACLE_PROJECT, ORACLE_LINKS)
      mesh = await startOracleMesh(way)
    })
    after(async () => {
      await mesh?.stop()
      rmSync(root, { recursive: true, force: true })
    })
    for (const [chapter, rows] of Object.entries(CHAPTERS)) {
      suite(chapter, { concurrency: ROWS_AT_ONCE }, () => {
        for (const row of sampleOf(rows, EVERY[way])) {
          const place = way === 'trees' ? row.place : row.textPlace
          const ending = staysAtOnce(place) ? ', which stays here' : ''
          if (way === 'text' && ending && isDeepStrictEqual(place, row.place)) continue // As before, by the same steps.
          const skip = reasonToSkip(row)
          test(`${row.name}: ${row.tool} ${row.args.join(' ')}${ending}`, { skip }, async () => {
            const { differences, jobs, said } = await calledTwice({ mesh, project, root, plainCalls }, row, place)
            assert.deepEqual(
              { differences, places: [...new Set(jobs.map(placeIn))] },
              { differences: [], places: placesNoted(place) },
              said,
            )
          })
        }
      })
    }
    if (IS_LARGE_MACHINE)
      test('the scan thread and the launchers had a part in it', () => assertWorkWasOffloaded(mesh.homes[0] ?? ''))
    for (const row of way === 'trees' ? SPLIT_AND_FAILING : []) {
      test(`${row.name}: ${row.tool} ${row.args.join(' ')}`, { skip: reasonToSkip(row) }, async () => {
        const { differences, jobs, said } = await calledTwice({ mesh, project, root, plainCalls }, row, row.place)
        assert.deepEqual(differences, [], said)
        assert.match(said, /^plainly: .*1\n.*absent/s)
        const failed = jobs.find(({ subject }) => subject === 'one.cc')
        assert.match(failed?.reason ?? '', /^(?:remote-failed|peers-busy)$/) // An idle local core may get it first.
      })
    }
  })
}

function staysAtOnce(place: Place): boolean {
  return place.at === 'local' && !FOUND_ON_THE_WAY.has(place.reason)
}

/** What the agent should have noted; it never learns of words that are not UTF-8. */
function placesNoted(place: Place): readonly string[] {
  if (place.at !== 'local') return [place.at]
  return place.reason === 'not-utf8' ? [] : [place.reason]
}

/** Where a call ran; text is what was preprocessed. */
function placeIn({ reason, phases }: JobStatus): string {
  return reason ?? ('preprocessMs' in phases ? 'text' : 'tree')
}

import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { nullable } from '../../../src/base/data/shape.ts'
import { agentOf } from '../../../src/cli/agent-client.ts'
import { isLastCall, type JobStatus } from '../../../src/status/job-listing.ts'
import { RUNS_SLOW_TESTS } from '../../lab/slow-tests.ts'
import { calledTwice, type PlainCall, writeProject } from './called-twice.ts'
import { CHAPTERS } from './chapters.ts'
import { type OracleMesh, startOracleMesh } from './oracle-mesh.ts'
import type { OracleRow } from './oracle-table.ts'
import { ORACLE_LINKS, ORACLE_PROJECT } from './project.ts'
import { reasonToSkip, sampleOf } from './row-selection.ts'

// The oracle's compiles, with sources for which the include scanner gives up. Each runs once as a miss and once as a hit.

const GIVE_UP = '\n#if 0\n#pragma GCC dependency "none"\n#endif\n'
const SOURCE = /\.(?:c|cc|cpp|S|m|mm)$/
/** Without a tree, a name that is not UTF-8 or has a line break cannot be read from the preprocessor's list. */
const UNLISTABLE = ['byte.c', 'li\nne.c']
const STORED_MAX_MS = 60_000
const EVERY = RUNS_SLOW_TESTS ? 1 : 9

const withGiveUp = (text: string | Buffer) => `${typeof text === 'string' ? text : text.toString('latin1')}${GIVE_UP}`

/** Why the second call may run again. */
const NEVER_STORED = new Set(['also-links', 'tells-time', 'modules', 'precompiled-header', 'inputs-unknown'])

/** clang takes no option for colours when it assembles, so it has to print to the terminal itself. */
const isNeverStored = ({ uncached, subject }: JobStatus) =>
  NEVER_STORED.has(uncached?.reason ?? '') || (uncached?.reason === 'terminal' && subject.endsWith('.s'))

suite('as if compiled locally, cached by the preprocessed text', () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-oracle-')))
  const project = join(root, 'project')
  let mesh: OracleMesh
  let hitsByText = 0
  before(async () => {
    const files = [...ORACLE_PROJECT].map(
      ([name, text]) => [name, SOURCE.test(name) ? withGiveUp(text) : text] as const,
    )
    writeProject(project, new Map(files), ORACLE_LINKS)
    mesh = await startOracleMesh('alone')
  })
  after(async () => {
    await mesh?.stop()
    rmSync(root, { recursive: true, force: true })
  })

  /** The answer comes when the result is stored, for which its inputs have to exist. */
  const onEnded = async (jobs: readonly JobStatus[]) => {
    const ask = agentOf(mesh.homes[0] ?? '', systemClock)
    for (const { subject, compile } of jobs) {
      const job = await ask('last-compile', nullable(isLastCall), { source: basename(subject) }, STORED_MAX_MS)
      if (compile && job?.uncached) assert.ok(isNeverStored(job), JSON.stringify(job))
    }
  }

  const compiles = Object.values(CHAPTERS).flatMap((rows) => rows.filter(({ place }) => place.at !== 'local'))
  const rows = sampleOf(compiles, EVERY).filter(
    (row) => !reasonToSkip(row) && !row.args.some((arg) => UNLISTABLE.includes(arg)),
  )
  // One at a time, because the rows share their files by hard links, and each new link counts as a change.
  for (const row of rows) {
    test(`${row.name}: ${row.tool} ${row.args.join(' ')}`, async () => {
      const components = { mesh, project, root, plainCalls: new Map<OracleRow, PlainCall>(), options: [], onEnded }
      const local = { at: 'local', reason: 'no-peers' } as const
      const miss = await calledTwice(components, row, local)
      assert.deepEqual(miss.differences, [], miss.said)
      if (row.situation.before !== undefined) return // Its second call would be in another directory.
      const hit = await calledTwice(components, row, local)
      assert.deepEqual(hit.differences, [], hit.said)
      const compiled = hit.jobs.filter(({ compile }) => compile)
      const missed = compiled.filter((job) => !job.cache && !isNeverStored(job))
      assert.deepEqual(missed, [])
      if (compiled.some(({ cache, noTree }) => cache && noTree)) hitsByText += 1
    })
  }

  test('most of these were hits without an input tree', () => {
    assert.ok(hitsByText > rows.length / 2, `${hitsByText} of ${rows.length}`)
  })
})

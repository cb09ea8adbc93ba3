import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { PACKAGES_CACHE } from '../../../scripts/packages/npm-package.ts'
import { sample } from '../../../src/base/random.ts'
import { RUNS_SLOW_TESTS } from '../../lab/slow-tests.ts'
import { labMissing, programsMissing } from '../../lab/support.ts'
import { SimRandom } from '../../sim/random.ts'
import { seeds } from '../../unit/tools/seeds.ts'
import { NO_STRACE } from '../oracle/traced-files.ts'
import { runInOverlay } from './overlay.ts'
import { Project } from './project.ts'
import type { SearchInit } from './search.ts'
import { hasCallRecord, SUBJECTS, type Subject } from './subjects.ts'
import { BIN } from './tested-node.ts'

const SAMPLE = { subjects: 2, paths: 12, changes: 3 } as const
const SELECTED = SUBJECTS.filter(({ name }) => new RegExp(process.env['HG_SUBJECTS'] ?? '').test(name))
const skip = labMissing() || NO_STRACE || programsMissing('gcc', 'g++', 'clang-19', 'clang-tidy-19')
const AVAILABLE = SELECTED.filter((each) => !each.skip)
/** A sample must reach the launcher's checks, so it has calls without a record only on request. */
const SAMPLED = AVAILABLE.filter((subject) => hasCallRecord(subject) || process.env['HG_SUBJECTS'])

for (const { name, skip } of SELECTED) if (skip) test(`the paths of ${name}`, { skip })

for (const seed of seeds('1')) {
  const machine = isLarge(seed) ? ', on sixteen cores with large inode numbers' : ''
  test(
    `a hit follows a change to any path that the plain call touches (seed ${seed}${machine})`,
    {
      skip,
      ...(RUNS_SLOW_TESTS && { timeout: Number.POSITIVE_INFINITY }),
    },
    (t) => search(t, seed, RUNS_SLOW_TESTS ? AVAILABLE : sample(new SimRandom(seed), SAMPLED, SAMPLE.subjects)),
  )

  // Every sample has these, because they share little code with the calls.
  const builds = AVAILABLE.filter(({ commands }) => commands)
  if (!RUNS_SLOW_TESTS && !process.env['HG_SUBJECTS'])
    test(`so does a hit of --cache-commands (seed ${seed}${machine})`, { skip }, (t) => search(t, seed, builds))
}

function isLarge(seed: number): boolean {
  return seed % 2 === 1
}

async function search(t: TestContext, seed: number, subjects: readonly Subject[]): Promise<void> {
  const isLargeMachine = isLarge(seed)
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-paths-')))
  t.after(() => rmSync(root, { recursive: true }))
  mkdirSync(join(root, 'nodes'))
  for (const subject of subjects) await new Project(root, subject).create()
  const init: SearchInit = {
    root,
    seed,
    subjects: subjects.map(({ name }) => name),
    isLargeMachine,
    limits: RUNS_SLOW_TESTS ? undefined : SAMPLE,
  }
  const directories = [
    root,
    join(import.meta.dirname, '../../..'),
    dirname(BIN),
    dirname(process.execPath),
    PACKAGES_CACHE,
  ]
  const command = [process.execPath, join(import.meta.dirname, 'search.ts'), JSON.stringify(init)]
  const exitCode = runInOverlay(command, { directories, xino: isLargeMachine ? 'on' : 'off' })
  assert.equal(exitCode, 0, 'the output above has the failures')
}

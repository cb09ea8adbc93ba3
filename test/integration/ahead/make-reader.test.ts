import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { SimRandom } from '../../sim/random.ts'
import { allOfMake, POSIX, projectFiles } from '../../unit/look-ahead/speculation/project-files.ts'
import { randomProject } from './random-makefiles.ts'

const SEEDS = 100
const isModern = /^GNU Make [4-9]/.test(spawnSync('make', ['--version'], { encoding: 'utf8' }).stdout ?? '')
const skip = POSIX.skip || (!isModern && 'it needs GNU make 4')

test('the compiles of random makefiles are those that `make -n` prints', { skip }, (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'hg-makefiles-'))
  t.after(() => rmSync(cwd, { recursive: true }))
  const env = { PATH: process.env['PATH'], FROM_ENV: '-DENV' }
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { files, args } = randomProject(new SimRandom(seed))
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true })
      writeFileSync(join(cwd, name), text)
    }
    const printed = execFileSync('make', ['-n', ...args], { cwd, env, encoding: 'utf8' }).match(/^cc .*/gm) ?? []
    assert.deepEqual(
      allOfMake(projectFiles(files), args).map(({ words }) => words.join(' ')),
      printed.map((line) => line.split(/\s+/).join(' ')),
      `seed ${seed}`,
    )
  }
})

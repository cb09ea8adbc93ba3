import assert from 'node:assert/strict'
import { test } from 'node:test'
import { POSIX } from '../../unit/look-ahead/speculation/project-files.ts'
import { textOf } from '../builds/fake-preprocessor.ts'
import { recordedBuild } from '../builds/recorded-build.ts'
import { PC, PI, replay } from '../builds/replay.ts'

const LARGEST = ['Parser/parser.c', 'Python/Python-ast.c', 'Modules/posixmodule.c', 'Objects/unicodeobject.c']

for (const [form, machine] of [
  ['text', 'mac'],
  ['tree', 'pc'],
] as const) {
  test(
    `with ${form} inputs, CPython's largest sources start on the ${machine}, although the Pi looks as fast`,
    POSIX,
    async () => {
      const workers = [PI, PC].map((each) => ({ ...each, hidesSpeed: true }))
      const { attempts } = await replay(recordedBuild('cpython'), { workers, form })
      const first = LARGEST.map((name) => attempts.find(({ source }) => source === name)?.machine)
      assert.deepEqual(new Set(first), new Set([machine]))
      const onPi = attempts.filter((each) => each.machine === 'pi')
      assert.ok(onPi.length > 0 && !onPi.some(({ source }) => LARGEST.includes(source)))
    },
  )
}

test(
  "CPython's largest sources are compiled once, although the Mac starts them before the build asks",
  POSIX,
  async () => {
    const { attempts } = await replay(recordedBuild('cpython'), { workers: [PC, PI], form: 'text' })
    assert.equal(attempts.filter(({ source }) => LARGEST.includes(source)).length, LARGEST.length)
  },
)

const CURL = recordedBuild('curl')
const PART_OF_CURL = { ...CURL, recipes: CURL.recipes.slice(0, 150) }

test("most of curl's guesses are preprocessed in groups", POSIX, async () => {
  const { guesses, overruled } = await replay(PART_OF_CURL, { workers: [PC, PI], form: 'text' })
  assert.ok(guesses.grouped > 0.7 * guesses.started, JSON.stringify(guesses))
  assert.deepEqual(overruled, [])
})

test('a sample that differs ends the groups, and withdraws what they have made', POSIX, async () => {
  const inGroup = (source: string) => ({ text: Buffer.from(`${textOf(source)}int carried_over;`) })
  const { guesses, overruled, ended } = await replay(PART_OF_CURL, { workers: [PC, PI], form: 'text', inGroup })
  assert.ok(guesses.grouped > 0 && guesses.grouped < guesses.started / 3, JSON.stringify(guesses))
  assert.ok(guesses.used <= guesses.started - guesses.grouped, JSON.stringify(guesses))
  assert.ok(overruled.length >= guesses.grouped)
  assert.ok(ended.every(({ exitCode = 0 }) => exitCode === 0))
})

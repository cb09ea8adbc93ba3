import assert from 'node:assert/strict'
import { test } from 'node:test'
import { POSIX } from '../../unit/scheduler/speculation/project-files.ts'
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

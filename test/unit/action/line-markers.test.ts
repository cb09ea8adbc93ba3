import assert from 'node:assert/strict'
import { test } from 'node:test'
import { markedFiles, preprocessedFiles } from '../../../src/action/line-markers.ts'
import { SimRandom } from '../../sim/random.ts'

const GRAMMAR = /^#(?:line)? \d+ "((?:[^"\\\n]|\\[^\n])*)"((?: [12])? 3)?/gm
const PARTS = [
  ['# ', '# ', '#line ', '#', ' # ', '#pragma '],
  ['1 "', '90 "', '1 "', ' "', '1"', 'x "'],
  ['a.h', 'b c.h', 'a\\"b', 'a\\\\', '#', '', 'a\\'],
  ['"', '"', '" 1', '" 3', '" 1 3 4', '" 2 3', '" 4 3', ''],
  ['\n', '\n', '\r\n', ''],
]

test('random lines name the same files as the grammar of line markers finds', () => {
  for (let seed = 1; seed <= 2_000; seed += 1) {
    const random = new SimRandom(seed)
    const text = Array.from({ length: 12 }, () => PARTS.map((part) => random.pick(part)).join('')).join('')
    const expected = new Map<string, { isSystem: boolean }>()
    for (const [, escaped = '', flag] of text.matchAll(GRAMMAR)) {
      const name = escaped.replace(/\\(.)/g, '$1')
      expected.set(name, { isSystem: flag !== undefined && expected.get(name)?.isSystem !== false })
    }
    assert.deepEqual([...markedFiles(Buffer.from(text))], [...expected], `seed ${seed}`)
  }
})

test('names with the same hash are told apart', () => {
  assert.deepEqual(preprocessedFiles(Buffer.from('# 1 "Aa.h"\n# 1 "BB.h"\n# 2 "Aa.h"\n')), ['Aa.h', 'BB.h'])
})

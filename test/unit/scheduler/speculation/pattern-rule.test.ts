import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { applied, patternRule, stemOf } from '../../../../src/scheduler/speculation/pattern-rule.ts'
import { SimRandom } from '../../../sim/random.ts'

/** `%` stands for the stem. */
const RULES = {
  make: ['%.c', '%.o', '-O2 -include linux.h -c -o %.o %.c'],
  'make without -o': ['%.c', '%.o', '-c %.c'],
  CMake: ['/x/%.c', 'x.dir/%.c.o', '-I/x.y/include -MD -MT x.dir/%.c.o -MF x.dir/%.c.o.d -o x.dir/%.c.o -c /x/%.c'],
  automake: ['%.c', '.libs/lib_la-%.o', '-MT lib_la-%.lo -MD -MF .deps/lib_la-%.Tpo -c %.c -o .libs/lib_la-%.o'],
  Meson: ['../src/%.cc', 'app.p/src_%.cc.o', '-o app.p/src_%.cc.o -c ../src/%.cc'],
} as const

function callOf(rule: readonly string[], stem: string) {
  const [source = '', output = '', line = ''] = rule.map((words) => words.split('%').join(stem))
  return { args: line.split(' '), source, output }
}

suite('the rule behind a call', () => {
  for (const [tool, words] of Object.entries(RULES)) {
    test(`gives the call of ${tool} for another source`, () => {
      const rule = patternRule(callOf(words, 'x'))
      assert.deepEqual(rule && applied(rule, '$&vm'), callOf(words, '$&vm'))
    })
  }

  test('is unknown where the object is not named after the source', () => {
    assert.equal(patternRule(callOf(['%.c', '17.o', '-c %.c -o 17.o'], 'x')), undefined)
  })

  test('gives the same call for the same source, whatever its name', () => {
    for (let seed = 1; seed <= 300; seed += 1) {
      const random = new SimRandom(seed)
      const stem = `n${Array.from({ length: random.integer(0, 4) }, () => random.pick([...'nco.-_$&*ü'])).join('')}`
      const call = callOf(random.pick(Object.values(RULES)), stem)
      const rule = patternRule(call)
      assert.deepEqual(rule && applied(rule, stemOf(call.source)), call, `seed ${seed}`)
    }
  })
})

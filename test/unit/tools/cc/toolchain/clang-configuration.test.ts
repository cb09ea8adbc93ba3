import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configArguments, readConfiguration } from '../../../../../src/tools/cc/toolchain/clang-configuration.ts'
import { SimRandom } from '../../../../sim/random.ts'
import { FakeMachine } from '../../../toolchain/fake-compilers.ts'

test('a configuration file has comment lines, continued lines, quotes and escapes', () => {
  const text = '  # -O1 \\\n-O2 -DA=#\r\n-isys\\\ntem "a b"/c\n\n-DB=\\"x\\" \'-DC=\\\'\''
  assert.deepEqual(configArguments(text), ['-O2', '-DA=#', '-isystem', 'a b/c', '-DB="x"', "-DC='"])
})

test('any arguments come back from a configuration file in which they are escaped', () => {
  for (let seed = 1; seed <= 200; seed += 1) {
    const random = new SimRandom(seed)
    const character = () => 'a-# \t"\'\\$='.charAt(Math.floor(random.float() * 10))
    const args = Array.from({ length: 5 }, () => Array.from({ length: random.integer(1, 6) }, character).join(''))
    const escaped = args.map((arg) => arg.replace(/[^a]/g, '\\$&') + (random.float() < 0.5 ? ' ' : '\n'))
    assert.deepEqual(configArguments(escaped.join('')), args, `seed ${seed}`)
  }
})

test('included files are read in place, each with its own directory, and a loop ends', (context) => {
  const machine = new FakeMachine(context)
  const first = machine.program('a.cfg', undefined, '-I<CFGDIR> @sub/b.cfg -O2')
  const second = machine.program('sub/b.cfg', undefined, '-I<CFGDIR> @../a.cfg')
  assert.deepEqual(readConfiguration([first]), {
    files: [first, second],
    options: [`-I${machine.folder}`, `-I${machine.path('sub')}`, `@${first}`, '-O2'],
  })
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { usedMacros } from '../../../../../src/tools/cc/second-keys/used-macros.ts'

const macro = (name: string, rest = '') => ({ name, text: `#define ${name}${rest}`, isSystem: false })

test('a macro is used if its name can be pasted from words of any length, and only then', () => {
  for (let length = 1; length <= 60; length += 1) {
    const [first, second] = ['x'.repeat(length), `_${'y'.repeat(length)}`]
    const pasted = first + second
    const macros = [macro('JOIN', '(a, b) a ## b'), macro(pasted), macro(`${pasted}y`), macro(`${first}_q${second}`)]
    assert.deepEqual([...usedMacros(macros, new Set(['JOIN', first, second]), () => false)], ['JOIN', pasted])
    assert.deepEqual([...usedMacros(macros, new Set([first, second]), () => false)], [])
  }
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import stringWidth from 'string-width'
import { textTable } from '../../../../src/cli/terminal/text-table.ts'
import { endWithin, textWidth } from '../../../../src/cli/terminal/text-width.ts'
import { cut, wrap } from '../../../../src/cli/terminal/wording.ts'

test('a table aligns Chinese and Japanese names, and combining accents', () => {
  const rows = ['编译机', 'ラボ', 'cafe\u0301', 'pi'].map((name) => [name, '4'])
  assert.equal(textTable(rows), '编译机  4\nラボ    4\ncafe\u0301    4\npi      4\n')
})

test('lines are cut and wrapped by columns, between whole characters', () => {
  assert.equal(cut('编译机器', 8), '编译机器')
  assert.equal(cut('编译机器', 6), '编译…')
  assert.equal(cut('𠮷𠮷𠮷', 4), '𠮷…')
  assert.equal(endWithin('源/か\u3099.c', 3), '.c')
  assert.deepEqual(wrap('编译 机器 pi', 8), ['编译', '机器 pi'])
})

test('characters that are measured without the library have the same width with it', () => {
  for (let code = 0; code < 0x2100; code += 1) {
    const character = String.fromCodePoint(code)
    assert.equal(textWidth(character), stringWidth(character), code.toString(16))
  }
})

import assert from 'node:assert/strict'
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { loadBytecode, writeBytecode } from '../../../src/cli/bytecode.ts'

const writing = (text: string) => `require('node:fs').writeFileSync(__dirname + '/output', '${text}')`

function compiledProgram(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'hg-bytecode-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const program = join(folder, 'program.cjs')
  writeFileSync(program, writing('one'))
  writeBytecode(program)
  return { folder, program, bytecode: join(folder, ...globSync('*.bytecode', { cwd: folder })) }
}

test('a program runs from its bytecode', (t) => {
  const { folder, program } = compiledProgram(t)
  loadBytecode(program)?.()
  assert.equal(readFileSync(join(folder, 'output'), 'utf8'), 'one')
})

test('bytecode is not used for another source of the same length', (t) => {
  const { program } = compiledProgram(t)
  writeFileSync(program, writing('two'))
  assert.equal(loadBytecode(program), undefined)
})

test('damaged, empty and missing bytecode is not used', (t) => {
  const { program, bytecode } = compiledProgram(t)
  for (const bytes of [readFileSync(bytecode).fill(0xff, 100, 120), '']) {
    writeFileSync(bytecode, bytes)
    assert.equal(loadBytecode(program), undefined)
  }
  rmSync(bytecode)
  assert.equal(loadBytecode(program), undefined)
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { QUERY_RETRY_MS } from '../../../../../src/base/limits/limits.ts'
import { PathTable } from '../../../../../src/inputs/path-table.ts'
import { Queries } from '../../../../../src/toolchain/queries.ts'
import type { Answer } from '../../../../../src/toolchain/toolchain-process.ts'
import { precompiledInputs } from '../../../../../src/tools/cc/includes/precompiled-inputs.ts'
import { MemoryFiles } from '../../../base/memory-files.ts'

const TOLD = 'x: /ws/pre.h "/ws/odd $name.h" \\\n  /usr/include/stdio.h /dev/null\n'
const GOOD: Answer = { exitCode: 0, stdout: TOLD, stderr: '' }
const INPUTS = ['/ws/pre.h', '/ws/odd $name.h', '/usr/include/stdio.h']

/** A folder with two precompiled headers, and a clang that gives the same answer about each. */
function bench(clang: { answer: Answer | undefined } = { answer: GOOD }) {
  const files = new MemoryFiles()
  files.write('/ws/a.pch', 'a')
  files.write('/ws/b.pch', 'b')
  files.settle()
  const questions: string[] = []
  const ask = async (argv: readonly string[]) => {
    questions.push(argv.join(' '))
    return clang.answer
  }
  const clock = { now: () => files.now, wallTime: () => files.now, sleep: async () => {} }
  const view = new PathTable({ files, clock })
  const components = { files: view, queries: new Queries({ clock, processes: { ask } }) }
  let pass = 0
  const find = (...names: readonly string[]) => {
    pass += 1
    return precompiledInputs(components, { names, compiler: '/usr/bin/clang', language: 'c', cwd: '/ws', pass })
  }
  return { files, questions, find }
}

test('clang is queried once per header for its inputs, however it is called', async () => {
  const { questions, find } = bench()
  assert.deepEqual(await find('a.pch'), INPUTS)
  assert.deepEqual(await find('/ws/a.pch'), INPUTS)
  assert.deepEqual(await Promise.all([find('b.pch', 'a.pch'), find('b.pch')]), [[...INPUTS, ...INPUTS], INPUTS])
  const asked = questions.map((question) => question.match(/^\/usr\/bin\/clang -cc1 .* -include-pch (\S+) /)?.[1])
  assert.deepEqual(asked, ['/ws/a.pch', '/ws/b.pch'])
})

test('errors from clang do not matter if it lists the inputs', async () => {
  const { find } = bench({ answer: { ...GOOD, exitCode: 1 } })
  assert.deepEqual(await find('a.pch'), INPUTS)
})

test('a rebuilt header is queried again', async () => {
  const { files, questions, find } = bench()
  await find('a.pch')
  files.write('/ws/a.pch', 'another')
  assert.deepEqual(await find('a.pch'), INPUTS)
  assert.equal(questions.length, 2)
})

test('a missing header is not queried', async () => {
  const { questions, find } = bench()
  assert.equal(await find('c.pch'), undefined)
  assert.deepEqual(questions, [])
})

for (const [what, answer] of [
  ['does not answer', undefined],
  ['dies', { exitCode: 139, stdout: '', stderr: '' }],
  ['names nothing', { exitCode: 0, stdout: 'x: /dev/null\n', stderr: '' }],
  ['names a file by a path that depends on where it was', { exitCode: 0, stdout: 'x: pre.h /dev/null\n', stderr: '' }],
] as const) {
  test(`nothing is known when clang ${what}`, async () => {
    const { questions, find } = bench({ answer })
    assert.equal(await find('a.pch'), undefined)
    assert.equal(await find('a.pch', 'b.pch'), undefined)
    assert.equal(questions.length, 2)
  })
}

test('a clang that did not answer in time is asked again after a while', async () => {
  const clang: { answer: Answer | undefined } = { answer: undefined }
  const { files, find } = bench(clang)
  assert.equal(await find('a.pch'), undefined)
  clang.answer = GOOD
  assert.equal(await find('a.pch'), undefined)
  files.now += QUERY_RETRY_MS
  assert.deepEqual(await find('a.pch'), INPUTS)
})

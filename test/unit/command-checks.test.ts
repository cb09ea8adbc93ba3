import assert from 'node:assert/strict'
import { test } from 'node:test'
import { summaryCounts, whyNotCached } from '../../bench/contenders/commands-summary.ts'
import { unexpectedPaths } from '../builds/tree-digests.ts'
import { chooseEdits } from '../debian/commands/edits.ts'

const tree = (files: Readonly<Record<string, string>>) => new Map(Object.entries(files))

test('a tree may differ only where the references differ among themselves', () => {
  const references = [tree({ object: 'a', stamp: '1', log: '1' }), tree({ object: 'a', stamp: '2', log: '2' })]
  assert.deepEqual(unexpectedPaths(tree({ object: 'a', stamp: '3', log: '3' }), references), [])
  assert.deepEqual(unexpectedPaths(tree({ object: 'b', stamp: '3', extra: '' }), references), [
    'extra',
    'log',
    'object',
  ])
})

test('a benchmark run counts as cached only with the expected hits', () => {
  const counts = summaryCounts(
    'hybridgrid: 390 compiles: 389 cached, 1 here · 1,042 other commands (1,038 cached) · 9 s',
  )
  assert.deepEqual(counts, { compiles: 390, compileHits: 389, commands: 1042, commandHits: 1038 })
  assert.equal(whyNotCached(counts, 1000), null)
  assert.equal(whyNotCached(counts, 1040), 'only 1038 of at least 1040 commands were cached')
  assert.equal(whyNotCached({ ...counts, compileHits: 300 }, 0), 'only 300 of 390 compiles were cached')
})

test("a source, a guarded header and a generator's input are edited", () => {
  const files = tree({
    'Makefile.in': 'all:',
    'a-table.h': 'ROW(1)',
    'main.cpp': 'int main() {}',
    'types.h': '#pragma once',
    'window.h': '#pragma once\nclass Window {\n  Q_OBJECT\n};',
  })
  const edits = chooseEdits([...files.keys()], (path) => files.get(path) ?? '')
  assert.deepEqual(
    edits.map(({ path }) => path),
    ['main.cpp', 'types.h', 'window.h'],
  )
  assert.match(edits[2]?.text ?? '', /Q_OBJECT Q_CLASSINFO/)
})

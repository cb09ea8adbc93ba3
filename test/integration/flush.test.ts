import assert from 'node:assert/strict'
import { test } from 'node:test'
import { flushNodes, nodesReady, workersOf } from '../lab/nodes.ts'
import { RepeatFolder } from './repeats/repeat-folder.ts'

const SOURCES = Array.from({ length: 12 }, (_, index) => `s${index}`)
const FILES = Object.fromEntries(SOURCES.map((name) => [`${name}.c`, `#include <stdio.h>\nint ${name};\n`]))
const BUILD = `hgbuild make -B -j4 ${SOURCES.map((name) => `${name}.o`).join(' ')}`

test('after a flush, every compile of a first build is counted, stored and recorded', async (t) => {
  const folder = new RepeatFolder(t, FILES)
  await folder.hgbuild('true')
  await nodesReady(folder)
  for (const [name, text] of Object.entries(FILES)) folder.write(name, text) // So that they have not settled.
  assert.equal(await folder.repeatedBy(BUILD), 0)
  await flushNodes(folder)
  assert.equal((await folder.stats()).compiles, SOURCES.length)
  assert.equal(await folder.repeatedBy(BUILD), SOURCES.length)
})

test('a node announces a fixed load instead of the measured one', async (t) => {
  const folder = new RepeatFolder(t, {}, { HG_FIXED_LOAD: '7' })
  await folder.hgbuild('true')
  await nodesReady(folder)
  assert.equal((await workersOf(folder))[0]?.load, 7)
})

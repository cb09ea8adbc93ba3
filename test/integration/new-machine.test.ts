import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { sha256OfFile } from '../../src/base/data/checksums.ts'
import { sha256 } from '../../src/base/data/digest.ts'
import { logFile } from '../../src/cli/nodes/state-directory.ts'
import { isUnidentifiedList } from '../../src/status/toolchain-listing.ts'
import { mustRun } from '../lab/command.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { askNode, nodeListens } from '../lab/nodes.ts'
import { HGBUILD, RepeatFolder } from './repeats/repeat-folder.ts'

const BIN = join(import.meta.dirname, '../../bin')
const cwd = mkdtempSync(join(tmpdir(), 'hg-new-machine-'))
after(() => rmSync(cwd, { recursive: true, force: true }))

test('a CI job runs from bytecode, and its node examines an unused compiler only when asked', async (t) => {
  const home = join(cwd, 'home')
  const unused = join(cwd, 'bin/gcc-99')
  mkdirSync(join(cwd, 'bin'))
  copyFileSync('/usr/bin/gcc', unused) // It does not find its cc1 from there, which the node reports.
  bringKnownCompilers(home)
  writeFileSync(join(cwd, 'a.c'), 'int a;\n')
  const PATH = `${BIN}:${cwd}/bin:${process.env['PATH']}`
  const env = { PATH, HOME: cwd, HG_HOME: home, HG_MDNS: 'off', CI: 'true', NODE_DEBUG: 'module' }
  const sh = (script: string) => mustRun(['sh', '-c', `exec 2>&1; ${script}`], { cwd, env })
  t.after(() => sh('hg node stop'))

  const printed = await sh('hgbuild make a.o && hg cache export a.bin')
  assert.match(printed, /exported [1-9]/)
  for (const loads of [printed, readFileSync(logFile(home), 'utf8')]) {
    assert.match(loads, /^MODULE /m)
    assert.doesNotMatch(loads, /load "[^"]*\.cjs"/)
  }

  const isExamined = async () =>
    (await askNode(home, 'unidentified-compilers', isUnidentifiedList)).some(({ path }) => path === unused)
  assert.equal(await isExamined(), false)
  await sh('hg toolchains')
  assert.equal(await isExamined(), true)

  const metrics = await fetch(`http://127.0.0.1:${(await nodeListens(home)).httpPort}/metrics`)
  assert.match(await metrics.text(), /^# TYPE /m, 'the packages outside the bundle are found')
  assert.match(readFileSync(logFile(home), 'utf8'), /load "[^"]*fastify\.cjs"/)
})

test('the first `hg peers` lists the compilers that no build has used', async (t) => {
  const folder = new RepeatFolder(t, {})
  rmSync(join(folder.home, 'toolchains.json'), { force: true })
  await folder.shell('mkdir bin; for name in gcc as ld sh true; do ln -s "$(which $name)" bin; done')
  await folder.shell(`PATH=${folder.path}/bin ${HGBUILD} true`)
  await nodeListens(folder)
  const listed = async () => JSON.parse(await folder.hg('peers', '--json')).peers[0].toolchains
  const first = await listed()
  await folder.hg('toolchains')
  assert.notDeepEqual(first, [])
  assert.deepEqual(first, await listed())
})

test('threads hash large files like the main thread', async () => {
  const file = join(cwd, 'large')
  const bytes = randomBytes(17_000_001)
  writeFileSync(file, bytes)
  assert.deepEqual(await Promise.all([file, file, file].map(sha256OfFile)), Array(3).fill(sha256(bytes)))
})

import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import type { HeaderCost, HeaderDetails } from '../../src/status/header-listing.ts'
import type { NumberedBuild } from '../../src/status/history/builds.ts'
import { mustRun, runCommand } from '../lab/command.ts'
import { nextFileTime } from '../lab/file-time.ts'
import { flushCalls } from '../lab/nodes.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'

const HG = join(import.meta.dirname, '../../bin/hg')
const FILES = {
  '.git/HEAD': '',
  'include/base.h': '#define BASE 1\n',
  'include/middle.h': '#include "base.h"\n',
  'still.h': '#define STILL 1\n',
  'a.c': '#include <middle.h>\nint a = BASE;\n',
  'b.c': '#include <middle.h>\nint b = BASE;\n',
  'c.c': '#include <base.h>\n#include "still.h"\nint c = BASE + STILL;\n',
  'd.c': 'int d;\n',
}
const BUILD = [`${HG}build`, 'sh', '-c', 'for each in *.c; do gcc -Iinclude -c $each; done']

suite('after a build, a change to a header, another build and a command without work', () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-headers-')))
  const cwd = join(folder, 'project')
  let node: LoopbackNode
  const hg = (...words: string[]) => mustRun([HG, ...words], { cwd, env: node.env })
  const json = async (...words: string[]) => JSON.parse(await hg(...words, '--json'))
  const served = async () => (await fetch(`http://127.0.0.1:${node.status.httpPort}/headers`)).json()

  before(async () => {
    node = await startLoopbackNode(folder, 'node')
    for (const files of [FILES, { 'include/base.h': '#define BASE 2\n' }]) {
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(dirname(join(cwd, name)), { recursive: true })
        writeFileSync(join(cwd, name), text)
      }
      await nextFileTime()
      await mustRun(BUILD, { cwd, env: node.env })
    }
    await mustRun([`${HG}build`, 'true'], { cwd, env: node.env })
    await flushCalls(node)
  })
  after(async () => {
    await stopLoopbackNodes([node])
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  })

  test('`hg headers` ranks that header first, and counts the readers of the others', async () => {
    const { headers }: { headers: HeaderCost[] } = await json('headers')
    const counts = headers.map(({ path, changes, compiles, readers }) => [path, changes, compiles, readers])
    assert.deepEqual(counts[0], [join(cwd, 'include/base.h'), 1, 3, 3])
    assert.deepEqual(counts.slice(1).sort(), [
      [join(cwd, 'include/middle.h'), 0, 0, 2],
      [join(cwd, 'still.h'), 0, 0, 1],
    ])
    assert.match(await hg('headers', '--top', '1'), /^SPENT.*\n.* include\/base\.h\n$/)
    assert.deepEqual(await served(), headers)
  })

  test('it shows through which includes the sources reach a header', async () => {
    const { chains }: HeaderDetails = await json('headers', 'include/base.h')
    assert.deepEqual(chains.map(({ sources, through }) => [sources, through]).sort(), [
      [1, []],
      [2, [join(cwd, 'include/middle.h')]],
    ])
    for (const command of ['headers', 'why']) assert.match(await hg(command, 'base.h'), /through include\/middle\.h/)
    assert.equal((await runCommand([HG, 'headers', 'other.h'], { cwd, env: node.env })).exitCode, 1)
  })

  test('`hg builds` numbers the builds, and `hg why` explains any of them', async () => {
    const { builds }: { builds: NumberedBuild[] } = await json('builds')
    assert.deepEqual(
      builds.map(({ number, compiles, cached }) => [number, compiles, cached]),
      [
        [1, 4, 0],
        [2, 4, 1],
        [3, 0, 0],
      ],
    )
    assert.match(await hg('builds', '--last', '1'), /^BUILD.*\n3 .* ok .* true .*\n$/)
    for (const { number, id } of builds) assert.equal((await json('why', String(number))).build.id, id)
    assert.equal((await json('why')).build.id, builds[1]?.id)
    assert.equal((await runCommand([HG, 'why', '4'], { cwd, env: node.env })).exitCode, 1)
  })

  test('a page that other machines can reach lists no headers', async () => {
    await stopLoopbackNodes([node])
    node = await startLoopbackNode(folder, 'node', { flags: ['--http-host', '0.0.0.0'] })
    assert.equal((await json('headers')).headers.length, 3)
    assert.deepEqual(await served(), [])
  })

  test('with `--ahead off`, what is not known is not shown as zero', async () => {
    await stopLoopbackNodes([node])
    node = await startLoopbackNode(folder, 'node', { flags: ['--ahead', 'off'] })
    assert.match(await hg('headers'), / 1 +3 +- +- +include\/base\.h\n$/)
    assert.match(await hg('why', 'base.h'), /is not known\.\nSo far, 1 change caused 3 compiles/)
    const { stderr } = await runCommand([HG, 'why', 'still.h'], { cwd, env: node.env })
    assert.match(stderr, /no recent compile is known to have read still\.h\n.*`ahead` is off/)
  })
})

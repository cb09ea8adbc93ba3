import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import { Dependencies } from '../../../../../src/inputs/dependencies.ts'
import { PathTable } from '../../../../../src/inputs/path-table.ts'
import { headerCrawl } from '../../../../../src/tools/cc/includes/header-crawl.ts'
import { startCrawlThread } from '../../../../../src/tools/cc/includes/large-scans.ts'
import { decodeMemory, encodeMemory } from '../../../../../src/tools/cc/includes/saved-memory.ts'
import { BURST_MS, SCANS_BEFORE_THREAD, ScanAhead } from '../../../../../src/tools/cc/includes/scan-ahead.ts'
import { keyedSearchPath } from '../../../../../src/tools/cc/includes/search-path.ts'
import { SimClock } from '../../../../sim/clock.ts'
import { statRows } from '../../../inputs/stat-rows.ts'
import { treeBench, treeBenchOver } from '../trees/tree-rig.ts'

const NAMES = Array.from({ length: 2 * SCANS_BEFORE_THREAD }, (_, at) => `h${at}.h`)
const LAST = `/ws/${NAMES.at(-1)}`
const SEARCH_PATH = keyedSearchPath({ folders: [], bracketStart: 0, systemStart: 0, embedFolders: [], absent: [] })

/** A source with a long chain of headers. `meanwhile` runs before each answer of the thread arrives. */
function project(meanwhile = () => {}) {
  const chain = NAMES.map((name, at) => [`/ws/${name}`, `#include "h${at + 1}.h"\n`])
  const { files } = treeBench({
    ...Object.fromEntries(chain),
    '/ws/a.c': '#include "h0.h"\n',
    '/ws/b.c': '#include "h0.h"\n',
    '/ws/small.c': '',
    '/ws/other.h': '',
  })
  const clock = new SimClock()
  const fileClock = { now: () => files.now, wallTime: () => files.now, sleep: async () => {} }
  const table = new PathTable({ files, clock: fileClock })
  const thread = { started: 0, ended: 0, scanned: 0 }
  const scanAhead = new ScanAhead({
    table,
    clock,
    startThread(known) {
      thread.started += 1
      const crawl = headerCrawl({ files, clock: fileClock }, known)
      return {
        async crawl(request) {
          const found = crawl(request)
          thread.scanned += found.length
          await new Promise(setImmediate)
          meanwhile()
          return found
        },
        end() {
          thread.ended += 1
        },
      }
    },
  })
  return { ...treeBenchOver(files, undefined, { table, scanAhead }), table, clock, thread }
}

test('a thread takes over a long run of new headers, gives the same tree, and ends when it is idle', async () => {
  const { tree, files, builder, table, clock, thread } = project()
  assert.deepEqual((await tree('-c', 'a.c')).tree, (await treeBenchOver(files).tree('-c', 'a.c')).tree)
  assert.deepEqual([table.factsComputed, thread.scanned], [SCANS_BEFORE_THREAD, SCANS_BEFORE_THREAD + 1])
  assert.equal(decodeMemory(encodeMemory(builder.memory(), '1'), '1')?.files.size, NAMES.length + 1)
  await clock.run(3 * BURST_MS)
  assert.deepEqual([thread.started, thread.ended], [1, 1])
})

test('the thread reads headers once that include each other through other directories, as those of curl do', () => {
  const { files } = treeBench({
    '/ws/a.c': '#include "data.h"\n',
    '/ws/data.h': '#include "ssh/ssh.h"\n#include "tls/tls.h"\n',
    '/ws/ssh/ssh.h': '#include "../data.h"\n',
    '/ws/tls/tls.h': '#include "../data.h"\n',
  })
  const crawl = headerCrawl({ files, clock: { wallTime: () => files.now } }, [])
  const found = crawl({ paths: ['/ws/a.c'], cwd: '/ws', searchPath: SEARCH_PATH })
  assert.deepEqual(found.map(({ path }) => path).sort(), ['/ws/a.c', '/ws/data.h', '/ws/ssh/ssh.h', '/ws/tls/tls.h'])
})

test('a few new files start no thread', async () => {
  const { tree, thread } = project()
  await tree('-c', 'small.c')
  assert.equal(thread.started, 0)
})

test('a header that changed after the thread read it is read again', async () => {
  const { tree, files } = project(() => files.write(LAST, '#include "other.h"\n'))
  assert.equal((await tree('-c', 'a.c')).tree.files.at(-1)?.path, '/ws/other.h')
})

test('a header that has not settled is left to the main thread', async () => {
  const { tree, files, thread } = project()
  files.write(LAST, '#include "other.h"\n')
  assert.equal((await tree('-c', 'a.c')).tree.files.at(-1)?.path, '/ws/other.h')
  assert.equal(thread.scanned, SCANS_BEFORE_THREAD)
})

test('a plan that waits for the thread still notes every header', async () => {
  const { tree, thread } = project()
  await tree('-c', 'small.c')
  const dependencies = new Dependencies()
  await dependencies.during(() => tree('-c', 'a.c'))
  const read = dependencies.files.filter(({ content }) => content !== undefined)
  assert.deepEqual([thread.started, dependencies.areComplete, read.length], [1, true, NAMES.length + 1])
})

for (const source of ['a.c', 'b.c']) {
  test(`the launcher checks the known headers of ${source}, and the plan notes them`, async ({ mock }) => {
    const { tree, files, world } = project()
    await tree('-c', 'a.c')
    const stat = mock.method(files, 'stat')
    let ofLauncher = 0
    const statBatch = mock.fn(async (paths: readonly string[]) => {
      const before = stat.mock.callCount()
      const rows = statRows(files, paths)
      ofLauncher += stat.mock.callCount() - before
      await new Promise(setImmediate)
      return rows
    })
    world.look = { statBatch }
    const dependencies = new Dependencies()
    await dependencies.during(() => tree('-c', source))
    const read = dependencies.files.filter(({ content }) => content !== undefined)
    assert.deepEqual([statBatch.mock.callCount(), dependencies.areComplete, read.length], [1, true, NAMES.length + 1])
    assert.ok(stat.mock.callCount() - ofLauncher < 20)
  })

  test(`a changed header of ${source} does not pass the launcher's check`, async () => {
    const { tree, files, world } = project()
    await tree('-c', 'a.c')
    world.look = { statBatch: async (paths) => statRows(files, paths) }
    files.write(LAST, '#include "other.h"\n')
    assert.equal((await tree('-c', source)).tree.files.at(-1)?.path, '/ws/other.h')
  })
}

test('a real thread scans the files that are not known yet', {
  skip: process.platform === 'win32' && 'Windows has no such thread',
}, async () => {
  const [source, known] = [import.meta.filename, join(import.meta.dirname, 'scan-of.ts')]
  const request = { paths: [source, known], cwd: '/', searchPath: SEARCH_PATH }
  const thread = startCrawlThread([known])
  const found = await thread.crawl(request).finally(thread.end)
  assert.deepEqual(
    found.map(({ digest }) => digest),
    [sha256(readFileSync(source))],
  )
})

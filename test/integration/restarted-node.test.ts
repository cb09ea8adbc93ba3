import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { sha256 } from '../../src/base/data/digest.ts'
import { systemSyncFiles } from '../../src/base/files/system-sync-files.ts'
import { silentLog } from '../../src/base/log.ts'
import { PathTable } from '../../src/inputs/path-table.ts'
import type { ToolchainId } from '../../src/toolchain/toolchain.ts'
import { toolchainProcesses } from '../../src/toolchain/toolchain-process.ts'
import { ToolchainRegistry } from '../../src/toolchain/toolchain-registry.ts'
import { readMemory, ScanCacheSaver } from '../../src/tools/cc/trees/scan-cache-saver.ts'
import { mayBeShown } from '../../src/tools/cc/trees/shown-folders.ts'
import { createTreeBuilder } from '../../src/tools/cc/trees/tree-builder.ts'
import { kindOf } from '../../src/tools/registry.ts'
import { runCommand, startCommand } from '../lab/command.ts'
import { filesSettle } from '../lab/file-time.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { jobsOfBuild, nodeListens } from '../lab/nodes.ts'
import { compileOf as compileOfLine } from '../unit/tools/cc/calls/compile-of.ts'
import { compileOf } from '../unit/tools/cc/trees/tree-rig.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

const ROOT = join(import.meta.dirname, '../..')
const SOURCE = '#include <stdio.h>\n#include <stdlib.h>\n#include "a.h"\nint main(void) { return puts(A); }\n'
const CLANG = '/usr/bin/clang-19'
const NO_CLANG = !existsSync(CLANG) && 'clang-19 is not installed'
/** What `stdio.h` and `stdlib.h` bring along, at least. */
const HEADERS_MIN = 10

/** A small project, and a folder for a node's state. */
async function projectOf(t: TestContext): Promise<{ readonly folder: string; readonly home: string }> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-restart-')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  const home = join(folder, 'home')
  mkdirSync(home)
  writeFileSync(join(folder, 'a.c'), SOURCE)
  writeFileSync(join(folder, 'a.h'), '#define A "one"\n')
  await filesSettle() // What was just written is read again in any case.
  return { folder, home }
}

/** A tree builder as a node has it, which counts what it opens and starts. */
function countingBuilder(home: string) {
  const counts = { reads: 0, processes: 0 }
  const disk = systemSyncFiles()
  const files = {
    ...disk,
    read: (path: string, maxBytes: number) => {
      counts.reads += 1
      return disk.read(path, maxBytes)
    },
  }
  const processes: typeof toolchainProcesses = {
    ask: (argv, where) => {
      counts.processes += 1
      return toolchainProcesses.ask(argv, where)
    },
  }
  const memoryFile = { file: join(home, 'files.json'), version: '0' }
  const trees = createTreeBuilder({
    table: new PathTable({ files, clock: systemClock }),
    clock: systemClock,
    processes,
    mayBeShown,
    saved: readMemory(memoryFile),
  })
  const keeper = new ScanCacheSaver({ clock: systemClock, log: silentLog, trees }, memoryFile)
  keeper.start()
  return { counts, trees, keeper }
}

/** The tree of `gcc -c a.c` by a builder that starts with what the one before left, and what it took. */
async function treeAfterRestart(folder: string, home: string) {
  const gcc = '/usr/bin/gcc'
  const registry = new ToolchainRegistry(
    { kindOf, clock: systemClock, log: silentLog },
    { cacheFile: join(home, 'tools.json') },
  )
  const toolchain = await registry.byDriver(gcc)
  await registry.flush()
  assert.ok(toolchain)
  const { counts, trees, keeper } = countingBuilder(home)
  const built = await trees.build(compileOf(['-c', 'a.c'], folder), {
    toolchain,
    compiler: gcc,
    cwd: folder,
    env: new Map(),
    outputs: ['a.o'],
  })
  await keeper.stop()
  assert.ok(built.kind === 'tree', JSON.stringify(built))
  return { tree: built.tree, ...counts }
}

test('a tree after a restart asks the compiler once, and opens only the files that were edited meanwhile', async (t) => {
  const { folder, home } = await projectOf(t)
  const first = await treeAfterRestart(folder, home)
  assert.ok(first.reads > HEADERS_MIN)
  assert.equal(first.processes, 1)
  assert.deepEqual(await treeAfterRestart(folder, home), { tree: first.tree, reads: 0, processes: 1 })
  writeFileSync(join(folder, 'a.h'), '#define A "two"\n')
  const edited = await treeAfterRestart(folder, home)
  assert.deepEqual([edited.reads, edited.processes], [1, 1])
  assert.notDeepEqual(edited.tree, first.tree)
})

/** Of all nodes: what one did, the next one still tells. */
let builds = 0

/** A node alone, over a state folder that may be another's. */
async function startNode(t: TestContext, home: string) {
  bringKnownCompilers(home)
  const node = startCommand([join(ROOT, 'bin/hg'), 'node', 'start', '--no-mdns', '--idle-exit-ms', '60000'], {
    env: { ...machineEnvironment(), HG_HOME: home, HG_PORT: '0', HG_HTTP_PORT: '0' },
    log: join(home, 'test.log'),
  })
  const stop = async () => {
    node.kill('SIGTERM')
    await node.ended
  }
  undo(t, stop)
  await nodeListens(home)
  /** Where a compile came from: `local`, when it was the cache of this node. */
  const compile = async (cwd: string) => {
    builds += 1
    const build = `restart-${builds}`
    const env = { ...machineEnvironment(), HG_HOME: home, HG_NODE_STARTED: '1', HG_BUILD: build }
    const command = [join(ROOT, 'bin/hgbuild'), 'gcc', '-c', 'a.c', '-o', 'a.o']
    const { exitCode, stderr } = await runCommand(command, { cwd, env })
    assert.equal(exitCode, 0, stderr)
    const [job] = await jobsOfBuild(home, build)
    return job && (job.cache ?? 'compiled')
  }
  return { stop, compile }
}

test('a node hits at once what the one before it knew, and not what was edited meanwhile', async (t) => {
  const { folder, home } = await projectOf(t)
  const first = await startNode(t, home)
  assert.equal(await first.compile(folder), 'compiled')
  assert.equal(await first.compile(folder), 'local')
  const object = readFileSync(join(folder, 'a.o'))
  await first.stop()
  assert.match(readFileSync(join(home, 'files.json'), 'latin1'), /"\/usr\/include\/stdio\.h"/)

  const second = await startNode(t, home)
  assert.equal(await second.compile(folder), 'local')
  assert.ok(readFileSync(join(folder, 'a.o')).equals(object))
  await second.stop()

  writeFileSync(join(folder, 'a.h'), '#define A "two"\n')
  const third = await startNode(t, home)
  assert.equal(await third.compile(folder), 'compiled')
  assert.match(readFileSync(join(folder, 'a.o'), 'latin1'), /two/)
})

test('the summary of a build during which the node restarted says that it is incomplete', async (t) => {
  const { folder, home } = await projectOf(t)
  const env = { ...machineEnvironment(), HG_HOME: home, HG_PORT: '0', HG_HTTP_PORT: '0', HG_SLOTS: '0' }
  const hg = join(ROOT, 'bin/hg')
  undo(t, () => runCommand([hg, 'node', 'stop'], { env }))
  const script = `${hg} node stop && ${hg} node start --detach`
  await runCommand([hg, 'node', 'start', '--detach'], { env })
  const { stderr } = await runCommand([join(ROOT, 'bin/hgbuild'), 'sh', '-c', script], { cwd: folder, env })
  assert.match(stderr, /the node restarted during the build/)
})

test("clang's decision for a target is confirmed after a restart, by one query", { skip: NO_CLANG }, async (t) => {
  const { folder, home } = await projectOf(t)
  const toolchain = { id: sha256(CLANG) as ToolchainId, family: 'clang' } as const
  const start = async () => {
    const { counts, trees, keeper } = countingBuilder(home)
    const context = { toolchain, compiler: CLANG, cwd: folder, env: new Map(), outputs: ['a.o'] }
    const built = await trees.build(compileOfLine('clang --target=aarch64-linux-gnu -c a.c'), context)
    await keeper.stop()
    assert.ok(built.kind === 'tree' && built.decision?.gcc)
    return { decision: JSON.stringify(built.decision), processes: counts.processes }
  }
  const first = await start()
  assert.deepEqual(await start(), { ...first, processes: 1 })
})

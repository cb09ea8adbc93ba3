import assert from 'node:assert/strict'
import { chmodSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, mock, suite, test } from 'node:test'
import type { CompilerRunner, RunRequest } from '../../../src/action/runner.ts'
import { systemClock } from '../../../src/base/clock.ts'
import { sha256 } from '../../../src/base/data/digest.ts'
import { systemSyncFiles } from '../../../src/base/files/system-sync-files.ts'
import { silentLog } from '../../../src/base/log.ts'
import { systemRandom } from '../../../src/base/random.ts'
import { PathTable } from '../../../src/inputs/path-table.ts'
import { createShippedRunner } from '../../../src/sandbox/sandbox-runner.ts'
import type { ToolchainInventory } from '../../../src/toolchain/shipping/inventory.ts'
import { programsIn } from '../../../src/toolchain/shipping/inventory.ts'
import { probeShipped } from '../../../src/toolchain/shipping/inventory-probe.ts'
import { makeInventory } from '../../../src/toolchain/shipping/make-inventory.ts'
import { ToolchainStore } from '../../../src/toolchain/shipping/toolchain-store.ts'
import { toolchainProcesses } from '../../../src/toolchain/toolchain-process.ts'
import { ToolchainRegistry } from '../../../src/toolchain/toolchain-registry.ts'
import { CC_PROBES } from '../../../src/tools/cc/toolchain/probes.ts'
import { kindOf } from '../../../src/tools/registry.ts'
import { eventually } from '../../lab/eventually.ts'
import { sandboxBench } from '../sandbox-rig.ts'

const HELPER = join(import.meta.dirname, '../../../dist/sandbox')
/** Shipped along with gcc, to look around. */
const TOOLS = ['/bin/sh', '/usr/bin/find', '/bin/chmod', '/bin/rm']
const components = { clock: systemClock, random: systemRandom, log: silentLog }
const { signal } = new AbortController()

const bench = await sandboxBench()
const skip =
  bench.runner.sandbox.kind === 'none' ? bench.runner.sandbox.why : !existsSync('/usr/bin/gcc') && 'needs gcc'
await bench.stop()

suite('the sandbox of a shipped gcc', { skip }, () => {
  let folder: string
  let store: ToolchainStore
  let inventory: ToolchainInventory
  let runner: CompilerRunner

  const start = (helper: string) => {
    const root = { ...inventory, files: inventory.files.map((file) => ({ path: file.path, from: store.pathOf(file) })) }
    const folders = { workFolder: join(folder, 'work'), contentFolder: join(folder, 'content') }
    return createShippedRunner(components, { helper, ...folders, root })
  }
  const shell = async (command: string, more: Partial<RunRequest> = {}) => {
    const request = { compiler: '/bin/sh', args: ['-c', command], cwd: '/home/peer', files: [], outputs: [], ...more }
    return Buffer.from((await runner.run({ ...request, env: ['PATH=/usr/bin:/bin'] }, signal)).stdout).toString()
  }

  before(async () => {
    folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-shipped-')))
    mkdirSync(join(folder, 'content'))
    chmodSync(join(folder, 'content'), 0o755)
    const registry = new ToolchainRegistry({ ...components, kindOf }, { cacheFile: join(folder, 'toolchains.json') })
    const gcc = await eventually('gcc is identified', 20_000, () => registry.byDriver('/usr/bin/gcc'))
    await registry.stop()
    const toolchains = { partsOf: () => [...registry.partsOf(gcc), ...TOOLS] }
    const parts = {
      processes: toolchainProcesses,
      table: new PathTable({ files: systemSyncFiles(), clock: systemClock }),
      toolchains,
      temporaryFolder: folder,
    }
    inventory = (await makeInventory({ ...parts, kindOf }, gcc)).inventory
    store = new ToolchainStore(folder)
    await store.save({ inventory, from: 'desk', fromName: 'desk', usedAt: 0 })
    for (const file of inventory.files) assert(await store.adopt(file, file.path))
    runner = await start(HELPER)
  })
  after(async () => {
    await runner?.stop()
    rmSync(folder, { recursive: true })
  })

  test('reproduces the client’s probe, and notices if it does not', async () => {
    assert.equal(await probeShipped(runner, inventory, CC_PROBES.shippingProbes, signal), undefined)
    assert.match(
      (await probeShipped(runner, { ...inventory, probe: inventory.id }, CC_PROBES.shippingProbes, signal)) ?? '',
      /another result/,
    )
  })

  test('lists includes, for which the driver looks for its linker plugin', async () => {
    const files = [{ path: 'a.c', bytes: Buffer.from('int a;\n') }]
    const request = {
      compiler: inventory.driver,
      args: ['-nostdinc', '-MM', 'a.c'],
      cwd: '/home/peer',
      env: [],
      files,
      outputs: [],
    }
    const { exitCode, stdout, stderr } = await runner.run(request, signal)
    assert.deepEqual([exitCode, `${Buffer.from(stdout)}${Buffer.from(stderr)}`], [0, 'a.o: a.c\n'])
  })

  test('marks the compilers for C++ and LTO as optional', () => {
    assert.deepEqual(programsIn(inventory), ['cc1plus', 'lto1'])
  })

  test('contains the manifest’s files and links, a few devices, and nothing else of the worker', async () => {
    const found = (await shell('find / ! -type d')).split('\n').filter((path) => /^\/(?!dev\/)/.test(path))
    assert.deepEqual(found.sort(), [...inventory.files, ...inventory.links].map(({ path }) => path).sort())
  })

  test('cannot change the toolchain, for itself or for the next compile', async () => {
    const driver = realpathSync(inventory.driver)
    const changes = [`chmod u+w ${driver}`, `echo x >>${driver}`, `rm -f ${driver}`]
    for (const change of changes) assert.equal(await shell(`(${change}) || echo refused`), 'refused\n', change)
    await shell(`rm -f ${inventory.links.map(({ path }) => path).join(' ')}`)
    assert.notEqual(await store.verify(inventory), undefined)
    assert.equal(await probeShipped(runner, inventory, CC_PROBES.shippingProbes, signal), undefined)
  })

  test('keeps a client’s headers, also beside its own files', async () => {
    writeFileSync(join(folder, 'content/blob'), 'kept\n', { mode: 0o444 })
    const paths = ['/usr/include', '/usr/lib/include'].flatMap((top) =>
      Array.from({ length: 40 }, (_, index) => `${top}/${index}.h`),
    )
    const files = paths.map((path) => ({ path, digest: sha256('kept\n'), bytes: 5, mtimeSeconds: 1 }))
    for (const copies of [paths.length, 0]) {
      const sourceOf = mock.fn(() => 'blob')
      const tree = { files, links: [], folders: [], view: 0, client: 'desk', sourceOf }
      assert.equal(await shell('read text </usr/lib/include/7.h; echo $text', { tree }), 'kept\n')
      assert.equal(sourceOf.mock.callCount(), copies)
    }
  })

  test('is never replaced by an unconfined process', async () => {
    await assert.rejects(start('/bin/false'), /it has no sandbox/)
  })
})

import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { type TestContext, test } from 'node:test'
import type { InputTree } from '../../src/action/input-tree.ts'
import { RunnerError } from '../../src/action/runner.ts'
import { systemClock } from '../../src/base/clock.ts'
import { HybridgridError } from '../../src/base/errors.ts'
import { systemSyncFiles } from '../../src/base/files/system-sync-files.ts'
import { MASKED_MAX } from '../../src/base/limits/limits.ts'
import { PathTable } from '../../src/inputs/path-table.ts'
import { OwnFiles } from '../../src/worker/own-files.ts'
import { eventually, NotYet } from '../lab/eventually.ts'
import { killSandboxes } from './sandbox-processes.ts'
import { type SandboxBench, sandboxBench } from './sandbox-rig.ts'
import { undo } from './undo.ts'

// Header directories inside library directories are masked: sandboxes get the client's files there, not the host's.

const FOLDER = '/usr/lib/hybridgrid-test/sub-1.0/include'
const NEXT_SUPERVISOR_MS = 10_000
const HEADER = `${FOLDER}/answer.h`

async function confinedBench(t: TestContext): Promise<SandboxBench | undefined> {
  const bench = await sandboxBench()
  undo(t, () => bench.stop())
  if (bench.runner.sandbox.kind === 'namespaces') return bench
  t.skip('no namespaces')
  return undefined
}

async function compiles(bench: SandboxBench, source: string, tree: Readonly<Record<string, string>>): Promise<string> {
  const { exitCode, stderr } = await bench.run({
    compiler: '/usr/bin/gcc',
    args: ['-c', '-I', FOLDER, '/home/peer/a.c', '-o', '/home/peer/a.o'],
    cwd: '/home/peer',
    env: ['PATH=/usr/bin:/bin', 'LC_ALL=C'],
    tree: bench.treeOf({ ...tree, '/home/peer/a.c': source }),
    outputs: ['/home/peer/a.o'],
  })
  return exitCode === 0 ? 'compiled' : Buffer.from(stderr).toString()
}

async function told(bench: SandboxBench, command: string): Promise<string> {
  const { stdout, stderr } = await bench.shell(command, { tree: bench.treeOf({ [HEADER]: 'int answer;\n' }) })
  return Buffer.concat([stdout, stderr]).toString()
}

test('a header directory that the host lacks comes from the client, and its parent still comes from the host', async (t) => {
  const bench = await confinedBench(t)
  if (bench === undefined) return
  assert.equal(bench.runner.shows(HEADER), true)
  assert.equal(bench.runner.mask([HEADER]), true)
  assert.equal(bench.runner.shows(HEADER), false)
  assert.equal(bench.runner.shows('/usr/lib/hybridgrid-test/sub-1.0/x.so'), true)
  assert.equal(
    await compiles(bench, '#include <answer.h>\nint a = ANSWER;\n', { [HEADER]: '#define ANSWER 42\n' }),
    'compiled',
  )
  assert.equal(
    await told(bench, `cat ${HEADER}; cd /usr/lib/hybridgrid-test; find . | sort`),
    'int answer;\n.\n./sub-1.0\n./sub-1.0/include\n./sub-1.0/include/answer.h\n',
  )
  assert.equal(existsSync('/usr/lib/hybridgrid-test'), false, 'this machine has no part in it')
})

test('the host’s files in a ceded directory are hidden', async (t) => {
  const bench = await confinedBench(t)
  if (bench === undefined) return
  const own = Buffer.from((await bench.shell('dirname $(gcc -print-file-name=include/stddef.h)')).stdout)
    .toString()
    .trim()
  assert.match(own, /^\/usr\/lib\/gcc\/.*\/include$/)
  const source = '#include <stddef.h>\n#if __has_include(<stdarg.h>) || !defined MINE\n#error\n#endif\n'
  assert.notEqual(await compiles(bench, source, {}), 'compiled')
  assert.equal(bench.runner.mask([`${own}/stddef.h`]), true)
  assert.equal(await compiles(bench, source, { [`${own}/stddef.h`]: '#define MINE\n' }), 'compiled')
})

test('several directories can be ceded, and stay so after the supervisor restarts', async (t) => {
  const bench = await confinedBench(t)
  if (bench === undefined) return
  const another = '/usr/lib/hybridgrid-test/other/include'
  assert.equal(bench.runner.mask([HEADER]), true)
  assert.equal(await told(bench, `cat ${HEADER}`), 'int answer;\n')
  assert.equal(bench.runner.mask([`${another}/b.h`, '/usr/lib/hybridgrid-test/other']), true)
  const files = { [HEADER]: 'one\n', [`${another}/b.h`]: 'two\n' }
  const both = async () => {
    const { stdout } = await bench.shell(`cat ${HEADER} ${another}/b.h`, { tree: bench.treeOf(files) })
    return Buffer.from(stdout).toString()
  }
  assert.equal(await both(), 'one\ntwo\n')
  killSandboxes()
  // Prepared sandboxes are lost with the supervisor.
  const ifStarted = () =>
    both().catch((error: unknown) => (error instanceof HybridgridError ? new NotYet(error) : Promise.reject(error)))
  assert.equal(await eventually('the next supervisor is there', NEXT_SUPERVISOR_MS, ifStarted), 'one\ntwo\n')
})

test('nothing in a ceded directory is executable, and its parent stays read-only', async (t) => {
  const bench = await confinedBench(t)
  if (bench === undefined) return
  assert.equal(bench.runner.mask([HEADER]), true)
  const script = `cp /bin/true ${FOLDER}/run && chmod 755 ${FOLDER}/run && ${FOLDER}/run`
  assert.match(await told(bench, script), /run: Permission denied/)
  assert.match(await told(bench, 'touch /usr/lib/hybridgrid-test/x.so'), /Read-only file system/)
  assert.match(await told(bench, 'touch /usr/lib/x.so'), /Read-only file system/)
})

test('only header directories inside library directories can be ceded', async (t) => {
  const bench = await confinedBench(t)
  if (bench === undefined) return
  for (const path of [
    '/usr/lib/x.so',
    '/usr/bin/include/a.h',
    '/etc/alternatives/include/a.h',
    '/lib/include/a.h',
    '/usr/lib/gcc/includes/a.h',
  ]) {
    assert.equal(bench.runner.mask([HEADER, path]), false, path)
  }
  assert.equal(bench.runner.view, 0)
  assert.equal(bench.runner.shows(HEADER), true)
})

test('the number of ceded directories is limited', async (t) => {
  const bench = await confinedBench(t)
  if (bench === undefined) return
  const folders = Array.from({ length: MASKED_MAX }, (_, index) => `/usr/lib/hybridgrid-test/${index}/include/a.h`)
  assert.equal(bench.runner.mask(folders), true)
  assert.equal(bench.runner.mask([HEADER]), false)
  assert.equal(bench.runner.shows(HEADER), true)
  const [first = '', last = ''] = [folders[0], folders.at(-1)]
  const { stdout } = await bench.shell(`cat ${first} ${last}`, {
    tree: bench.treeOf({ [first]: 'one\n', [last]: 'two\n' }),
  })
  assert.equal(Buffer.from(stdout).toString(), 'one\ntwo\n')
})

test('a tree that was checked against an older view is not run', async (t) => {
  const bench = await confinedBench(t)
  if (bench === undefined) return
  const tree = bench.treeOf({ '/home/peer/a.c': 'int a;\n' })
  assert.equal(bench.runner.mask([HEADER]), true)
  await assert.rejects(
    bench.shell('true', { tree }),
    (error) => error instanceof RunnerError && error.reason.code === 'RUNNER_VIEW_CHANGED',
  )
})

test('a directory among the libraries that a compile only searches is empty, and takes no files', async (t) => {
  const bench = await confinedBench(t)
  if (bench === undefined) return
  const own = new OwnFiles({
    table: new PathTable({ files: systemSyncFiles(), clock: systemClock }),
    clock: systemClock,
    runner: bench.runner,
  })
  const folder = '/usr/lib/hybridgrid-test/mkspecs/linux-g++'
  const nothing = { files: [], links: [], folders: [] }
  const place = (tree: Partial<InputTree>) => own.partToPlace({ ...nothing, absent: [], ...tree }, '/usr/bin/gcc')
  assert.deepEqual(place({ folders: [dirname(folder), folder] }), nothing)
  assert.equal(Buffer.from((await bench.shell(`find ${folder}`)).stdout).toString(), `${folder}\n`)
  await assert.rejects(bench.shell('true', { tree: bench.treeOf({ [`${folder}/a.so`]: '' }) }), /protected path/)
  assert.equal(place({ folders: [`${folder}/include`] }), undefined)
  assert.equal(place({ absent: [folder] }), undefined)
})

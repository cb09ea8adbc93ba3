import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { RunnerError, type RunRequest, type RunTree } from '../../src/action/runner.ts'
import { ifThere } from '../../src/base/files/if-there.ts'
import { POOLS_MAX } from '../../src/base/limits/limits.ts'
import type { RunLimits } from '../../src/sandbox/run-limits.ts'
import { eventually } from '../lab/eventually.ts'
import { SimRandom } from '../sim/random.ts'
import { descendants } from './sandbox-processes.ts'
import { sandboxBench } from './sandbox-rig.ts'
import { undo } from './undo.ts'

// A worker keeps each client's headers between compiles. Every compile must still see its own tree and nothing else.

type Texts = Readonly<Record<string, string>>

const INCLUDE = '/srv/project/include'
const WAIT_MS = 10_000
const SEED = 1
/** A file in a pool takes whole pages. */
const PAGE_BYTES = process.platform === 'linux' ? Number(execFileSync('getconf', ['PAGESIZE'])) : 4096

function headers(folder = INCLUDE, text = (index: number) => `int h${index};`): Texts {
  return Object.fromEntries(
    Array.from({ length: 70 }, (_, index) => [`${folder}/${index % 3}/${index}.h`, text(index)]),
  )
}

/** Runs a test with a runner that records which files it takes from the store. */
function pooled(
  name: string,
  body: (bench: PoolBench, t: TestContext) => Promise<void>,
  limits: Partial<RunLimits> = {},
) {
  test(name, async (t) => {
    const bench = await poolBench(limits)
    undo(t, () => bench.stop())
    if (bench.runner.sandbox.kind !== 'namespaces') return t.skip('no namespaces')
    await body(bench, t)
  })
}

type PoolBench = Awaited<ReturnType<typeof poolBench>>

async function poolBench(limits: Partial<RunLimits>) {
  const bench = await sandboxBench({ limits })
  const copied: string[] = []
  const of = (client: string, texts: Texts, rest: Partial<RunTree> = {}): RunTree => {
    const tree = bench.treeOf(texts)
    const sourceOf: RunTree['sourceOf'] = (file) => {
      copied.push(file.path)
      return tree.sourceOf(file)
    }
    return { ...tree, client, sourceOf, ...rest }
  }
  const printed = async (command: string, tree: RunTree, request: Partial<RunRequest> = {}) => {
    const { stdout, stderr } = await bench.shell(command, { tree, ...request })
    return Buffer.concat([stdout, stderr]).toString()
  }
  /** Every path below /srv, and every file's mtime and content. */
  const seen = async (tree: RunTree) => {
    const list = "find /srv -type f -printf '%p %Ts\\n' -o -print; grep -r '' /srv"
    return (await printed(list, tree)).trim().split('\n').sort()
  }
  return { ...bench, of, printed, seen, copied: () => copied.splice(0) }
}

function expected(texts: Texts, { files, folders }: RunTree): readonly string[] {
  const all = new Set(files.flatMap(({ path, mtimeSeconds }) => [`${path} ${mtimeSeconds}`, `${path}:${texts[path]}`]))
  for (const start of [...folders, ...files.map(({ path }) => dirname(path))])
    for (let folder = start; folder !== '/'; folder = dirname(folder)) all.add(folder)
  return [...all].sort()
}

/** The pools that any sandbox process has mounted, and the number of mount namespaces that they hold open. */
function held(): { readonly pools: ReadonlySet<string>; readonly namespaces: number } {
  const pids = descendants().flatMap(({ pid, command }) => (command === 'sandbox' ? [pid] : []))
  const mounts = pids.map((pid) => ifThere(() => readFileSync(`/proc/${pid}/mountinfo`, 'utf8')) ?? '')
  const open = pids.flatMap((pid) =>
    (ifThere(() => readdirSync(`/proc/${pid}/fd`)) ?? []).map((fd) =>
      ifThere(() => readlinkSync(`/proc/${pid}/fd/${fd}`)),
    ),
  )
  const namespaces = open.filter((target) => target?.startsWith('mnt:')).length
  return { pools: new Set(mounts.join().match(/ \/pool-\d+ /g)), namespaces }
}

pooled('only new and changed headers are copied for a client’s later compiles', async ({ of, printed, copied }) => {
  const first = { ...headers(), ...headers('/usr/include') }
  assert.equal(await printed('cat /usr/include/1/1.h', of('ada', first)), 'int h1;')
  assert.equal(copied().length, 140)
  await printed('true', of('ada', headers()))
  assert.deepEqual(copied(), [])
  const changes = { [`${INCLUDE}/0/0.h`]: 'changed', [`${INCLUDE}/new.h`]: 'new' }
  const command = `cat ${Object.keys(changes).join(' ')} /usr/include/1/1.h`
  assert.equal(await printed(command, of('ada', { ...first, ...changes })), 'changednewint h1;')
  assert.deepEqual(copied(), Object.keys(changes))
})

pooled('compiles see exactly their own trees, one after another and side by side', async ({ of, seen, copied }) => {
  const random = new SimRandom(SEED)
  const draw = (count: number) => Math.floor(random.float() * count)
  const drawTree = () => {
    const texts: Record<string, string> = { ...headers() }
    for (const name of ['a', 'b', 'b-c', 'd/e', 'd/f/g']) {
      const kind = draw(3) // The same path is missing, a file or a directory.
      if (kind > 0) texts[`${INCLUDE}/${name}${kind === 1 ? '' : `/${draw(2)}.h`}`] = `version ${draw(2)}`
    }
    const tree = of('ada', texts, { folders: [`${INCLUDE}/empty-${draw(3)}/below`] })
    const files = tree.files.map((file, index) => (index < 70 ? file : { ...file, mtimeSeconds: 1000 + draw(2) }))
    return { texts, tree: { ...tree, files } }
  }
  for (let round = 0; round < 12; round += 1) {
    const check = async ({ texts, tree } = drawTree()) =>
      assert.deepEqual(await seen(tree), expected(texts, tree), `seed ${SEED}, round ${round}`)
    await Promise.all(Array.from({ length: 1 + draw(3) }, () => check()))
    if (round > 0) assert(!copied().some((path) => path in headers()), `seed ${SEED}: the pool is still in use`)
    copied()
  }
})

pooled('the compiler finds no header of an earlier compile, and tells equal headers apart', async ({ of, printed }) => {
  const twins = headers(INCLUDE, () => 'twin')
  const compile = `echo '#if __has_include("old.h")\nfound\n#else\nmissing\n#endif' | gcc -E -P -nostdinc -I ${INCLUDE} -`
  assert.equal(await printed(compile, of('ada', { ...twins, [`${INCLUDE}/old.h`]: '' })), 'found\n')
  assert.equal(await printed(compile, of('ada', twins)), 'missing\n')
  assert.equal(await printed(`stat -c %d:%i ${INCLUDE}/*/* | sort -u | wc -l`, of('ada', twins)), '70\n')
})

pooled('C++ compiles to the same objects as locally', async ({ of, folder, treeFor, run, copied }, t) => {
  if (!existsSync('/usr/bin/g++')) return t.skip('needs g++')
  const args = ['-g', '-c', 'a.cpp', '-o', 'a.o']
  const env = { PATH: '/usr/bin:/bin', PWD: folder }
  for (const [index, source] of ['#include <string>\nstd::string a;\n', '#include <string>\nint b;\n'].entries()) {
    writeFileSync(join(folder, 'a.cpp'), source)
    const { files, links, folders } = await treeFor('g++', args, folder)
    const tree = of('ada', {}, { files, links, folders })
    const variables = Object.entries(env).map((entry) => entry.join('='))
    const { outputs } = await run({
      compiler: '/usr/bin/g++',
      args,
      cwd: folder,
      env: variables,
      outputs: ['a.o'],
      tree,
    })
    execFileSync('/usr/bin/g++', args, { cwd: folder, env })
    assert(readFileSync(join(folder, 'a.o')).equals(outputs[0]?.bytes ?? new Uint8Array()))
    assert.equal(copied().length, index === 0 ? files.length : 1)
  }
})

pooled('a compile cannot change what the next one sees', async ({ of, printed, seen, copied }) => {
  const [texts, file] = [headers(), `${INCLUDE}/0/0.h`]
  const tree = of('ada', texts)
  const changes = [`echo x >> ${file}`, `chmod 0 ${file}`, `touch ${file}`, `rm -f ${file}`, `mv ${file} ${file}2`]
  for (const change of [...changes, `mkdir ${INCLUDE}/new`, `ln ${file} link && echo x >> link`, 'mv /srv /other'])
    assert.match(await printed(`(${change}) 2>/dev/null || echo refused`, tree), /^refused/, change)
  copied()
  assert.deepEqual(await seen(tree), expected(texts, tree))
  assert.deepEqual(copied(), [])
})

pooled('clients share no files, and those beyond the last pool get copies', async ({ of, printed, seen, copied }) => {
  for (const round of [0, 1]) {
    for (let client = 0; client <= POOLS_MAX; client += 1) {
      const texts = { ...headers(), [`${INCLUDE}/0/0.h`]: `of ${client}`, [`${INCLUDE}/only-${client}.h`]: 'secret' }
      const tree = of(`client ${client}`, texts)
      assert.deepEqual(await seen(tree), expected(texts, tree))
      assert.equal(copied().length, round === 0 || client === POOLS_MAX ? 71 : 0)
    }
  }
  assert.equal(held().pools.size, POOLS_MAX)
  assert.doesNotMatch(await printed('ls -a / /srv/..', of('client 0', headers())), /pool|host/)
})

pooled('outputs, sources and symlinks may lie among the headers', async ({ of, shell, copied }) => {
  const texts = { ...headers(), ...headers('/srv/project/lib'), '/srv/project/config.h': 'config' }
  const tree = of('ada', texts, { links: [{ path: '/srv/project/lib/1/short', target: '../../include/2' }] })
  const files = [{ path: 'lib/2/a.c', bytes: Buffer.from('source') }]
  const request = { tree, files, cwd: '/srv/project', outputs: ['lib/0/a.o'] }
  for (const copies of [141, 71]) {
    const { outputs } = await shell('cat config.h lib/1/short/2.h lib/2/a.c lib/0/0.h > lib/0/a.o', request)
    assert.equal(Buffer.from(outputs[0]?.bytes ?? []).toString(), 'configint h2;sourceint h0;')
    assert.equal(copied().length, copies)
  }
})

pooled('headers beside and among the host’s directories are kept, and hide none of them', async (bench, t) => {
  const masked = '/usr/lib/hybridgrid-test/include'
  if (!bench.runner.mask([masked])) return t.skip('no overlay mounts')
  const folders = ['/usr/share/a', '/usr/local/include', '/tmp/a', '/dev/shm/a', `${masked}/a`]
  const tree = bench.of('ada', Object.assign({}, ...folders.map((folder) => headers(folder))))
  const command = `cat ${folders.map((folder) => `${folder}/1/1.h`).join(' ')} /dev/null > /tmp/all; cat /tmp/all`
  for (const copies of [70 * folders.length, 0]) {
    assert.equal(await bench.printed(command, tree), 'int h1;'.repeat(folders.length))
    assert.equal(bench.copied().length, copies)
  }
})

pooled('a large tree is checked like a small one', async ({ of, shell, seen }) => {
  const fails = (code: string, tree: RunTree) =>
    assert.rejects(shell('true', { tree }), (error) => error instanceof RunnerError && error.reason.code === code)
  for (const folder of ['/usr/lib/more', '/etc/more', `${INCLUDE}/../more`, 'relative'])
    await fails('RUNNER_PATH_REFUSED', of('ada', headers(folder)))
  await fails('RUNNER_PATH_REFUSED', of('ada', { ...headers(), [`${INCLUDE}/..`]: '' }))
  await fails('RUNNER_PATH_REFUSED', of('ada', headers(), { links: [{ path: INCLUDE, target: '/usr' }] }))
  await fails('RUNNER_PATH_REFUSED', of('ada', headers(), { sourceOf: () => '../work' }))
  await fails('RUNNER_NOT_STARTED', of('ada', headers(), { sourceOf: () => 'missing' }))
  await fails('RUNNER_NOT_STARTED', of('ada', { ...headers(), [`${INCLUDE}/0`]: 'also a directory' }))
  const tree = of('ada', headers())
  await fails('RUNNER_NOT_STARTED', { ...tree, files: [...tree.files, ...tree.files] })
  assert.deepEqual(await seen(tree), expected(headers(), tree))
})

pooled(
  'a full pool is replaced, and no compile fails for it',
  async ({ of, seen, copied }) => {
    for (let version = 0; version < 8; version += 1) {
      const texts = headers(INCLUDE, () => `version ${version}`)
      const tree = of('ada', texts)
      assert.deepEqual(await seen(tree), expected(texts, tree))
    }
    assert(copied().length > 8 * 70, 'a pool was full')
    await seen(of('ada', headers()))
    await seen(of('ada', headers()))
    copied()
    await seen(of('ada', headers()))
    assert.deepEqual(copied(), [])
    assert.equal(held().pools.size, 1)
  },
  { poolBytes: 200 * PAGE_BYTES },
)

pooled(
  'a pool outlasts its compiles, and is freed when it is idle',
  async ({ of, printed, copied }) => {
    const tree = of('ada', headers())
    const all = await Promise.all(Array.from({ length: 6 }, () => printed(`sleep 0.1; cat ${INCLUDE}/1/1.h`, tree)))
    assert.deepEqual(new Set(all), new Set(['int h1;']))
    // The two spare sandboxes keep their namespaces.
    await eventually('the pool is freed', WAIT_MS, () => held().pools.size === 0 && held().namespaces <= 2)
    copied()
    assert.equal(await printed(`cat ${INCLUDE}/1/1.h`, tree), 'int h1;')
    assert.equal(copied().length, 70)
  },
  { poolIdleMs: 10 },
)

pooled('a new supervisor begins with new pools', async ({ of, seen, copied, runner }) => {
  const tree = of('ada', headers())
  for (let round = 0; round < 2; round += 1) {
    assert.deepEqual(await seen(tree), expected(headers(), tree))
    assert.equal(copied().length, 70)
    await runner.renew()
  }
})

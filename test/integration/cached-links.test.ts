import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { sha256 } from '../../src/base/data/digest.ts'
import { systemSyncFiles } from '../../src/base/files/system-sync-files.ts'
import { PathTable } from '../../src/inputs/path-table.ts'
import { disk } from '../../src/inputs/reads.ts'
import type { ToolchainId } from '../../src/toolchain/toolchain.ts'
import { toolchainProcesses } from '../../src/toolchain/toolchain-process.ts'
import { LinkInputs } from '../../src/tools/cc/links/link-inputs.ts'
import { parseLink } from '../../src/tools/cc/links/link-invocation.ts'
import { flushCalls } from '../lab/nodes.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from './oracle/oracle-mesh.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const HG = join(import.meta.dirname, '../../bin/hg')

const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-links-')))
after(() => rmSync(root, { recursive: true, force: true }))

/** Writes files into a new directory, and runs a shell script there. */
function project(files: Readonly<Record<string, string>>, script: string): string {
  const folder = mkdtempSync(join(root, 'p'))
  mkdirSync(join(folder, 'tmp'))
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  shell(folder, script)
  return folder
}

function shell(cwd: string, script: string): void {
  const { status, stderr } = spawnSync('sh', ['-ec', script], { cwd, env: machineEnvironment() })
  assert.equal(status, 0, `${script}\n${stderr}`)
}

function skipWithout(...programs: readonly string[]): { readonly skip: string | false } {
  const missing = programs.find((name) => spawnSync(name, ['--version']).error !== undefined)
  return { skip: missing !== undefined && `${missing} is not installed` }
}

const MAIN = 'int n(void); int main(void) { return n(); }\n'
const returning = (name: string, value: string | number) => `int ${name}(void) { return ${value}; }\n`

describe('the inputs of a link', () => {
  const inputs = new LinkInputs({
    clock: systemClock,
    table: new PathTable({ files: systemSyncFiles(), clock: systemClock }),
    processes: toolchainProcesses,
  })
  const snapshotOf = async (cwd: string, [tool = '', ...args]: readonly string[]) => {
    const env = new Map([['PATH', machineEnvironment()['PATH'] ?? '']])
    const link = parseLink({ family: tool.startsWith('clang') ? 'clang' : 'gcc', tool, args, cwd, env }, disk)
    assert.ok(link?.isUnderstood)
    const toolchain = sha256(tool) as ToolchainId
    const snapshot = await inputs.ofLink({ toolchain, compiler: tool, invocation: { args: link.args }, cwd, env })
    assert.ok(snapshot !== undefined, 'all inputs are known')
    return { ...snapshot, link }
  }

  let folder = ''
  before(() => {
    folder = project(
      {
        'main.c': 'int n(void), s(void), t(void); int main(void) { return n() + s() + t(); }\n',
        'n.c': returning('n', 1),
        't.c': returning('t', 2),
        's.c': `int deep(void);\n${returning('s', 'deep()')}`,
        'deep.c': returning('deep', 3),
        'extra.c': returning('extra', 4),
        'v.map': '{ global: main; local: *; };\n',
        'x.ld': 'INCLUDE more.ld\nSECTIONS { .own : { *(.own) } } INSERT AFTER .text;\n',
        'more.ld': 'INPUT(extra.o)\n',
        driver: '-Lfirst -Llib -ln -ls -Wl,@linker\n',
        linker: 'lib/libt.a --version-script=v.map -rpath $ORIGIN/lib\n',
      },
      `mkdir first lib lib/deep; gcc -fPIC -c main.c n.c t.c s.c deep.c extra.c; gcc -flto -c main.c -o lto.o
      ar rc lib/libn.a n.o; ar rcT lib/libt.a t.o; gcc -shared deep.o -o lib/deep/libdeep.so
      gcc -shared s.o -Llib/deep -ldeep '-Wl,-rpath,$ORIGIN/deep' -o lib/libs.so`,
    )
  })

  /** Settings of the system, those of the library that mold hashes with, and the version of CUDA that clang notes. */
  const HARMLESS =
    /^\/(?:proc|sys|dev)\/|^\/etc\/(?:ld\.so\.|\w+[-_](?:release|version))|\/(?:locale|gconv|terminfo)\/|os-release$|\/openssl[\w-]*\.cnf$|\/cuda\.h$/
  const loadedBy = (program: string) =>
    [...spawnSync('ldd', [program], { encoding: 'utf8' }).stdout.matchAll(/\/\S+/g)].map(([path]) => path)

  for (const [line, needs] of [
    ['gcc main.o -Wl,-T,x.ld -Wl,--dependency-file=app.d -Wl,-Map,app.map', 'gcc'],
    ['g++ -O2 -g -flto=auto -rdynamic lto.o -lm -ldl -pthread -lrt', 'g++'],
    ['gcc -shared -fuse-ld=gold main.o', 'ld.gold'],
    ['gcc -fuse-ld=mold main.o', 'mold'],
    ['clang -flto main.o', 'clang'],
    ['clang-19 -flto=thin -fuse-ld=lld main.o -Wl,--dependency-file=app.d', 'ld.lld-19'],
  ] as const) {
    test(`are all that strace sees: ${line}`, skipWithout('strace', needs), async () => {
      const argv = [...line.split(' '), '@driver', '-o', 'app']
      const { files, programs, outputs, link, isComplete } = await snapshotOf(folder, argv)
      assert.ok(await isComplete())
      const trace = join(folder, 'tmp/trace')
      const env = { ...machineEnvironment(), TMPDIR: join(folder, 'tmp') }
      const options = ['-f', '-z', '-qq', '-e', 'trace=open,openat,execve', '-o', trace]
      const traced = spawnSync('strace', [...options, ...argv], { cwd: folder, env, encoding: 'utf8' })
      assert.equal(traced.status, 0, traced.stderr)

      const calls = [...readFileSync(trace, 'utf8').matchAll(/ (\w+)\((?:AT_FDCWD, )?"([^"]+)"/g)]
      const started = calls.flatMap(([, call, path = '']) => (call === 'execve' ? [path] : []))
      const general = [...new Set(started)].filter((path) => !/\/(?:ld|mold|lto|collect2)[^/]*$/.test(path))
      const compiler = started.filter((path) => path.endsWith('/lto1')).slice(0, 1)
      const known = [
        ...files.map(({ path }) => path),
        ...JSON.parse(programs).map(([path]: readonly string[]) => path),
        ...link.responseFiles,
        ...outputs,
        ...general,
        ...[...general, ...compiler].flatMap(loadedBy),
      ].map((path) => realpathSync(resolve(folder, path)))
      const unknown = calls
        .map(([, , path = '']) => resolve(folder, path))
        .filter((path) => !HARMLESS.test(path) && !path.startsWith(env.TMPDIR))
        .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile() && !known.includes(realpathSync(path)))
      assert.deepEqual([...new Set(unknown)], [])
      assert.ok(
        calls.some(([, , path]) => path?.endsWith('/t.o')),
        'the trace shows the thin archive’s member',
      )
    })
  }

  test(
    'are known for arm64, whose driver spells options differently',
    skipWithout('aarch64-linux-gnu-gcc'),
    async () => {
      const cwd = project({ 'n.c': returning('main', 0) }, 'aarch64-linux-gnu-gcc -flto -c n.c')
      const { files } = await snapshotOf(cwd, ['aarch64-linux-gnu-gcc', '-flto', 'n.o', '-lm'])
      assert.ok(files.some(({ path }) => /aarch64-linux-gnu.*\/libm\.so/.test(path)))
    },
  )

  for (const [what, compilers, source] of [
    ['a top-level .incbin', ['gcc', 'clang', 'clang-19'], '__asm__(".data\\n.incbin \\"blob\\"\\n.text");'],
    ['an .include in a function', ['gcc', 'clang', 'clang-19'], 'void f(void) { __asm__(".INCLUDE \\"blob\\""); }'],
    ['a library in a pragma', ['clang-19', 'clang-19 -fno-lto'], '#pragma comment(lib, "m")'],
  ] as const) {
    for (const compiler of compilers) {
      const [tool = ''] = compiler.split(' ')
      test(`are incomplete with ${what}, even in an archive: ${compiler}`, skipWithout(tool), async () => {
        const cwd = project(
          { 'x.c': `${source}\n`, 'y.c': returning('y', 1), blob: '\n' },
          `${tool} -flto ${compiler.slice(tool.length)} -c x.c y.c; ar rcS libx.a y.o x.o`,
        )
        const isComplete = async (input: string) => (await snapshotOf(cwd, [tool, '-flto', input])).isComplete()
        assert.deepEqual(
          [await isComplete('y.o'), await isComplete('x.o'), await isComplete('libx.a')],
          [true, false, false],
        )
      })
    }
  }
})

describe('a link through the node', skipWithout('gcc'), () => {
  let mesh: OracleMesh
  let builds = 0
  before(async () => {
    mesh = await startOracleMesh('alone')
  })
  after(() => mesh?.stop())

  /** Runs a shell command. Returns what it printed, and the files `app*` that it left. */
  function run(cwd: string, command: string, env: Readonly<Record<string, string>> = {}) {
    const { status, stdout, stderr } = spawnSync('sh', ['-c', command], {
      cwd,
      env: { ...machineEnvironment(), ...env },
      encoding: 'utf8',
    })
    const left = spawnSync('sh', ['-c', 'stat -c "%n %a" app*; sha256sum app*; rm -f app*'], { cwd, encoding: 'utf8' })
    return { status, stdout, stderr, files: left.stdout }
  }

  /** Links with and without hgbuild, and compares. In `frame`, `%` stands for the command. Returns `hit`, or why not. */
  async function link(cwd: string, command: string, frame = '%'): Promise<string | null> {
    const build = `link-${++builds}`
    const plain = run(cwd, frame.replace('%', command))
    const through = run(cwd, frame.replace('%', `${HGBUILD} --quiet ${command}`), { ...mesh.env, HG_BUILD: build })
    assert.deepEqual(through, plain)
    const job = (await mesh.jobsOf(build)).find((each) => each.link) ?? assert.fail('the link has no job')
    return job.cache === null ? job.miss : 'hit'
  }

  const AT_TERMINAL = 'TERM=xterm COLUMNS=200 script -qec "%" /dev/null'
  const LTO = 'gcc -O2 -g -flto=auto'
  const program = () =>
    project(
      { 'main.c': MAIN, 'n.c': returning('n', 1), 'm.c': returning('n', 2) },
      `mkdir first lib; ${LTO} -c main.c; gcc -c n.c m.c; ar rcU lib/libn.a n.o`,
    )

  test('is a hit until an input changes, whatever the times in an archive and the umask', async () => {
    const cwd = program()
    const command = `${LTO} main.o -Lfirst -Llib -ln -o app`
    assert.equal(await link(cwd, command), 'first-time')
    shell(cwd, 'touch -d 2001-01-01 n.o; rm lib/libn.a; ar rcU lib/libn.a n.o')
    assert.equal(await link(cwd, command, 'umask 027; %'), 'hit')
    shell(cwd, 'ar rcT first/libn.a m.o')
    assert.match((await link(cwd, command)) ?? '', /^input-changed: .*first\/libn\.a/)
    shell(cwd, 'cp n.o m.o')
    assert.match((await link(cwd, command)) ?? '', /^input-changed: .*m\.o$/)
    assert.equal(await link(cwd, command, ': > app; chmod 600 app; %'), null, 'an empty output keeps its permissions')
  })

  test('is stored although its inputs are removed at once, and replaces a running program', async () => {
    const cwd = program()
    const command = `${LTO} copy.o n.o -o app`
    assert.equal(await link(cwd, command, 'cp main.o copy.o; %; rm copy.o'), 'first-time')
    const running =
      'cp main.o copy.o; cp /bin/cat app; mkfifo pipe; ./app pipe & exec 3> pipe; rm pipe; %; exec 3>&-; wait'
    assert.equal(await link(cwd, command, running), 'hit')
  })

  test('counts in the summary, `hg stats` and `hg why`', skipWithout('make'), async () => {
    const cwd = program()
    const command = `${LTO} main.o n.o -o app`
    const hg = (args: string) => run(cwd, `${HG} ${args}`, mesh.env).stdout
    await link(cwd, command)
    assert.match(hg('why app'), /^app was linked on this machine/)
    const before = JSON.parse(hg('stats --json'))
    writeFileSync(join(cwd, 'Makefile'), `all:\n\t${command}\n\tgcc -shared n.o -o quick.so\n`)
    assert.match(run(cwd, `${HGBUILD} make`, mesh.env).stderr, /no compiles · 1 of 2 links cached · /)
    assert.match(hg('why app'), /^app was not linked: /)
    for (const period of ['', '--all']) {
      const { links, linksCached } = JSON.parse(hg(`stats --json ${period}`))
      assert.deepEqual([links - before.links, linksCached - before.linksCached], [2, 1])
    }
  })

  test('restores its dependency file', skipWithout('clang-19', 'ld.lld-19'), async () => {
    const cwd = project({ 'main.c': MAIN, 'n.c': returning('n', 1) }, 'clang-19 -flto -c main.c n.c')
    const command = 'clang-19 -flto -fuse-ld=lld main.o n.o -Wl,--dependency-file=app.d -o app'
    assert.deepEqual([await link(cwd, command), await link(cwd, command)], ['first-time', 'hit'])
  })

  for (const [command, needs] of [
    ['gcc -flto=auto main.o -o app', 'gcc'],
    ['gcc -flto=auto -fuse-ld=mold main.o -o app', 'mold'],
    ['clang-19 -flto -fuse-ld=lld main.o -o app', 'ld.lld-19'],
  ] as const) {
    test(`reports an error in the linker’s own colours: ${command}`, skipWithout(needs), async () => {
      const cwd = project({ 'main.c': MAIN }, 'gcc -c main.c')
      assert.equal(await link(cwd, command, AT_TERMINAL), 'first-time')
    })
  }

  test('repeats a warning, at a terminal too, until the source that it quotes changes', async () => {
    const cwd = project(
      {
        'main.c': 'char buf[4]; void put(char *, int); int main(void) { put(buf, 9); return buf[1]; }\n',
        'put.c': 'void put(char *p, int n) { __builtin_memset(p, 1, n); }\n',
      },
      `${LTO} -c main.c put.c`,
    )
    const command = `${LTO} main.o put.o -o app`
    assert.match(run(cwd, command).stderr, /__builtin_memset\(p, 1, n\)/)
    assert.deepEqual([await link(cwd, command), await link(cwd, command)], ['first-time', 'hit'])
    shell(cwd, 'sed -i s/1/2/ put.c')
    assert.notEqual(await link(cwd, command), 'hit')
    await link(cwd, command, AT_TERMINAL)
    assert.equal(await link(cwd, command, AT_TERMINAL), 'hit')
  })

  test('follows its specs files, and a script that is found on the library path', async () => {
    const cwd = program()
    const script = (value: number) => `SECTIONS { .own : { LONG(${value}) } } INSERT AFTER .text;\n`
    writeFileSync(join(cwd, 'lib/own.ld'), script(1))
    writeFileSync(join(cwd, 'own.specs'), '%include <more.specs>\n')
    writeFileSync(join(cwd, 'more.specs'), '*link:\n+ --defsym=mark=1\n\n')
    const command = `${LTO} -specs=own.specs main.o n.o -Lfirst -Llib -Wl,-T,own.ld -o app`
    assert.deepEqual([await link(cwd, command), await link(cwd, command)], ['first-time', 'hit'])
    shell(cwd, 'sed -i s/mark=1/mark=2/ more.specs')
    assert.match((await link(cwd, command)) ?? '', /^input-changed: .*more\.specs/)
    writeFileSync(join(cwd, 'first/own.ld'), script(2))
    assert.match((await link(cwd, command)) ?? '', /^input-changed: .*first\/own\.ld/)
  })

  test('repeats gcc’s warning about a jobserver whose descriptors are closed', async () => {
    const cwd = project({ 'main.c': MAIN, 'n.c': returning('n', 1) }, 'gcc -flto -c main.c n.c')
    const command = 'gcc -flto -flto-partition=1to1 main.o n.o -o app'
    const closed = 'MAKEFLAGS="-j2 --jobserver-auth=7,8" %'
    const open = `mkfifo tokens; exec 7<>tokens 8>tokens; rm tokens; printf + >&8; ${closed}`
    assert.deepEqual([await link(cwd, command, open), await link(cwd, command, open)], ['first-time', 'hit'])
    assert.notEqual(await link(cwd, command, closed), 'hit')
  })

  test('is not taken from the cache under `mold -run`, but its compiles are', skipWithout('mold'), async () => {
    const cwd = program()
    const command = `${LTO} main.o n.o -o app`
    await link(cwd, command)
    assert.equal(await link(cwd, command, 'mold -run %'), null)
    const compile = () => run(cwd, `mold -run ${HGBUILD} -v gcc -c n.c`, mesh.env).stderr
    compile()
    await flushCalls(mesh)
    assert.match(compile(), /^\[cache/)
  })

  test('is not cached if it fails or writes further files', async () => {
    const cwd = program()
    for (const command of [`${LTO} main.o n.o m.o -o app`, `${LTO} -fstack-usage main.o n.o -o app`]) {
      await link(cwd, command)
      assert.notEqual(await link(cwd, command), 'hit', command)
    }
  })
})

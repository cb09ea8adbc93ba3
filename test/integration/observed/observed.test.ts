import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { MARKER_NAME } from '../../../src/execution/privacy/marker.ts'
import { isStats } from '../../../src/status/job-listing.ts'
import { mustRun } from '../../lab/command.ts'
import { askNode, flushNodes } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { type OracleMesh, startOracleMesh } from '../oracle/oracle-mesh.ts'
import { ComparedProject, HGBUILD } from './compared-project.ts'

const skip =
  (process.platform !== 'linux' && 'only Linux has the observer') || programsMissing('gcc', 'clang', 'strace')
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-observed-')))
after(() => rmSync(root, { recursive: true, force: true }))

const SOURCE = '#include <stdio.h>\n#include "sub/value.h"\nint value = VALUE;\n'
const FILES = { 'a.c': SOURCE, 'b.c': SOURCE, 'first/sub/other.h': '', 'second/sub/value.h': '#define VALUE 1\n' }
/** The allowlist lacks this spelling of `-fsigned-char`. */
const UNLISTED = '--signed-char -Ifirst -Isecond'

suite('without a worker, a compile with an unlisted option', { skip }, () => {
  let mesh: OracleMesh
  before(async () => {
    mesh = await startOracleMesh('alone')
  })
  after(() => mesh.stop())
  const project = (files = {}) => new ComparedProject(root, mesh, { ...FILES, ...files })

  for (const cc of ['gcc', 'clang']) {
    test(`stays local, and is cached by what ${cc} read and looked for`, async () => {
      const [at, command] = [project(), `${cc} ${UNLISTED} -g -MD -c a.c`]
      await at.expect(command, 'local cache')
      await at.expect(command, 'cache', {
        env: { PATH: `/nowhere:${process.env['PATH']}`, MAKEFLAGS: '-j3', OTHER: '1' },
      })
      at.write('second/sub/value.h', '#define VALUE 2\n#warning two\n')
      await at.expect(command, 'local cache')
      await at.expect(command, 'local cache', { stderr: 'terminal', env: { TERM: 'xterm' } })
      at.write('first/sub/value.h', '#define VALUE 3\n')
      await at.expect(command, 'local cache')
      await project().expect(command, 'local')
      at.write('a.c', 'int broken(')
      await at.expect(command, 'failed failed')
    })

    test(`is not cached if ${cc} expands the date, unless that is fixed`, async () => {
      const at = project({ 'a.c': '#define JOIN(a, b) a##b\nint size = sizeof JOIN(_, _DATE__);\n' })
      await at.expect(`${cc} ${UNLISTED} -c a.c`, 'tells-time')
      if (cc !== 'gcc') return // clang 14 ignores the variable.
      for (const SOURCE_DATE_EPOCH of ['1', '1000000'])
        await at.expect(`gcc ${UNLISTED} -c a.c`, 'local cache', { env: { SOURCE_DATE_EPOCH } })
    })
  }

  test('hits after a fresh checkout, also through `..` and with a symlink to the output directory', async () => {
    const [at, command] = [project(), `gcc ${UNLISTED} -c first/../a.c -o out/a.o`]
    await at.shell('mkdir real; ln -s real out')
    await at.expect(command, 'local')
    await at.shell('touch -d 2001-01-01 a.c second/sub/value.h')
    await at.expect(command, 'cache')
  })

  test('depends on a file that only the option names', async () => {
    const at = project({ 'a.c': '__asm__(".include \\"data.s\\"");\n' })
    for (const byte of [1, 2]) {
      at.write('asm/data.s', `.byte ${byte}\n`)
      await at.expect('gcc -Wa,-Iasm -c a.c', 'local cache')
    }
  })

  test('depends on the times that a precompiled header checks', async () => {
    const at = project({ 'all.h': 'int all;\n' })
    await at.shell('clang -x c-header all.h -o all.bin')
    await at.expect(`clang ${UNLISTED} -Wp,-include-pch,all.bin -c a.c`, 'local cache')
    await at.shell('touch -d 2001-01-01 all.h')
    await at.expect(`clang ${UNLISTED} -Wp,-include-pch,all.bin -c a.c`, 'failed')
  })

  test('is not cached if it writes another file, or reports times', async () => {
    const at = project()
    await at.expect('gcc -Isecond -fdump-tree-original -c a.c', 'side-effect side-effect')
    await at.expect('clang -Isecond -MJ a.json -c a.c', 'side-effect side-effect')
    assert.equal((await at.ours('gcc -Isecond -ftime-report -c a.c'.split(' '))).place, 'untouched')
    assert.equal((await at.ours('clang -Isecond -Wp,-mllvm,--time-passes -c a.c'.split(' '))).place, 'untouched')
  })

  test('has the driver tell a value from a source', () => project().expect('gcc -Isecond -J b.c -c a.c', 'local cache'))

  test('depends on another assembler, which must not be a script', async () => {
    const at = project()
    const env = { PATH: `${at.cwd}/tools:${process.env['PATH']}` }
    await at.shell('mkdir tools; cp "$(command -v as)" tools')
    for (const command of ['gcc -Isecond -c a.c', 'clang -fno-integrated-as -Btools -Isecond -c a.c'])
      for (let version = 0; version < 2; version += 1) {
        await at.shell('echo >> tools/as')
        await at.expect(command, 'local cache', { env })
      }
    at.write('tools/as', '#!/bin/sh\nexec /usr/bin/as "$@"\n')
    await at.expect('gcc -Isecond -c a.c', 'unobserved', { env })
  })

  test('depends on the search for the assembler, however PATH is spelled', async () => {
    const [at, command] = [project(), `gcc ${UNLISTED} -c a.c`]
    await at.shell('mkdir tools; cp "$(command -v as)" tools; echo >> tools/as')
    await at.expect(command, 'local cache', { env: { PATH: '/missing/:/usr/bin/' } })
    await at.expect(command, 'local', { env: { PATH: `/missing/:${at.cwd}/tools/:/usr/bin/` } })
  })

  test('leaves a pipe to the compiler', async () => {
    const at = project()
    const prefix = ['bash', '-c', 'exec "$@" --include <(echo "int piped;")', 'bash']
    await at.expect('gcc -Isecond -c a.c', 'untouched untouched', { prefix })
  })

  test('says so if it cannot be traced', () =>
    project().expect(`gcc ${UNLISTED} -c a.c`, 'tracing-refused', {
      prefix: ['strace', '-f', '-o', '/dev/null'],
      env: { HG_IGNORE_TRACER: 'on' },
    }))

  test('keeps the order of its two streams in one file, also once it is cached', async () => {
    const at = project({ 'a.c': '#warning first\nint a;\n' })
    const command = 'gcc -Wa,-adhln -c a.c'
    const inOneFile = { prefix: ['sh', '-c', 'exec "$@" 2>&1', 'sh'] }
    await at.expect(command, 'local', inOneFile)
    await at.expect(command, 'cache cache')
    await flushNodes(mesh)
    await at.expect(command, 'local', inOneFile)
  })

  test('runs only once if a plugin has a side effect', async () => {
    const at = project({ 'warns.c': '#warning first\n', 'broken.c': 'int broken(' })
    const withPlugin = async (body: string, source: string, place: string, settings = {}) => {
      const includes = ['stdio', 'stdlib', 'unistd'].map((name) => `#include <${name}.h>\n`).join('')
      const report = 'FILE *report = fopen("report", "a"); fputs("once", report); return fclose(report);'
      at.write('plugin.c', `${includes}int plugin_is_GPL_compatible; int plugin_init(void) { ${body} ${report} }`)
      await at.shell('gcc -shared -fPIC plugin.c -o plugin.so')
      await at.expect(`gcc -fplugin=./plugin.so -Isecond -c ${source}`, place, settings)
    }
    const atTerminal = { stderr: 'terminal', env: { TERM: 'xterm' } }
    await withPlugin('if (isatty(2)) fputs("a terminal\\n", stderr);', 'a.c', 'side-effect', atTerminal)
    await withPlugin('system("true");', 'broken.c', 'failed')
    await withPlugin('puts("last");', 'warns.c', 'side-effect', { prefix: ['sh', '-c', 'exec "$@" 2>&1', 'sh'] })
    const intoFile = { prefix: ['sh', '-c', 'exec "$@" >printed', 'sh'] }
    await withPlugin('printf("%20000000d", 1);', 'a.c', 'prints-much', intoFile)
    // Only a failure that tracing has caused is repeated.
    at.write(
      'plugin.c',
      'int plugin_is_GPL_compatible, system(); int plugin_init() { return system("strace -o /dev/null true"); }',
    )
    await at.shell('gcc -shared -fPIC plugin.c -o plugin.so')
    await at.expect('gcc -fplugin=./plugin.so -Isecond -c a.c', 'unobserved')
  })

  /** gcc reaches its plugin through a specs file, as it does Fedora's annobin. */
  for (const command of ['gcc -specs=plugin.specs -Isecond -c a.c', 'clang -fplugin=./plugin.so -Isecond -c a.c']) {
    test(`depends on all that a plugin learns: ${command}`, async () => {
      const at = project({ 'plugin.specs': '*cc1_options:\n+ -fplugin=./plugin.so\n\n' })
      const plugin = (body: string) => {
        const includes = ['stdio', 'stdlib', 'time', 'unistd'].map((name) => `#include <${name}.h>\n`).join('')
        const entries = 'int plugin_is_GPL_compatible; int plugin_init(void) { return 0; } extern char **environ;'
        at.write('plugin.c', `${includes}${entries} __attribute__((constructor)) static void run(void) { ${body} }`)
        return at.shell('gcc -shared -fPIC plugin.c -o plugin.so')
      }
      await plugin('char *secure_getenv(const char *); fputs(secure_getenv("TERM"), stderr);')
      for (const TERM of ['one', 'two']) await at.expect(command, 'local cache', { env: { TERM } })
      await plugin('if (isatty(2)) fputs("a terminal\\n", stderr);')
      await at.expect(command, 'local cache')
      await at.expect(command, 'terminal', { stderr: 'terminal', env: { TERM: 'xterm' } })
      for (const body of ['time(0);', 'getpid();', 'if (!*environ) abort();', 'system("true");']) {
        await plugin(body)
        await at.expect(command, 'unobserved')
      }
      await plugin('fgetc(fopen("/dev/urandom", "r"));')
      await at.expect(command, 'side-effect')
    })
  }
})

suite('with a worker, a compile with an unlisted option', { skip }, () => {
  let mesh: OracleMesh
  before(async () => {
    mesh = await startOracleMesh('trees')
  })
  after(() => mesh.stop())
  const project = (files = {}) => new ComparedProject(root, mesh, { ...FILES, ...files })

  for (const cc of ['gcc', 'clang']) {
    test(`goes to the worker once ${cc} has run it locally`, async () => {
      const [at, command] = [project(), `${cc} ${UNLISTED} -g -MD -c`]
      await at.expect(`${command} a.c`, 'local')
      await at.expect(`${command} b.c`, 'peer cache')
      at.write('first/sub/value.h', '#define VALUE 3\n#warning three\n')
      await at.expect(`${command} b.c`, 'peer cache')
      at.write('b.c', 'int broken(')
      await at.expect(`${command} b.c`, 'failed-on-peer')
      at.write(MARKER_NAME, '')
      await at.expect(`${command} a.c`, 'local cache')
    })

    test(`does not take the result of a ${cc} that has missed a file`, async () => {
      const [at, command] = [
        project(),
        `${cc} --include-prefix=./ --include-with-prefix-before=hidden -isystem second -c`,
      ]
      await at.expect(`${command} a.c`, 'local')
      await at.expect(`${command} b.c`, 'peer')
      at.write('hidden/sub/value.h', '#define VALUE 4\n')
      await at.expect(`${command} b.c`, 'local cache')
    })
  }

  test('is repeated by its launcher after it has run on the worker', async () => {
    const [at, command] = [project(), 'gcc --no-warnings --signed-char -Isecond -c']
    await at.expect(`${command} a.c`, 'local')
    await at.expect(`${command} b.c`, 'peer')
    await flushNodes(mesh)
    const { repeated = 0 } = await askNode(mesh, 'stats', isStats)
    await at.expect(`${command} b.c`, 'cache')
    assert.equal((await askNode(mesh, 'stats', isStats)).repeated, repeated + 1)
  })

  test('does not take a result for which the worker lacked a whole search directory', async () => {
    const at = project({
      'over/x.h': '',
      'b.c': 'int has[] = {0\n#if __has_include(<x.h>) || __has_include("over/y.h")\n, 1\n#endif\n};\n',
    })
    const command = 'clang --include-prefix=./ --include-with-prefix-before=over -Isecond -c'
    await at.expect(`${command} a.c`, 'local')
    await at.expect(`${command} b.c`, 'local cache')
  })

  test('does not take a result for which clang missed a header in a directory that only the option adds', async () => {
    const at = project({
      'b.c': '#include "sys/types.h"\n#include <sys/param.h>\n#ifdef OWN\nint own;\n#endif\n',
      'sys/other.h': '',
    })
    const command = 'clang -Xclang -isystem -Xclang . -Isecond -c'
    await at.expect(`${command} a.c`, 'local')
    await at.expect(`${command} b.c`, 'peer cache')
    at.write('sys/param.h', '#define OWN\n')
    await at.expect(`${command} b.c`, 'local cache')
  })

  test('nor one for which it missed a directory that the option adds, and that its driver examines anyway', async () => {
    const at = project({
      'a.c': 'int a;\n',
      'b.c': '#include <value.h>\nint b = VALUE;\n',
      'root/usr/include/value.h': '#define VALUE 1\n',
      'root/libx32/other.h': '',
    })
    // Debian's clang examines /usr/local/include despite the sysroot, so the worker needs that too.
    const command = `clang --sysroot=${at.cwd}/root -idirafter /usr/local/include -Xclang -isystem -Xclang root/libx32 -c`
    await at.expect(`${command} a.c`, 'local')
    await at.expect(`${command} b.c`, 'peer cache')
    at.write('root/libx32/value.h', '#define VALUE 2\n')
    await at.expect(`${command} b.c`, 'local cache')
  })

  test('stays local if it expands a fixed date, while the next source still goes to the worker', async () => {
    const at = project({ 'date.c': 'char date[] = __DATE__;\n' })
    const [command, env] = ['gcc --unsigned-char -Isecond -c', { SOURCE_DATE_EPOCH: '1000000' }]
    await at.expect(`${command} a.c`, 'local', { env })
    await at.expect(`${command} date.c`, 'local cache', { env })
    await at.expect(`${command} b.c`, 'peer', { env })
  })

  test('stays local if it reads a further file, or asks the processor', async () => {
    const at = project({ 'more.h': 'int more;\n', 'more.rsp': '-include more.h\n' })
    for (const option of ['-Wp,@more.rsp', '--machine-tune=native'])
      for (const source of ['a.c', 'b.c']) await at.expect(`gcc ${option} -Isecond -c ${source}`, 'local cache')
  })

  test('is a hit for a colleague, unless a plugin has read a variable that may be a secret', async () => {
    const at = project({ 'plugin.c': 'char *getenv(); __attribute__((constructor)) void run() { getenv("TOKEN"); }' })
    await at.shell('gcc -w -shared -fPIC plugin.c -o plugin.so')
    const command = 'clang -fplugin=./plugin.so -Isecond -c a.c'
    for (const [env, place] of [
      [{}, 'cache'],
      [{ TOKEN: 'secret' }, 'local'],
    ] as const) {
      await at.expect(command, 'local cache', { env })
      await flushNodes(...mesh.homes)
      await at.expect(command, place, { env: { ...env, HG_HOME: mesh.homes[1] ?? '' } })
    }
  })
})

test('an option for which the user vouches goes only to workers whose owners have done so too', { skip }, async (t) => {
  const nodes: LoopbackNode[] = []
  t.after(() => stopLoopbackNodes(nodes))
  const start = async (name: string, ...flags: readonly string[]) => {
    const node = await startLoopbackNode(root, name, { others: [...nodes], flags })
    nodes.push(node)
    return node
  }
  const vouching = '--safe-options=--signed-char;-fplugin='
  const at = new ComparedProject(root, await start('client', '--slots', '0', vouching), FILES)
  const doubter = await start('doubter')
  await at.expect(`gcc ${UNLISTED} -c a.c`, 'local cache')
  await flushNodes(...nodes)
  await at.expect(`gcc ${UNLISTED} -c a.c`, 'local', doubter)
  const why = await mustRun([join(HGBUILD, '../hg'), 'why', 'a.c'], { cwd: at.cwd, env: doubter.env })
  assert.match(why, /safe-options\s+=\s+\["--signed-char"\]/)

  // Like a PC, it takes only preprocessed source.
  await start('believer', '--no-trees', vouching)
  await at.expect(`gcc ${UNLISTED} -c b.c`, 'peer cache', { env: { HG_FALLBACK: 'off' } })
  assert.equal((await at.ours('gcc -fplugin=./none.so -c a.c'.split(' '))).job?.reason, 'plugin')
})

test('a worker can refuse unlisted options, which then go to another', { skip }, async (t) => {
  const nodes: LoopbackNode[] = []
  t.after(() => stopLoopbackNodes(nodes))
  const meshKey = randomBytes(32).toString('hex')
  const start = async (name: string, ...flags: readonly string[]) => {
    const node = await startLoopbackNode(root, name, { others: [...nodes], flags, meshKey })
    nodes.push(node)
    return node
  }
  const at = new ComparedProject(root, await start('asking', '--slots', '0'), {
    ...FILES,
    'c.c': SOURCE,
    'd.c': SOURCE,
  })
  await start('refusing', '--no-run-unlisted-options')
  for (const source of ['a.c', 'b.c']) await at.expect(`gcc ${UNLISTED} -c ${source}`, 'local cache')
  await at.expect('gcc -Isecond -c a.c', 'peer cache')

  await start('accepting')
  await at.expect(`gcc ${UNLISTED} -c c.c`, 'local')
  const argv = `gcc ${UNLISTED} -c d.c`.split(' ')
  const { outcome, job } = await at.ours(argv)
  assert.deepEqual([outcome, job?.peer], [await at.plain(argv), 'accepting'])
})

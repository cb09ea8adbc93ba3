import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { checkGroups } from '../../src/cli/selftest/local-checks.ts'
import { isJobList, isStats, type JobStatus } from '../../src/status/job-listing.ts'
import { describeResult, mustRun, type Running, runCommand, startCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { makeMember } from '../lab/mesh-member.ts'
import { askNode, flushCalls, flushNodes, workersOf } from '../lab/nodes.ts'
import { programsMissing } from '../lab/support.ts'
import { debianMachinesMissing, onDebian } from '../setup/debian-machines.ts'
import { guessTotals, PAUSE, pausedBuild } from './ahead/paused-build.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'

const PROJECT = join(import.meta.dirname, '../..')
const BIN = join(PROJECT, 'bin')
const CLANG = 'clang-19'
const PATIENCE_MS = 60_000
const FLAGS = ['-g', '-O2', '-Wall', '-pedantic', '-MMD']

const SOURCES = {
  'a.h': '#define IS_ZERO(x) ((x) == 0)\nint version(int);\n',
  // Expanded, this condition has parentheses that clang warns about.
  'a.c': '#include "a.h"\nint version(int x) {\n  if (IS_ZERO(x)) return __clang_major__;\n  return 0;\n}\n',
  'main.c':
    '#include <stdio.h>\n#include "a.h"\nint main(void) { return printf("%d", version(0) == __clang_major__) < 0; }\n',
  'warns.c': '#warning from the preprocessor\nint f(void) { int unused; return 0; }\n',
  'broken.c': 'int f(void) { return missing; }\n',
  'strict.c': '#pragma clang diagnostic error "-Wparentheses-equality"\n#include "a.c"\n',
  Makefile: `a.o: a.c ; ${CLANG} ${FLAGS.join(' ')} -c -Werror a.c\n`,
}

const rootMissing = process.getuid?.() !== 0 && 'without root, the worker in its chroot offers no slots'
const skip = programsMissing(CLANG) || rootMissing || debianMachinesMissing()

suite('a worker that has another build of the same clang version', { skip }, () => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-compatible-')))
  let client: LoopbackNode
  let worker: Running

  const read = (name: string) => readFileSync(join(cwd, name))
  const hgbuild = (...args: string[]) => runCommand([join(BIN, 'hgbuild'), ...args], { cwd, env: client.env })
  const lastJob = async (since: number): Promise<JobStatus> => {
    await flushCalls(client)
    const [job] = await askNode(client, 'jobs', isJobList, { last: 1 })
    assert.ok(job !== undefined && job.startedAt >= since, 'the call has a job')
    return job
  }
  /** `--no-fallback` sends a job to the worker however small it is. */
  const compile = async (options: string, ...args: string[]) => {
    const since = systemClock.wallTime()
    const result = await hgbuild(...options.split(' '), CLANG, ...FLAGS, '-c', ...args)
    assert.doesNotMatch(result.stderr, /call record/)
    return { ...result, job: await lastJob(since) }
  }
  const plain = (...args: string[]) => runCommand([CLANG, ...FLAGS, '-c', ...args], { cwd, env: client.env })
  const REMOTELY = '--compatible --no-fallback'

  before(async () => {
    for (const [name, text] of Object.entries(SOURCES)) writeFileSync(join(cwd, name), text)
    mkdirSync(join(cwd, 'nodes'))
    client = await startLoopbackNode(join(cwd, 'nodes'), 'client', { flags: ['--no-ship-toolchains'] })
    const start = ['hg', 'node', 'start', '--name', 'other', '--peer', `127.0.0.1:${client.status.port}`]
    makeMember(join(cwd, 'nodes/other'))
    const env = { ...client.env, HG_HOME: '/home/other' }
    worker = startCommand(onDebian('amd64', start, { home: join(cwd, 'nodes'), program: PROJECT }), {
      env,
      timeoutMs: 20 * PATIENCE_MS,
    })
    await eventually('it offers clang', PATIENCE_MS, async () =>
      (await workersOf(client)).some(
        ({ self, toolchains }) => !self && toolchains.some(({ llvmMajor }) => llvmMajor === 19),
      ),
    )
    await compile('--compatible --no-cache', 'main.c') // Starts the probe.
    await flushNodes(client)
    const first = await compile(REMOTELY, 'main.c')
    assert.ok(first.job.compatible, JSON.stringify(first))
  })

  after(async () => {
    worker?.kill('SIGTERM')
    await Promise.all([worker?.ended, stopLoopbackNodes(client ? [client] : [])])
    rmSync(cwd, { recursive: true, force: true })
  })

  test('gets no source from which the assembler reads a file', async () => {
    writeFileSync(join(cwd, 'embeds.c'), `__asm__(".INCBIN \\"${join(cwd, 'a.h')}\\"");\nint embeds;\n`)
    const { job } = await compile(REMOTELY, 'embeds.c')
    assert.equal(job.reason, 'no-toolchain')
  })

  test('gets the guesses of a serial build', async () => {
    const folder = join(cwd, 'serial')
    mkdirSync(folder)
    for (const name of ['one', 'two', 'three']) writeFileSync(join(folder, `${name}.c`), `int ${name};\n`)
    writeFileSync(join(folder, 'Makefile'), `CFLAGS = -MMD\nall: one.o pause two.o three.o\npause: ; ${PAUSE}\n`)
    const make = ['make', `CC=${CLANG}`]
    const init = { cwd: folder, env: client.env }
    const ours = await pausedBuild([join(BIN, 'hgbuild'), ...REMOTELY.split(' '), ...make], { ...init, guesses: 2 })
    const { files } = (await pausedBuild(make, init)).ending
    assert.deepEqual([ours.used, ours.ending.files.get('two.d')], [2, files.get('two.d')], ours.ending.stderr)
    assert.match(ours.ending.stderr, /3 objects from compatible compilers/)
  })

  test('gets guesses that were preprocessed in groups, whose dependency files are exact', async () => {
    const init = { cwd: join(cwd, 'grouped'), env: client.env }
    const ask = agentOf(client.env['HG_HOME'] ?? '', systemClock)
    assert.deepEqual(await checkGroups(ask, { ...init, cwd, command: CLANG }), { status: 'pass' })
    mkdirSync(init.cwd)
    for (const stem of 'abcdefg')
      writeFileSync(join(init.cwd, `${stem}.c`), `#include <stdio.h>\nint grouped_${stem};\n`)
    const rules = `CFLAGS = -MD -MP\nall: a.o pause b.o c.o d.o e.o f.o g.o\npause: ; ${PAUSE}\n`
    writeFileSync(join(init.cwd, 'Makefile'), rules)
    const make = ['make', `CC=${CLANG}`]
    const ours = await pausedBuild([join(BIN, 'hgbuild'), ...REMOTELY.split(' '), ...make], { ...init, guesses: 6 })
    const [made, expected] = [ours, await pausedBuild(make, init)].map(({ ending }) =>
      [...ending.files].filter(([name]) => name.endsWith('.d')),
    )
    assert.deepEqual([ours.used, made], [6, expected], ours.ending.stderr)
    assert.ok((await guessTotals(client.env)).grouped > 0)
  })

  test("compiles with the client's macros, and prints no warning that only expansion causes", async () => {
    await plain('-Werror', 'a.c')
    const [object, dependencies] = [read('a.o'), read('a.d')]
    rmSync(join(cwd, 'a.d'))
    const { job, ...result } = await compile(REMOTELY, '-Werror', 'a.c')
    assert.deepEqual(
      [result.stderr, job.peer, job.compatible?.split(' ')[0]],
      ['', 'other', 'clang'],
      describeResult(result),
    )
    assert.notDeepEqual(read('a.o'), object)
    assert.deepEqual(read('a.d'), dependencies)
    assert.ok(read('a.o').includes(`${cwd}\0`), "debug information names the client's directory")
    await mustRun([CLANG, 'main.o', 'a.o', '-o', 'program'], { cwd, env: client.env })
    assert.equal(await mustRun([join(cwd, 'program')]), '1')
  })

  test("prints the local compiler's warnings and errors", async () => {
    for (const [source, peer] of [
      ['warns.c', 'other'],
      ['broken.c', null],
    ] as const) {
      const { stderr, job } = await compile(REMOTELY, source)
      assert.deepEqual([stderr, job.peer], [(await plain(source)).stderr, peer])
    }
  })

  test('has its objects repeated by launchers, but only for calls that accept them', async () => {
    const repeated = async () => (await askNode(client, 'stats', isStats)).repeated ?? 0
    writeFileSync(join(cwd, 'again.c'), 'int again;\n')
    await compile(REMOTELY, 'again.c')
    await flushNodes(client)
    const [object, before] = [read('again.o'), await repeated()]
    const { job } = await compile(REMOTELY, 'again.c')
    assert.deepEqual([read('again.o'), await repeated(), job.compatible?.split(' ')[0]], [object, before + 1, 'clang'])
    await hgbuild(CLANG, ...FLAGS, '-c', 'again.c')
    assert.notDeepEqual(read('again.o'), object)
  })

  test('leaves what only it rejects to the local compiler', async () => {
    const { stderr, job } = await compile(REMOTELY, 'strict.c')
    assert.deepEqual([stderr, job.reason], [(await plain('strict.c')).stderr, 'remote-failed'])
  })

  test('does not put its objects into the cache of ccache', async () => {
    const env = { ...client.env, CCACHE_DIR: join(cwd, 'ccache') }
    writeFileSync(join(cwd, 'b.c'), 'int b;\n')
    writeFileSync(join(cwd, 'ccache.mk'), `b.o: b.c ; ccache ${CLANG} -c b.c\n`)
    const build = async (...command: readonly string[]) => {
      await mustRun([join(BIN, 'hgbuild'), ...command, '-Bf', 'ccache.mk'], { cwd, env })
      return read('b.o')
    }
    await mustRun([CLANG, '-c', 'b.c'], { cwd, env })
    const exact = read('b.o')
    assert.notDeepEqual(await build(...REMOTELY.split(' '), 'make'), exact)
    // As with the node's setting, nothing tells ccache here. The compatible result is in the node's cache by now.
    assert.deepEqual(await build('make', 'HG_COMPATIBLE=on'), exact)
    assert.deepEqual(await build('make'), exact)
  })

  test('leaves results that only builds with the option get, until there is an exact one', async () => {
    await compile(REMOTELY, '-Werror', 'a.c')
    const compatible = read('a.o')
    worker.kill('SIGTERM')
    await worker.ended
    const { job } = await compile('--compatible', '-Werror', 'a.c')
    assert.deepEqual([job.cache, job.phases['preprocessMs'], read('a.o')], ['local', undefined, compatible])
    assert.match(
      (await hgbuild('--compatible', 'make', '-B')).stderr,
      /1 object from compatible compilers.*not byte-equal/,
    )
    assert.match(await mustRun([join(BIN, 'hg'), 'why', 'a.c'], { cwd, env: client.env }), /compatible clang/)

    await plain('-Werror', 'a.c')
    const exact = read('a.o')
    await compile('--quiet', '-Werror', 'a.c')
    assert.deepEqual(read('a.o'), exact)
    const { job: hit } = await compile('--compatible', '-Werror', 'a.c')
    assert.deepEqual([hit.cache, hit.compatible], ['local', undefined])
    assert.deepEqual(read('a.o'), exact)
  })
})

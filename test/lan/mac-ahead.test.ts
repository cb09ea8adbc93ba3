import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, type TestContext, test } from 'node:test'
import { MARKER_NAME } from '../../src/execution/privacy/marker.ts'
import type { JobStatus } from '../../src/status/job-listing.ts'
import { describeResult, type Running } from '../lab/command.ts'
import { compilerSeen } from '../lab/compiler-seen.ts'
import { eventually, NotYet } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { launchNode, peersOf, statsOf } from '../lab/mesh.ts'
import { flushNodes, nodesReady } from '../lab/nodes.ts'
import { IDLE_CORES, macMissing } from '../lab/simulated-mac.ts'
import { SLOW } from '../lab/slow-tests.ts'

const PATIENCE_MS = 90_000
/** Each look starts Node. */
const POLL_MS = 500

const BOTH = ['a.o', 'b.o']

const C = { header: (text: string) => `#include <stdio.h>\n#define TEXT "${text}"\n`, suffix: 'c' }
const CXX = {
  header: (text: string) => `template <class T> const T *text() { return "${text}"; }\n#define TEXT text<char>()\n`,
  suffix: 'cc',
}

suite('a simulated Mac beside another Mac and a Linux node with clang 19', { skip: macMissing() }, () => {
  let lab: Lab
  let mac: Host
  let node: Running
  const [LINUX, OTHER_MAC] = [1, 2]

  before(async () => {
    lab = createLab({ hosts: 3, macs: [OTHER_MAC, 3] })
    mac = lab.host(3)
    for (const number of [LINUX, OTHER_MAC]) launchNode(lab.host(number))
    node = launchNode(mac)
    for (const number of [LINUX, OTHER_MAC]) await compilerSeen(mac, lab.host(number).name, 'clang 19', PATIENCE_MS)
    await nodesReady(mac.home, lab.host(OTHER_MAC).home)
  })
  after(() => lab.destroy())

  const compiledAhead = async () => (await statsOf(mac)).ahead?.['compiles'] ?? 0

  /** Two sources that share a header. */
  function project(name: string, { header, suffix }: typeof C, flags: string) {
    const cwd = join(mac.folder, name)
    mkdirSync(cwd)
    const read = (file: string) => readFileSync(join(cwd, file))
    /** As most editors do it: by renaming a new file. */
    const save = (file: string, text: string) => {
      writeFileSync(join(cwd, '.new'), text)
      renameSync(join(cwd, '.new'), join(cwd, file))
    }
    const run = async (...argv: string[]) => {
      const result = await mac.run(argv, { cwd, stderr: 'pipe', timeoutMs: PATIENCE_MS })
      assert.equal(result.exitCode, 0, describeResult(result))
      return result
    }
    save('all.h', header(`${name} at first`))
    for (const each of ['a', 'b'])
      save(`${each}.${suffix}`, `#include "all.h"\nconst char *${each}(void) { return TEXT; }\n`)
    save('Makefile', `all: a.o b.o\n%.o: %.${suffix} all.h\n\tcc ${flags} -MMD -c $< -o $@\n`)
    /** Runs make for objects that have never been built like this. Returns the machine that had compiled each. */
    const build = async (objects: readonly string[], ...options: string[]) => {
      const since = Date.now()
      await run('hgbuild', ...options, 'make', '-B', ...objects)
      await flushNodes(mac.home)
      const all: readonly JobStatus[] = JSON.parse((await run('hg', 'jobs', '--json')).stdout).jobs
      const jobs = all.filter(({ startedAt }) => startedAt >= since)
      assert.equal(jobs.length, objects.length)
      return jobs.map(({ cache, producer }) => (cache === null ? 'nobody' : producer))
    }
    const assertSameAsPlain = async (files = ['a.o', 'b.o', 'a.d', 'b.d']) => {
      const built = files.map(read)
      await run('make', '-B')
      assert.deepEqual(built, files.map(read))
    }
    /** Starts `hg watch`. */
    const watch = async (context: TestContext) => {
      const log = join(mac.folder, `${name}.log`)
      const running = mac.spawn(['hg', 'watch'], { cwd, log, timeoutMs: 10 * PATIENCE_MS })
      context.after(() => running.kill('SIGTERM'))
      const printed = () => readFileSync(log, 'utf8')
      await eventually('hg watch has started', PATIENCE_MS, () => printed().includes('waiting for changes'))
      const reportAfterSaving = (file: string, text: string) => {
        const { length } = printed()
        save(file, text)
        return eventually('hg watch reports the end', PATIENCE_MS, () => {
          const report = printed().slice(length)
          return / compiled: |no other machine/.test(report) ? report : new NotYet(report)
        })
      }
      return {
        reports: async (file: string, text: string, line: RegExp) =>
          assert.match(await reportAfterSaving(file, text), line),
        async compiles(file: string, text: string, count: number) {
          const before = await compiledAhead()
          const report = await reportAfterSaving(file, text)
          await flushNodes(mac.home)
          assert.equal(await compiledAhead(), before + count, report)
        },
      }
    }
    return { cwd, read, save, run, build, assertSameAsPlain, watch }
  }

  test('the other Mac compiles C++ when a header is saved, and errors are reported', async (context) => {
    const { cwd, build, assertSameAsPlain, watch } = project('exact', CXX, '-O2')
    await build(BOTH)
    const { reports, compiles } = await watch(context)
    for (const output of ['a.o', 'b.o', 'a.d', 'b.d']) rmSync(join(cwd, output))
    await reports(
      'all.h',
      `${CXX.header('broken')}int wrong = undeclared;\n`,
      /all\.h:3:13: error: use of undeclared identifier/,
    )
    await reports('all.h', `#include "missing.h"\n`, /all\.h:1:10: fatal error: 'missing\.h' file not found/)
    await compiles('all.h', CXX.header('saved'), 2)
    assert.deepEqual(readdirSync(cwd), ['Makefile', 'a.cc', 'all.h', 'b.cc'], 'nothing is written into the project')
    const { name } = lab.host(OTHER_MAC)
    assert.deepEqual(await build(BOTH), [name, name])
    await assertSameAsPlain()

    const before = await compiledAhead()
    writeFileSync(join(cwd, MARKER_NAME), '')
    await reports('all.h', CXX.header('local-only'), / compiled: /)
    assert.equal(await compiledAhead(), before, 'a project that has become local-only is not sent')
  })

  // With debug information, the other Mac's objects are not the local compiler's, so they cannot be cached.
  test('Linux compiles a saved source only after a build with --compatible', { skip: SLOW }, async (context) => {
    const { read, build, run, assertSameAsPlain, watch } = project('compatible', C, '-g')
    const peer = `HG_PEER=${(await peersOf(mac)).find(({ name }) => name === lab.host(LINUX).name)?.id}`
    const compileThere = async () => {
      const { stderr } = await run('env', peer, 'hgbuild', '--compatible', '--no-cache', 'make', '-B', 'b.o')
      return stderr.includes(`1 compile: 1 on ${lab.host(LINUX).name}`) || new NotYet(stderr)
    }
    await eventually('the clang of Linux has qualified', PATIENCE_MS, compileThere, POLL_MS)
    const { reports, compiles } = await watch(context)
    const source = (text: string) => `#include "all.h"\nconst char *a(void) { return TEXT ${text}; }\n`
    await build(['a.o'], '--compatible')
    await reports('a.c', source('+ undeclared'), /a\.c:2:37: error: use of undeclared identifier/)
    await compiles('a.c', source('" and saved"'), 1)
    assert.deepEqual(await build(['a.o'], '--compatible'), [lab.host(LINUX).name])
    assert.ok(read('a.o').includes('compatible at first and saved'))
    await assertSameAsPlain(['a.d'])

    await build(['a.o'])
    await reports('a.c', source('" and saved again"'), /no other machine can compile/)
    assert.deepEqual(await build(['a.o'], '--compatible'), ['nobody'])
  })

  test('with --ahead all the Mac compiles with debug information itself, but not on battery', {
    skip: SLOW,
  }, async () => {
    node.kill('SIGTERM')
    await node.ended
    const [power, asked] = [join(mac.folder, 'power'), join(mac.folder, 'asked')]
    const pmset = `#!/bin/sh\necho "Now drawing from '$(cat ${power}) Power'"\ntouch ${asked}\n`
    writeFileSync(join(mac.folder, '.system/bin/pmset'), pmset, { mode: 0o755 })
    writeFileSync(power, 'Battery')
    // Linux would be preferred if the node's setting overruled the builds' --no-compatible.
    const start = ['hg', 'node', 'start', '--ahead', 'all', '--compatible', '--no-sampling']
    mac.spawn(start, { env: IDLE_CORES, log: join(mac.folder, 'node.log'), timeoutMs: 10 * PATIENCE_MS })
    for (const { name } of [mac, lab.host(LINUX)]) await compilerSeen(mac, name, 'clang 19', PATIENCE_MS)
    const { save, build, assertSameAsPlain } = project('local', C, '-g')
    await build(BOTH, '--no-compatible')
    rmSync(asked, { force: true })
    save('all.h', C.header('on battery'))
    await eventually('the node looks at the battery', PATIENCE_MS, () => existsSync(asked))
    assert.deepEqual(await build(['a.o'], '--no-compatible'), ['nobody'])

    writeFileSync(power, 'AC')
    save('all.h', C.header('plugged in'))
    await eventually('both are compiled', PATIENCE_MS, async () => (await compiledAhead()) === 2, POLL_MS)
    assert.deepEqual(await build(BOTH, '--no-compatible'), [mac.name, mac.name])
    await assertSameAsPlain()
  })
})

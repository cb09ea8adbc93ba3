import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, type TestContext, test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { agentOf } from '../../../src/cli/agent-client.ts'
import { packageVersion } from '../../../src/cli/package-folder.ts'
import { isJobList, JOBS_LISTED_MAX } from '../../../src/status/job-listing.ts'
import { isNodeStatus, type NodeStatus } from '../../../src/status/snapshot.ts'
import { describeResult, runCommand } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { flushNodes } from '../../lab/nodes.ts'
import { undo } from '../undo.ts'
import { buildReleased, releasedMissing } from './released-program.ts'
import {
  bothOffer,
  compilesAt,
  homeEnvironment,
  KNOWN_MAX_MS,
  PRESENT,
  runVersion,
  startVersion,
  type VersionNode,
} from './version-node.ts'

suite('the released version and this one', { skip: releasedMissing() }, () => {
  let released = ''
  before(async () => {
    released = await buildReleased()
  })
  after(() => rmSync(released, { recursive: true, force: true, maxRetries: 3 }))

  test('in one mesh', async (t) => {
    const folder = folderOf(t)
    const old = await startVersion(t, released, {
      home: join(folder, 'old'),
      options: ['--name', 'old', '--slots', '16'],
    })
    const peer = `127.0.0.1:${old.status.port}`
    const options = ['--name', 'present', '--peer', peer]
    const present = await startVersion(t, PRESENT, { home: join(folder, 'present'), options })

    for (const compiler of ['gcc', 'g++', 'clang', 'clang++']) {
      const skip = spawnSync(compiler, ['--version']).status === 0 ? false : `${compiler} is not installed`
      await t.test(`compile for each other with ${compiler}`, { skip }, async () => {
        await bothOffer(compiler, present.home, old.home)
        await compilesAt('present', { program: released, node: old, folder, compiler })
        await compilesAt('old', { program: PRESENT, node: present, folder, compiler })
      })
    }
    // Build trees keep launchers for years, and a node may run on when the package is another.
    await t.test('serve each other’s launchers', async () => {
      await compilesAt('present', { program: PRESENT, node: old, folder, compiler: 'cc' })
      await compilesAt('old', { program: released, node: present, folder, compiler: 'cc' })
    })
    await t.test('answer each other’s hg', async () => {
      for (const words of [['node', 'status'], ['peers'], ['stats'], ['jobs'], ['cache', 'stats']]) {
        for (const [program, node] of [
          [released, present],
          [PRESENT, old],
        ] as const) {
          const told = await runVersion(program, ['hg', ...words, '--json'], node)
          assert.equal(told.exitCode, 0, describeResult(told))
        }
      }
    })
    await t.test('find what is kept at the other', async () => {
      for (const [one, other] of [
        [old, present],
        [present, old],
      ] as const) {
        const path = `/cache/versions/${one.status.name}`
        const put = await fetch(urlOf(one, path), { method: 'PUT', body: path })
        assert.equal(put.status, 201)
        const reply = await eventually(`${other.status.name} gives it`, KNOWN_MAX_MS, async () => {
          const reply = await fetch(urlOf(other, path))
          return reply.status !== 404 && reply
        })
        assert.deepEqual([reply.status, await reply.text()], [200, path])
      }
    })
    await t.test('show the mesh as either of them sees it when it is the coordinator', async () => {
      for (const node of [old, present]) {
        for (const page of ['/status', '/workers']) {
          const reply = await fetch(urlOf(node, page))
          assert.equal(reply.status, 200)
          assert.equal(reply.headers.get('x-hybridgrid-view'), 'coordinator')
        }
      }
    })
    await t.test('are joined by a node that names only this version', async (t) => {
      const options = ['--name', 'third', '--slots', '0', '--peer', `127.0.0.1:${present.status.port}`]
      const third = await startVersion(t, PRESENT, { home: join(folder, 'third'), options })
      for (const node of [old, third]) {
        await eventually(`${node.status.name} has both others`, KNOWN_MAX_MS, async () => {
          return (await node.ask('status', isNodeStatus))?.peers === 2
        })
      }
    })
  })

  test('an upgraded hgbuild starts the idle node anew that an older one had started', async (t) => {
    const home = folderOf(t)
    undo(t, () => runVersion(PRESENT, ['hg', 'node', 'stop'], { home }))
    const ask = agentOf(home, systemClock)
    // A new node of 0.1.0 cannot exit before it has identified every compiler. This one saves them for the next.
    await (await startVersion(t, released, { home })).stop()
    const asPeopleDo = ['bash', '-c', '"$0" true; exit', join(released, 'bin/hgbuild')] // Shells tell what they were asked to start.
    await runCommand(asPeopleDo, { cwd: home, env: homeEnvironment(home) })
    const old = await ask('status', isNodeStatus)
    const { stderr } = await runVersion(PRESENT, ['hgbuild', 'true'], { home })
    const present = await ask('status', isNodeStatus)
    assert.deepEqual([old?.version, present?.version], ['0.1.0', packageVersion])
    assert.doesNotMatch(stderr, /restart/)
  })

  test('an upgraded program says that a node should be restarted which somebody started', async (t) => {
    const home = folderOf(t)
    const { status, ask } = await startVersion(t, released, { home, options: ['--name', 'old'] })
    const notice = /node old still runs version 0\.1\.0; restart it to use .*\n/
    for (const words of [
      ['hgbuild', 'true'],
      ['hg', 'peers'],
    ] as const) {
      const told = await runVersion(PRESENT, words, { home })
      assert.equal(told.exitCode, 0, describeResult(told))
      assert.match(told.stderr, notice)
    }
    assert.equal((await ask('status', isNodeStatus))?.pid, status.pid)
  })

  test('keep one state folder: identity, settings, mesh key, results, what build trees wrote down', async (t) => {
    const folder = folderOf(t)
    const home = join(folder, 'home')
    mkdirSync(home)
    writeFileSync(join(home, 'config.toml'), 'name = "kept"\nslots = 3\n')
    writeFileSync(join(folder, 'a.c'), '#include <stdio.h>\nint main(void) { return puts("a"); }\n')
    const run = { home, cwd: folder }
    const key = await runVersion(released, ['hg', 'mesh', 'key', 'new'], run)
    assert.equal(key.exitCode, 0, describeResult(key))
    const old = await startVersion(t, released, { home })
    const configure = ['hgbuild', 'sh', '-c', 'command -v gcc; echo "$0"', 'CC=/usr/bin/gcc'] as const
    const found = await runVersion(released, configure, run)
    // As CMake writes down what it found, or was told.
    const written = found.stdout.trim().replace('CC=', '').split('\n')
    assert.ok(written.length === 2 && written.every((each) => each.startsWith(home)), describeResult(found))
    const compile = ['hgbuild', '-v', 'gcc', '-c', 'a.c'] as const
    await eventually('its result is kept', KNOWN_MAX_MS, async () => {
      const compiled = await runVersion(released, compile, run)
      assert.equal(compiled.exitCode, 0, describeResult(compiled))
      return compiled.stderr.includes('[cache local]') // 0.1.0 cannot be asked to finish storing.
    })
    await old.stop()

    const present = await startVersion(t, PRESENT, { home })
    const facts = ({ id, name, slots, meshOpen }: NodeStatus) => ({ id, name, slots, meshOpen })
    assert.deepEqual(facts(present.status), { ...facts(old.status), name: 'kept', slots: 3, meshOpen: false })
    const again = await runVersion(PRESENT, compile, run)
    assert.match(again.stderr, /\[cache local\]/)
    for (const build of ['as it was', 'after another build']) {
      for (const gcc of written) {
        const env = { ...homeEnvironment(home), HG_BUILD: build }
        const built = await runCommand([gcc, '-c', 'a.c'], { cwd: folder, env })
        assert.equal(built.exitCode, 0, describeResult(built))
      }
      await flushNodes(home)
      const jobs = (await present.ask('jobs', isJobList, { last: JOBS_LISTED_MAX })) ?? []
      const caches = jobs.filter((job) => job.build === build).map(({ cache }) => cache)
      assert.deepEqual(caches, ['local', 'local'], build)
      await runVersion(PRESENT, ['hgbuild', 'true'], run)
    }
  })
})

function urlOf({ status }: VersionNode, path: string): string {
  return `http://127.0.0.1:${status.httpPort}${path}`
}

function folderOf(t: TestContext): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-versions-')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  const inside = join(folder, 'all') // What lies beside a state folder goes, too.
  mkdirSync(inside)
  return inside
}

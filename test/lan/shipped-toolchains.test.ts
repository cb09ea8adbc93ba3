import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { chownSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { isToolchainListing } from '../../src/status/toolchain-listing.ts'
import type { Running } from '../lab/command.ts'
import { DebianHost } from '../lab/debian-host.ts'
import { eventually } from '../lab/eventually.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { nodesReady, toolchainsFetched, workersOf } from '../lab/nodes.ts'
import { labMissing } from '../lab/support.ts'
import { withoutCompilers } from '../lab/without-compilers.ts'
import { debianMachinesMissing } from '../setup/debian-machines.ts'
import { debianSourceMissing } from './builds/debian-source.ts'
import { bringLua, COMPILERS, objectsMade } from './builds/lua-on-arm64.ts'

const PROJECT = join(import.meta.dirname, '../..')
const RUN_MAX_MS = 1_200_000
const WAIT_MS = 60_000
/** Other tests must not make the client take compiles back. */
const UNDISTURBED = ['--fixed-load', '0', '--overdue-margin-ms', '60000']
/** A user whom the machine has never seen. */
const USER_ID = 1_717_172
/** Enough for a whole build, so that no compile stays local for want of a slot. */
const SLOTS = '32'
/** Mounts the project at $1, where any user can reach it, and becomes that user. */
const AS_USER = `mount --bind "$0" "$1" && shift && exec setpriv --reuid=${USER_ID} --regid=${USER_ID} --clear-groups -- "$@"`

const missing = labMissing() || debianMachinesMissing() || debianSourceMissing()

suite('a client with Debian 13, and a worker without any compiler', { skip: missing, timeout: RUN_MAX_MS }, () => {
  let lab: Lab
  let desk: DebianHost

  /** Runs `hg` as an ordinary user on the worker. */
  const onWorker = (...args: readonly string[]): Running => {
    const host = lab.host(2)
    const program = join(host.folder, 'program')
    const command = withoutCompilers(['sh', '-c', AS_USER, PROJECT, program, join(program, 'bin/hg'), ...args])
    const env = { HOME: host.home, PATH: `${join(program, 'node_modules/.bin')}:/usr/sbin:/usr/bin:/sbin:/bin` }
    return host.spawn(command, { env, timeoutMs: RUN_MAX_MS })
  }
  const startNodes = async () => {
    desk.startNode('desk', '--slots', '0', ...UNDISTURBED)
    onWorker('node', 'start', '--name', 'bare', '--slots', SLOTS)
    const home = join(desk.folder, 'state')
    await nodesReady(home, lab.host(2).home)
    return eventually('the client sees the worker’s slots', WAIT_MS, async () =>
      (await workersOf(home)).find(({ name, slots }) => name === 'bare' && slots > 0),
    )
  }
  const listing = async () => {
    const answer: unknown = JSON.parse((await onWorker('toolchains', '--json').ended).stdout)
    assert(isToolchainListing(answer))
    return answer
  }

  before(async () => {
    lab = createLab({ hosts: 2 })
    mkdirSync(join(lab.host(2).folder, 'program'))
    chownSync(lab.host(2).home, USER_ID, USER_ID)
    desk = await DebianHost.boot(lab.host(1), { machine: 'amd64', program: PROJECT, timeoutMs: RUN_MAX_MS })
    await bringLua(desk.folder)
    writeFileSync(join(desk.folder, 'Makefile'), 'one:\n\t$(CC) -c one.c\n')
    writeFileSync(join(desk.folder, 'one.c'), 'int one;\n')
  })
  after(() => lab.destroy())

  test('ninja’s -j would count the worker before it has a compiler', async () => {
    const key = randomBytes(32).toString('hex')
    for (const home of [join(desk.folder, 'state'), lab.host(2).home])
      writeFileSync(join(home, 'mesh.key'), key, { mode: 0o600 })
    chownSync(join(lab.host(2).home, 'mesh.key'), USER_ID, USER_ID)
    assert.deepEqual((await startNodes()).toolchains, [])
    // The client has no slots, so all are the worker's.
    assert.match((await desk.run('hg node status --json')).stdout, /"meshSlots": *[1-9]/)
  })

  for (const compiler of COMPILERS) {
    test(`${compiler} is shipped, and the worker compiles lua to the same objects`, async () => {
      // The first build stays local, and has the worker fetch the compiler.
      const first = await desk.run(`hgbuild --no-cache make CC=${compiler}`)
      assert.equal(first.exitCode, 0, first.stderr)
      await toolchainsFetched(join(desk.folder, 'state'))
      // Without optimization, which would triple the time; the probe covers it.
      const make = `make -C lua/src -B -j2 CC=${compiler} CFLAGS='-g -Wall -DLUA_USE_LINUX' o`
      assert.equal((await desk.run(`LC_ALL=C.UTF-8 ${make}`)).exitCode, 0)
      const plain = objectsMade(desk.folder)
      const { exitCode, stderr } = await desk.run(`LC_ALL=C.UTF-8 hgbuild --no-cache --no-fallback ${make}`)
      assert.equal(exitCode, 0, stderr)
      assert.deepEqual(objectsMade(desk.folder), plain)
      const [, compiles = 0, remote = 0] = /(\d+) compiles: (\d+) on bare/.exec(stderr)?.map(Number) ?? []
      assert(compiles > 30 && remote === compiles, stderr)
    })
  }

  test('hg toolchains lists both on the worker, and they go when the client is blocked', async () => {
    const { installed, shipped } = await listing()
    const found = shipped.map(({ version, from, state }) => `${version?.split(' ')[0]} from ${from}: ${state}`)
    assert.deepEqual([installed, found], [[], ['gcc from desk: ready', 'clang from desk: ready']])
    assert.equal((await onWorker('peer', 'block', 'desk').ended).exitCode, 0)
    assert.deepEqual((await listing()).shipped, [])
  })
})

import assert from 'node:assert/strict'
import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { fillPackage } from '../../scripts/packages/fill-package.ts'
import { PACKAGE_TARGETS } from '../../scripts/packages/package-targets.ts'
import { type Report, ROWS } from '../../src/cli/selftest/report.ts'
import { WindowsMachine, windowsMissing } from '../integration/windows/wine.ts'
import { describeResult } from '../lab/command.ts'
import { compilerSeen } from '../lab/compiler-seen.ts'
import { DebianHost } from '../lab/debian-host.ts'
import { eventually } from '../lab/eventually.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { launchNode, peersOf } from '../lab/mesh.ts'
import { workersOf } from '../lab/nodes.ts'
import { MACH_O_ARM64, macMissing, ROWS_WITHOUT_PROGRAMS } from '../lab/simulated-mac.ts'
import { SLOW } from '../lab/slow-tests.ts'
import { labMissing } from '../lab/support.ts'
import { debianMachinesMissing } from '../setup/debian-machines.ts'
import { debianSourceMissing } from './builds/debian-source.ts'
import { bringLua, COMPILERS, makeLua, objectsMade, recordedObjects } from './builds/lua-on-arm64.ts'

const PROJECT = join(import.meta.dirname, '../..')
/** Emulated, everything takes some thirty times as long. */
const PATIENCE_MS = 600_000
/** Each look runs a build. */
const PROBE_POLL_MS = 4_000

/** Emulated, each compiler takes minutes to tell what it does, and each object seconds: unless told, some of lua by gcc is enough. */
const WHOLE = process.env['HG_LUA'] === 'whole'
const TRIED = WHOLE ? COMPILERS : (['gcc'] as const)
/** Hiding the Pi's clang saves identifying and probing it. */
const EMPTY_ON_PI = WHOLE ? [] : ['/usr/lib/llvm-19/bin']
/** The workers that help the Mac, each with the object that it compiles. */
const MAC_HELPERS = { ...(WHOLE && { pi: 'lctype.o' }), desk: 'lvm.o' }
const OBJECTS = WHOLE ? Object.keys(recordedObjects().gcc.digests) : ['lmathlib.o', 'lstrlib.o', 'lvm.o']

const MAKE = ['make', '-j4', 'AR=ar rc', 'SYSCFLAGS=-DLUA_USE_POSIX', 'MYCFLAGS=-g -O0']

const HELLO = `
#include <stdio.h>
#include "own.h"
int main(void) { return puts(MACHINE) < 0; }
`
const OWN = `
#ifdef _WIN32
#define MACHINE "windows"
#elif defined __aarch64__
#define MACHINE "arm64"
#endif
`

const missing = SLOW || labMissing() || debianMachinesMissing() || windowsMissing()

suite('a PC with Linux, one with Windows and a Raspberry Pi', { skip: missing, timeout: 3 * PATIENCE_MS }, () => {
  let lab: Lab
  let desk: DebianHost
  let pi: DebianHost
  let pc: WindowsMachine

  before(async () => {
    lab = createLab({ hosts: 4, macs: macMissing() ? [] : [4] })
    const program = join(lab.host(2).folder, 'package')
    const target = PACKAGE_TARGETS['linux-arm64']
    if (target !== undefined) await fillPackage(PROJECT, program, target)
    pi = await DebianHost.boot(lab.host(2), {
      machine: 'arm64',
      program,
      timeoutMs: 3 * PATIENCE_MS,
      emptied: EMPTY_ON_PI,
    })
    pi.startNode('pi', '--slots', '2', '--fixed-load', '0')
    desk = await DebianHost.boot(lab.host(1), { machine: 'amd64', program: PROJECT, timeoutMs: 3 * PATIENCE_MS })
    desk.startNode('desk', '--slots', '4', '--fixed-load', '0')
    pc = await WindowsMachine.make({ host: lab.host(3) })
    pc.makeMembers('client')
    pc.start('hg node start --name pc --slots 2', 'client')
    writeFileSync(join(desk.folder, 'hello.c'), HELLO)
    writeFileSync(join(desk.folder, 'own.h'), OWN)
  })
  after(() => lab.destroy())

  test('find each other, and each lists the three', async () => {
    for (const machine of [desk, pc, pi]) {
      await eventually('all are listed with their compilers', PATIENCE_MS, async () => {
        const { stdout } = await machine.run('hg peers')
        return ['desk', 'pc', 'pi'].every((name) => new RegExp(`^${name} .* (?:gcc|clang) \\d`, 'm').test(stdout))
      })
    }
  })

  test('a program is made on the machine that it is for, and runs there', async () => {
    // The desk has compilers for arm64, too: those that help the Pi.
    await desk.run('mkdir usual && ln -s $(ls -d /usr/bin/* | grep -v -e /aarch64- -e clang) usual')
    for (const [target, made, name] of [
      ['arm64', 'hello', 'pi'],
      ['windows', 'hello.exe', 'pc'],
    ] as const) {
      const { stderr } = await desk.run(
        `PATH=/hybridgrid/bin:$PWD/usual hgbuild cc -g hello.c -o hello --target=${target}`,
      )
      assert.equal(stderr, `[remote ${name}]\n`)
      copyFileSync(join(desk.folder, made), join(name === 'pi' ? pi.folder : pc.work, made))
    }
    assert.equal((await pi.run('chmod +x hello && ./hello')).stdout, 'arm64\n')
    assert.equal((await pc.run('hello.exe')).stdout, 'windows\n')
  })

  test('the desk compiles lua for the Pi, and makes what the compilers of the Pi do', {
    skip: debianSourceMissing(),
  }, async (t) => {
    await bringLua(pi.folder)
    for (const compiler of TRIED) {
      await eventually(`the desk stands in for ${compiler} and its like for C++`, PATIENCE_MS, async () => {
        const workers = await workersOf(join(pi.folder, 'state'))
        const [own, others] = ['desk', 'pi'].map((name) => {
          const { toolchains = [] } = workers.find((worker) => worker.name === name) ?? {}
          return toolchains.filter(({ version }) => version.startsWith(compiler)).map(({ id }) => id)
        })
        // The Pi stands in for some of the desk's, too.
        return others !== undefined && others.length >= 2 && others.every((id) => own?.includes(id))
      })
      const { exitCode, stderr } = await pi.run(`hgbuild --no-cache --no-fallback ${makeLua(compiler, OBJECTS)}`)
      assert.equal(exitCode, 0, stderr)
      assert.match(stderr, /^hybridgrid: (\d+) compiles?: .*\b\1 on desk/m)
      const made = objectsMade(pi.folder)
      const { versions, digests } = recordedObjects()[compiler]
      const unlike = OBJECTS.filter((name) => made[name] !== digests[name])
      if (unlike.length === 0) continue
      // Another version than was recorded makes other objects. Some of them tell, since each takes the Pi long.
      t.diagnostic(`unlike those of ${versions.join(', ')}: ${unlike.join(', ')}`)
      const asked = unlike.slice(0, 2)
      for (const name of asked) rmSync(join(pi.folder, 'lua/src', name))
      await pi.run(makeLua(compiler, asked))
      const native = objectsMade(pi.folder)
      for (const name of asked) assert.equal(made[name], native[name], `${name} by ${compiler}`)
    }
  })

  // With all compilers, the desk and the Pi also announce equivalents of each other's clang, which cannot compile for a Mac.
  test(`a Mac builds lua with other builds of its clang version: ${Object.keys(MAC_HELPERS).join(', ')}`, {
    skip: macMissing() || debianSourceMissing(),
  }, async (t) => {
    const mac = lab.host(4)
    if (!WHOLE) lab.host(2).powerOff()
    launchNode(mac)
    for (const name of Object.keys(MAC_HELPERS)) await compilerSeen(mac, name, 'clang 19', PATIENCE_MS)
    await compilerSeen(mac, 'pc', 'gcc', PATIENCE_MS)
    await bringLua(mac.folder)
    const cwd = join(mac.folder, 'lua/src')
    const run = (...argv: string[]) => mac.run(argv, { cwd, timeoutMs: PATIENCE_MS, stderr: 'pipe' })
    const build = async (...words: string[]) => {
      const result = await run('hgbuild', ...words)
      assert.equal(result.exitCode, 0, describeResult(result))
      return result.stderr
    }
    const hint = /`winget install [^`]+ --version 19\.[^`]+` on pc, then run `hg config set compatible true`/
    assert.match(await build(...MAKE, 'lzio.o'), hint)
    assert.doesNotMatch(await build(...MAKE, 'lopcodes.o'), hint)
    assert.match((await run('hg', 'doctor')).stdout, hint)

    // The Pi is so slow, and the machine may be so busy, that placement would leave a worker out. Each is given a file.
    const peers = await peersOf(mac)
    for (const [name, object] of Object.entries(MAC_HELPERS)) {
      const peer = `HG_PEER=${peers.find((each) => each.name === name)?.id}`
      const compile = async () => {
        const { exitCode, stderr } = await run('env', peer, 'hgbuild', '--compatible', '--no-fallback', ...MAKE, object)
        return exitCode === 0 && stderr
      }
      const summary = await eventually(`${name} has qualified`, PATIENCE_MS, compile, PROBE_POLL_MS)
      assert.match(summary, new RegExp(`^hybridgrid: 1 compile: 1 on ${name} .*\\n.* from compatible compilers`, 'm'))
    }
    t.diagnostic(await build('--compatible', ...MAKE, 'all'))
    assert.equal(readFileSync(join(cwd, 'lua')).toString('hex', 0, 8), MACH_O_ARM64)
    if (!WHOLE) return

    const report: Report = JSON.parse((await run('hg', 'selftest', '--json')).stdout)
    for (const name of ['desk', 'pi']) {
      const checks = report.peers.find((peer) => peer.name === name)?.checks ?? assert.fail(`${name} has no column`)
      const passed = ROWS.filter((row) => checks[row].status === 'pass')
      assert.deepEqual(passed, ROWS_WITHOUT_PROGRAMS, JSON.stringify(checks))
    }
  })
})

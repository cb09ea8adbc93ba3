import assert from 'node:assert/strict'
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { type Report, ROWS } from '../../src/cli/selftest/report.ts'
import { isJobList, type JobStatus, type Stats } from '../../src/status/job-listing.ts'
import type { WorkerStatus } from '../../src/status/snapshot.ts'
import type { CommandResult } from '../lab/command.ts'
import { compilerSeen } from '../lab/compiler-seen.ts'
import { createDesk, type Desk, deskMissing, installClang, outputOf } from '../lab/desk.ts'
import { eventually, NotYet } from '../lab/eventually.ts'
import { peersOf } from '../lab/mesh.ts'
import { askNode, flushCalls } from '../lab/nodes.ts'
import { MACH_O_ARM64, ROWS_WITHOUT_PROGRAMS } from '../lab/simulated-mac.ts'
import { stallWindowsClang } from '../lab/windows-clang.ts'
import { CURRENT_LLVM } from '../setup/current-llvm.ts'

/** Under emulation, everything takes some thirty times as long. */
const PATIENCE_MS = 600_000

/** Each look runs a compile. */
const PROBE_POLL_MS = 4_000

const FILES = {
  Makefile: `CFLAGS = -O1 -g -Wall -DPEER='"$(PEER)"'
CXXFLAGS = -std=c++17 -Wall -DPEER='"$(PEER)"'
all: hello words
hello: hello.o peer.o
words: words.o peer.o
\t$(CXX) $^ -o $@
`,
  'hello.c':
    '#include <stdio.h>\nconst char *peer(void);\nint main(void) { return printf(PEER " %s\\n", peer()) < 0; }\n',
  'peer.c': 'const char *peer(void) { return PEER; }\n',
  'words.cpp': `#include <stdexcept>
#include <string>
extern "C" const char *peer();
int main() {
  try { throw std::runtime_error(std::string(PEER) + peer()); }
  catch (const std::exception &error) { return *error.what() == 0; }
}
`,
  'thrown.cpp': '#include <cstdio>\nint main() { try { throw 42; } catch (int value) { std::printf("%d", value); } }\n',
  'bad.c': 'int bad(void) { return absent; }\n',
  'bits.c': '#include <stdio.h>\nint main(void) { return printf("%d", (int)sizeof(long) * 8) < 0; }\n',
}

// Each test continues with the mesh that the one before left.
suite('a Mac, a Windows PC and a Raspberry Pi, from the packages', { skip: deskMissing() }, () => {
  let desk: Desk
  let project: string

  before(async () => {
    desk = await createDesk()
    const { mac, pc, pi } = desk
    project = join(mac.folder, 'project')
    mkdirSync(project)
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(project, name), text)
    // Neither machine has a service manager. Discovery by mDNS between them is tested in lan/unlike-machines.
    pc.start('hg node start --name pc --slots 2 --no-mdns', 'client')
    await outputOf(onMac('hg node start --detach --name mac --no-mdns'))
    await eventually(
      'the node of the PC runs',
      PATIENCE_MS,
      () => /is running/.test(pc.logs()) || new NotYet(pc.logs()),
    )
    const joining = async () => `hg mesh join ${await outputOf(onMac('hg mesh invite'))} --peer ${mac.address}`
    await outputOf(pc.run(await joining()))
    await outputOf(pi.run(`HG_MDNS=off HG_FIXED_LOAD=0 ${await joining()}`))
    await outputOf(onMac('hg config set compatible true'))
    await Promise.all([pc.flush('client'), pi.flush()])
    await compilerSeen(mac, 'pc', `clang ${CURRENT_LLVM}`, PATIENCE_MS)
    await compilerSeen(mac, 'pi', 'gcc', PATIENCE_MS)
  })
  after(() => desk.lab.destroy())

  test('the Pi has 16 KiB pages, and an ordinary user has a sandbox there', async () => {
    assert.equal(await outputOf(desk.pi.run('id -u; getconf PAGESIZE')), '1000\n16384')
    const { arch, sandboxed } = await peer('pi')
    assert.deepEqual({ arch, sandboxed }, { arch: 'arm64', sandboxed: true })
  })

  test('the PC builds a program for Windows, which runs there', async () => {
    assert.equal((await onMac('hgbuild cc bits.c -o bits --target=windows')).stderr, '[remote pc]\n')
    copyFileSync(join(project, 'bits.exe'), join(desk.pc.work, 'bits.exe'))
    assert.equal(await outputOf(desk.pc.run('bits.exe')), '32')
  })

  test('the Pi builds C and C++ programs in its sandbox, which run there', async () => {
    for (const [command, printed] of [
      ['cc bits.c', '64'],
      ['c++ thrown.cpp', '42'],
    ]) {
      assert.equal((await onMac(`hgbuild ${command} -o made --target=arm64`)).stderr, '[remote pi]\n')
      const packed = gzipSync(readFileSync(join(project, 'made'))).toString('base64')
      assert.equal(
        await outputOf(desk.pi.run(`echo ${packed} | base64 -d | gunzip >made; chmod +x made; ./made`)),
        printed,
      )
    }
  })

  test('the PC compiles C and C++ for the Mac, and a rebuild comes from the cache', async () => {
    const hgbuild = await onceQualified('pc')
    for (const [prefix, place] of [
      [hgbuild, 'pc'],
      ['hgbuild', 'cache'],
    ]) {
      await outputOf(onMac(`rm -f *.o hello words; ${prefix} make PEER=pc`))
      const compiles = await lastCompiles(3)
      const places = compiles.map(({ cache, peer }) => (cache === null ? peer : 'cache'))
      assert.deepEqual(places, [place, place, place], JSON.stringify(compiles))
      for (const program of ['hello', 'words'])
        assert.equal(readFileSync(join(project, program)).toString('hex', 0, 8), MACH_O_ARM64)
    }
  })

  test("the Pi's launcher serves a repeated hit", async () => {
    const { pi } = desk
    await outputOf(pi.run("echo 'int answer = 42;' >answer.c; gcc -c answer.c -o plain.o"))
    for (const _ of ['a miss', "the node's hit", "the launcher's hit"]) {
      await outputOf(pi.run('rm -f answer.o; hgbuild gcc -c answer.c && cmp answer.o plain.o'))
      await pi.flush()
    }
    const stats: Stats = JSON.parse(await outputOf(pi.run('hg stats --json')))
    assert.equal(stats.cached, 2, JSON.stringify(stats))
    assert.ok(stats.repeated, JSON.stringify(stats))
  })

  test('hg selftest passes every row that needs no mDNS, no real Mac and no clang on the Pi', async () => {
    const { stdout } = await onMac('hg selftest --json')
    const { peers, linkCache, groups }: Report = JSON.parse(stdout)
    const passed = peers.map(({ name, checks }) => [name, ROWS.filter((row) => checks[row].status === 'pass')])
    const expected = { pc: ROWS_WITHOUT_PROGRAMS.filter((row) => row !== 'discovery'), pi: ['connectivity', 'target'] }
    const logs = `${(await onMac('hg node logs')).stdout}\n${desk.pc.logs()}`
    assert.deepEqual(Object.fromEntries(passed), expected, `${stdout}\n${logs}`)
    // These objects have arrived and were linked, but Linux cannot run the program.
    assert.equal(stdout.match(/the objects from pc were compiled [^"]* failed: the program /g)?.length, 4, stdout)
    assert.deepEqual([linkCache, groups], [{ status: 'pass' }, { status: 'pass' }])
  })

  test('a source that fails on the PC ends as it does without hybridgrid', async () => {
    const plain = await onMac('make bad.o')
    assert.match(plain.stderr, /undeclared identifier 'absent'/)
    const { exitCode, stdout, stderr } = await onMac(`HG_PEER=${(await peer('pc')).id} hgbuild --quiet make bad.o`)
    assert.deepEqual([exitCode, stdout, stderr], [plain.exitCode, plain.stdout, plain.stderr])
    assert.equal((await lastCompiles(1))[0]?.reason, 'remote-failed')
  })

  test("a build ends as it does without hybridgrid if the PC's node is closed during a compile", async () => {
    const { pc } = desk
    const build = (prefix: string) =>
      outputOf(onMac(`rm -f *.o; ${prefix} make PEER=none hello && cksum hello.o peer.o`))
    const plain = await build('')
    const { pid } = JSON.parse(await outputOf(pc.run('hg node status --json')))
    const isStalled = stallWindowsClang(pc.programFiles)
    const building = build(`HG_PEER=${(await peer('pc')).id} hgbuild`)
    await eventually('the PC has begun a compile', PATIENCE_MS, isStalled)
    await outputOf(pc.run(`taskkill /f /pid ${pid}`))
    assert.equal(await building, plain)
  })

  // This comes after `hg selftest`, whose hundred compiles would take the emulated clang minutes.
  test('the Pi compiles C and C++ for the Mac in its sandbox, once it has clang', async () => {
    await installClang(desk.pi)
    await compilerSeen(desk.mac, 'pi', `clang ${CURRENT_LLVM}`, PATIENCE_MS)
    const hgbuild = await onceQualified('pi')
    await outputOf(onMac(`${hgbuild} make PEER=pi bits.o thrown.o && cc bits.o -o bits && c++ thrown.o -o thrown`))
    const compiles = await lastCompiles(2)
    const places = compiles.map(({ subject, peer }) => `${subject} on ${peer}`)
    assert.deepEqual(places, ['bits.c on pi', 'thrown.cpp on pi'], JSON.stringify(compiles))
    assert.equal((await peer('pi')).sandboxed, true)
    for (const program of ['bits', 'thrown'])
      assert.equal(readFileSync(join(project, program)).toString('hex', 0, 8), MACH_O_ARM64)
  })

  /** Waits until a peer's clang has passed the probes for C and C++. Returns the `hgbuild` that compiles there. */
  async function onceQualified(name: string): Promise<string> {
    const hgbuild = `HG_PEER=${(await peer(name)).id} hgbuild`
    // A peer's clang is probed when a language is first used.
    for (const command of ['cc -c', 'c++ -c -x c++']) {
      const compile = async () => {
        const { stderr } = await onMac(`${hgbuild} --no-cache ${command} -DPEER=0 peer.c`)
        return stderr.startsWith(`[remote ${name}]`) || new NotYet(stderr)
      }
      await eventually(`${name} has qualified for ${command}`, PATIENCE_MS, compile, PROBE_POLL_MS)
    }
    return hgbuild
  }

  function onMac(line: string): Promise<CommandResult> {
    return desk.mac.run(['sh', '-c', line], { cwd: project, stderr: 'pipe', timeoutMs: 2 * PATIENCE_MS })
  }

  async function peer(name: string): Promise<WorkerStatus> {
    return (await peersOf(desk.mac)).find((each) => each.name === name) ?? assert.fail(`${name} has left the mesh`)
  }

  async function lastCompiles(count: number): Promise<readonly JobStatus[]> {
    await flushCalls(desk.mac.home)
    const jobs = await askNode(desk.mac.home, 'jobs', isJobList, { last: 20 })
    return jobs
      .filter(({ compile }) => compile)
      .sort((a, b) => a.startedAt - b.startedAt)
      .slice(-count)
  }
})

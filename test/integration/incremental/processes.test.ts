import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, realpathSync, rmdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, describe, type TestContext, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { ifThere } from '../../../src/base/files/if-there.ts'
import { privateFolder } from '../../../src/base/files/private-folder.ts'
import { isStats } from '../../../src/status/job-listing.ts'
import { mustRun, runCommand, startCommand } from '../../lab/command.ts'
import { eventually, NotYet } from '../../lab/eventually.ts'
import { askNode, flushNodes } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { SimRandom } from '../../sim/random.ts'
import { damagedPrograms } from '../damaged-programs.ts'
import { type LoopbackNodeInit, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { IncrementalProject, SMALL_PROJECT } from './incremental-project.ts'

const skip = programsMissing('clang++', 'clang++-19', 'g++', 'make', 'prlimit')
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-paused-')))
after(() => rmSync(folder, { recursive: true, force: true }))

const BIN = join(import.meta.dirname, '../../../bin')
const COMMAND = ['clang++-19', '-g', '-MD', '-c', 'a.cc']
const WAIT_MAX_MS = 60_000
/** Takes minutes to compile. */
const ENDLESS = `constexpr long f(long s) { for (int i = 0; i < 200000; i++) s ^= i; return s; }
${Array.from({ length: 1_000 }, (_, at) => `static_assert(f(${at}) >= 0);`).join('\n')}\n`

let nodes = 0
async function projectOnNode(t: TestContext, { flags = [], bin = BIN, ...init }: LoopbackNodeInit = {}) {
  const node = await startLoopbackNode(folder, `n${++nodes}`, {
    ...init,
    bin,
    flags: ['--no-idle-preprocessing', ...flags],
  })
  t.after(() => stopLoopbackNodes([node]))
  const project = new IncrementalProject(folder, node, bin)
  project.write(SMALL_PROJECT)
  const options = { cwd: project.cwd, env: node.env }
  const run = (program: string, ...args: string[]) => runCommand([join(bin, program), ...args], options)
  const hasProcesses = (count: number) =>
    eventually(`${count} processes are left`, WAIT_MAX_MS, () => {
      const processes = project.pausedProcesses()
      return processes.length === count ? processes : new NotYet(processes)
    })
  return { node, project, options, run, hasProcesses }
}

describe('paused compilers', { skip }, () => {
  test('make continues after an edit, and a full build pauses nothing', async (t) => {
    const { node, project, run, hasProcesses } = await projectOnNode(t, { flags: ['--incremental'] })
    const names = ['a', 'b', 'c', 'd', 'e']
    project.write(Object.fromEntries(names.map((name) => [`${name}.cc`, SMALL_PROJECT['a.cc']])))
    project.write({ Makefile: `CXX = clang++-19\nall: ${names.map((name) => `${name}.o`).join(' ')}\n` })
    const makeAfterEdits = async (edited: readonly string[]) => {
      for (const name of edited) project.edit(`${name}.cc`)
      const { stderr } = await run('hgbuild', 'make', '-sj2')
      await flushNodes(node)
      return stderr
    }
    for (const _ of ['first', 'second']) {
      await makeAfterEdits(names)
      await hasProcesses(0)
    }
    await makeAfterEdits(['a'])
    assert.match(await makeAfterEdits(['a']), /1 compile: 1 here \(1 incremental\)/)
    assert.match((await run('hg', 'why', 'a.cc')).stdout, /a paused compiler/)
    assert.match((await run('hg', 'jobs', '--json', '--last', '1')).stdout, /"incremental":true/)
  })

  test('new files around a directory of PATH, or around the temporary outputs, change nothing', async (t) => {
    const { node, project } = await projectOnNode(t)
    const outer = mkdtempSync(join(folder, 'outer-'))
    const inner = mkdtempSync(join(outer, 'inner-'))
    project.node = { ...node, env: { ...node.env, PATH: `${inner}:${node.env['PATH']}` } }
    const command = COMMAND.with(0, 'clang++') // Older versions always look for CUDA in PATH.
    await project.warm(command)
    const temporary = privateFolder(`${node.env['HG_HOME']}`)
    for (const each of [outer, inner, temporary, dirname(temporary)]) rmdirSync(mkdtempSync(join(each, 'new-')))
    project.edit()
    assert.equal((await project.check(command)).incremental, true)
  })

  test('for gcc, the option says once that it has no effect', async (t) => {
    const { project, run } = await projectOnNode(t)
    const messages = []
    for (const _ of ['first', 'second']) {
      project.edit()
      messages.push((await run('hgbuild', '--incremental', 'make', '-s', 'CXX=g++', 'a.o')).stderr)
    }
    assert.match(`${messages[0]}`, /--incremental has no effect on \S*g\+\+: it works only with clang on Linux/)
    assert.doesNotMatch(`${messages[1]}`, /--incremental/)
  })

  test('a build ends as it does plainly when they are killed at any moment', async (t) => {
    const { project } = await projectOnNode(t)
    await project.warm(COMMAND)
    const random = new SimRandom(1)
    for (let step = 0; step < 12; step += 1) {
      project.edit()
      const killing = setTimeout(random.integer(0, 40 * step)).then(() => {
        const processes = project.pausedProcesses()
        for (const pid of step % 2 ? processes : processes.slice(-1)) ifThere(() => process.kill(pid, 'SIGKILL'))
      })
      const { ended } = await project.compile(COMMAND, ['--incremental'])
      await Promise.all([flushNodes(project.node), killing])
      assert.deepEqual(ended, await project.plain(COMMAND), `step ${step}`)
    }
    await project.warm(COMMAND)
    project.edit()
    assert.equal((await project.check(COMMAND)).incremental, true)
  })

  test('Ctrl-C stops the compile, and the node’s death ends all of them', async (t) => {
    const { node, project, options, hasProcesses } = await projectOnNode(t)
    await project.warm(COMMAND)
    project.append(ENDLESS)
    const start = () => startCommand([join(BIN, 'hgbuild'), '--incremental', ...COMMAND], options)
    const interrupted = start()
    await hasProcesses(2)
    interrupted.kill('SIGINT')
    await interrupted.ended
    await hasProcesses(1)
    assert.equal(existsSync(join(project.cwd, 'a.o')), false)

    const orphaned = start()
    t.after(() => orphaned.kill('SIGINT'))
    await hasProcesses(2)
    node.running.kill('SIGKILL')
    await hasProcesses(0)
  })

  test('none is kept beyond the limit on their memory', async (t) => {
    const { project, hasProcesses } = await projectOnNode(t, { flags: ['--incremental-memory', '1M'] })
    await project.warm(COMMAND)
    await hasProcesses(0)
  })

  test('a build with a memory limit fails as it does plainly', async (t) => {
    const { project, options } = await projectOnNode(t)
    await project.warm(COMMAND)
    project.append('#define A(x) x x x x x x x x x x\nint sum = 0 A(A(A(A(A(A(A(+1)))))));\n')
    const limited = ['prlimit', '--as=450000000', '--core=0']
    const command = [...COMMAND, '-fno-crash-diagnostics']
    const plain = await runCommand([...limited, ...command], options)
    assert.match(plain.stderr, /out of memory/)
    const limitedBuild = () =>
      runCommand([...limited, join(BIN, 'hgbuild'), '-q', '--incremental', ...command], options)
    for (const _ of ['before', 'after the pause']) {
      const { exitCode, stderr } = await limitedBuild()
      assert.deepEqual([exitCode, stderr.split('\n', 1)], [plain.exitCode, plain.stderr.split('\n', 1)])
      await flushNodes(project.node)
    }
    assert.equal(project.pausedProcesses().length, 2, 'the limit has a paused compiler of its own')
  })

  test('their results stay on this machine', async (t) => {
    const { node, project } = await projectOnNode(t, { flags: ['--slots', '0'] })
    const other = await projectOnNode(t, { others: [node], flags: ['--slots', '0'] })
    const isShared = async () => {
      const { cache } = (await Object.assign(project, { node: other.node }).compile(COMMAND)).job
      project.node = node
      return cache !== null
    }
    await project.warm(COMMAND)
    assert.equal(await isShared(), true)
    project.edit()
    assert.equal((await project.check(COMMAND)).incremental, true)
    assert.equal((await project.check(COMMAND)).cache, 'local')
    assert.equal(await isShared(), false)
  })

  test('a difference is reported, withdraws the result and turns the option off', async (t) => {
    // This node leaves the checksum of the blank text in the object.
    const bin = damagedPrograms(folder, /(?<=withChecksumOf\(source,object\)\s*\{)/, 'return object;')
    const { node, project, run } = await projectOnNode(t, { bin })
    await project.warm(COMMAND)
    project.edit()
    const wrong = await project.compile(COMMAND, ['--incremental'])
    assert.notDeepEqual(wrong.ended, await project.plain(COMMAND), 'the damage gives a wrong object')
    await flushNodes(node)
    const { stderr } = await run('hgbuild', '--incremental', 'sh', '-c', COMMAND.join(' '))
    assert.match(stderr, /1 compile: 1 here/)
    assert.match(stderr, /its result for \S*a\.cc differed from a plain compile/)
    await project.warm(COMMAND)
    project.edit()
    assert.equal((await project.check(COMMAND)).incremental, undefined)
  })

  test('a save continues in one', async (t) => {
    const { node, project, run, options } = await projectOnNode(t, { flags: ['--ahead', 'all', '--incremental'] })
    await mustRun([join(BIN, 'hgbuild'), ...COMMAND], options)
    await flushNodes(node)
    for (const saves of [1, 2]) {
      project.edit()
      const isCompiled = async () => (await askNode(node, 'stats', isStats)).ahead['compiles'] === saves
      await eventually(`save ${saves} is compiled`, WAIT_MAX_MS, isCompiled)
      await flushNodes(node)
    }
    // The node writes this file when it has the first result of a paused compiler.
    await eventually('a save has continued', WAIT_MAX_MS, () => existsSync(`${node.env['HG_HOME']}/incremental.cbor`))
    const { ended, job } = await project.compile(COMMAND)
    assert.deepEqual([job.cache, ended], ['local', await project.plain(COMMAND)], (await run('hg', 'jobs')).stdout)
  })
})

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statfsSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, type TestContext, test } from 'node:test'
import { RECORDS_FOLDER, STATE_NAME } from '../../../src/base/launcher/record-constants.ts'
import { SILENT_NODE_NAME } from '../../../src/tools/commands/command-constants.ts'
import { eventually } from '../../lab/eventually.ts'
import { flushCalls, flushNodes } from '../../lab/nodes.ts'
import { lastBuild, runsAreApart } from '../../lab/other-commands.ts'
import { labMissing, programsMissing } from '../../lab/support.ts'
import { SimRandom } from '../../sim/random.ts'
import { seeds } from '../../unit/tools/seeds.ts'
import { machineEnvironment } from '../oracle/oracle-mesh.ts'
import { undo } from '../undo.ts'
import { DISTURBANCES, type Disturbance } from './disturbances.ts'
import { DisturbedNode } from './disturbed-node.ts'
import { ProjectFolder } from './project-folder.ts'
import { COMMANDS } from './projects.ts'
import { type Step, startRelay } from './relay.ts'

const skip = (process.platform !== 'linux' && 'needs Linux') || programsMissing('gcc', 'make')
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-disturbed-')))
const PATH = `${join(import.meta.dirname, '../../../bin')}:${machineEnvironment()['PATH']}`
const env = { ...machineEnvironment(), PATH, HG_AHEAD: 'off' }
const usual = settingIn(root)
after(async () => {
  await usual.node.signal('SIGKILL')
  rmSync(root, { recursive: true, force: true, maxRetries: 5 })
})

const HGBUILD = ['hgbuild', '-q', '--cache-commands']
const COMMAND_COUNT = 2
let versions = 0

type Setting = ReturnType<typeof settingIn>

function settingIn(nodeDirectory: string, projectDirectory = nodeDirectory) {
  const node = new DisturbedNode(nodeDirectory, 'node', env)
  return { node, folder: new ProjectFolder(projectDirectory, COMMANDS, node.env) }
}

/** The outputs include the log of runs, so this also shows that no command has run twice. */
async function expectPlain({ node, folder }: Setting): Promise<void> {
  await node.start()
  const plain = await folder.build().outcome()
  assert.deepEqual(await folder.build(HGBUILD).outcome(), plain)
}

/** The third of these builds must consist of hits. */
async function expectHits(setting: Setting): Promise<void> {
  const builds = []
  for (const build of [1, 2, 3]) {
    if (build === 2) await runsAreApart()
    await expectPlain(setting)
    builds.push((await lastBuild(setting.node))?.commands)
  }
  assert.equal(builds.at(-1)?.cached, COMMAND_COUNT, JSON.stringify(builds))
}

const TRACER_KILLED: Disturbance = {
  name: 'the tracer is killed',
  of: 'node',
  weight: 1,
  apply: ({ tracerPid }) => process.kill(tracerPid ?? assert.fail('the command is observed'), 'SIGKILL'),
}
const ALL = [...DISTURBANCES, TRACER_KILLED]
/** The messages of the compile within the second command. */
const OF_COMPILE = ['hello', 'exit']
const OF_RUNNER = ['command-lookup', 'command-inner-call', 'command-ended']

/** Applies a disturbance at the first message of a type. */
async function disturbedBuild({ node, folder }: Setting, { apply }: Disturbance, type: string) {
  let applied: Promise<unknown> | undefined
  let isObserved = false
  const onStep = async (step: Step) => {
    if (applied !== undefined || step.type !== type) return
    isObserved = step.tracerPid !== undefined || OF_RUNNER.includes(type)
    const act = async () => apply({ ...step, buildPid: build.pid, node, shell: (script) => folder.shell(script) })
    applied = act()
  }
  const stop = await startRelay({ folder: root, stateDirectory: node.home, call: COMMANDS.call, onStep })
  const build = folder.build([...HGBUILD, 'env', `HG_SOCKET_DIR=${root}`])
  await build.ended.finally(stop)
  await (applied ?? assert.fail(`the message "${type}" was not seen`))
  // After a long pause, commands would leave the node alone for a minute.
  rmSync(join(node.home, SILENT_NODE_NAME), { force: true })
  assert.ok(isObserved, 'the command was being observed')
  return build.outcome()
}

suite('two runs that were disturbed in the same way leave no wrong result', { skip }, () => {
  // Until a node knows its compilers, calls have fewer steps.
  before(() => usual.node.start().then(() => flushNodes(usual.node)))
  // The command runner looks for this file beside the socket.
  before(() => symlinkSync(join(usual.node.home, STATE_NAME), join(root, STATE_NAME)))

  for (const seed of seeds(`1-${ALL.length}`)) {
    const disturbance = ALL[seed % ALL.length] ?? assert.fail()
    const needsCall = disturbance === TRACER_KILLED || disturbance.name.endsWith('launcher')
    const type = new SimRandom(seed).pick(needsCall ? OF_COMPILE : [...OF_COMPILE, ...OF_RUNNER])
    test(`seed ${seed}: ${disturbance.name}, before the message "${type}"`, async () => {
      const { node, folder } = usual
      folder.write(++versions)
      const plain = await folder.build().outcome()
      for (const run of ['first', 'second']) {
        if (run === 'second') await runsAreApart()
        await node.start()
        const outcome = await disturbedBuild(usual, disturbance, type)
        if (disturbance.of === 'node') assert.deepEqual(outcome, plain, `the ${run} build ends as it does plainly`)
        const runs = folder.lines('out/runs.txt')
        assert.deepEqual(runs, [...new Set(runs)], 'each command runs at most once')
        if (disturbance.undo === undefined) continue
        if (run === 'second') await expectPlain(usual)
        folder.shell(disturbance.undo)
      }
      // A compile's first plan after a change may still name a path of the previous one, so that run confirms no other.
      if (disturbance.undo !== undefined) await expectPlain(usual)
      await expectHits(usual)
      await eventually('the node holds no job', 5_000, async () => (await node.jobs()) === 0)
    })
  }
})

const DAMAGES: Readonly<Record<string, (bytes: Buffer, random: SimRandom) => Buffer>> = {
  'one changed byte': (bytes, random) => {
    const at = random.integer(0, bytes.length - 1)
    return Buffer.from(bytes.map((byte, position) => (position === at ? byte ^ 1 : byte)))
  },
  'a lost end': (bytes, random) => bytes.subarray(0, random.integer(0, bytes.length - 1)),
  zeros: (bytes) => Buffer.alloc(bytes.length),
}

function filesIn(directory: string): readonly string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
}

test('damaged records and cache files never lead to other outputs', { skip }, async (t) => {
  const setting = settingIn(mkdtempSync(join(root, 'damaged-')))
  const { node, folder } = setting
  undo(t, () => node.signal('SIGKILL'))
  await node.start().then(() => flushNodes(node))
  folder.write(++versions)
  await expectHits(setting)
  await flushNodes(node)
  const random = new SimRandom(1)
  const stored = [RECORDS_FOLDER, 'cache/blobs'].map((name) => filesIn(join(node.home, name)))
  assert.ok(stored.every((files) => files.length >= COMMAND_COUNT))
  const plain = await folder.build().outcome()
  const originals = new Map(stored.flat().map((path) => [path, readFileSync(path)]))
  const replace = (path: string, bytes: Buffer) => {
    rmSync(path, { force: true })
    writeFileSync(path, bytes)
  }
  for (const [path, bytes] of originals) {
    const [name, damage] = random.pick(Object.entries(DAMAGES))
    replace(path, damage(bytes, random))
    assert.deepEqual(await folder.build(HGBUILD).outcome(), plain, `${path} has ${name}`)
    await flushCalls(node)
  }
  await expectHits(setting)

  await node.signal('SIGKILL')
  for (const path of filesIn(join(node.home, 'cache'))) {
    const bytes = readFileSync(path)
    if (bytes.length > 0) replace(path, random.pick(Object.values(DAMAGES))(bytes, random))
  }
  await expectHits(setting)
})

const DISK_BYTES = 100 * 2 ** 30
const SLACK_BYTES = 2 ** 20

/** A file system, and a way to take all its free space while `work` runs. */
function fillableDisk(t: TestContext, name: string) {
  const directory = join(root, name)
  mkdirSync(directory)
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${DISK_BYTES}`, name, directory])
  undo(t, () => execFileSync('umount', ['--lazy', directory]))
  const resize = (bytes: number) => execFileSync('mount', ['-o', `remount,size=${bytes}`, directory])
  const filler = join(directory, 'filler')
  const whileFull = async (work: () => Promise<void>) => {
    const { blocks, bfree, bsize } = statfsSync(directory)
    resize((blocks - bfree) * bsize + SLACK_BYTES)
    assert.throws(() => writeFileSync(filler, Buffer.alloc(8 * SLACK_BYTES)), { code: 'ENOSPC' })
    await work()
    rmSync(filler)
    resize(DISK_BYTES)
  }
  return { directory, whileFull }
}

test('a full disk under the cache or under the project changes nothing', { skip: skip || labMissing() }, async (t) => {
  const [ofCache, ofProject] = [fillableDisk(t, 'cache-disk'), fillableDisk(t, 'project-disk')]
  const setting = settingIn(ofCache.directory, ofProject.directory)
  const { node, folder } = setting
  undo(t, () => node.signal('SIGKILL'))
  await node.start()
  folder.write(++versions)
  await ofCache.whileFull(async () => {
    await expectPlain(setting)
    await runsAreApart()
    await expectPlain(setting)
    await expectPlain(setting)
  })
  folder.write(++versions)
  await expectHits(setting)
  await ofCache.whileFull(() => expectPlain(setting))
  folder.shell('rm -r out')
  await ofProject.whileFull(async () => {
    assert.notEqual((await folder.build().outcome()).exitCode, 0)
    await expectPlain(setting)
  })
  await expectHits(setting)
})

import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, suite, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { TOOL_NAMES } from '../../../src/base/programs/tool-names.ts'
import { isJobList, placeOf } from '../../../src/status/job-listing.ts'
import { eventually } from '../../lab/eventually.ts'
import { flushCalls, nodesReady, toolchainsFetched } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { SimRandom } from '../../sim/random.ts'
import { machineEnvironment } from '../oracle/oracle-mesh.ts'
import { RUST_PATH, skip as rustMissing } from '../rust/workspace.ts'
import { DISTURBANCES } from './disturbances.ts'
import { DisturbedNode } from './disturbed-node.ts'
import { ProjectFolder } from './project-folder.ts'
import { PROJECTS } from './projects.ts'
import { type Step, startRelay } from './relay.ts'

const [FIRST = 1, LAST = FIRST] = (process.env['HG_SEEDS'] ?? '1-70').split('-').map(Number)
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-disturbed-')))
/** `HG_TESTED_BIN` names the `bin` directory of another version. */
const PATH = [process.env['HG_TESTED_BIN'] ?? [], RUST_PATH].flat().join(':')
// Compiling on save would turn misses into hits, and so change the steps of a call.
const env = { ...machineEnvironment(), PATH, CARGO_NET_OFFLINE: 'true', HG_AHEAD: 'off' }
const alone = new DisturbedNode(root, 'alone', env)
const client = new DisturbedNode(root, 'client', { ...env, HG_SLOTS: '0' })
const worker = new DisturbedNode(root, 'worker', env)
const killNodes = () => Promise.all([alone, client, worker].map((node) => node.signal('SIGKILL')))
after(async () => {
  await killNodes()
  rmSync(root, { recursive: true, force: true, maxRetries: 5 })
})

/** A project and the node that builds it. `steps` are those of an undisturbed miss, and of a hit. */
interface Setting {
  readonly folder: ProjectFolder
  readonly node: DisturbedNode
  steps?: { readonly miss: readonly string[]; readonly hit: readonly string[] }
}

const SETTINGS: readonly Setting[] = TOOL_NAMES.flatMap((tool) => PROJECTS[tool]).flatMap((project) =>
  (project.isDistributable ? [alone, client] : [alone]).map((node) => ({
    node,
    folder: new ProjectFolder(root, project, node.env),
  })),
)
const WEIGHTED = DISTURBANCES.flatMap((each) => Array.from({ length: each.weight }, () => each))
const HGBUILD = ['hgbuild', '-q']
let versions = 0

async function startNodes(): Promise<void> {
  await Promise.all([alone.start(), worker.start(client).then(() => client.start(worker))])
}

/** Builds through the relay. */
async function relayed(
  { folder, node }: Setting,
  flags: readonly string[],
  onStep: (step: Step, buildPid: number) => Promise<void>,
) {
  const stop = await startRelay({
    folder: root,
    stateDirectory: node.home,
    call: folder.project.call,
    onStep: (step) => onStep(step, build.pid),
  })
  const build = folder.build([...HGBUILD, ...flags, 'env', `HG_SOCKET_DIR=${root}`])
  await build.ended.finally(stop)
  return build
}

/** Without this, a small compile may stay on the client. */
function onWorker({ node }: Setting): readonly string[] {
  return node === client ? ['--no-fallback'] : []
}

/** Also proves that the project is distributed and cached. Otherwise the disturbances would have nothing to spoil. */
async function learnSteps(setting: Setting) {
  const stepsAt = async (place: RegExp) => {
    const steps: string[] = []
    const { exitCode, stderr } = await (
      await relayed(setting, onWorker(setting), async ({ type }) => void steps.push(type))
    ).ended
    assert.equal(exitCode, 0, stderr)
    await flushCalls(setting.node)
    await expectNoJobs(setting)
    const [job] = (await setting.node.ask('jobs', isJobList, { last: 1 })) ?? []
    assert.match(job ? placeOf(job) : '', place, JSON.stringify(job))
    return steps
  }
  if (setting.node === client) {
    // A worker identifies some tools only once its client has used them.
    setting.folder.write(++versions)
    await setting.folder.build(HGBUILD).ended
    await nodesReady(client, worker)
    await toolchainsFetched(client)
  }
  setting.folder.write(++versions)
  return { miss: await stepsAt(setting.node === client ? /worker/ : /here/), hit: await stepsAt(/cache/) }
}

async function expectNoJobs({ node }: Setting): Promise<void> {
  for (const each of node === client ? [client, worker] : [node])
    await eventually(`${each.env['HG_NAME']} holds no job`, 5_000, async () => (await each.jobs()) === 0)
}

async function expectPlain({ folder }: Setting): Promise<unknown> {
  const plain = await folder.build().outcome()
  assert.deepEqual(await folder.build(HGBUILD).outcome(), plain)
  return plain
}

async function disturb(setting: Setting, seed: number, say: (story: string) => void): Promise<void> {
  const { folder } = setting
  const random = new SimRandom(seed)
  const below = (count: number) => Math.floor(random.float() * count)
  await startNodes()
  setting.steps ??= await learnSteps(setting)
  const { name, of, apply, undo } = WEIGHTED[below(WEIGHTED.length)] ?? assert.fail()
  const kind = below(6) === 0 ? 'hit' : 'miss'
  const steps = setting.steps[kind]
  // Each type of message is equally likely, however often it is sent.
  const types = [...new Set(steps)]
  const type = types[below(types.length)]
  const positions = steps.flatMap((each, position) => (each === type ? position : []))
  const at = positions[below(positions.length)] ?? 0
  const undoAt = below(2) === 0 ? at + 1 + below(2) : undefined
  const delayMs = below(2) === 0 ? 2 ** below(7) - 1 : undefined
  const node = setting.node === client && below(2) === 0 ? worker : setting.node

  folder.write(++versions)
  if (kind === 'hit') await folder.build(HGBUILD).ended
  let position = -1
  let isUndone = undo === undefined
  let applied: Promise<unknown> | undefined
  const restore = () => {
    if (!isUndone) folder.shell(undo ?? '')
    isUndone = true
  }
  const build = await relayed(setting, of === 'node' ? [] : onWorker(setting), async (step, buildPid) => {
    position += 1
    if (position === undoAt && !isUndone) await applied?.then(restore)
    // A call may have fewer steps this time.
    if (applied !== undefined || (position < at && step.type !== 'exit' && step.type !== 'exec')) return
    say(`${name}, ${delayMs === undefined ? 'before' : `${delayMs} ms after`} the message "${step.type}" of a ${kind}`)
    const act = async () => apply({ ...step, buildPid, node, shell: (script) => folder.shell(script) })
    if (delayMs !== undefined) step.forward()
    applied = delayMs ? setTimeout(delayMs).then(act) : act()
  })
  await (applied ?? assert.fail('the call was not seen'))
  const disturbed = of === 'node' ? await build.outcome() : undefined
  await startNodes()
  const plain = await expectPlain(setting)
  if (disturbed !== undefined) assert.deepEqual(disturbed, plain, 'the loss of a node changes nothing')
  if (!isUndone) {
    restore()
    await expectPlain(setting)
  }
  await expectNoJobs(setting)
}

const skip = rustMissing || programsMissing('gcc', 'clang++', 'clang-tidy-19', 'make')

suite('after a disturbed build, the next one ends like a plain one and no job is left', { skip }, () => {
  for (let seed = FIRST; seed <= LAST; seed += 1) {
    const setting = SETTINGS[seed % SETTINGS.length] ?? assert.fail()
    const { name, skip = false } = setting.folder.project
    test(`seed ${seed}: ${name}, ${setting.node === alone ? 'alone' : 'with a worker'}`, { skip }, (t) =>
      disturb(setting, seed, (story) => t.diagnostic(story)).catch(async (error) => {
        await killNodes() // A job that is left must not fail the following seeds.
        throw error
      }),
    )
  }
})

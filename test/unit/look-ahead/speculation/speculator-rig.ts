import assert from 'node:assert/strict'
import { type AgentComponents, serveLauncher } from '../../../../src/agent/agent.ts'
import { sha256 } from '../../../../src/base/data/digest.ts'
import { NO_PATHS, pathsIn } from '../../../../src/cache/inputs/input-check.ts'
import type { EarlierBuilds } from '../../../../src/look-ahead/speculation/earlier-compiles.ts'
import { Speculator } from '../../../../src/look-ahead/speculation/speculator.ts'
import { Dispatcher } from '../../../../src/scheduler/placing/dispatcher.ts'
import { RelativeSpeeds } from '../../../../src/scheduler/placing/relative-speeds.ts'
import type { CcComponents } from '../../../../src/tools/cc/components.ts'
import type { PackedTree, TreeJob } from '../../../../src/tools/cc/plans/tree-packer.ts'
import { SimClock } from '../../../sim/clock.ts'
import { SimRandom } from '../../../sim/random.ts'
import { agentBench, BOX, compiled, PI, refusal } from '../../agent/agent-rig.ts'
import { FakeLauncher } from '../../agent/fake-launcher.ts'
import type { StepRecorder } from '../../agent/step-recorder.ts'
import { announcementOf } from '../../scheduler/peers/announcements.ts'
import { GCC } from '../../worker/worker-rig.ts'
import { FOLDER, projectFiles } from './project-files.ts'

export const COMPILE_MS = 100
export const STEMS = [...'abcdefgh']
export const MAKEFILE = `all: ${STEMS.map((stem) => `${stem}.o`).join(' ')}\n%.o: %.c ; gcc $(CFLAGS) -c $<\n`

type Fate = 'compiled' | 'lost' | 'preempted' | 'error' | 'hangs'

/**
 * A project of eight sources that all read `common.h`, and two peers of two slots. `fate` is what becomes of the first
 * guess of each `doomed` source. An object tells which kind of request made it.
 */
export function project({
  contents = { Makefile: MAKEFILE } as Record<string, string>,
  command = ['make'],
  fate = 'compiled' as Fate,
  doomed = 'h',
  /** A peer at which no guess ends. */
  stalled = undefined as typeof PI | undefined,
  earlierBuilds = undefined as EarlierBuilds | undefined,
  announced = {},
  stems = STEMS,
  preprocess = undefined as (() => string) | undefined,
  /** Replaces components of the agent. */
  changes = {} as Partial<Pick<CcComponents, 'toolchains' | 'compatible'>>,
  recorder = undefined as StepRecorder | undefined,
} = {}) {
  const clock = new SimClock()
  const guessed: string[] = []
  const cancelled: string[] = []
  const peak = { now: 0, most: 0 }
  const compileOn: AgentComponents['compileOn'] = async (peer, request, shipment, signal) => {
    const [output = ''] = request.outputs
    const isDoomed = doomed.includes(output.charAt(0)) && !guessed.includes(output)
    const own = peer === stalled && request.ahead ? 'hangs' : isDoomed && request.ahead ? fate : 'compiled'
    if (request.ahead) guessed.push(output)
    peak.most = Math.max(peak.most, ++peak.now)
    await clock
      .sleep(own === 'hangs' ? 600_000 : COMPILE_MS, signal)
      .catch((error) => {
        cancelled.push(output)
        throw error
      })
      .finally(() => peak.now--)
    if (own === 'lost') throw new Error('the connection broke')
    if (own === 'preempted') throw refusal('busy')
    const lacksHeader = shipment.kind === 'tree' && shipment.tree.files.length < 2
    return compiled({
      usage: { wallMs: COMPILE_MS, userMs: COMPILE_MS, systemMs: 0, maxRssBytes: 0 },
      exitCode: own === 'error' || lacksHeader ? 1 : 0,
      outputs: new Map([[output, Buffer.from(request.ahead ? 'guessed' : 'asked')]]),
    })
  }
  const {
    components,
    treeFiles: files,
    ended,
  } = agentBench({
    clock,
    compileOn: recorder?.peers(compileOn) ?? compileOn,
    peers: [PI, BOX],
    ...(recorder && { cache: recorder.cache }),
  })
  const sources = Object.fromEntries([...stems, 'unused'].map((stem) => [`${stem}.c`, 'common.h']))
  const buildFiles = projectFiles({ ...sources, 'common.h': '', ...contents }, files)
  const toolchains = [{ id: GCC.id, version: 'gcc 12', target: 'x86_64' }]
  const announcement = announcementOf({ slots: 2, running: 0, loadByOthers: 0, toolchains, ...announced })
  const peers = () => [PI, BOX].map((id) => ({ id, announcement, connected: true, silentMs: 0, failures: 0 }))
  const relativeSpeeds = new RelativeSpeeds({ clock })
  const dispatcher = new Dispatcher({
    ...{ clock, relativeSpeeds, costs: components.costs, random: new SimRandom(1) },
    peers: { alive: peers, schedulable: peers, subscribe: () => () => undefined },
    freeCores: () => 0,
    latencyMs: () => undefined,
  })
  /** A source's text is the name of the header that it includes. */
  const pack = async ({ invocation, toolchain }: TreeJob): Promise<PackedTree> => {
    const read = (name: string) => files.read(`${FOLDER}/${name}`, 1e6)
    const inputs = [invocation.source, `${Buffer.from(read(invocation.source) ?? [])}`].flatMap((name) => {
      const bytes = read(name)
      return bytes ? { path: `${FOLDER}/${name}`, digest: sha256(bytes), bytes: bytes.length, mtimeSeconds: 2e9 } : []
    })
    const tree = { files: inputs, links: [], folders: [], absent: [] }
    return {
      request: { toolchain: toolchain.id, args: invocation.args, cwd: FOLDER, env: [], outputs: [invocation.output] },
      shipment: { kind: 'tree', compiler: toolchain.driver, tree, contents: () => new Uint8Array() },
      clocks: { usesDate: false, usesTime: false, usesTimestamp: false },
      inputs: () => (preprocess ? { files: pathsIn(FOLDER, ['common.h']), probed: [] } : NO_PATHS),
      pathStates: () => [],
      distributable: true,
    }
  }
  const treePacker = { ...components.treePacker, pack, mayGoTo: () => preprocess === undefined }
  const printed = () => ({ stdout: Buffer.from(preprocess?.() ?? ''), stderr: new Uint8Array() })
  const listed = (argv: readonly string[]) => argv.includes('-M') && { stdout: Buffer.from('inputs: common.h\n') }
  const runInNode = async (argv: readonly string[]) => ({
    ...printed(),
    ...listed(argv),
    exitCode: 0,
    signal: undefined,
    overflowed: false,
    cpuMs: 1,
  })
  const textFiles = { ...components.files, read: () => preprocess && new Uint8Array() }
  const agent = {
    ...components,
    dispatcher,
    relativeSpeeds,
    peers,
    treePacker,
    runInNode,
    files: textFiles,
    ...changes,
  }
  const speculator = new Speculator({
    ...{ ...agent, buildFiles, earlierBuilds, cores: 1, freeCores: () => 0, usableMemoryBytes: () => 0 },
    compileInPlace: () => assert.fail('a serial build gets no local guess'),
    loadInterest: { during: (work) => work() },
  })
  speculator.buildBegins('1', { words: command, cwd: FOLDER })

  /** Serves a launcher to its end, and returns who made its object. */
  const compile = async (
    stem: string,
    { options = [] as string[], env = [] as string[], exitCode = 0, atTerminal = false } = {},
  ) => {
    const variables = ['HG_BUILD=1', 'HG_QUIET=1', ...env]
    const launcher = new FakeLauncher(
      [...options, '-c', `${stem}.c`],
      variables,
      () => ({ ...printed(), exitCode }),
      atTerminal,
    )
    recorder?.watch(launcher, `${stem}.o`)
    const before = ended.length
    void serveLauncher({ ...agent, lookAhead: speculator }, launcher)
    assert.ok(await clock.runUntil(() => ended.length > before, 60_000))
    return launcher.verbs.find((verb) => verb.startsWith('write'))?.replace(/^write \S+ /, '')
  }
  /** Compiles all sources in order, `jobs` at a time. The build takes a moment to start each call. */
  const build = async (jobs: number) => {
    const left = [...stems]
    const job = async () => {
      for (let stem = left.shift(); stem !== undefined; stem = left.shift()) {
        const launcher = new FakeLauncher(['-c', `${stem}.c`], ['HG_BUILD=1', 'HG_QUIET=1'])
        await serveLauncher({ ...agent, lookAhead: speculator }, launcher)
        await clock.sleep(COMPILE_MS / 10)
      }
    }
    void Promise.all(Array.from({ length: jobs }, job))
    assert.ok(await clock.runUntil(() => ended.length === stems.length, 60_000))
  }
  /** The first compiles of the build, and then a step that takes a second. */
  const begin = async (stems: Iterable<string> = 'a', call?: Parameters<typeof compile>[1]) => {
    for (const stem of stems) await compile(stem, call)
    await clock.run(1_000)
  }
  const stemsGuessed = () => [...new Set(guessed.map((output) => output.replace('.o', '')))].sort().join('')
  return {
    clock,
    files,
    jobs: components.jobs,
    speculator,
    guessed,
    stemsGuessed,
    cancelled,
    ended,
    peak,
    compile,
    begin,
    build,
  }
}

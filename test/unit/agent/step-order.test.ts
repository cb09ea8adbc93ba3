import assert from 'node:assert/strict'
import { test } from 'node:test'
import { serveLauncher } from '../../../src/agent/agent.ts'
import { pathsIn } from '../../../src/cache/inputs/input-check.ts'
import type { JobRecord } from '../../../src/execution/calls/job-log.ts'
import type { ChildRequest, ChildResult } from '../../../src/execution/calls/launcher-connection.ts'
import { SimClock } from '../../sim/clock.ts'
import { POSIX } from '../look-ahead/speculation/project-files.ts'
import { project } from '../look-ahead/speculation/speculator-rig.ts'
import { TREE } from '../scheduler/main-tree.ts'
import { type AgentWorld, agentBench, BOX, COMPILE, compiled, PI, preprocessed, refusal } from './agent-rig.ts'
import { FakeLauncher } from './fake-launcher.ts'
import { StepRecorder } from './step-recorder.ts'

// The snapshot has the order of each scenario's steps. After an intended change, run this file with `--test-update-snapshots`.

interface Scenario extends AgentWorld {
  readonly env?: readonly string[]
  /** How often the call is made. */
  readonly calls?: number
  /** What the local compiler does, besides writing its object. */
  readonly compiler?: Partial<ChildResult>
  /** Whether the last call's launcher fails to write its outputs. */
  readonly cannotWrite?: boolean
  /** The peers that never answer. */
  readonly silent?: readonly string[]
}

const stat = { kind: 'file', dev: 1, ino: 1, size: 0, mode: 0, mtimeMs: 1, ctimeMs: 1, link: undefined } as const
const files = pathsIn('/', ['main.c']).map((input) => ({ ...input, stat }))
const tree = { ...TREE, inputs: () => ({ files, probed: [] }) }

const failsOnPi =
  (error: Error): NonNullable<AgentWorld['compileOn']> =>
  async (peer) =>
    peer === PI ? Promise.reject(error) : compiled()

const CALLS: Readonly<Record<string, Scenario>> = {
  'a compile on a peer, and then a hit': { calls: 2 },
  'a compile from preprocessed source': { tree: undefined },
  'a peer that keeps the result': { compileOn: async () => compiled({ kept: true }) },
  'a peer that had the result': { compileOn: async () => compiled({ kept: true, cached: true }) },
  'a lost peer': { peers: [PI, BOX], compileOn: failsOnPi(new Error('reset')) },
  'a busy peer': { peers: [PI, BOX], compileOn: failsOnPi(refusal('busy')) },
  'the loss of all peers': { compileOn: failsOnPi(new Error('reset')) },
  'an error on a peer': { compileOn: async () => compiled({ exitCode: 1, outputs: new Map() }) },
  'an overdue peer, and an idle one': { peers: [PI, BOX], silent: [PI] },
  'an overdue peer, and an idle core': { silent: [PI], freeCores: 1 },
  'a local compile, and then a hit': { peers: [], calls: 2 },
  'a local compile with a warning': { peers: [], compiler: { stderr: Buffer.from('main.c:1: warning') } },
  'a local compile that prints to both streams': {
    peers: [],
    compiler: { stdout: Buffer.from('note'), stderr: Buffer.from('warning') },
  },
  'a local error': { peers: [], compiler: { exitCode: 1, stderr: Buffer.from('main.c:1: error') } },
  "a peer's result that cannot be written": { cannotWrite: true },
  'a hit that cannot be written': { calls: 2, cannotWrite: true },
  'a private compile, and then a hit': { env: ['HG_REMOTE=off'], calls: 2 },
  '--no-cache': { env: ['HG_CACHE=off'] },
  '--recache': { env: ['HG_CACHE=replace'] },
  '--recache without peers': { env: ['HG_CACHE=replace'], peers: [] },
  '--no-fallback without peers': { env: ['HG_FALLBACK=off'], peers: [] },
}

for (const [name, { env = [], calls = 1, compiler, cannotWrite, silent = [], ...world }] of Object.entries(CALLS)) {
  test(`the steps of ${name}`, POSIX, async (t) => {
    const [clock, recorder] = [new SimClock(), new StepRecorder('main.o')]
    const compileOn = recorder.peers(async (peer, request, inputs, signal, ...rest) => {
      await clock.sleep(silent.includes(peer) ? 3_600_000 : 100, signal)
      return world.compileOn?.(peer, request, inputs, signal, ...rest) ?? compiled()
    })
    const { components, treeFiles, ended } = agentBench({ tree, ...world, clock, compileOn, cache: recorder.cache })
    const child = (request: ChildRequest) => {
      if (request.argv.includes('-E')) return preprocessed(request)
      treeFiles.replace('/home/ada/project/main.o', 'LOCAL')
      treeFiles.touch('/home/ada/project/main.o', clock.wallTime())
      return compiler ?? {}
    }
    const runInNode = async () => ({
      ...compiled(),
      stdout: Buffer.from('inputs: /main.c\n'),
      overflowed: false,
      cpuMs: 1,
    })
    Object.assign(components, { cacheRules: recorder.cacheRules, runInNode })
    for (let call = 1; call <= calls; call++) {
      const launcher = new FakeLauncher(COMPILE, ['HG_BUILD=1', ...env], child)
      if (cannotWrite && call === calls) launcher.writeResults.push(false)
      recorder.watch(launcher, 'main.o')
      void serveLauncher(components, launcher)
      assert.ok(await clock.runUntil(() => ended.length === call, 600_000))
      await clock.run(1_000)
    }
    t.assert.snapshot([...recorder.steps, ...ended.map(summaryOf)])
  })
}

const GUESSES: Readonly<Record<string, Parameters<typeof project>[0] & { readonly env?: string[] }>> = {
  'a guess that is ready': {},
  'a guess under --no-cache': { env: ['HG_CACHE=off'] },
  'a guess that was lost': { fate: 'lost' },
  'a guess that was preempted': { fate: 'preempted' },
  'a guess that hangs': { fate: 'hangs' },
  'a guess that found an error': { fate: 'error' },
}

for (const [name, { env = [], ...init }] of Object.entries(GUESSES)) {
  test(`the steps of ${name}`, POSIX, async (t) => {
    const recorder = new StepRecorder('h.o')
    const { begin, compile, clock, ended } = project({ ...init, recorder })
    await begin('a', { env })
    await compile('h', { env })
    await clock.run(1_000)
    t.assert.snapshot([...recorder.steps, ...ended.slice(1).map(summaryOf)])
  })
}

test('the steps of a guess whose result is left to the cache', POSIX, async (t) => {
  const stems = Array.from({ length: 300 }, (_, at) => `s${at}`)
  const Makefile = `all: ${stems.map((stem) => `${stem}.o`).join(' ')}\n%.o: %.c ; gcc -c $<\n`
  const recorder = new StepRecorder('s299.o')
  const { begin, compile, clock, ended } = project({
    stems,
    contents: { Makefile },
    announced: { slots: 64 },
    recorder,
  })
  await begin(stems.slice(0, 2))
  await clock.run(5_000)
  await compile('s299')
  t.assert.snapshot([...recorder.steps, ...ended.slice(2).map(summaryOf)])
})

function summaryOf({ place, miss, exitCode, uncached, phases }: JobRecord): string {
  const where = place.at === 'local' ? `local (${place.reason})` : `${place.at} ${place.name}`
  const details = [miss?.code, uncached?.reason, phases.callMs !== undefined && 'started early'].filter(Boolean)
  return [`logged: ${where}`, `exit ${exitCode}`, ...details].join(', ')
}

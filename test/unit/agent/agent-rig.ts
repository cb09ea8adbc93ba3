import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import { type AgentComponents, serveLauncher } from '../../../src/agent/agent.ts'
import { NO_BUILD_OBSERVER } from '../../../src/agent/build-observer.ts'
import { Slots } from '../../../src/base/async/slots.ts'
import { type Clock, systemClock } from '../../../src/base/clock.ts'
import { OVERDUE_MARGIN_MS } from '../../../src/base/limits/limits.ts'
import { silentLog } from '../../../src/base/log.ts'
import { systemRandom } from '../../../src/base/random.ts'
import { PreviousActions } from '../../../src/cache/previous-actions.ts'
import { QuietTimes } from '../../../src/cache/store/quiet-times.ts'
import { JobLog, type JobRecord } from '../../../src/execution/calls/job-log.ts'
import type { ChildRequest, ChildResult } from '../../../src/execution/calls/launcher-connection.ts'
import { Privacy } from '../../../src/execution/privacy/privacy.ts'
import { RemoteError, type RemoteResult } from '../../../src/execution/remote/remote-result.ts'
import { InnerCalls } from '../../../src/execution/serving/inner-calls.ts'
import { LookupThrottle } from '../../../src/execution/serving/lookup-throttle.ts'
import { PendingOutputs } from '../../../src/execution/serving/pending-outputs.ts'
import { PathTable } from '../../../src/inputs/path-table.ts'
import type { GuessPrivacyComponents } from '../../../src/look-ahead/speculation/guess-privacy.ts'
import type { WorkerRefusal } from '../../../src/protocols/compile.ts'
import type { PeerId } from '../../../src/protocols/mesh.ts'
import { JobCosts, JobMemory } from '../../../src/scheduler/placing/job-costs.ts'
import { RelativeSpeeds } from '../../../src/scheduler/placing/relative-speeds.ts'
import { Queries } from '../../../src/toolchain/queries.ts'
import { type CcClientComponents, ccTools } from '../../../src/tools/cc/client.ts'
import { CC } from '../../../src/tools/cc/definition.ts'
import { PrecompiledHeaders } from '../../../src/tools/cc/keys/precompiled-headers.ts'
import { ScannerChecks } from '../../../src/tools/cc/plans/scanner-checks.ts'
import type { PackedTree } from '../../../src/tools/cc/plans/tree-packer.ts'
import { reasonText } from '../../../src/tools/reasons.ts'
import { namedPaths } from '../../../src/tools/registry.ts'
import { MemoryFiles } from '../base/memory-files.ts'
import { openMesh } from '../execution/privacy/open-mesh.ts'
import { announcementOf } from '../scheduler/peers/announcements.ts'
import { GCC } from '../worker/worker-rig.ts'
import { type FakeLauncher, FILE_VIEW } from './fake-launcher.ts'

export const PI = 'pi' as PeerId
export const BOX = 'box' as PeerId
export const COMPILE = ['-c', 'main.c', '-o', 'main.o']

/** What gcc says with `-E -fdirectives-only`, as far as it matters. */
export function preprocessed({ argv }: ChildRequest): Partial<ChildResult> | undefined {
  if (!argv.includes('-E')) return { exitCode: 0 }
  return { stdout: Buffer.from('# 0 "<command-line>"\n# 1 "main.c"\nint main(void) { return 0; }\n') }
}

/** What a peer made of it. */
export function compiled(changes: Partial<RemoteResult> = {}): RemoteResult {
  const none = new Uint8Array()
  return {
    exitCode: 0,
    signal: undefined,
    stdout: none,
    stderr: none,
    outputs: new Map([['main.o', Buffer.from('OBJECT')]]),
    usage: { wallMs: 1, userMs: 1, systemMs: 0, maxRssBytes: 0 },
    queuedMs: 0,
    sandboxMs: 0,
    cached: false,
    kept: false,
    ...changes,
  }
}

/** A peer's no. */
export function refusal(code: WorkerRefusal): RemoteError {
  return new RemoteError({ code: 'REMOTE_REFUSED', refusal: code }, `the peer refused: ${code}`)
}

/** The mesh around an agent. */
export interface AgentWorld {
  /** Peers with room, in the order in which they are chosen. */
  readonly peers?: readonly PeerId[]
  readonly compileOn?: AgentComponents['compileOn']
  /** The tree that every compile has; without one it goes as text. */
  readonly tree?: PackedTree | undefined
  readonly cache?: AgentComponents['cache']
  /** Whether the mesh knew nothing of the compiles before, so that only who compiles is asked. */
  readonly unlucky?: boolean
  readonly overdueMarginMs?: number
  /** Whether the peers announce no compiler. */
  readonly peersLackCompiler?: boolean
  /** The node's, where it is not the launcher's. */
  readonly fileView?: string
  /** The machine's, unless a test is about times. */
  readonly clock?: Clock
  /** Cores here that stand idle. */
  readonly freeCores?: number
  /** Where a compile stands behind others and does not begin. */
  readonly stuckAt?: PeerId
}

const NO_CACHE: AgentComponents['cache'] = {
  lookUpAndClaim: async () => ({ kind: 'miss', end: () => undefined }),
  look: async () => undefined,
  storeLarge: async (result) => result,
  store: async () => undefined,
  storeLater: async () => undefined,
  storeLocally: async () => undefined,
}

/** An agent in such a mesh, with what it leaves behind. */
export function agentBench({
  peers = [PI],
  compileOn = async () => compiled(),
  tree,
  cache = NO_CACHE,
  clock = systemClock,
  unlucky = false,
  overdueMarginMs = OVERDUE_MARGIN_MS,
  peersLackCompiler = false,
  fileView = FILE_VIEW,
  freeCores = 0,
  stuckAt,
}: AgentWorld = {}) {
  const jobs = new JobLog()
  const ended: JobRecord[] = []
  jobs.subscribe((record) => ended.push(record))
  const localSlots = new Slots(2)
  const lightSlots = new Slots(2)
  const blamed: PeerId[] = []
  const refusedTrees = new Set<PeerId>()
  const treeFiles = new MemoryFiles()
  const table = new PathTable({ files: treeFiles, clock })
  const leases: PeerId[] = []
  const compileLookups = new LookupThrottle()
  for (let vain = 0; unlucky && vain < 10; vain += 1) compileLookups.note(false)
  const components: AgentComponents & CcClientComponents & GuessPrivacyComponents = {
    reasonText,
    namedPaths,
    treeRefused: (peer) => refusedTrees.add(peer),
    // Tests copy these components and replace some.
    toolFor(call) {
      return ccTools(this)(call)
    },
    clock,
    random: systemRandom,
    log: silentLog,
    privacy: new Privacy({
      ...openMesh(),
      files: { mayExist: (path) => treeFiles.stat(path) !== undefined, realPath: (path) => path, namesIn: () => [] },
    }),
    files: { read: () => undefined, mayBeReplaced: () => true, exists: () => false },
    fileView,
    toolchains: {
      byDriver: async () => GCC,
      runsOtherPrograms: () => false,
      unidentified: () => [],
      pathStatesOf: () => ['f 1 2 /usr/bin/gcc'],
    },
    queries: new Queries({ clock, processes: { ask: async () => undefined } }),
    linkedCompiles: { addedFlags: async () => ({ flags: [] }) },
    driverDecisions: { of: async () => GCC.id },
    nativeTuning: { concrete: ({ args }) => args, asTyped: async () => undefined },
    implicitOptions: { plain: async ({ args }) => args, withInputs: async (_call, invocation) => invocation },
    localSlots,
    lightSlots,
    jobs,
    temporaryFolder: '/tmp',
    temporaryFile: (extension: string) => `/tmp/hg-${randomBytes(8).toString('hex')}${extension}`,
    runInNode: async () => undefined,
    dispatcher: {
      slotsFor: () => peers.length,
      look: () => (peers[0] === undefined ? { to: 'local', reason: 'no-peers' } : { to: 'peer', peer: peers[0] }),
      reserve: (_job, peer) => {
        if (!peers.includes(peer)) return undefined
        leases.push(peer)
        return { to: 'peer', peer, expectedMs: 100, release: () => leases.splice(leases.indexOf(peer), 1) }
      },
      tryAcquire: (_job, tried = new Set()) => {
        const peer = peers.find((each) => !tried.has(each))
        if (peer === undefined) return freeCores > 0 ? { to: 'local', reason: 'peers-busy' } : undefined
        return { to: 'peer', peer, expectedMs: 100, release: () => undefined }
      },
      acquire: async ({ only }, tried) => {
        const peer = peers.find((each) => !tried.has(each) && only?.has(each) !== false)
        return peer === undefined
          ? { to: 'local', reason: peers.length === 0 ? 'no-peers' : 'peers-lost' }
          : { to: 'peer', peer, expectedMs: 100, waits: () => peer === stuckAt, release: () => undefined }
      },
    },
    reputation: { succeeded: () => undefined, busy: () => undefined, failed: (peer) => blamed.push(peer) },
    nameOf: (peer) => peer,
    cacheRules: { overrule: () => undefined, isRestricted: () => false, isOverruled: () => false },
    producerOf: (id) => ({ id, name: id }),
    costs: new JobCosts(),
    memory: new JobMemory(),
    relativeSpeeds: new RelativeSpeeds({ clock }),
    compileOn,
    precompiled: new PrecompiledHeaders({
      cache: { look: async () => undefined, storeLocally: async () => undefined },
    }),
    treePacker: {
      pack: async () => tree,
      packLocalOnly: async () => tree,
      searchPathOf: async () => undefined,
      sharesDebugInfo: () => false,
      mayGoTo: (peer) => !refusedTrees.has(peer),
    },
    treeFiles,
    table,
    scannerChecks: new ScannerChecks({ clock, log: silentLog, file: { read: () => undefined, write: async () => {} } }),
    innerCalls: new InnerCalls({ random: systemRandom, privacy: { ofJob: (job) => components.privacy.ofJob(job) } }),
    pendingOutputs: new PendingOutputs({ files: treeFiles }),
    cache,
    peers: () =>
      peers.map((id) => ({
        id,
        announcement: announcementOf(peersLackCompiler ? { toolchains: [] } : {}),
        connected: true,
        silentMs: 0,
        failures: 0,
      })),
    previousActions: new PreviousActions(),
    localOnlyLookups: new LookupThrottle(),
    compileLookups,
    overdueMarginMs,
    quiet: new QuietTimes({ clock }),
    buildObserver: NO_BUILD_OBSERVER,
    describe: CC.describe,
    sources: { isAnyPrivate: () => false, noteGuess: () => undefined, noteShared: () => undefined },
  }
  /** Serves one launcher to its end. */
  const serve = async (launcher: FakeLauncher) => {
    await serveLauncher(components, launcher)
    // The compiler lists a local compile's inputs after the launcher has ended.
    if (lightSlots.used > 0) await setImmediate()
    assert.equal(localSlots.used + lightSlots.used, 0, 'no slot is kept')
    assert.deepEqual(leases, [], 'no place is kept')
  }
  return { components, localSlots, serve, jobs, ended, blamed, refusedTrees, treeFiles }
}

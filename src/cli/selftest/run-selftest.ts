import assert from 'node:assert'
import { setMaxListeners } from 'node:events'
import { messageOf } from '../../base/errors.ts'
import { resolveUserPath } from '../../base/launcher/user-path.ts'
import type { NodeStatus, WorkerStatus } from '../../status/snapshot.ts'
import type { Context } from '../command.ts'
import { commandFailed } from '../exit-codes.ts'
import { nativeRemedy } from '../package-folder.ts'
import { launcherProgram } from '../wrappers/programs-in-path.ts'
import { checkGroups, checkLinkCache, checkNativeStart } from './local-checks.ts'
import { compilerName, findLocalCompiler, type LocalCompiler } from './local-compiler.ts'
import { localNode } from './local-node.ts'
import { latecomerColumn, noPeers, unreachedColumns } from './mesh-checks.ts'
import { countCells, type Problem, platformName, type Report } from './report.ts'
import { programRunner } from './run-program.ts'
import { type TestPeersComponents, testPeers } from './test-peers.ts'
import { type Project, timeProject } from './time-project.ts'
import { Workspace } from './workspace.ts'

export interface SelftestComponents extends TestPeersComponents {
  /** The checks that need no peer. */
  readonly checkCompiler: (compiler: LocalCompiler) => Promise<Pick<Report, 'linkCache' | 'groups' | 'nativeStart'>>
}

export interface SelftestInit {
  /** The compiler's command; without it, the first of cc, gcc and clang. */
  readonly compiler: string | undefined
  readonly project: Project | undefined
  /** Makes this run's sources differ from all others. */
  readonly marker: string
}

/** A node that has just started has met all its peers after this; until then the list may still grow. */
const GATHERING_MS = 3_000
/** How long a node without peers keeps looking. It reports a peer as unreachable after two failed attempts to connect. */
const SEARCH_MAX_MS = 8_000
const SEARCH_PAUSE_MS = 500

/** Tests the mesh that the local node is in. Rejects if `signal` is aborted or that node stops. */
export async function runSelftest(
  components: SelftestComponents,
  init: SelftestInit,
  signal: AbortSignal,
): Promise<Report> {
  const { clock, node, workspace, progress } = components
  const { name, version, mdns } = node.status
  const startedAt = clock.now()
  progress('looking for peers')
  const { self, peers, unreached } = await survey(components, signal)
  const compiler = await findLocalCompiler(workspace, init.compiler, signal)
  const tested = await testPeers(components, { self, peers, unreached, compiler, marker: init.marker }, signal)
  // Asked again, because it takes the node a while to give up on a peer.
  const latest = await node.search()
  const present = await node.workers()
  const isAmong = (workers: readonly WorkerStatus[], { id }: WorkerStatus) => workers.some((each) => each.id === id)
  const lost = new Set<string | null>(peers.filter((peer) => !isAmong(present, peer)).map((peer) => peer.name))
  const strangers = latest.filter((entry) => !lost.has(entry.name)) // A peer that was lost has its column already.
  const columns = [
    ...tested,
    ...present.filter((worker) => !worker.self && !isAmong(peers, worker)).map(latecomerColumn),
    ...unreachedColumns(strangers, peers.length),
  ]

  const problems: Problem[] = []
  const hasCompiled = columns.some(({ checks }) => checks.simple.status === 'pass')
  if (columns.length === 0) problems.push(noPeers({ mdns, unreached: latest }))
  else if (countCells(columns, 'fail') === 0 && !hasCompiled) problems.push(NOTHING_COMPILED)
  if ('reason' in compiler && tested.length === 0) problems.push(compiler)
  const localChecks = 'reason' in compiler ? undefined : await components.checkCompiler(compiler)
  const timed = init.project && (await timeProject(components, { ...init.project, machine: name }, signal))
  if (timed !== undefined && 'reason' in timed) problems.push(timed)
  return {
    passed: problems.length === 0 && countCells(columns, 'fail') === 0,
    node: {
      name,
      platform: platformName(self),
      version,
      compiler: 'reason' in compiler ? null : compilerName(compiler),
    },
    peers: columns,
    ...localChecks,
    problems,
    project: timed === undefined || 'reason' in timed ? null : timed,
    ms: Math.round(clock.now() - startedAt),
  }
}

const NOTHING_COMPILED: Problem = {
  reason: 'every peer was skipped, so nothing was compiled on another machine',
  remedy: 'follow the hints of the skipped checks, or run `hg node start` on another machine with a compiler',
}

/** Who is in the mesh, and who should be. */
async function survey({ clock, node }: TestPeersComponents, signal: AbortSignal) {
  const until = clock.now() + SEARCH_MAX_MS
  for (;;) {
    const unreached = await node.search()
    const workers = await node.workers()
    const self = workers.find((worker) => worker.self)
    assert(self !== undefined, 'a node lists itself')
    const peers = workers.filter((worker) => !worker.self)
    if ((peers.length > 0 && self.upMs >= GATHERING_MS) || clock.now() >= until) return { self, peers, unreached }
    await clock.sleep(SEARCH_PAUSE_MS, signal)
  }
}

/** Runs the self-test in a temporary directory, and removes that afterwards. */
export async function inWorkspace(
  context: Context,
  { status, progress }: { readonly status: NodeStatus; readonly progress: (step: string) => void },
  init: SelftestInit,
): Promise<Report> {
  const { clock, random, stateDirectory, cwd, interrupted } = context
  const { HG_MESH_KEY: key } = context.env
  const env = { ...context.env, HG_MESH_KEY: key && resolveUserPath(cwd, key) } // The compiles run in another directory.
  const launcher = launcherProgram()
  if (launcher === undefined) throw commandFailed('the launcher is not built', nativeRemedy)
  const node = localNode(context, status)
  const workspace = new Workspace({ clock, random, node, run: programRunner(clock) }, { stateDirectory, env, launcher })
  const ended = new AbortController()
  const signal = AbortSignal.any([interrupted, ended.signal])
  setMaxListeners(0, signal) // One for each peer.
  try {
    const check = { clock, workspace, env, signal }
    const checkCompiler = async (compiler: LocalCompiler) => ({
      linkCache: await checkLinkCache(check, compiler),
      groups: await checkGroups(context.ask, { command: compiler.command, cwd: workspace.directory, env }),
      nativeStart: await checkNativeStart(check, { launcher: launcher.file, stateDirectory }),
    })
    return await runSelftest({ clock, node, workspace, progress, checkCompiler }, init, signal)
  } finally {
    ended.abort() // After an error, checks of other peers may still be running.
    await workspace.remove().catch((error) => {
      context.terminal.err(`warning: ${workspace.directory} could not be removed: ${messageOf(error)}\n`)
    })
  }
}

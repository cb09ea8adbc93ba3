import { delimiter, isAbsolute, join } from 'node:path'
import { pause } from '../base/async/repeat.ts'
import { TOOLCHAIN_IDLE_POLL_MS, TOOLCHAIN_IDLE_WAIT_MAX_MS } from '../base/limits/limits.ts'
import { LIKELY_COMPILER, STARTED_BY_BUILD } from '../status/node-fit.ts'
import { findDriver, findInPath } from '../toolchain/toolchain-driver.ts'
import { ToolchainRegistry } from '../toolchain/toolchain-registry.ts'
import { ToolchainWatch } from '../toolchain/toolchain-watch.ts'
import { kindOf, TOOLS } from '../tools/registry.ts'
import type { Processes } from './make-processes.ts'
import type { NodeBasics } from './node-basics.ts'

export type Compilers = ReturnType<typeof makeCompilers>

export interface CompilersInit extends Pick<Processes, 'queriesUntil'> {
  /** Called when compilers appear or disappear. */
  readonly changed: () => void
  /** Whether a build is running, locally or for a peer. */
  readonly isBusy: () => boolean
  /** Whether a local build is under way, even if it calls no compiler just now. */
  readonly isBuilding: () => boolean
  /** Whether a peer could send this node a compile. */
  readonly mayServePeers: () => boolean
  /** Whether anybody builds or watches, on this machine or on a peer. */
  readonly isNeeded: () => boolean
  /** Whether peers are still joining; see gathering.ts. */
  readonly isGathering: () => boolean
}

/** Sets up discovery and identification of the local compilers. Probes are cancelled when the node stops. */
export function makeCompilers(
  { clock, log, stateDirectory, statTrust, table, stops, flushes }: NodeBasics,
  { queriesUntil, changed, isBusy, isBuilding, mayServePeers, isNeeded, isGathering }: CompilersInit,
) {
  const probing = new AbortController()
  const processes = queriesUntil(probing.signal)
  const moreFolders = () => Object.values(TOOLS).flatMap(({ toolchains }) => toolchains.moreFolders?.() ?? [])
  const init = { cacheFile: join(stateDirectory, 'toolchains.json'), moreFolders }
  // Identifying all compilers takes seconds. A node that a build has started may end with that build, as in CI.
  let isListed = process.env[STARTED_BY_BUILD] === undefined
  let waiting = 0
  let hasPostponed = false
  const wantsUnused = () => {
    hasPostponed = !(waiting > 0 || mayServePeers() || (isListed && !isBuilding()))
    // The next regular scan is seconds away, and could run into the next build.
    if (hasPostponed && isListed) void watch.scanWhen(() => !isBuilding())
    return !hasPostponed
  }
  const untilIdle = async (stopping: AbortSignal | undefined) => {
    if (!isBusy() && !isGathering()) return
    changed() // Announce the compilers identified so far.
    while (isGathering() && !stopping?.aborted) await pause(clock, TOOLCHAIN_IDLE_POLL_MS, stopping)
    const latest = clock.now() + TOOLCHAIN_IDLE_WAIT_MAX_MS
    while (isBusy() && waiting === 0 && clock.now() < latest && !stopping?.aborted)
      await pause(clock, TOOLCHAIN_IDLE_POLL_MS, stopping)
  }
  const toolchains = new ToolchainRegistry(
    { clock, log, kindOf, processes, statTrust, table, untilIdle, wantsUnused },
    init,
  )
  const watch = new ToolchainWatch({ clock, log, toolchains, changed, isNeeded })
  /** Cancels all running probes. */
  const cancelProbes = () => probing.abort(new Error('the node is stopping'))
  stops.add(() => toolchains.stop())
  stops.add(cancelProbes) // The node may fail to start while it identifies a compiler.
  /** Call this when a peer or a user looks at this node's compilers. The list is then completed in the background. */
  const noteInterest = () => {
    isListed = true
    if (hasPostponed && wantsUnused()) void watch.scan()
    watch.catchUp()
  }
  /** Resolves when all compilers are identified, even during a build. */
  const identifyAll = async () => {
    waiting += 1
    noteInterest()
    await watch.scanned()
    waiting -= 1
  }
  flushes.add(() => identifyAll().then(() => toolchains.flush()))
  const likely = likelyCompiler()
  if (likely !== undefined) void toolchains.ofProgram(likely).catch(() => undefined) // Its first call tries again.
  return { processes, toolchains, watch, cancelProbes, noteInterest, identifyAll, isListed: () => isListed }
}

/** The compiler that the build which starts this node will probably call. It is hashed while the node starts. */
function likelyCompiler(): string | undefined {
  const name = process.env[LIKELY_COMPILER]
  const folders = (process.env['PATH'] ?? '').split(delimiter).filter((folder) => isAbsolute(folder))
  const path = name && findInPath(name, folders)
  return path ? findDriver(path, folders) : undefined
}

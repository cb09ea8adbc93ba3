import { join } from 'node:path'
import { pause } from '../base/async/repeat.ts'
import { TOOLCHAIN_IDLE_WAIT_MAX_MS } from '../base/limits/limits.ts'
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
  /** Whether peers are still joining; see gathering.ts. */
  readonly isGathering: () => boolean
}

/** Sets up discovery and identification of the local compilers. Probes are cancelled when the node stops. */
export function makeCompilers(
  { clock, log, stateDirectory, statTrust, table, stops, flushes }: NodeBasics,
  { queriesUntil, changed, isBusy, isGathering }: CompilersInit,
) {
  const probing = new AbortController()
  const processes = queriesUntil(probing.signal)
  const moreFolders = () => Object.values(TOOLS).flatMap(({ toolchains }) => toolchains.moreFolders?.() ?? [])
  const init = { cacheFile: join(stateDirectory, 'toolchains.json'), moreFolders }
  const untilIdle = async (stopping: AbortSignal | undefined) => {
    if (!isBusy() && !isGathering()) return
    changed() // Announce the compilers identified so far.
    while (isGathering() && !stopping?.aborted) await pause(clock, POLL_MS, stopping)
    const latest = clock.now() + TOOLCHAIN_IDLE_WAIT_MAX_MS
    while (isBusy() && clock.now() < latest && !stopping?.aborted) await pause(clock, POLL_MS, stopping)
  }
  const toolchains = new ToolchainRegistry({ clock, log, kindOf, processes, statTrust, table, untilIdle }, init)
  const watch = new ToolchainWatch({ clock, log, toolchains, changed })
  stops.add(() => toolchains.stop())
  flushes.add(() => watch.scanned().then(() => toolchains.flush()))
  /** Cancels all running probes. */
  const cancelProbes = () => probing.abort(new Error('the node is stopping'))
  return { processes, toolchains, watch, cancelProbes }
}

/** How often to check whether the build has ended. */
const POLL_MS = 250

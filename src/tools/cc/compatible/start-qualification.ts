import { STORES } from '../../../action/shown-paths.ts'
import { fields, text } from '../../../base/data/shape.ts'
import { messageOf } from '../../../base/errors.ts'
import { stateFile } from '../../../base/state/state-files.ts'
import { environmentOf } from '../../../execution/calls/call.ts'
import { disk } from '../../../inputs/reads.ts'
import { Queries } from '../../../toolchain/queries.ts'
import { findBehindWrappers, findInPath, pathFolders } from '../../../toolchain/toolchain-driver.ts'
import { toolchainProcessesUntil } from '../../../toolchain/toolchain-process.ts'
import type { ToolchainRegistry } from '../../../toolchain/toolchain-registry.ts'
import type { ClientHost } from '../../host.ts'
import { Drivers } from '../toolchain/drivers.ts'
import { llvmMajorOf } from '../toolchain/llvm-version.ts'
import { driverQueries } from './driver-defaults.ts'
import type { ProbeListing, ProbeStatus } from './probe-listing.ts'
import { type CompilerUse, type ProbeState, Qualifications } from './qualifications.ts'
import { type CompatibleClient, probeRunner } from './run-probe.ts'

/** Sets up the probes of compatible compilers. None runs unless the setting is on or a build has opted in. */
export function startQualification(host: ClientHost): Qualifications {
  const { clock, log, stateDirectory, stops, settings, toolchains, quiet, elsewhere: peers } = host
  // Their own signal: a process that is killed before `stop` would look like a failed probe.
  const stopping = new AbortController()
  const processes = toolchainProcessesUntil(stopping.signal)
  const runProbe = probeRunner({
    ...host,
    files: disk,
    processes,
    driverQueries: driverQueries(new Drivers({ clock, queries: new Queries({ clock, processes }) })),
    scratchParent: host.scratchFolder,
  })
  const file = stateFile(log, stateDirectory, 'compatible.cbor')
  const qualifications = new Qualifications({ clock, log, nodeState: host.nodeState, file, peers, runProbe })
  const env = environmentOf({ hello: { env: Object.entries(process.env).map((variable) => variable.join('=')) } })
  const look = earlyProbes({
    clock,
    log,
    qualifications,
    defaultUses: async () =>
      settings.compatible && quiet.isQuiet ? defaultCompilers(toolchains, { cwd: stateDirectory, env }) : [],
    mayProbe: ({ cwd }) => quiet.isQuiet && host.privacy.allowsSendingFrom(cwd),
  })
  const unsubscribe = peers.subscribe({ joined: look, changed: look })
  stops.add(() => {
    unsubscribe()
    const stopped = qualifications.stop()
    stopping.abort(new Error('the node is stopping'))
    return stopped
  })
  host.flushes.add(() => qualifications.flush())
  return qualifications
}

/** Tells `hg` and `hgbuild` about the probes. */
export function listProbes(qualifications: Qualifications, args: unknown): ProbeListing {
  const build = namesBuild(args) ? args.build : undefined
  const used = qualifications.usedClang(build)
  return {
    probes: qualifications.states(build)?.map(probeStatus) ?? null,
    clang: used && { version: used.version, llvmMajor: llvmMajorOf(used) },
  }
}

function probeStatus({ theirs, language, lto, state, failure }: ProbeState): ProbeStatus {
  return { toolchain: theirs.id, language, lto, state, fault: failure?.fault ?? null, why: failure?.why ?? null }
}

const namesBuild = fields({ build: text })

const NAMES = [
  ['cc', 'c'],
  ['clang', 'c'],
  ['c++', 'c++'],
  ['clang++', 'c++'],
] as const

/** The compilers that a build in this environment would most likely call, for their default target. */
async function defaultCompilers(
  toolchains: Pick<ToolchainRegistry, 'knows' | 'byDriver'>,
  { cwd, env }: Pick<CompatibleClient, 'cwd' | 'env'>,
): Promise<readonly CompilerUse[]> {
  // A compiler in a package store gets its assembler from the first call's PATH, which must be a build's.
  const isInStore = (folder: string) => STORES.some((store) => folder.startsWith(store))
  const folders = pathFolders(env.get('PATH') ?? '', cwd).filter((folder) => !isInStore(folder))
  const uses: CompilerUse[] = []
  for (const [name, language] of NAMES) {
    const path = findInPath(name, folders)
    const found = path === undefined ? undefined : findBehindWrappers(path, folders)
    if (found === undefined || !toolchains.knows(found.driver)) continue
    const toolchain = await toolchains.byDriver(found.called, { cwd, env })
    if (toolchain !== undefined)
      uses.push({ client: { toolchain, compiler: found.called, targetArgs: [], cwd, env }, language })
  }
  return uses
}

export interface EarlyProbesComponents extends Pick<ClientHost, 'clock' | 'log'> {
  readonly qualifications: Pick<Qualifications, 'probeEarly' | 'recentUses'>
  /** This machine's default compilers, if every build may use compatible ones. */
  readonly defaultUses: () => Promise<readonly CompilerUse[]>
  /** False while a build needs the cores, or nothing may be sent for this client. */
  readonly mayProbe: (client: CompatibleClient) => boolean
}

/** Peers announce themselves every second, but their compilers seldom change. */
const LOOK_MS = 1_000

/**
 * Probes peers' compilers between builds, one at a time, so that a build finds them qualified. Call the result when a peer
 * joins or announces itself. It never rejects.
 */
export function earlyProbes(components: EarlyProbesComponents): () => Promise<void> {
  const { clock, log } = components
  let lookAt = Number.NEGATIVE_INFINITY
  return async () => {
    if (clock.now() < lookAt) return
    lookAt = Number.POSITIVE_INFINITY
    try {
      while (await probeNext(components));
    } catch (error) {
      log.debug('compilers could not be probed between builds', { why: messageOf(error) })
    }
    lookAt = clock.now() + LOOK_MS
  }
}

/** Runs the missing probe that a build is most likely to need. Resolves to false if there is none. */
async function probeNext({ qualifications, defaultUses, mayProbe }: EarlyProbesComponents): Promise<boolean> {
  const uses = [...qualifications.recentUses(), ...(await defaultUses())].filter(({ client }) => mayProbe(client))
  for (const lto of ['none', 'full', 'thin'] as const)
    for (const { client, language } of uses) if (await qualifications.probeEarly(client, { language, lto })) return true
  return false
}

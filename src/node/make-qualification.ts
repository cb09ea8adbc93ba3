import { AgingMap } from '../base/aging-map.ts'
import { fields, text } from '../base/shape.ts'
import { environmentOf } from '../scheduler/calls/call.ts'
import type { PeerTable } from '../scheduler/peers/peer-table.ts'
import type { Privacy } from '../scheduler/privacy/privacy.ts'
import { type ProbeListing, probeStatus } from '../status/probe-listing.ts'
import { scratchParent } from '../toolchain/scratch-folder.ts'
import { toolchainProcessesUntil } from '../toolchain/toolchain-process.ts'
import type { ToolchainRegistry } from '../toolchain/toolchain-registry.ts'
import { defaultCompilers } from '../tools/cc/compatible/default-compilers.ts'
import { DriverQueries } from '../tools/cc/compatible/driver-queries.ts'
import { EarlyProbes } from '../tools/cc/compatible/early-probes.ts'
import { Qualifications } from '../tools/cc/compatible/qualifications.ts'
import { type ProbeRunnerComponents, probeRunner } from '../tools/cc/compatible/run-probe.ts'
import { llvmMajorOf } from '../tools/cc/toolchain/llvm-version.ts'
import type { NodeBasics } from './node-basics.ts'
import { stateFile } from './settings/state-files.ts'

export type QualificationParts = Pick<ProbeRunnerComponents, 'files' | 'privacy' | 'compileOn'> & {
  readonly peers: Pick<PeerTable, 'schedulable' | 'subscribe'>
  readonly privacy: Pick<Privacy, 'allowsSendingFrom'>
  readonly toolchains: Pick<ToolchainRegistry, 'knows' | 'byDriver'>
  readonly quiet: { readonly isQuiet: boolean }
}

/** Sets up the probes of compatible compilers. None runs unless the setting is on or a build has opted in. */
export function startQualification(
  basics: NodeBasics,
  { peers, toolchains, quiet, ...client }: QualificationParts,
): Qualifications {
  const { clock, log, stateDirectory, stops } = basics
  // Their own signal: a process that is killed before `stop` would look like a failed probe.
  const stopping = new AbortController()
  const processes = toolchainProcessesUntil(stopping.signal)
  const runProbe = probeRunner({
    ...client,
    clock,
    processes,
    driverQueries: new DriverQueries({ clock, processes }),
    scratchParent: scratchParent(stateDirectory),
  })
  const file = stateFile(log, stateDirectory, 'compatible.cbor')
  const qualifications = new Qualifications({ clock, log, file, peers, runProbe })
  const env = environmentOf({ hello: { env: Object.entries(process.env).map((variable) => variable.join('=')) } })
  const early = new EarlyProbes(
    {
      clock,
      log,
      qualifications,
      defaultUses: async () =>
        basics.settings.compatible && quiet.isQuiet ? defaultCompilers(toolchains, { cwd: stateDirectory, env }) : [],
      mayProbe: ({ cwd }) => quiet.isQuiet && client.privacy.allowsSendingFrom(cwd),
    },
    { hasKey: basics.settings.meshKey !== undefined },
  )
  const look = () => void early.look()
  const unsubscribe = peers.subscribe({ joined: look, changed: look })
  stops.add(() => {
    unsubscribe()
    const stopped = qualifications.stop()
    stopping.abort(new Error('the node is stopping'))
    return stopped
  })
  return qualifications
}

/** Hints differ only when the mesh changes. */
const HINTS_MAX = 32

/** Handlers for the requests of `hg` and `hgbuild` about compatible compilers, by request name. */
export function qualificationAnswers(
  qualifications: Qualifications,
): readonly (readonly [string, (args: unknown) => unknown])[] {
  const shown = new AgingMap<string, true>(HINTS_MAX)
  const probes = (args: unknown): ProbeListing => {
    const build = namesBuild(args) ? args.build : undefined
    const used = qualifications.usedClang(build)
    return {
      probes: qualifications.states(build)?.map(probeStatus) ?? null,
      clang: used && { version: used.version, llvmMajor: llvmMajorOf(used) },
    }
  }
  const showHint = (args: unknown) => {
    const isNew = namesHint(args) && shown.get(args.hint) === undefined
    if (isNew) shown.set(args.hint, true)
    return { isNew }
  }
  return [
    ['compatible-probes', probes],
    ['show-hint', showHint],
  ]
}

const namesBuild = fields({ build: text })
const namesHint = fields({ hint: text })

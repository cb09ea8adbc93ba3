import { fields, text } from '../../../base/shape.ts'
import { stateFile } from '../../../base/state-files.ts'
import { environmentOf } from '../../../scheduler/calls/call.ts'
import { toolchainProcessesUntil } from '../../../toolchain/toolchain-process.ts'
import type { ClientHost } from '../../host.ts'
import { localFiles } from '../calls/local-files.ts'
import { llvmMajorOf } from '../toolchain/llvm-version.ts'
import { defaultCompilers } from './default-compilers.ts'
import { DriverQueries } from './driver-queries.ts'
import { EarlyProbes } from './early-probes.ts'
import { type ProbeListing, probeStatus } from './probe-listing.ts'
import { Qualifications } from './qualifications.ts'
import { probeRunner } from './run-probe.ts'

/** Sets up the probes of compatible compilers. None runs unless the setting is on or a build has opted in. */
export function startQualification(host: ClientHost): Qualifications {
  const { clock, log, stateDirectory, stops, settings, toolchains, quiet, elsewhere: peers } = host
  // Their own signal: a process that is killed before `stop` would look like a failed probe.
  const stopping = new AbortController()
  const processes = toolchainProcessesUntil(stopping.signal)
  const runProbe = probeRunner({
    ...host,
    files: localFiles,
    processes,
    driverQueries: new DriverQueries({ clock, processes }),
    scratchParent: host.scratchFolder,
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
        settings.compatible && quiet.isQuiet ? defaultCompilers(toolchains, { cwd: stateDirectory, env }) : [],
      mayProbe: ({ cwd }) => quiet.isQuiet && host.privacy.allowsSendingFrom(cwd),
    },
    { hasKey: settings.meshKey !== undefined },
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

/** Tells `hg` and `hgbuild` about the probes. */
export function listProbes(qualifications: Qualifications, args: unknown): ProbeListing {
  const build = namesBuild(args) ? args.build : undefined
  const used = qualifications.usedClang(build)
  return {
    probes: qualifications.states(build)?.map(probeStatus) ?? null,
    clang: used && { version: used.version, llvmMajor: llvmMajorOf(used) },
  }
}

const namesBuild = fields({ build: text })

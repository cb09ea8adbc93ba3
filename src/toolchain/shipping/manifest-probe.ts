import { delimiter } from 'node:path'
import type { CompilerRunner } from '../../action/runner.ts'
import { type Sha256Hex, sha256 } from '../../base/digest.ts'
import { type DriverLocation, programFolders } from '../program-folders.ts'
import { type ProbeComponents, runProbe, type ToolchainProbe } from '../toolchain-probe.ts'
import type { ToolchainManifest } from './manifest.ts'

const LOCALE = 'C.UTF-8'

/** Compiles the probe with an installed compiler, and returns the digest that a shipped copy has to reproduce. */
export async function probeInstalled(
  components: Omit<ProbeComponents, 'pathFolders'>,
  location: DriverLocation,
  probe: ToolchainProbe,
): Promise<Sha256Hex> {
  const pathFolders = programFolders(location)
  const { digest, stderr } = await runProbe({ ...components, pathFolders }, location.driver, probe, LOCALE)
  return sha256(digest + sha256(stderr))
}

/** Compiles the probe with a shipped compiler. Resolves to why it may not be used, or undefined if it may. */
export async function probeShipped(
  runner: Pick<CompilerRunner, 'run'>,
  manifest: ToolchainManifest,
  probe: ToolchainProbe,
  signal: AbortSignal,
): Promise<string | undefined> {
  const request = {
    compiler: manifest.driver,
    args: probe.args,
    cwd: '/hybridgrid',
    env: [`PATH=${programFolders(manifest).join(delimiter)}`, `LC_ALL=${LOCALE}`],
    files: [{ path: probe.input, bytes: Buffer.from(probe.source) }],
    outputs: [probe.output],
  }
  const { exitCode, signal: killedBy, stderr, outputs } = await runner.run(request, signal)
  const [object] = outputs
  if (exitCode === 0 && object !== undefined)
    return sha256(probe.digest(object.bytes) + sha256(stderr)) === manifest.probe
      ? undefined
      : 'its test compile gives another result on this machine'
  const [message = ''] = Buffer.from(stderr.subarray(0, MESSAGE_MAX_BYTES)).toString().trim().split('\n')
  return `its test compile fails on this machine: ${message || (killedBy ? `signal ${killedBy}` : 'no error message')}`
}

const MESSAGE_MAX_BYTES = 300

import { delimiter } from 'node:path'
import type { CompilerRunner, RunResult } from '../../action/runner.ts'
import { type Sha256Hex, sha256 } from '../../base/data/digest.ts'
import { type DriverLocation, programFolders } from '../toolchain-driver.ts'
import { type ProbeComponents, runProbe, type ToolchainProbe } from '../toolchain-probe.ts'
import type { ToolchainInventory } from './inventory.ts'

const LOCALE = 'C.UTF-8'

/** Compiles the probes with an installed compiler, and returns the digest that a shipped copy has to reproduce. */
export async function probeInstalled(
  components: Omit<ProbeComponents, 'pathFolders'>,
  location: DriverLocation,
  probes: readonly ToolchainProbe[],
): Promise<Sha256Hex> {
  const pathFolders = programFolders(location)
  let digests = ''
  for (const probe of probes) {
    const { digest, stderr } = await runProbe({ ...components, pathFolders }, location.driver, probe, LOCALE)
    digests += digest + sha256(stderr)
  }
  return sha256(digests)
}

/** Compiles the probes with a shipped compiler. Resolves to why it may not be used, or undefined if it may. */
export async function probeShipped(
  runner: Pick<CompilerRunner, 'run'>,
  inventory: ToolchainInventory,
  probes: readonly ToolchainProbe[],
  signal: AbortSignal,
): Promise<string | undefined> {
  let digests = ''
  for (const probe of probes) {
    const request = {
      compiler: probe.program?.(inventory.driver) ?? inventory.driver,
      args: probe.args,
      cwd: '/hybridgrid',
      env: [`PATH=${programFolders(inventory).join(delimiter)}`, `LC_ALL=${LOCALE}`],
      files: [{ path: probe.input, bytes: Buffer.from(probe.source) }],
      outputs: [probe.output],
    }
    const result = await runner.run(request, signal)
    const [object] = result.outputs
    if (result.exitCode !== 0 || object === undefined) return failureOf(result)
    digests += probe.digest(object.bytes) + sha256(result.stderr)
  }
  return sha256(digests) === inventory.probe ? undefined : 'its test compile gives another result on this machine'
}

function failureOf({ stderr, signal }: RunResult): string {
  const [message = ''] = Buffer.from(stderr.subarray(0, MESSAGE_MAX_BYTES)).toString().trim().split('\n')
  return `its test compile fails on this machine: ${message || (signal ? `signal ${signal}` : 'no error message')}`
}

const MESSAGE_MAX_BYTES = 300

import { isDeepStrictEqual } from 'node:util'
import type { Resources } from '../../../action/resources.ts'
import type { WorkerRules } from '../../../contract/worker-rules.ts'
import type { AnyToolchain } from '../../../toolchain/toolchain.ts'
import { refused } from '../../../worker/worker-tool.ts'
import { partOf } from '../toolkit.ts'
import { parseDeviceStep } from './device-step.ts'

const GIB = 1024 ** 3

/** One source of flash-attention keeps a CUDA compiler busy for minutes, in 3-5 GB. */
export const STEP_RESOURCES: Resources = {
  limits: { wallMs: 3_600_000, cpuSeconds: 3_600, memoryBytes: 32 * GIB },
  expectedMemoryBytes: 2 * GIB,
}

/** A worker runs only cicc and ptxas of a toolkit. nvcc itself would hand a peer's arguments to a shell. */
export const nvccRules = (partsOf: (toolchain: AnyToolchain) => readonly string[]): WorkerRules => ({
  resources: STEP_RESOURCES,

  refusal({ args, env, input, outputs, format, earlyOutput }, _, tree) {
    const step = parseDeviceStep(args)
    const isPlain = input.kind === 'tree' && env.length === 0 && format === undefined && earlyOutput === undefined
    if (step === undefined || !isPlain) return 'arguments-refused'
    const paths = tree.files.map(({ path }) => path)
    const hasNamedFiles = isDeepStrictEqual([paths.toSorted(), outputs], [step.inputs.toSorted(), step.outputs])
    return hasNamedFiles ? undefined : 'arguments-refused'
  },

  ignoresLocation: () => true,

  async run({ args, cwd, outputs }, { toolchain, runner, ended }, placed, signal) {
    const step = parseDeviceStep(args)
    if (step === undefined) throw refused('arguments-refused')
    const compiler = partOf(toolchain.driver, step.program, partsOf(toolchain))
    const result = await runner.run({ ...placed, compiler, args: step.args, cwd, env: [], outputs }, signal)
    // An error in the code says nothing about this machine.
    const isReported = result.exitCode !== undefined && /\berror\b|fatal/.test(Buffer.from(result.stderr).toString())
    if (!(await ended(isReported ? 0 : result.exitCode))) throw refused('toolchain-missing')
    return result
  },
})

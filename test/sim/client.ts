import { bytesOf } from '../../src/base/data/content.ts'
import { momentOf } from '../../src/cache/cacheable.ts'
import type { ActionKey } from '../../src/cache/digest.ts'
import { plainForm } from '../../src/cache/lookup.ts'
import type { Finished, Policy } from '../../src/contract/action.ts'
import type { Planned } from '../../src/contract/tool.ts'
import { callOf } from '../../src/execution/calls/call.ts'
import { VERBATIM_READER } from '../../src/execution/planning/delivery.ts'
import { jobOf } from '../../src/execution/planning/job.ts'
import { type ServeComponents, serve } from '../../src/execution/serving/serve.ts'
import type { ToolchainId } from '../../src/toolchain/toolchain.ts'
import { type AgentWorld, agentBench } from '../unit/agent/agent-rig.ts'
import { FakeLauncher } from '../unit/agent/fake-launcher.ts'
import { shipmentOf } from '../unit/worker/worker-rig.ts'

/** A compile that only takes time. */
export interface SimulatedCompile {
  readonly name: string
  readonly toolchain: ToolchainId
  readonly policy: Omit<Policy, 'priority'>
  /** Without it, the compile is not cached. */
  readonly key?: ActionKey
  /** Runs the local compiler, and resolves to its object. */
  readonly compileHere: (signal: AbortSignal) => Promise<string>
}

const CWD = '/home/ada/project'
const OUTPUT = 'main.o'
const INPUTS = shipmentOf({ [`${CWD}/main.c`]: '' })

/** The real `serve` on a simulated machine, with a tool that plans simulated compiles. */
export class SimClient {
  readonly #components: ServeComponents
  readonly #files: ReturnType<typeof agentBench>['treeFiles']
  #calls = 0

  constructor(world: AgentWorld, components: Partial<ServeComponents>) {
    const bench = agentBench(world)
    this.#components = { ...bench.components, ...components }
    this.#files = bench.treeFiles
  }

  /** Resolves to the object that the build gets, and to how it was served. */
  async serve(compile: SimulatedCompile): Promise<Finished & { readonly object: string }> {
    const { clock } = this.#components
    // Each call has its own file, or the results of calls at the same time would not be captured.
    const path = `${CWD}/${this.#calls++}.o`
    let object = ''
    const launcher = new FakeLauncher(['-c', compile.name], ['HG_QUIET=1'])
    const runCompiler = async (signal = launcher.closed) => {
      const begun = clock.now()
      object = await compile.compileHere(signal)
      this.#files.replace(path, object)
      this.#files.touch(path, clock.wallTime())
      const none = new Uint8Array()
      return {
        exitCode: 0,
        signal: undefined,
        stdout: none,
        stderr: none,
        overflowed: false,
        cpuMs: clock.now() - begun,
      }
    }
    launcher.run = ({ signal }) => runCompiler(signal)
    launcher.become = async () => void (await runCompiler())
    const deliver: Planned['deliver'] = async (_launcher, { result }) => {
      object = String(Buffer.from(bytesOf(result.outputs.get(OUTPUT)) ?? ''))
      return true
    }
    const call = { ...callOf(launcher.hello, momentOf(clock)), launcher }
    const outcome = await serve(this.#components, jobOf(call, planOf(compile, path, deliver)), launcher.closed)
    if (outcome.kind === 'declined') throw new Error(`${compile.name} was declined: ${outcome.reason}`)
    return { ...outcome, object }
  }
}

function planOf(
  { name, toolchain, policy, key }: SimulatedCompile,
  path: string,
  deliver: Planned['deliver'],
): Planned {
  const command = { toolchain, args: ['-c', name], cwd: CWD, env: [], outputs: [OUTPUT] }
  const description = { ...command, compiler: '/usr/bin/gcc', tree: INPUTS.tree }
  const identity = key && { ...plainForm([OUTPUT]), key, description }
  return {
    kind: 'action',
    subject: name,
    isCompile: true,
    action: { command, inputs: INPUTS, outputs: [], localOutputs: [path], size: { source: name, bytes: 0 }, identity },
    policy: { ...policy, priority: 'build' },
    reader: VERBATIM_READER,
    remote: {
      actionFor: (action) => action,
      accept: ({ outputs, stdout, stderr }) => ({ result: { outputs, stdout, stderr }, readFrom: 'copies' }),
    },
    caching: { watchInputs: () => undefined, objection: async () => undefined },
    deliver,
  }
}

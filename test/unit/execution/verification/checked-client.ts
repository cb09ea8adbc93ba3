import { type AgentComponents, serveLauncher } from '../../../../src/agent/agent.ts'
import type { Clock } from '../../../../src/base/clock.ts'
import { sha256 } from '../../../../src/base/data/digest.ts'
import type { Random } from '../../../../src/base/random.ts'
import { pathsIn } from '../../../../src/cache/inputs/input-check.ts'
import { QuietTimes } from '../../../../src/cache/store/quiet-times.ts'
import type { CheckComponents } from '../../../../src/execution/verification/components.ts'
import { createVerification, type Verification } from '../../../../src/execution/verification/verification.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import type { PackedTree, TreeJob } from '../../../../src/tools/cc/plans/tree-packer.ts'
import { treeArguments } from '../../../../src/tools/cc/trees/tree-arguments.ts'
import type { CachingNode } from '../../../sim/caching-node.ts'
import { agentBench, compiled } from '../../agent/agent-rig.ts'
import { FakeLauncher } from '../../agent/fake-launcher.ts'
import { announcementOf } from '../../scheduler/peers/announcements.ts'
import { dispatcherFor } from '../../scheduler/placing/dispatcher-rig.ts'
import { GCC, shipmentOf } from '../../worker/worker-rig.ts'

export const PROJECT = '/home/ada/project'
export const HERE = 'here' as PeerId

/** One run of a simulated compiler. */
export interface Run {
  readonly at: PeerId
  readonly source: string
  readonly text: string
  /** Whether it checks another run, and no build waits for it. */
  readonly isCheck: boolean
}

export interface CheckedClientInit {
  readonly workers: readonly PeerId[]
  /** The object that a run gives, and its CPU time. */
  readonly compiler: (run: Run) => { readonly object: string; readonly cpuMs: number }
  readonly random: Random
  readonly sampling?: boolean
  /** How long a local check waits for a core. */
  readonly localWaitMs?: number
  /** Workers of another version or platform. */
  readonly unlike?: readonly PeerId[]
}

/** The real tools, `serve` and verification of a client, over a simulated node's cache and over simulated compilers. */
export class CheckedClient {
  readonly components: AgentComponents
  readonly verification: Verification
  /** The sources that were edited, with the time of the edit. Every other source's text is its name. */
  readonly edits = new Map<string, { readonly text: string; readonly at: number }>()
  readonly runs: Run[] = []
  /** The checks that are running. */
  checking = 0
  /** The CPU time of the compiles for builds and of the checks, as the compilers measure it. */
  readonly cpuMs = { builds: 0, checks: 0 }
  /** Where the next compiles go; by default to any worker that is not distrusted. */
  only: PeerId | undefined
  readonly #init: CheckedClientInit
  readonly #clock: Clock
  readonly #files: ReturnType<typeof agentBench>['treeFiles']

  constructor({ node, provenance, cache, localStore }: CachingNode, init: CheckedClientInit) {
    const { clock } = node
    const { random } = init
    this.#init = init
    this.#clock = clock
    const bench = agentBench({ clock, cache, peers: init.workers })
    const quiet = new QuietTimes({ clock })
    this.#files = bench.treeFiles
    const usable = () => init.workers.filter((id) => !provenance.distrusted.has(id))
    const acquire: AgentComponents['dispatcher']['acquire'] = async () => {
      const peer = this.only ?? usable()[Math.floor(random.float() * usable().length)]
      return peer
        ? { to: 'peer', peer, expectedMs: 60_000, release: () => undefined }
        : { to: 'local', reason: 'no-peers' }
    }
    const client = {
      ...bench.components,
      cache,
      quiet,
      random,
      dispatcher: { ...bench.components.dispatcher, acquire, reserve: () => undefined },
      treePacker: { ...bench.components.treePacker, pack: async (job: TreeJob) => this.#pack(job) },
      runInNode: async (argv: readonly string[]) => {
        const stdout = Buffer.from(`inputs: /${argv.at(-1)}\n`)
        return { exitCode: 0, signal: undefined, stdout, stderr: new Uint8Array(), overflowed: false, cpuMs: 1 }
      },
      compileOn: (async (at, { args, outputs: [output = ''], ahead }, _inputs, signal) => {
        const { object, cpuMs } = await this.#run(at, args, ahead === true, signal)
        const usage = { wallMs: cpuMs, userMs: cpuMs, systemMs: 0, maxRssBytes: 0 }
        return compiled({ outputs: new Map([[output, object]]), usage })
      }) satisfies AgentComponents['compileOn'],
    }
    const compileInBackground: CheckComponents['compileInBackground'] = async (
      { action, steps: { reader } },
      signal,
    ) => {
      if (init.localWaitMs !== undefined) await clock.sleep(init.localWaitMs, signal)
      const {
        args,
        outputs: [output = ''],
      } = action.command
      const { object, cpuMs: costMs } = await this.#run(HERE, args, true, signal)
      const result = {
        outputs: new Map([[output, object]]),
        stdout: new Uint8Array(),
        stderr: new Uint8Array(),
        costMs,
      }
      return { result, exitCode: 0, format: reader.ownFormat, readFrom: 'files' }
    }
    const announcement = announcementOf({ toolchains: [GCC], running: 0, loadByOthers: 0 })
    const schedulable = () =>
      usable()
        .map((id) => ({ id, announcement, connected: true, silentMs: 0, failures: 0, order: random.float() }))
        .sort((a, b) => a.order - b.order)
    this.verification = createVerification(
      {
        ...client,
        self: node.id,
        provenance,
        file: localStore.stateFile('sampling.cbor'),
        compileInBackground,
        hasIdleCore: () => true,
        isAlike: (peer) => !init.unlike?.includes(peer),
        dispatcher: dispatcherFor(clock, { alive: schedulable, schedulable, subscribe: () => () => undefined }),
      },
      { sampling: init.sampling ?? true },
    )
    this.components = { ...client, checks: this.verification }
  }

  /** Serves a build's call that compiles `source`. */
  async compile(
    source: string,
    { args = [], env = [] }: { args?: string[]; env?: string[] } = {},
  ): Promise<FakeLauncher> {
    const output = `${source}.o`
    const launcher = new FakeLauncher(
      [...args, '-c', source, '-o', output],
      ['HG_BUILD=b', 'HG_QUIET=1', ...env],
      () => {
        const { object, cpuMs } = this.#init.compiler(this.#begin(HERE, source, false))
        this.#files.replace(`${PROJECT}/${output}`, object)
        this.#files.touch(`${PROJECT}/${output}`, this.#clock.wallTime())
        return { cpuMs }
      },
    )
    await serveLauncher(this.components, launcher)
    return launcher
  }

  edit(source: string, text: string): void {
    this.edits.set(source, { text, at: this.#clock.wallTime() + 0.5 })
  }

  #begin(at: PeerId, source: string, isCheck: boolean): Run {
    const run = { at, source, text: this.edits.get(source)?.text ?? source, isCheck }
    this.runs.push(run)
    return run
  }

  async #run(at: PeerId, args: readonly string[], isCheck: boolean, signal: AbortSignal) {
    const source = args.find((arg) => arg.endsWith('.c')) ?? ''
    const { object, cpuMs } = this.#init.compiler(this.#begin(at, source, isCheck))
    const begun = this.#clock.now()
    this.checking += Number(isCheck)
    try {
      await this.#clock.sleep(cpuMs, signal)
      return { object: Buffer.from(object), cpuMs }
    } finally {
      this.checking -= Number(isCheck)
      this.cpuMs[isCheck ? 'checks' : 'builds'] += this.#clock.now() - begun
    }
  }

  #pack({ invocation }: TreeJob): PackedTree {
    const { text = invocation.source, at = 1 } = this.edits.get(invocation.source) ?? {}
    const stat = { kind: 'file', dev: 1, ino: 1, size: 0, mode: 0, mtimeMs: at, ctimeMs: at, link: undefined } as const
    return {
      request: { toolchain: GCC.id, cwd: PROJECT, env: [], ...treeArguments(invocation) },
      shipment: shipmentOf({ [`${PROJECT}/${invocation.source}`]: text }),
      clocks: { usesDate: false, usesTime: false, usesTimestamp: false },
      inputs: () => ({ files: pathsIn('/', [invocation.source]).map((input) => ({ ...input, stat })), probed: [] }),
      pathStates: () => [],
      distributable: true,
    }
  }
}

/** What a sound compiler makes of a text. */
export function objectOf(text: string): string {
  return `object ${sha256(text).slice(0, 16)}`
}

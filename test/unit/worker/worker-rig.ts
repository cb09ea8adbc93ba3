import type { InputTree, TreeFile } from '../../../src/action/input-tree.ts'
import type { RunRequest, RunResult } from '../../../src/action/runner.ts'
import { ByteBudget } from '../../../src/base/async/byte-budget.ts'
import { Slots } from '../../../src/base/async/slots.ts'
import { type Clock, systemClock } from '../../../src/base/clock.ts'
import { type Sha256Hex, sha256 } from '../../../src/base/data/digest.ts'
import { INPUTS_HELD_MAX_BYTES } from '../../../src/base/limits/limits.ts'
import { silentLog } from '../../../src/base/log.ts'
import { toolOf } from '../../../src/base/programs/tool-names.ts'
import { createRemoteCompile, type RemoteCompile } from '../../../src/execution/remote/remote-compile.ts'
import type { RemoteRequest, TreeShipment } from '../../../src/execution/remote/shipment.ts'
import { PathTable } from '../../../src/inputs/path-table.ts'
import type { MeshSession, PeerId } from '../../../src/protocols/mesh.ts'
import { RecentClients } from '../../../src/scheduler/peers/recent-clients.ts'
import { Queries } from '../../../src/toolchain/queries.ts'
import type { Toolchain, ToolchainId } from '../../../src/toolchain/toolchain.ts'
import { ccRules } from '../../../src/tools/cc/worker/compile-rules.ts'
import { TIDY_RULES } from '../../../src/tools/clang-tidy/tidy-requests.ts'
import { nvccRules } from '../../../src/tools/nvcc/steps/step-rules.ts'
import { RUSTC_RULES } from '../../../src/tools/rustc/rustc-rules.ts'
import { compileRequests } from '../../../src/worker/compile-requests.ts'
import { LentSlots } from '../../../src/worker/lent-slots.ts'
import type { Contents } from '../../../src/worker/tree-intake.ts'
import { Worker } from '../../../src/worker/worker.ts'
import type { WorkerCache } from '../../../src/worker/worker-cache.ts'
import type { WorkerHealth } from '../../../src/worker/worker-health.ts'
import { MemoryFiles } from '../base/memory-files.ts'
import { sessionPair } from '../status/session-pair.ts'

export const GCC: Toolchain = {
  id: sha256('gcc') as ToolchainId,
  family: 'gcc',
  version: 'gcc 12.2.0',
  target: 'x86_64-linux-gnu',
  driver: '/usr/bin/gcc',
}

/** The digest of the worker's lto1. */
export const LTO1 = sha256('lto1')

const WORKER = 'worker' as PeerId

/** Contents in memory. */
export class MemoryContents implements Contents {
  readonly kept = new Map<Sha256Hex, Uint8Array>()
  /** Digests in the order in which they were written. */
  readonly written: Sha256Hex[] = []
  held = 0
  full = false

  has(digest: Sha256Hex): boolean {
    return this.kept.has(digest)
  }

  async write(digest: Sha256Hex, bytes: Uint8Array): Promise<boolean> {
    if (this.full) return false
    this.written.push(digest)
    this.kept.set(digest, bytes.slice())
    return true
  }

  file(digest: Sha256Hex): string | undefined {
    return this.kept.has(digest) ? digest : undefined
  }

  /** Resolves when so many are kept: a small source is only once its compile runs. */
  async holds(count: number): Promise<void> {
    while (this.kept.size < count) await systemClock.sleep(1)
  }

  hold(): () => void {
    this.held += 1
    return () => {
      this.held -= 1
    }
  }
}

/** What the runner masks to clients when it is asked to. */
export const CEDABLE = '/usr/lib/glib/include'

const NO_CACHE = { job: () => undefined }
const FIT = { objection: async () => undefined, ended: () => undefined, doubt: () => undefined }

/** A worker, and clients that reach it without a network. */
export interface WorkerBench {
  readonly worker: Worker
  /** Whom the worker takes for its clients. */
  readonly clients: RecentClients
  readonly contents: MemoryContents
  /** What the worker's runner was given. */
  readonly runs: RunRequest[]
  /** The worker machine's own files; those below /usr/lib are shown to compiles, but for CEDABLE once that is masked. */
  readonly ownFiles: MemoryFiles
  /** A machine that compiles there, over one session that it uses again and again. */
  client(name: string): RemoteCompile
  /** A session that a stranger speaks on. */
  stranger(name: string): MeshSession
}

export function workerBench({
  run = async () => compiled(),
  slots = 2,
  takesTrees = true,
  ownFiles = {},
  clock = systemClock,
  cache = NO_CACHE,
  health = FIT,
  own = new Slots(slots),
  toolchain = GCC,
}: {
  readonly run?: (request: RunRequest, signal: AbortSignal) => Promise<RunResult>
  readonly slots?: number
  /** Of the worker machine's own builds. */
  readonly own?: Slots
  readonly takesTrees?: boolean
  readonly ownFiles?: Readonly<Record<string, string>>
  readonly clock?: Clock
  readonly cache?: Pick<WorkerCache, 'job'>
  readonly health?: Pick<WorkerHealth, 'objection' | 'ended' | 'doubt'>
  readonly toolchain?: Toolchain
} = {}): WorkerBench {
  const runs: RunRequest[] = []
  let masked = false
  const contents = new MemoryContents()
  const files = new MemoryFiles()
  for (const [path, text] of Object.entries(ownFiles)) files.write(path, text)
  let handler: ((session: MeshSession) => Promise<void>) | undefined
  const clients = new RecentClients({ clock })
  const lentSlots = new LentSlots({ slots: new Slots(slots), own }, { cores: slots })
  const inputs = new ByteBudget(INPUTS_HELD_MAX_BYTES)
  const rules = {
    cc: ccRules({ queries: new Queries({ clock }), ltoCompilers: { digestOf: async () => LTO1 } }),
    'clang-tidy': TIDY_RULES,
    rustc: RUSTC_RULES,
    nvcc: nvccRules(() => []),
  }
  const compiles = compileRequests({
    rulesOf: (driver) => rules[toolOf(driver)],
    clock,
    inputs,
    runner: {
      takesTrees,
      shows: (path) => path.startsWith('/usr/lib/') && !(masked && path.startsWith(CEDABLE)),
      get view() {
        return masked ? 1 : 0
      },
      addEmptyFolder: () => false,
      mask: (paths) => {
        const can = paths.every((path) => path.startsWith(CEDABLE))
        masked ||= can
        return can
      },
      leadsToMasked: (path) => masked && CEDABLE.startsWith(path),
      run: (request, signal) => {
        runs.push(request)
        return run(request, signal)
      },
    },
    toolchains: { byId: async (id) => (id === toolchain.id ? toolchain : undefined), libraryFoldersOf: async () => [] },
    contents,
    files,
    table: new PathTable({ files, clock }),
    cache,
    health,
  })
  const mesh = {
    handle: (_protocol: string, given: typeof handler) => {
      handler = given
    },
  }
  const worker = new Worker({ clock, log: silentLog, mesh, slots: lentSlots, clients, inputs }, [compiles])
  const open = (name: string): MeshSession => {
    const { toA, toB } = sessionPair(name as PeerId, WORKER)
    handler?.(toA).catch((error: Error) => toA.abort(error))
    return toB
  }
  const client = (name: string): RemoteCompile => {
    let session: MeshSession | undefined
    return createRemoteCompile({
      clock: systemClock,
      sessions: {
        use: async (_peer, _protocol, work) => {
          if (session === undefined || session.closed.aborted) session = open(name)
          const used = session
          try {
            return await work(used, used)
          } catch (error) {
            used.abort(error instanceof Error ? error : new Error(String(error)))
            throw error
          }
        },
      },
    })
  }
  return { worker, clients, contents, runs, ownFiles: files, client, stranger: open }
}

export function compiled(changes: Partial<RunResult> = {}): RunResult {
  const none = new Uint8Array()
  return {
    exitCode: 0,
    signal: undefined,
    stdout: none,
    stderr: none,
    outputs: [{ path: 'main.o', bytes: Buffer.from('OBJECT') }],
    usage: { wallMs: 1, userMs: 1, systemMs: 0, maxRssBytes: 0 },
    ...changes,
  }
}

export const REQUEST: RemoteRequest = {
  toolchain: GCC.id,
  args: ['-c', 'main.c', '-o', 'main.o'],
  cwd: '/home/ada/project',
  env: [],
  outputs: ['main.o'],
}

/** A tree of these files, as it is sent from a machine that has them. */
export function shipmentOf(files: Readonly<Record<string, string>>, rest: Partial<InputTree> = {}): TreeShipment {
  const described = Object.entries(files).map(([path, text]) => fileOf(path, text))
  const tree = { files: described, links: [], folders: ['/home/ada/project'], absent: [], ...rest }
  const texts = Object.values(files)
  return { kind: 'tree', compiler: GCC.driver, tree, contents: (index) => Buffer.from(texts[index] ?? '') }
}

export function fileOf(path: string, text: string): TreeFile {
  return { path, digest: sha256(text), bytes: Buffer.byteLength(text), mtimeSeconds: 1 }
}

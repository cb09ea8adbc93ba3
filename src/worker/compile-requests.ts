import type { RunRequest } from '../action/runner.ts'
import type { ByteBudget } from '../base/async/byte-budget.ts'
import type { Clock } from '../base/clock.ts'
import { lruCache } from '../base/collections/lru-cache.ts'
import type { SyncFiles } from '../base/files/sync-files.ts'
import { TREE_ENTRIES_MAX } from '../base/limits/limits.ts'
import { toolOf } from '../base/programs/tool-names.ts'
import type { RequestedTree, RunnableToolchain } from '../contract/worker-rules.ts'
import type { PathTable } from '../inputs/path-table.ts'
import type { CompileRequest, TextInput, TreeInput, WorkerRefusal } from '../protocols/compile.ts'
import { COMPILE_PROTOCOL, decodeCompileRequest, encodeCompileReply } from '../protocols/compile.ts'
import { compress, decompress } from '../protocols/compression.ts'
import type { MeshSession } from '../protocols/mesh.ts'
import { receiveBytes, sendBytes } from '../protocols/transfer.ts'
import { TreeDecoder, TreeEntryBudget } from '../protocols/tree-dictionary.ts'
import type { TreeEntry } from '../protocols/tree-entries.ts'
import { OwnFiles, type OwnFilesComponents } from './own-files.ts'
import { findRunnable, type RunnableToolchainComponents } from './runnable-toolchain.ts'
import { type Contents, TreeIntake } from './tree-intake.ts'
import type { WorkerCache } from './worker-cache.ts'
import { type RequestHandler, refused, type WorkRequest } from './worker-tool.ts'

export interface CompileRequestsComponents extends Omit<RunnableToolchainComponents, 'own'> {
  readonly clock: Clock
  readonly runner: RunnableToolchainComponents['runner'] & OwnFilesComponents['runner'] & { takesTrees: boolean }
  readonly contents: Contents
  readonly files: SyncFiles
  readonly table: PathTable
  readonly cache: Pick<WorkerCache, 'job'>
  /** Memory for inputs on their way. */
  readonly inputs: ByteBudget
}

/** Receives the requests of all tools, and applies each tool's rules. Spec: docs/protocols/compile.md */
export function compileRequests(components: CompileRequestsComponents): RequestHandler {
  const { clock, runner, contents, table, inputs: memory } = components
  const budget = new TreeEntryBudget()
  let shared = sharedEntries()
  const own = new OwnFiles({ table, clock, runner })
  const trees = runner.takesTrees ? new TreeIntake({ clock, contents, own, memory }) : undefined
  const lookup = { ...components, own }

  const ofText = (session: MeshSession, request: CompileRequest, input: TextInput): WorkRequest => ({
    unaskedBytes: input.sentBytes,
    preemptible: request.ahead,
    queues: request.queues,
    async validate() {
      const runnable = await toolchainFor(lookup, request, NO_TREE)
      if (typeof runnable === 'string') return runnable
      return async (receiving) => {
        const packed = await receiveBytes(session, input.sentBytes, receiving)
        // It is unpacked only when it has a slot, so that the queue takes little memory.
        const run = async (signal: AbortSignal) => {
          const text = { path: input.path, bytes: await decompress(packed, input.bytes) }
          const compiler = runnable.toolchain.driver
          return components.rulesOf(compiler).run(request, runnable, { compiler, files: [text] }, signal)
        }
        return { run }
      }
    },
  })

  const ofTree = (
    session: MeshSession,
    request: CompileRequest,
    input: TreeInput,
    decoder: TreeDecoder,
  ): WorkRequest => {
    // Later requests refer to these entries, whatever becomes of this one.
    decoder.learn({ restart: input.restart, defined: input.defined.map(shared) })
    if (trees === undefined) return { unaskedBytes: 0, validate: async () => 'tree-refused' }
    const received = { ...decoder.tree(input.used), source: input.source }
    return {
      unaskedBytes: 0,
      preemptible: request.ahead,
      queues: request.queues,
      cache: components.cache.job(session.peer, request, received, components.rulesOf(input.compiler)),
      async validate() {
        const runnable = await toolchainFor(lookup, request, received)
        if (typeof runnable === 'string') return runnable
        return async (receiving) => {
          const rules = components.rulesOf(runnable.toolchain.driver)
          const compiler = rules.ignoresLocation?.(request) ? runnable.toolchain.driver : input.compiler
          const part = runnable.partToPlace(received, compiler)
          if (part === undefined) throw refused('tree-refused')
          const { view } = runnable.runner
          const { tree, files, release } = await trees.take(session, received, part, receiving)
          const { resources } = rules
          const placed = { compiler, tree: { ...tree, view }, files, resources }
          return {
            run: (signal) =>
              rules.run(request, runnable, { ...placed, ...earlyOutput(session, request, signal) }, signal),
            release,
            resources,
          }
        }
      },
    }
  }

  return {
    protocol: COMPILE_PROTOCOL,
    open(session) {
      const decoder = new TreeDecoder(budget)
      const read = (frame: Uint8Array) => {
        const request = decodeCompileRequest(frame)
        const { input } = request
        return input.kind === 'text' ? ofText(session, request, input) : ofTree(session, request, input, decoder)
      }
      const close = () => {
        decoder.forget()
        if (budget.held === 0) shared = sharedEntries()
      }
      return { read, close }
    },
  }
}

function earlyOutput(
  session: MeshSession,
  { earlyOutput: path }: CompileRequest,
  signal: AbortSignal,
): Pick<RunRequest, 'early'> {
  const send = async (bytes: Uint8Array) => {
    const packed = await compress(bytes)
    await session.write(encodeCompileReply({ status: 'early', bytes: bytes.length, sentBytes: packed.length }), signal)
    await sendBytes(session, packed, signal)
  }
  return path === undefined ? {} : { early: { path, send } }
}

const NO_TREE: RequestedTree = { files: [], folders: [] }

/** The compiler for a request, or why it is not to be run. */
async function toolchainFor(
  components: RunnableToolchainComponents & Pick<CompileRequestsComponents, 'files'>,
  request: CompileRequest,
  tree: RequestedTree,
): Promise<RunnableToolchain | WorkerRefusal> {
  const runnable = await findRunnable(components, request)
  if (typeof runnable === 'string') return runnable
  const { driver } = runnable.toolchain
  if (request.tool !== undefined && request.tool !== toolOf(driver)) return 'arguments-refused'
  const refusal = await components.rulesOf(driver).refusal(request, runnable, tree, components.files)
  return refusal ?? (await runnable.objection()) ?? runnable
}

/**
 * Returns a function that replaces a file's entry with an equal one that it has seen. A client defines the same files
 * in each of its sessions, and what follows from a file, such as its part of a key, is cached by object identity.
 */
function sharedEntries(): (entry: TreeEntry) => TreeEntry {
  const byPath = lruCache<string, Extract<TreeEntry, { kind: 'file' }>>(TREE_ENTRIES_MAX)
  return (entry) => {
    if (entry.kind !== 'file') return entry
    const { path, digest, bytes, mtimeSeconds } = entry.file
    const known = byPath.get(path)
    if (known?.file.digest === digest && known.file.bytes === bytes && known.file.mtimeSeconds === mtimeSeconds)
      return known
    byPath.set(path, entry)
    return entry
  }
}

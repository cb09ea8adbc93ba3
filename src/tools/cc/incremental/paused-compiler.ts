import { isUtf8 } from 'node:buffer'
import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { untilAborted } from '../../../base/async/until-aborted.ts'
import { PRINTED_MAX_BYTES } from '../../../base/limits/limits.ts'
import { momentOf } from '../../../cache/cacheable.ts'
import type { InputCheckComponents, InputPaths } from '../../../cache/inputs/input-check.ts'
import { InputCheck, joinPaths, NO_PATHS, pathsIn } from '../../../cache/inputs/input-check.ts'
import type { PaddedSource } from './padded-source.ts'
import { type CompileRun, type RedirectedCompile, takeOutputs } from './redirected-compile.ts'

/** Mirrored in pause.c. */
const COMMANDS = { start: 's', startWithChecksum: 'c', resume: 'r', cancel: 'x' } as const

export type PausedCompilerComponents = Pick<InputCheckComponents, 'clock' | 'treeFiles'>

export interface PausedCompilerInit {
  readonly compile: RedirectedCompile
  readonly padded: PaddedSource
  /** It pauses before this header, if it comes to that first. */
  readonly header: string | undefined
}

/** Starts a compile with these further variables, and resolves to whether it has exited with 0. */
export type StartProcess = (variables: readonly string[]) => Promise<boolean>

export interface PauseInit {
  /** The paths that it will probably look up. */
  readonly expected: InputPaths
  /** The files that its options name. clang reads some of them through the C++ library, which pause.c does not see. */
  readonly named: InputPaths
  readonly hasChecksum: boolean
}

interface Reply {
  readonly exitCode: number
  readonly cpuMs: number
  readonly maxRssBytes: number
  readonly payload: Buffer
}

/** One clang process with pause.c. It ends when its socket closes, and so never outlives the node. */
export class PausedCompiler {
  readonly init: PausedCompilerInit
  /** The CPU time before the pause, which each edit saves. */
  savedMs = 0
  memoryBytes = 0
  isBusy = false
  readonly #components: PausedCompilerComponents
  readonly #socket: Socket
  readonly #chunks: AsyncIterator<Buffer>
  #check: InputCheck | undefined
  #seen = NO_PATHS

  /** Starts a process that does nothing until `runToPause`. Undefined if the library has not taken effect. */
  static async start(
    components: PausedCompilerComponents,
    init: PausedCompilerInit & { readonly preloadPath: string },
    startProcess: StartProcess,
  ): Promise<PausedCompiler | undefined> {
    const { compile, padded, header = '', preloadPath } = init
    const path = `${compile.prefix}.socket`
    const server = createServer()
    const accepted = new Promise<Socket>((resolve) => server.once('connection', resolve))
    let socket: Socket | undefined
    try {
      await once(server.listen(path), 'listening')
      const hasDetached = await startProcess([
        `LD_PRELOAD=${preloadPath}`,
        `HG_PAUSE_SOCKET=${path}`,
        `HG_PAUSE_SOURCE=${compile.source}`,
        `HG_PAUSE_HEADER=${header}`,
        `HG_PAUSE_BYTES=${padded.prefix.length} ${padded.bytes}`,
      ])
      // It connects before it detaches. A compiler that has ignored the library has compiled as usual instead.
      if (hasDetached)
        socket = await Promise.race([accepted, components.clock.sleep(ACCEPT_MAX_MS).then(() => undefined)])
      return socket && new PausedCompiler(components, init, socket)
    } finally {
      server.close()
      takeOutputs(compile)
      if (socket === undefined) void accepted.then((late) => late.destroy())
    }
  }

  private constructor(components: PausedCompilerComponents, init: PausedCompilerInit, socket: Socket) {
    this.#components = components
    this.init = init
    this.#socket = socket.on('error', () => undefined) // The next reply is then missing.
    this.#chunks = socket[Symbol.asyncIterator]()
  }

  get isClosed(): boolean {
    return this.#socket.destroyed || this.#socket.readableEnded
  }

  /** Lets it parse the headers. `savedMs` stays 0 if it ends instead, or looks up a path that cannot be checked. */
  async runToPause({ expected, named, hasChecksum }: PauseInit): Promise<void> {
    const { clock, treeFiles } = this.#components
    const { compile, padded } = this.init
    // Events are not needed: only the state that it has seen counts, and not what happens to a path between two edits.
    this.#check = new InputCheck({ clock, treeFiles }, momentOf(clock))
    this.#check.watch(expected)
    const reply = await this.#ask(hasChecksum ? COMMANDS.startWithChecksum : COMMANDS.start, padded.blank())
    if (reply === undefined || !isUtf8(reply.payload)) return
    const lookups = new Set(reply.payload.toString().split('\0'))
    const pathsOf = (kind: string) =>
      pathsIn(
        compile.cwd,
        [...lookups].flatMap((lookup) => (lookup.startsWith(kind) ? lookup.slice(1) : [])),
      ).filter(({ path }) => !OF_KERNEL.test(path) && !path.startsWith(compile.prefix))
    this.#seen = joinPaths(named, { files: pathsOf('f'), probed: pathsOf('p') })
    this.savedMs = reply.cpuMs
    this.memoryBytes = reply.maxRssBytes
  }

  /** Undefined if every path that it has looked up is unchanged. */
  async doubt(): ReturnType<InputCheck['doubt']> {
    return this.#check?.doubt(this.#seen)
  }

  /** Compiles a version of the source that fits. Undefined if that was cancelled, or may not be what clang gives plainly. */
  async resume(source: Uint8Array, signal: AbortSignal): Promise<CompileRun | undefined> {
    const { compile, padded } = this.init
    if (this.isBusy || signal.aborted) return undefined
    this.isBusy = true
    const ending = this.#ask(COMMANDS.resume, padded.pad(source)).then((reply) => {
      this.isBusy = false
      const outputs = takeOutputs(compile)
      return reply && { ...outputs, exitCode: reply.exitCode, stderr: reply.payload, cpuMs: reply.cpuMs }
    })
    const run = await untilAborted(ending, signal).catch(() => void this.#socket.write(COMMANDS.cancel))
    if (run === undefined || (padded.mayBeQuoted && run.stderr.length > 0)) return undefined
    if (run.object === undefined) return run
    const object = padded.withChecksumOf(source, run.object)
    if (object === undefined) this.close()
    return object && { ...run, object }
  }

  close(): void {
    this.#socket.destroy()
  }

  /** A reply is a line of numbers, the last of which counts the bytes that follow. Closes the socket if there is none. */
  async #ask(command: string, text: Buffer): Promise<Reply | undefined> {
    this.#socket.write(Buffer.concat([Buffer.from(command), text]))
    const chunks: Buffer[] = []
    for (let received = 0, head: RegExpExecArray | null = null; received <= PRINTED_MAX_BYTES;) {
      const { value: chunk } = await this.#chunks.next().catch(() => ({ value: undefined }))
      if (chunk === undefined) break
      chunks.push(chunk)
      received += chunk.length
      head ??= /^(\d+) (\d+) (\d+) (\d+)\n/.exec(Buffer.concat(chunks).toString('latin1', 0, HEAD_MAX_BYTES))
      const [, exitCode = 0, cpuMs = 0, maxRssKib = 0, bytes = 0] = head?.map(Number) ?? []
      if (head === null || received < head[0].length + bytes) continue
      return { exitCode, cpuMs, maxRssBytes: 1024 * maxRssKib, payload: Buffer.concat(chunks).subarray(head[0].length) }
    }
    this.close()
    return undefined
  }
}

const ACCEPT_MAX_MS = 1_000
const HEAD_MAX_BYTES = 80
const OF_KERNEL = /^\/(?:proc|sys|dev(?!\/shm))\//

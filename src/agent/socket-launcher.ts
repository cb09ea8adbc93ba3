import { setMaxListeners } from 'node:events'
import type { Socket } from 'node:net'
import { untilAborted } from '../base/async/until-aborted.ts'
import { coalesceWrites } from '../base/async/write-coalescing.ts'
import type { Clock } from '../base/clock.ts'
import { bytesOf, type Content } from '../base/data/content.ts'
import type { PathState } from '../base/files/path-states.ts'
import { TRACED_VIEW } from '../base/launcher/launcher-constants.ts'
import { OFFLOADS_EAGERLY } from '../base/limits/eager-offload.ts'
import { LAUNCHER_DATA_CHUNK_BYTES, LAUNCHER_SILENCE_MS, PLACES_COMPARED_MAX_BYTES } from '../base/limits/limits.ts'
import { isProcessPath } from '../base/paths/process-path.ts'
import type { CheckableFile } from '../cache/store/blob-store.ts'
import {
  type ChildRequest,
  type ChildResult,
  GAVE_UP,
  type LauncherConnection,
  type LauncherHello,
} from '../execution/calls/launcher-connection.ts'
import { Suspension } from '../execution/calls/suspension.ts'
import type { StatBatch } from '../inputs/batch-checks.ts'
import { encodeDataHead, encodeToLauncher } from '../protocols/launcher-codec.ts'
import type { FromLauncher, ToLauncher } from '../protocols/launcher-messages.ts'
import type { BuildLauncher } from './build-launcher.ts'
import { LauncherChildren } from './launcher-children.ts'

const GONE = new Error('the launcher is gone')
/** Fewer calls of `stat` cost the node less than a message and its answer. */
const STAT_PATHS_MIN = OFFLOADS_EAGERLY ? 1 : 64
/** Their rows fill less than half of the largest frame. */
const STAT_PATHS_MAX = 32_768

export interface SocketLauncherComponents extends Pick<LauncherConnection, 'timeSlice' | 'arrivals'> {
  readonly clock: Pick<Clock, 'now'>
  readonly socket: Socket
}

/** One launcher at the other end of the local socket. */
export class SocketLauncher implements LauncherConnection, BuildLauncher {
  readonly hello: LauncherHello
  readonly hasScreen: boolean
  readonly #closing = new AbortController()
  readonly #abandoning = new AbortController()
  readonly closed = this.#closing.signal
  readonly abandoned = this.#abandoning.signal
  readonly suspension = new Suspension()
  readonly pid: number | undefined
  readonly constraints: LauncherConnection['constraints']
  readonly arrivals: LauncherConnection['arrivals']
  readonly timeSlice: LauncherConnection['timeSlice']
  readonly statBatch: StatBatch | undefined
  readonly #clock: Pick<Clock, 'now'>
  readonly #socket: Socket
  readonly #coalesce: () => void
  readonly #children = new LauncherChildren((message) => this.#send(message), this.#closing.signal)
  /** Resolves a pending `exit` or `become`, with false if the launcher could not write a file. */
  #finished: ((written: boolean) => void) | undefined
  /** Resolves the pending `stat` commands, the oldest first. */
  readonly #stats: ((rows: Uint8Array) => void)[] = []
  #became = false
  #writtenAt: number

  constructor(
    { clock, socket, timeSlice, arrivals }: SocketLauncherComponents,
    { hello: { pid, constraints, ...hello }, hasScreen }: Omit<Extract<FromLauncher, { type: 'build' }>, 'type'>,
  ) {
    this.#clock = clock
    this.#writtenAt = clock.now()
    ignoreWriteErrors(socket, () => {
      this.#writtenAt = clock.now()
    })
    this.#socket = socket
    this.#coalesce = coalesceWrites(socket)
    this.pid = pid
    this.constraints = constraints
    this.hello = withOwnView(hello)
    this.arrivals = arrivals
    this.timeSlice = timeSlice && (() => untilAborted(timeSlice(), this.closed))
    // Only a launcher that names a record has the command.
    this.statBatch = this.hello.record && ((paths) => this.#stat(paths))
    this.hasScreen = hasScreen
    setMaxListeners(0, this.abandoned) // Each part of a split call listens.
  }

  run(request: ChildRequest): Promise<ChildResult | undefined> {
    return this.#children.run({ ...request, argv: this.#asCalled(request.argv) })
  }

  /** Every command that starts the call's compiler does so by the path that the build used. */
  #asCalled(argv: readonly string[]): readonly string[] {
    const { compiler, calledAs } = this.hello
    return calledAs !== undefined && argv[0] === compiler ? argv.with(0, calledAs) : argv
  }

  async sees(pathStates: readonly PathState[]): Promise<boolean> {
    const bytes = pathStates.reduce((sum, state) => sum + Buffer.byteLength(state) + 1, 0)
    if (bytes > PLACES_COMPARED_MAX_BYTES) return false
    const compared = await this.#children.answered({ maxBytes: 0 }, (run) => ({ type: 'compare', run, pathStates }))
    return compared?.exitCode === 0
  }

  async #stat(list: readonly string[]): ReturnType<StatBatch> {
    if (list.length < STAT_PATHS_MIN || list.length > STAT_PATHS_MAX) return undefined
    const paths = Buffer.from(`${list.join('\0')}\0`)
    if (paths.length > PLACES_COMPARED_MAX_BYTES) return undefined
    this.#send({ type: 'stat', paths })
    const rows = await untilAborted(new Promise<Uint8Array>((resolve) => this.#stats.push(resolve)), this.closed)
    // The copy is aligned.
    return new Float64Array(new Uint8Array(rows).buffer, 0, Math.floor(rows.length / Float64Array.BYTES_PER_ELEMENT))
  }

  async become(argv: readonly string[]): Promise<void> {
    this.#became = true
    await this.#finish({ type: 'exec', argv: this.#asCalled(argv) })
  }

  sendBack(): void {
    this.#send({ type: 'answer', json: '' })
  }

  async write(path: string, mode: number, content: Content, from?: CheckableFile): Promise<void> {
    const bytes = from === undefined ? bytesOf(content) : new Uint8Array()
    this.#send({ type: 'write', path, mode, size: content.length })
    if (from !== undefined) this.#send({ type: 'copy', ...from })
    for (let at = 0; at < bytes.length && !this.closed.aborted; at += LAUNCHER_DATA_CHUNK_BYTES) {
      const chunk = bytes.subarray(at, at + LAUNCHER_DATA_CHUNK_BYTES)
      this.#coalesce()
      this.#socket.write(encodeDataHead(chunk.length))
      if (this.#socket.write(chunk)) continue
      await untilAborted(new Promise((resolve) => this.#socket.once('drain', resolve)), this.closed)
    }
  }

  show(text: string): void {
    this.#send({ type: 'show', text })
  }

  commit(): void {
    this.#send({ type: 'commit' })
  }

  temporary(path: string): void {
    if (!this.#became) this.#send({ type: 'temporary', path })
  }

  print(stream: 'stdout' | 'stderr', text: string | Uint8Array): void {
    this.#send({ type: 'print', stream, bytes: typeof text === 'string' ? Buffer.from(text) : text })
  }

  flush(fallback: readonly string[]): void {
    this.#send({ type: 'flush', fallback })
  }

  exit(code: number): Promise<boolean> {
    return this.#finish({ type: 'exit', code })
  }

  /** Tells the launcher that the agent is alive. A launcher that hears nothing compiles by itself. */
  keepAlive(): void {
    // A launcher that has become the compiler no longer reads.
    if (!this.#became && !this.closed.aborted) this.#send({ type: 'keepalive' })
  }

  /** Handles a message that follows the hello. */
  receive(message: FromLauncher): void {
    if (message.type === 'gave-up') this.#abandon(GAVE_UP)
    else if (message.type === 'stats') this.#stats.shift()?.(message.rows)
    else if (message.type === 'failed' && message.operation !== 'run') {
      this.#finished?.(false)
      this.#finished = undefined
    } else this.#children.receive(message)
  }

  /** The launcher is gone. */
  end(): void {
    if (this.#finished === undefined) {
      // A launcher that gave up in the middle of a message could not say so.
      this.#abandon(this.#clock.now() - this.#writtenAt >= LAUNCHER_SILENCE_MS ? GAVE_UP : GONE)
    } else {
      this.#finished(true) // After an `exit` command, a closed socket means that all files were written.
      this.#closing.abort(GONE)
    }
  }

  #abandon(reason: Error): void {
    this.#abandoning.abort(reason)
    this.#closing.abort(reason)
    this.suspension.set(true) // Frees its slots and claims, whatever its job is waiting for.
  }

  /** Sends a command that ends the launcher, and waits for that. */
  async #finish(command: ToLauncher): Promise<boolean> {
    this.closed.throwIfAborted()
    const { promise, resolve } = Promise.withResolvers<boolean>()
    this.#finished = resolve
    this.#send(command)
    return untilAborted(promise, this.abandoned)
  }

  #send(message: ToLauncher): void {
    if (this.closed.aborted) return
    this.#coalesce()
    this.#socket.write(encodeToLauncher(message))
  }
}

/** Node destroys a socket when a write fails, which would discard the last message of a launcher that has left. */
function ignoreWriteErrors(socket: Socket, onWritten: () => void): void {
  const { _write: write, _writev: writeAll } = socket
  const ignoring = (done: () => void) => (error?: Error | null) => {
    if (!error) onWritten()
    done()
  }
  socket._write = (chunk, encoding, done) => write.call(socket, chunk, encoding, ignoring(done))
  if (writeAll) socket._writev = (chunks, done) => writeAll.call(socket, chunks, ignoring(done))
}

/** Takes account of how the launcher's view of the files differs from the node's. */
export function withOwnView(hello: LauncherHello): LauncherHello {
  const { cwd, realCwd, fileView } = hello
  return {
    ...hello,
    ...(fileView.endsWith(TRACED_VIEW) && { isTraced: true }),
    // Such a path would lead the node to its own directory.
    ...(isProcessPath(cwd) && (realCwd ? { cwd: realCwd } : { fileView: `${fileView} ${cwd}` })),
  }
}

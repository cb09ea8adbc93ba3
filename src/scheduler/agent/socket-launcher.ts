import type { Socket } from 'node:net'
import { LAUNCHER_DATA_CHUNK_BYTES, PLACES_COMPARED_MAX_BYTES } from '../../base/limits.ts'
import type { PathState } from '../../base/path-states.ts'
import { coalesceWrites } from '../../base/write-coalescing.ts'
import type { CheckableFile } from '../../cache/store/blob-store.ts'
import { encodeDataHead, encodeToLauncher } from '../../protocols/launcher-codec.ts'
import type { FromLauncher, ToLauncher } from '../../protocols/launcher-messages.ts'
import type { ChildRequest, ChildResult, LauncherConnection, LauncherHello } from '../calls/launcher-connection.ts'
import { Suspension } from '../calls/suspension.ts'
import type { BuildLauncher } from './build-launcher.ts'
import { LauncherChildren } from './launcher-children.ts'

const PID = 'HG_LAUNCHER_PID='
const GONE = new Error('the launcher is gone')

/** One launcher at the other end of the local socket. */
export class SocketLauncher implements LauncherConnection, BuildLauncher {
  readonly hello: LauncherHello
  readonly hasScreen: boolean
  readonly closed: AbortSignal
  readonly suspension = new Suspension()
  readonly pid: number | undefined
  readonly #socket: Socket
  readonly #coalesce: () => void
  readonly #closing = new AbortController()
  readonly #children = new LauncherChildren((message) => this.#send(message), this.#closing.signal)
  /** Resolves a pending `exit`, with false if the launcher could not write a file. */
  #finished: ((written: boolean) => void) | undefined
  #became = false

  constructor(socket: Socket, hello: LauncherHello, { hasScreen }: Pick<BuildLauncher, 'hasScreen'>) {
    this.#socket = socket
    this.#coalesce = coalesceWrites(socket)
    const last = hello.env.at(-1)
    this.pid = last?.startsWith(PID) ? Number(last.slice(PID.length)) : undefined
    this.hello = this.pid === undefined ? hello : { ...hello, env: hello.env.slice(0, -1) }
    this.hasScreen = hasScreen
    this.closed = this.#closing.signal
  }

  run(request: ChildRequest): Promise<ChildResult | undefined> {
    return this.#children.run(request)
  }

  async sees(pathStates: readonly PathState[]): Promise<boolean> {
    const bytes = pathStates.reduce((sum, state) => sum + Buffer.byteLength(state) + 1, 0)
    if (bytes > PLACES_COMPARED_MAX_BYTES) return false
    const compared = await this.#children.answered(0, (run) => ({ type: 'compare', run, pathStates }))
    return compared?.exitCode === 0
  }

  become(argv: readonly string[]): Promise<void> {
    if (this.closed.aborted) return Promise.resolve()
    const ended = new Promise<void>((resolve) => this.closed.addEventListener('abort', () => resolve(), { once: true }))
    this.#send({ type: 'exec', argv })
    this.#became = true
    return ended
  }

  async write(path: string, mode: number, bytes: Uint8Array, from?: CheckableFile): Promise<void> {
    this.#send({ type: 'write', path, mode, size: bytes.length })
    if (from !== undefined) {
      this.#send({ type: 'copy', ...from })
      return
    }
    for (let at = 0; at < bytes.length; at += LAUNCHER_DATA_CHUNK_BYTES) {
      const chunk = bytes.subarray(at, at + LAUNCHER_DATA_CHUNK_BYTES)
      if (!this.#sendData(chunk)) await this.#drained()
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
    return new Promise((resolve) => {
      this.#finished = resolve
      this.#send({ type: 'exit', code })
    })
  }

  /** Tells the launcher that the agent is alive. A launcher that hears nothing compiles by itself. */
  keepAlive(): void {
    // A launcher that has become the compiler no longer reads.
    if (!this.#became && !this.closed.aborted) this.#send({ type: 'keepalive' })
  }

  /** Handles a message that follows the hello. */
  receive(message: FromLauncher): void {
    if (message.type === 'failed' && message.operation !== 'run') {
      this.#finished?.(false)
      this.#finished = undefined
    } else this.#children.receive(message)
  }

  /** The launcher is gone. */
  end(): void {
    // After an `exit` command, a closed socket means that all files were written.
    this.#finished?.(true)
    this.#finished = undefined
    this.#closing.abort(GONE)
  }

  #sendData(bytes: Uint8Array): boolean {
    if (this.closed.aborted) return true
    this.#coalesce()
    this.#socket.write(encodeDataHead(bytes.length))
    return this.#socket.write(bytes)
  }

  #send(message: ToLauncher): boolean {
    if (this.closed.aborted) return true
    this.#coalesce()
    return this.#socket.write(encodeToLauncher(message))
  }

  #drained(): Promise<void> {
    return new Promise((resolve, reject) => {
      const onDrain = () => {
        this.closed.removeEventListener('abort', onAbort)
        resolve()
      }
      const onAbort = () => {
        this.#socket.off('drain', onDrain)
        reject(this.closed.reason)
      }
      this.#socket.once('drain', onDrain)
      this.closed.addEventListener('abort', onAbort, { once: true })
    })
  }
}

import type { ChildRequest, ChildResult } from '../execution/calls/launcher-connection.ts'
import type { ReceivedFromLauncher } from '../protocols/launcher-codec.ts'
import type { FromLauncher, ToLauncher } from '../protocols/launcher-messages.ts'

type OutputTerms = Pick<ChildRequest, 'maxBytes' | 'onOutput'>

interface RunningChild extends OutputTerms {
  readonly stdout: Uint8Array[]
  readonly stderr: Uint8Array[]
  bytes: number
  overflowed: boolean
  readonly reject: (reason: unknown) => void
  readonly settle: (result: ChildResult | undefined) => void
}

/** The programs that one launcher runs on command. A run rejects if the launcher is gone before it has ended. */
export class LauncherChildren {
  readonly #send: (message: ToLauncher) => void
  readonly #closed: AbortSignal
  readonly #children = new Map<number, RunningChild>()
  #runs = 0

  constructor(send: (message: ToLauncher) => void, closed: AbortSignal) {
    this.#send = send
    this.#closed = closed
    closed.addEventListener('abort', () => {
      for (const { reject } of this.#children.values()) reject(closed.reason)
    })
  }

  run(request: ChildRequest): Promise<ChildResult | undefined> {
    const { argv, executable, env = [], stdout, stderr, maxBytes, signal, onOutput } = request
    signal?.throwIfAborted()
    const command = { type: 'run', stdout, stderr, argv, env, ...(executable && { executable }) } as const
    const ended = this.answered({ maxBytes, ...(onOutput && { onOutput }) }, (run) => ({ ...command, run }))
    const run = this.#runs
    const kill = () => this.#send({ type: 'kill', run })
    signal?.addEventListener('abort', kill, { once: true })
    return ended.finally(() => signal?.removeEventListener('abort', kill))
  }

  /** Sends a command that the launcher answers with an `exited` message of the same number. */
  answered(terms: OutputTerms, ask: (run: number) => ToLauncher): Promise<ChildResult | undefined> {
    this.#closed.throwIfAborted()
    this.#runs += 1
    const run = this.#runs
    return new Promise((settle, reject) => {
      this.#children.set(run, { ...terms, stdout: [], stderr: [], bytes: 0, overflowed: false, settle, reject })
      this.#send(ask(run))
    })
  }

  /** Ignores messages that are not about a child. */
  receive(message: ReceivedFromLauncher): void {
    if (message.type === 'output') this.#output(message)
    else if (message.type === 'exited') this.#exited(message)
    else if (message.type === 'failed' && message.run !== undefined) {
      this.#children.get(message.run)?.settle(undefined)
      this.#children.delete(message.run)
    }
  }

  #output({ run, stream, bytes }: Extract<FromLauncher, { type: 'output' }>): void {
    const child = this.#children.get(run)
    child?.onOutput?.(stream, bytes)
    if (child === undefined || child.overflowed) return
    child.bytes += bytes.length
    if (child.bytes > child.maxBytes) {
      child.overflowed = true
      if (child.onOutput === undefined) this.#send({ type: 'kill', run })
    } else {
      child[stream].push(bytes)
    }
  }

  #exited(message: Extract<FromLauncher, { type: 'exited' }>): void {
    const { run, exitCode, signal, userMicros, systemMicros, maxRssKib } = message
    const child = this.#children.get(run)
    this.#children.delete(run)
    child?.settle({
      exitCode: child.overflowed && child.onOutput === undefined ? undefined : exitCode,
      signal,
      stdout: Buffer.concat(child.stdout),
      stderr: Buffer.concat(child.stderr),
      overflowed: child.overflowed,
      cpuMs: (userMicros + systemMicros) / 1000,
      maxRssBytes: 1024 * maxRssKib,
    })
  }
}

import { type ChildProcessByStdio, spawn } from 'node:child_process'
import type { Readable, Writable } from 'node:stream'
import type { Clock } from '../base/clock.ts'
import { messageOf } from '../base/errors.ts'
import type { Logger } from '../base/log.ts'
import { lowerPriority } from '../base/system/lower-priority.ts'
import { moveToBackgroundScope } from './background-scope.ts'
import type { RunLimits } from './run-limits.ts'
import {
  type Capabilities,
  decodeReport,
  describeFailure,
  encodeCommand,
  encodeRun,
  encodeStrings,
  type RunCommand,
  type SupervisorReport,
  type ViewCommand,
} from './supervisor-messages.ts'

export type SandboxReport = Exclude<SupervisorReport, { report: 'ready' }>

/** Starts the supervisor in the mode that `args` select. Resolves with the reason if that fails. */
export async function startSupervisor(
  { clock, log }: { readonly clock: Clock; readonly log: Logger },
  { program, args }: { readonly program: string; readonly args: readonly string[] },
): Promise<Supervisor | { readonly why: string }> {
  // It runs in its own session and exits when its stdin closes, however the node ends.
  const child = spawn(program, args, {
    stdio: ['pipe', 'pipe', 'inherit'],
    cwd: '/',
    env: {},
    detached: true,
    windowsHide: true,
  })
  lowerPriority(child)
  const supervisor = new Supervisor(child, log)
  const why = await supervisor.ready.promise
  if (why !== undefined) return { why }
  if (child.pid !== undefined) await moveToBackgroundScope({ clock, log }, child.pid)
  return supervisor
}

/** The node's handle on the native supervisor process. It is not reused once lost. */
export class Supervisor {
  /** Resolves once it has started, with the reason if that has failed. */
  readonly ready = Promise.withResolvers<string | undefined>()
  readonly #child: ChildProcessByStdio<Writable, Readable, null>
  readonly #waiting = new Map<number, (report: SandboxReport | undefined) => void>()
  readonly #gone: Promise<void>
  /** Sandboxes that exited with no request pending. */
  readonly #lostSandboxes = new Set<number>()
  #received: Buffer = Buffer.alloc(0)
  #stopping = false
  #retired = false
  lost = false
  capabilities: Capabilities = { takesTrees: false, canMask: false, restrictsFiles: false }

  constructor(child: ChildProcessByStdio<Writable, Readable, null>, log: Logger) {
    this.#child = child
    child.stdout.on('data', (bytes: Buffer) => this.#onBytes(bytes))
    child.stdin.on('error', () => undefined) // The 'close' handler reports the loss.
    this.#gone = new Promise((resolve) => {
      child.once('error', (error) => resolve(this.#lose(messageOf(error))))
      child.once('close', (code, signal) => {
        if (!this.#stopping) log.debug('the sandbox supervisor exited', { code, signal })
        resolve(this.#lose(`the sandbox ended with ${signal ?? code}`))
      })
    })
  }

  /** Resolves with the report, or undefined if the sandbox or the supervisor is lost. So does `run`. */
  prepare(sandbox: number, view?: ViewCommand): Promise<SandboxReport | undefined> {
    this.#lostSandboxes.delete(sandbox)
    return this.#ask(sandbox, encodeCommand('prepare', sandbox, view && encodeStrings(view.list), view?.pool))
  }

  run(sandbox: number, command: RunCommand, limits: RunLimits): Promise<SandboxReport | undefined> {
    if (this.#lostSandboxes.has(sandbox)) return Promise.resolve(undefined)
    return this.#ask(sandbox, encodeRun(sandbox, command, limits))
  }

  kill(sandbox: number): void {
    this.#child.stdin.write(encodeCommand('kill', sandbox))
  }

  /** Exposes or masks a host directory in future sandboxes. */
  changeView(change: 'expose' | 'mask', folder: string): void {
    this.#child.stdin.write(encodeCommand(change, 0, encodeStrings([folder])))
  }

  /** Frees a pool, which no sandbox may be using. */
  closePool(pool: number): void {
    this.#child.stdin.write(encodeCommand('closePool', 0, undefined, pool))
  }

  /** Stops the supervisor as soon as it is idle. */
  retire(): void {
    this.#retired = true
    if (this.#waiting.size === 0) void this.stop()
  }

  /** Stops the supervisor and all its sandboxes, and resolves when it has exited. */
  async stop(): Promise<void> {
    this.#stopping = true
    this.#child.stdin.end() // The supervisor kills its sandboxes and exits.
    await this.#gone
  }

  #ask(sandbox: number, frame: Buffer): Promise<SandboxReport | undefined> {
    if (this.lost) return Promise.resolve(undefined)
    return new Promise((resolve) => {
      this.#waiting.set(sandbox, resolve)
      this.#child.stdin.write(frame)
    })
  }

  #onBytes(bytes: Buffer): void {
    this.#received = this.#received.length === 0 ? bytes : Buffer.concat([this.#received, bytes])
    for (let next = decodeReport(this.#received); next !== undefined; next = decodeReport(this.#received)) {
      this.#received = this.#received.subarray(next.length)
      this.#onReport(next.report)
    }
  }

  #onReport(report: SupervisorReport): void {
    if (report.report === 'ready') {
      this.capabilities = report.capabilities
      this.ready.resolve(report.failure && describeFailure(report.failure))
      return
    }
    const resolve = this.#waiting.get(report.sandbox)
    if (resolve === undefined) this.#lostSandboxes.add(report.sandbox)
    this.#waiting.delete(report.sandbox)
    resolve?.(report)
    if (this.#retired) this.retire()
  }

  #lose(why: string): void {
    this.lost = true
    this.ready.resolve(why)
    for (const resolve of this.#waiting.values()) resolve(undefined)
    this.#waiting.clear()
  }
}

import { stripVTControlCharacters } from 'node:util'
import type { CompilerRunner } from '../action/runner.ts'
import { pause } from '../base/async/repeat.ts'
import type { Clock } from '../base/clock.ts'
import { asBuffer } from '../base/data/bytes.ts'
import {
  COMPILE_FAILURES_DOUBTFUL,
  WORKER_DOUBT_MS,
  WORKER_RETRY_MAX_MS,
  WORKER_RETRY_MIN_MS,
} from '../base/limits/limits.ts'
import type { Logger } from '../base/log.ts'
import type { WorkerRefusal } from '../protocols/compile.ts'
import type { Proof, Prove, UnfitReason } from '../sandbox/sandbox-proof.ts'
import type { AnyToolchain, ToolchainId } from '../toolchain/toolchain.ts'

export interface WorkerHealthComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly runner: Pick<CompilerRunner, 'renew'>
  readonly prove: Prove
  readonly toolchains: { all(): readonly AnyToolchain[] }
  /** Called when the announcement has to change. */
  readonly changed: () => void
}

/**
 * Tracks whether this machine can compile for peers, and with which compilers. It compiles a small test at start-up,
 * before each compiler's first job, and when jobs fail. While that fails, it offers nothing, logs why and keeps trying.
 */
export class WorkerHealth {
  readonly #components: WorkerHealthComponents
  readonly #proofs = new Map<ToolchainId, { readonly at: number; readonly proof: Promise<Proof> }>()
  /** Compilers that failed the test, with the reason. */
  readonly #unfit = new Map<ToolchainId, Extract<Proof, { kind: 'unfit' }>>()
  /** Consecutive compiles that failed, which may be this machine's fault. */
  #failures = 0
  readonly #stopping = new AbortController()
  #retesting: Promise<void> | undefined
  /** Why no compile can be run for peers; undefined when all is well. */
  trouble: string | undefined

  constructor(components: WorkerHealthComponents) {
    this.#components = components
  }

  /** The compilers to announce. */
  offered(): readonly AnyToolchain[] {
    return this.#components.toolchains.all().filter(({ id }) => !this.#unfit.has(id))
  }

  /** The compilers that are not offered until they pass the test. */
  withdrawn(): readonly (AnyToolchain & { readonly reason: UnfitReason })[] {
    return this.#components.toolchains.all().flatMap((toolchain) => {
      const unfit = this.#unfit.get(toolchain.id)
      return unfit === undefined ? [] : { ...toolchain, reason: unfit.reason }
    })
  }

  /** Call this once compilers are known. It tests with one of them whether the sandbox works at all. */
  begin(): void {
    const [toolchain] = this.#components.toolchains.all()
    if (toolchain !== undefined && this.#proofs.size === 0) void this.#prove(toolchain)
  }

  /** Why a compile may not run on this machine. The first request for a compiler costs two small test compiles. */
  async objection(toolchain: AnyToolchain): Promise<WorkerRefusal | undefined> {
    if (this.trouble !== undefined) return 'busy' // The client does not count this as a failure.
    const { kind } = await (this.#proofs.get(toolchain.id)?.proof ?? this.#prove(toolchain))
    return kind === 'fit' ? undefined : kind === 'unfit' ? 'toolchain-missing' : 'busy'
  }

  /** A compile for a peer has ended. An error in the source says nothing about this machine. */
  ended(toolchain: AnyToolchain, exitCode: number | undefined, stderr?: Uint8Array): void {
    if (exitCode === 1 && stderr !== undefined && hasSourceError(stderr)) return
    this.#failures = exitCode === 0 ? 0 : this.#failures + 1
    if (this.#failures < COMPILE_FAILURES_DOUBTFUL) return
    this.doubt(toolchain, `${this.#failures} in a row ended with an error`)
  }

  /** A compile could not start, or many failed. Tests whether this machine is at fault. */
  doubt(toolchain: AnyToolchain, why: string): void {
    const { clock, log } = this.#components
    const known = this.#proofs.get(toolchain.id)
    if (this.trouble !== undefined || (known !== undefined && clock.now() - known.at < WORKER_DOUBT_MS)) return
    log.info('compiles for peers fail; looking whether this machine is to blame', { why })
    this.#failures = 0
    void this.#prove(toolchain)
  }

  async stop(): Promise<void> {
    this.#stopping.abort(STOPPED)
    await Promise.all([this.#retesting, ...[...this.#proofs.values()].map(({ proof }) => proof)])
  }

  #prove(toolchain: AnyToolchain): Promise<Proof> {
    this.#forgetOthers()
    const proof = this.#proveNow(toolchain).catch(() => BROKEN_OFF)
    this.#proofs.set(toolchain.id, { at: this.#components.clock.now(), proof })
    return proof
  }

  async #proveNow(toolchain: AnyToolchain): Promise<Proof> {
    const { prove, runner } = this.#components
    const { signal } = this.#stopping
    let proof = await prove(toolchain, signal)
    if (proof.kind === 'broken') {
      await runner.renew()
      signal.throwIfAborted()
      proof = await prove(toolchain, signal)
    }
    this.#learn(toolchain, proof)
    if (proof.kind !== 'fit') this.#retesting ??= this.#retest()
    return proof
  }

  #learn({ id, driver }: AnyToolchain, proof: Proof): void {
    const { log, changed } = this.#components
    const before = { trouble: this.trouble, unfit: this.#unfit.get(id)?.why }
    this.trouble = proof.kind === 'broken' ? proof.why : undefined
    if (proof.kind === 'broken') this.#proofs.delete(id) // A broken sandbox says nothing about this compiler.
    if (proof.kind === 'fit') this.#unfit.delete(id)
    if (proof.kind === 'unfit') this.#unfit.set(id, proof)
    const now = { trouble: this.trouble, unfit: this.#unfit.get(id)?.why }

    if (before.trouble === undefined && now.trouble !== undefined)
      log.warn('compiles for peers cannot be run: none is taken until they can', { why: now.trouble })
    if (before.trouble !== undefined && now.trouble === undefined) log.info('compiles for peers can be run again')
    if (before.unfit === undefined && now.unfit !== undefined)
      log.warn('a compiler cannot be used for peers', { compiler: driver, why: now.unfit })
    if (before.unfit !== undefined && now.unfit === undefined)
      log.info('a compiler can be used for peers again', { compiler: driver })
    if (before.trouble !== now.trouble || before.unfit !== now.unfit) changed()
  }

  /** Drops the results for compilers that were upgraded or removed. */
  #forgetOthers(): void {
    const installed = new Set(this.#components.toolchains.all().map(({ id }) => id))
    for (const known of [this.#proofs, this.#unfit])
      for (const id of known.keys()) if (!installed.has(id)) known.delete(id)
  }

  /** Retests what does not work, with exponential backoff. */
  async #retest(): Promise<void> {
    const { clock, toolchains } = this.#components
    const { signal } = this.#stopping
    for (let pauseMs = WORKER_RETRY_MIN_MS; !signal.aborted; pauseMs = Math.min(2 * pauseMs, WORKER_RETRY_MAX_MS)) {
      await pause(clock, pauseMs, signal)
      this.#forgetOthers()
      const installed = toolchains.all()
      if (installed.length === 0) this.trouble = undefined // There is no compiler to offer or to test with.
      const failing =
        this.trouble === undefined ? installed.filter(({ id }) => this.#unfit.has(id)) : installed.slice(0, 1)
      if (failing.length === 0) break
      for (const toolchain of failing) if (!signal.aborted) await this.#prove(toolchain)
    }
    this.#retesting = undefined
  }
}

function hasSourceError(stderr: Uint8Array): boolean {
  return /:\d+: error: /.test(stripVTControlCharacters(asBuffer(stderr).toString('latin1', 0, SEARCHED_MAX_BYTES)))
}

const SEARCHED_MAX_BYTES = 64 * 1024
const BROKEN_OFF: Proof = { kind: 'broken', why: 'the node is stopping' }
/** Created once, because `abort` without a reason creates an error with a stack trace on every call. */
const STOPPED = new Error('the node is stopping')

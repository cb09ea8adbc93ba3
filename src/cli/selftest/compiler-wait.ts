import type { WorkerStatus } from '../../status/snapshot.ts'
import { failureHints, hasClang, probesAt, withdrawalHint } from '../cc/compatible-hints.ts'
import type { LocalCompile } from './compile-checks.ts'
import { compilerMismatch, sameVersion } from './explanations.ts'
import { compilerName, type LocalCompiler } from './local-compiler.ts'
import type { MeshCheckComponents } from './mesh-checks.ts'
import type { Problem } from './report.ts'

/** A check that failed because the peer did not offer the compiler. */
export interface CompilerAttempt {
  readonly compiler: LocalCompiler
  readonly local: LocalCompile
  /** Whether a compatible compiler was allowed. */
  readonly compatible: boolean
}

/** A node needs this long to identify its compilers, to compare them with its peers', or to begin a transfer. */
const STARTUP_MS = 20_000
/** A transfer that gains less than one percent in this time has stalled. */
const STALLED_MS = 120_000
/** The node gives a peer three minutes for a probe. */
const PROBES_MAX_MS = 300_000
/** After a verdict, the next attempt either succeeds or starts the probe of the peer's next compiler. */
const IDLE_ATTEMPTS_MAX = 2

/** Decides, for one check of one peer, whether a compiler is still to be expected there. */
export class CompilerWait {
  readonly #components: MeshCheckComponents
  readonly #self: WorkerStatus
  readonly #startedAt: number
  /** The last state of a transfer that was seen, and since when. */
  #transfer: { readonly percent: number; readonly since: number } | undefined
  #probingSince: number | undefined
  #idleAttempts = 0

  constructor(components: MeshCheckComponents, self: WorkerStatus) {
    this.#components = components
    this.#self = self
    this.#startedAt = components.clock.now()
  }

  /** What to do after a failed attempt: repeat it, repeat it with a compatible compiler, or give up for a reason. */
  async next(peer: WorkerStatus, attempt: CompilerAttempt): Promise<'again' | 'compatible' | Problem> {
    const { compiler, local } = attempt
    const withdrawal = withdrawalHint(peer, this.#self, compiler.llvmMajor)
    if (withdrawal !== undefined) return { reason: withdrawal.problem, remedy: withdrawal.hint }
    if (attempt.compatible) return this.#afterProbes(peer, attempt)
    const isAlike = peer.os === this.#self.os
    if (isAlike && (typeof peer.fetchedPercent === 'number' || local.reason === 'toolchain-in-transit')) {
      if (this.#awaitsTransfer(peer)) return 'again'
      if (typeof peer.fetchedPercent === 'number') return stalled(peer, compiler)
    }
    const mayBeCompatible = hasClang(peer, compiler.llvmMajor)
    if ((isAlike || !mayBeCompatible) && this.#isSettling(peer, compiler)) return 'again'
    if (mayBeCompatible) return 'compatible'
    return compilerMismatch(peer, this.#self, compiler)
  }

  /** Whether the peer could run this machine's compiler if it were sent there. */
  #couldFetch(peer: WorkerStatus): boolean {
    const { os, arch } = this.#self
    return os === 'linux' && peer.os === os && peer.arch === arch && peer.sandboxed
  }

  #awaitsTransfer({ name, fetchedPercent }: WorkerStatus): boolean {
    const { clock, progress } = this.#components
    const percent = fetchedPercent ?? this.#transfer?.percent ?? 0
    if (percent !== this.#transfer?.percent) {
      this.#transfer = { percent, since: clock.now() }
      progress(`sending the compiler to ${name} (${percent}%)`)
    }
    return clock.now() - this.#transfer.since < STALLED_MS
  }

  #isSettling(peer: WorkerStatus, compiler: LocalCompiler): boolean {
    const { clock, node } = this.#components
    const mayFetch = this.#couldFetch(peer)
    const isNewHere = clock.wallTime() - node.status.startedAt < STARTUP_MS && sameVersion(peer, compiler).length > 0
    const since = this.#transfer?.since ?? this.#startedAt
    return (peer.upMs < STARTUP_MS || isNewHere || mayFetch) && clock.now() - since < STARTUP_MS
  }

  async #afterProbes(peer: WorkerStatus, { compiler, local }: CompilerAttempt): Promise<'again' | Problem> {
    const { clock, node, progress } = this.#components
    if (this.#probingSince === undefined) progress(`probing the clang of ${peer.name}`)
    this.#probingSince ??= clock.now()
    const probes = probesAt(peer, await node.probes(local.build))
    this.#idleAttempts = probes.some(({ state }) => state === 'running') ? 0 : this.#idleAttempts + 1
    if (this.#idleAttempts <= IDLE_ATTEMPTS_MAX && clock.now() - this.#probingSince < PROBES_MAX_MS) return 'again'
    const ofPlainC = probes.filter(({ language, lto }) => language === 'c' && lto === 'none')
    const [failure] = failureHints(peer, ofPlainC)
    return failure ? { reason: failure.problem, remedy: failure.hint } : compilerMismatch(peer, this.#self, compiler)
  }
}

function stalled({ name, fetchedPercent }: WorkerStatus, compiler: LocalCompiler): Problem {
  return {
    reason: `${name} is fetching ${compilerName(compiler)}, but has stopped at ${fetchedPercent}%`,
    remedy: `see \`hg toolchains\` and \`hg node logs\` on ${name}`,
  }
}

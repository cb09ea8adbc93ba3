import type { Clock } from '../../base/clock.ts'

/** The pipe of a jobserver. Neither operation blocks. */
export interface TokenPipe {
  put(): void
  /** False if the pipe is empty. */
  take(): boolean
}

/** The job token of the recipe that made a compiler call. */
export interface JobToken {
  /** Lets the build start another recipe while this call waits for a peer. */
  lend(): void
  /** Resolves when the call has a token again, so that its recipe may go on. */
  reclaim(signal: AbortSignal): Promise<void>
  /** Runs local work with a token. Take local slots inside `work`: a slot that waits for a token can deadlock. */
  hold<T>(work: () => Promise<T>, signal: AbortSignal): Promise<T>
  /** How many of these idle cores are left by the build's `-j`, and by calls that only wait for a token. */
  localRoom(idleCores: number): number
  /** The call is over. A token that is still lent is taken back later. */
  end(): void
}

export interface JobTokensComponents {
  readonly clock: Clock
  readonly pipe: TokenPipe
  /** The number of slots on other machines. */
  readonly peerSlots: () => number
}

/** One compile in each slot and one queued for it, which keeps peers busy while local compiles hold every token. */
const LENT_PER_SLOT = 2
/** Each lent token stands for a shell, a launcher and perhaps a result in memory. */
const LENT_MAX = 256
const POLL_MS = 10
/** Recipes that hold every token may be waiting for a lock that a lender holds. After this long, one lender goes on. */
export const STALL_MS = 20_000
/** How long nothing is lent after a stall, so that such a build loses little time. */
const PAUSE_MS = 10 * STALL_MS

interface Holder {
  isLent: boolean
}

/** A lent token that has to come back. Nobody waits for one without `resume`. */
interface Claim {
  resume?: (() => void) | undefined
}

/**
 * Lends the tokens of one build's calls to its jobserver, and takes them back. make nearly always wins a race for the
 * pipe, so a token that is being lent goes straight to a call that needs one.
 */
export class JobTokens {
  readonly #components: JobTokensComponents
  readonly #jobs: number
  /** Calls that wait for a peer and still have their token. */
  readonly #offers = new Set<Holder>()
  /** Calls that only have to end. They come first, since their tokens are soon free again. */
  readonly #ending = new Set<Claim>()
  /** Calls that have local work to do. They come after make, which first fills the queue for the peers. */
  readonly #starting = new Set<Claim>()
  /** Tokens put into the pipe, less those taken out. */
  #extra = 0
  #hasLent = false
  /** Calls that do local work, and those that do or wait to. */
  #working = 0
  #local = 0
  #progressAt = 0
  #pausedUntil = Number.NEGATIVE_INFINITY
  #polling = false
  #closed = false

  constructor(components: JobTokensComponents, { jobs }: { readonly jobs: number }) {
    this.#components = components
    this.#jobs = jobs
  }

  /** Whether the build may have run more recipes at once than its `-j`. */
  get hasLent(): boolean {
    return this.#hasLent
  }

  /** The token of a call that begins now. */
  begin(): JobToken {
    const holder: Holder = { isLent: false }
    this.#progressAt = this.#components.clock.now()
    return {
      lend: () => {
        if (!holder.isLent) this.#offers.add(holder)
        this.#settle()
      },
      reclaim: (signal) => this.#reclaim(holder, this.#ending, signal),
      hold: (work, signal) => this.#hold(holder, work, signal),
      localRoom: (idleCores) => Math.min(this.#jobs, idleCores + this.#working) - this.#local,
      end: () => {
        this.#offers.delete(holder)
        if (holder.isLent) this.#claim(this.#ending, {})
        holder.isLent = false
      },
    }
  }

  /** Takes back what it can, lets all calls go on, and never uses the pipe again. */
  close(): void {
    while (!this.#closed && this.#extra > 0 && this.#components.pipe.take()) this.#extra -= 1
    this.#closed = true
    this.#offers.clear()
    while (this.#grant(this.#ending) || this.#grant(this.#starting));
  }

  async #hold<T>(holder: Holder, work: () => Promise<T>, signal: AbortSignal): Promise<T> {
    this.#local += 1
    try {
      await this.#reclaim(holder, this.#starting, signal)
      this.#working += 1
      return await work().finally(() => {
        this.#working -= 1
      })
    } finally {
      this.#local -= 1
    }
  }

  async #reclaim(holder: Holder, queue: Set<Claim>, signal: AbortSignal): Promise<void> {
    this.#offers.delete(holder)
    if (!holder.isLent || this.#closed) return
    signal.throwIfAborted()
    await new Promise<void>((resolve, reject) => {
      const onAbort = () => {
        queue.delete(claim)
        reject(signal.reason)
      }
      const claim: Claim = {
        resume: () => {
          signal.removeEventListener('abort', onAbort)
          holder.isLent = false
          resolve()
        },
      }
      signal.addEventListener('abort', onAbort, { once: true })
      this.#claim(queue, claim)
    })
  }

  #claim(queue: Set<Claim>, claim: Claim): void {
    if (this.#closed) return
    if (!this.#hasClaims()) this.#progressAt = this.#components.clock.now()
    queue.add(claim)
    this.#settle()
  }

  #settle(): void {
    if (this.#closed) return
    this.#takeFor(this.#ending)
    if (this.#offers.size > 0 && (this.#hasLent || !this.#hasSpareToken())) this.#lendOffers()
    if (!this.#polling && this.#isWaiting()) void this.#poll()
  }

  /** A build that never uses up its own tokens is lent none, so it need not run again if it fails. */
  #hasSpareToken(): boolean {
    const { pipe } = this.#components
    const hasOne = pipe.take()
    if (hasOne) pipe.put()
    return hasOne
  }

  #lendOffers(): void {
    const { clock, pipe, peerSlots } = this.#components
    const most = clock.now() < this.#pausedUntil ? 0 : Math.min(LENT_MAX, LENT_PER_SLOT * peerSlots())
    for (const holder of this.#offers) {
      if (this.#ending.size === 0 && this.#extra < most) {
        pipe.put()
        this.#extra += 1
        this.#hasLent = true
      } else if (!this.#grant(this.#ending) && !this.#grant(this.#starting)) {
        return
      }
      holder.isLent = true
      this.#offers.delete(holder)
    }
  }

  #takeFor(queue: Set<Claim>): void {
    while (queue.size > 0 && this.#components.pipe.take()) {
      this.#extra -= 1
      this.#grant(queue)
    }
  }

  /** Gives a token to the oldest claim. False if there is none. */
  #grant(queue: Set<Claim>): boolean {
    const [claim] = queue
    if (claim === undefined) return false
    queue.delete(claim)
    this.#progressAt = this.#components.clock.now()
    claim.resume?.()
    return true
  }

  #hasClaims(): boolean {
    return this.#ending.size + this.#starting.size > 0
  }

  /** Whether something waits for a token to appear in the pipe, or for the pipe to run empty. */
  #isWaiting(): boolean {
    return this.#hasClaims() || (this.#offers.size > 0 && !this.#hasLent)
  }

  async #poll(): Promise<void> {
    const { clock } = this.#components
    this.#polling = true
    while (!this.#closed && this.#isWaiting()) {
      await clock.sleep(POLL_MS)
      this.#takeFor(this.#ending)
      this.#takeFor(this.#starting)
      this.#settle()
      if (this.#working > 0) this.#progressAt = clock.now()
      else if (clock.now() - this.#progressAt >= STALL_MS) this.#breakStall()
    }
    this.#polling = false
  }

  /** Lets one call go on without a token. Its claim remains. */
  #breakStall(): void {
    this.#progressAt = this.#components.clock.now()
    const claim = [...this.#ending, ...this.#starting].find(({ resume }) => resume !== undefined)
    if (claim === undefined) return
    this.#pausedUntil = this.#progressAt + PAUSE_MS
    claim.resume?.()
    claim.resume = undefined
  }
}

import { pause } from '../../../base/async/repeat.ts'
import type { Clock } from '../../../base/clock.ts'
import type { PausedCompiler } from './paused-compiler.ts'

/** Longer than a coffee break. */
const IDLE_MAX_MS = 30 * 60_000
const PRESSURE_CHECK_MS = 2_000

export interface PausedCompilersComponents {
  readonly clock: Clock
  readonly settings: { readonly incrementalMemory: number }
  /** The memory that further compiles may take on this machine. */
  readonly usableMemoryBytes: () => number
}

interface Entry {
  /** Equal for compiles with the same compiler, options, environment, directory and limits. */
  readonly command: string
  readonly usedAt: number
}

/** The paused compilers of a node, within a limit on their memory. */
export class PausedCompilers {
  readonly #components: PausedCompilersComponents
  /** The least recently used first. */
  readonly #entries = new Map<PausedCompiler, Entry>()
  readonly #stopping = new AbortController()
  #watching: Promise<void> | undefined

  constructor(components: PausedCompilersComponents) {
    this.#components = components
  }

  /** Those that have paused latest come first. */
  of(command: string): readonly PausedCompiler[] {
    return [...this.#entries]
      .flatMap(([compiler, entry]) => (entry.command === command && !compiler.isClosed ? compiler : []))
      .sort((a, b) => b.savedMs - a.savedMs)
  }

  /** It replaces one that waits for the same kind of edit. A final line end may come and go, so each has its own. */
  add(command: string, compiler: PausedCompiler): void {
    const kindOf = ({ init: { header, padded } }: PausedCompiler) => `${padded.lastByte} ${header}`
    for (const other of this.of(command)) if (kindOf(other) === kindOf(compiler)) other.close()
    this.noteUse(command, compiler)
    this.#release()
    this.#watching ??= this.#watch()
  }

  noteUse(command: string, compiler: PausedCompiler): void {
    this.#entries.delete(compiler)
    this.#entries.set(compiler, { command, usedAt: this.#components.clock.now() })
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    this.#release()
    await this.#watching
  }

  async #watch(): Promise<void> {
    do {
      await pause(this.#components.clock, PRESSURE_CHECK_MS, this.#stopping.signal)
      this.#release()
    } while (this.#entries.size > 0)
    this.#watching = undefined
  }

  /** Under pressure, it releases memory until there is room for another compile of the largest source. */
  #release(): void {
    const { clock, settings, usableMemoryBytes } = this.#components
    const sizes = [...this.#entries.keys()].map(({ isClosed, memoryBytes }) => (isClosed ? 0 : memoryBytes))
    const totalBytes = sizes.reduce((sum, bytes) => sum + bytes, 0)
    let excessBytes = Math.max(totalBytes - settings.incrementalMemory, 2 * Math.max(...sizes) - usableMemoryBytes())
    for (const [compiler, { usedAt }] of this.#entries) {
      const isUnwanted = this.#stopping.signal.aborted || excessBytes > 0 || clock.now() - usedAt > IDLE_MAX_MS
      if (isUnwanted && !compiler.isClosed) excessBytes -= compiler.memoryBytes
      if (isUnwanted) compiler.close()
      if (compiler.isClosed) this.#entries.delete(compiler)
    }
  }
}

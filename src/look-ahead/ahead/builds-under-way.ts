import type { Clock } from '../../base/clock.ts'
import type { QuietTimes } from '../../cache/store/quiet-times.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'

/** A build that has called no compiler for this long was killed, or is doing something else. */
const SILENT_MS = 30_000
const LOOK_MS = 500

/** Tracks whether a build on this machine is waiting for compiles. */
export class BuildsUnderWay {
  readonly #clock: Clock
  readonly #quiet: Pick<QuietTimes, 'isQuiet'>
  /** When each `hgbuild` last called a compiler. */
  readonly #builds = new Map<string, number>()

  constructor({ clock, quiet }: { readonly clock: Clock; readonly quiet: Pick<QuietTimes, 'isQuiet'> }) {
    this.#clock = clock
    this.#quiet = quiet
  }

  get any(): boolean {
    const now = this.#clock.now()
    for (const [build, calledAt] of this.#builds) if (now - calledAt > SILENT_MS) this.#builds.delete(build)
    return this.#builds.size > 0 || !this.#quiet.isQuiet
  }

  begins(build: string): void {
    this.#builds.set(build, this.#clock.now())
  }

  ended(build: string): void {
    this.#builds.delete(build)
  }

  /** Records that a build has called a compiler. */
  noteCall({ env }: Pick<LauncherHello, 'env'>): void {
    const build = env.find((variable) => variable.startsWith(BUILD))?.slice(BUILD.length)
    if (build !== undefined && this.#builds.has(build)) this.begins(build)
  }

  /** Resolves when no build is running. Rejects with the reason of `signal`. */
  async over(signal: AbortSignal): Promise<void> {
    while (this.any) await this.#clock.sleep(LOOK_MS, signal)
  }
}

const BUILD = 'HG_BUILD='

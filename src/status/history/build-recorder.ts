import { pause } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { ANNOUNCE_INTERVAL_MS } from '../../base/limits/limits.ts'
import type { Random } from '../../base/random.ts'
import type { CalledWith, JobLog, JobRecord } from '../../execution/calls/job-log.ts'
import type { KnownPeer } from '../../scheduler/peers/peer-table.ts'
import { explainBuild } from '../explanation/explain-build.ts'
import type { ExplainedBuild, Explanation } from '../explanation/explanation.ts'
import { PeerWatch } from '../explanation/peer-watch.ts'
import type { RecordedBuild } from '../explanation/recorded-build.ts'
import type { BuildStatus } from './builds.ts'
import { listedCommands } from './command-history.ts'
import type { BuildBeginning, BuildEnd, History } from './history.ts'
import { leftNoOutput } from './left-no-output.ts'

export interface BuildRecorderComponents {
  readonly clock: Clock
  readonly random: Pick<Random, 'hex'>
  readonly history: History
  readonly jobs: Pick<JobLog, 'running'>
  /** The peers that builds may use. */
  readonly peers: () => readonly Pick<KnownPeer, 'id' | 'announcement'>[]
  /** The cores of this machine that other programs use. */
  readonly ownLoad: () => number
  readonly self: RecordedBuild['self']
}

/** An IDE runs `hgbuild` once for each compile. Such compiles count as one build until they pause for this long. */
export const IDE_PAUSE_MS = 10_000
const IDE_COMMAND = '(IDE or script)'
/** More builds than a machine runs at once. */
const WATCHED_MAX = 64

/** Writes builds and their calls to the history, with the state of the peers meanwhile, and explains them afterwards. */
export class BuildRecorder {
  readonly #components: BuildRecorderComponents
  readonly #watches = lruCache<string, PeerWatch>(WATCHED_MAX)
  readonly #exitCodes = lruCache<string, PromiseWithResolvers<number | null>>(WATCHED_MAX)
  readonly #stopping = new AbortController()
  #ide: { readonly id: string; endedAt: number; exitCode: number } | undefined
  #loop: Promise<void> | undefined

  constructor(components: BuildRecorderComponents) {
    this.#components = components
  }

  begin(build: BuildBeginning, startedAt?: number): void {
    this.#components.history.beginBuild(build, startedAt)
    this.#watches.set(build.id, new PeerWatch())
    this.#exitCodes.set(build.id, Promise.withResolvers())
    this.#loop ??= this.#watch()
  }

  add(record: JobRecord, called: CalledWith): void {
    const build = record.build ?? this.#ideBuildOf(record, called)
    if (build !== undefined) this.#watches.get(build)?.noteCall(record, called)
    // A build that succeeds may have renamed the output at once.
    const ending = build !== undefined && leftNoOutput(record, called) ? this.#exitCodes.get(build) : undefined
    const unstored = ending?.promise.then((exitCode) => (exitCode ? ({ reason: 'failed' } as const) : called.unstored))
    this.#components.history.add({ ...record, build }, unstored ? { ...called, unstored } : called)
  }

  end(id: string, exitCode: number | null, facts: Omit<BuildEnd, 'peers'> = {}): void {
    const { history, peers, ownLoad, self } = this.#components
    const watch = this.#watches.get(id)
    this.#watches.delete(id)
    this.#exitCodes.get(id)?.resolve(exitCode)
    watch?.sample(peers(), ownLoad())
    history.endBuild(id, exitCode, { ...facts, peers: watch?.result(self) })
  }

  /** Undefined while the build runs. `source` may hide what other machines must not see. */
  explain(
    { id, command, startedAt, endedAt }: BuildStatus,
    source: Pick<History, 'recorded'> = this.#components.history,
  ): Explanation | undefined {
    const { history, self } = this.#components
    if (endedAt === null) return undefined
    const commands = history.commands.of(id)
    return explainBuild({ command, startedAt, endedAt, self, commands, ...source.recorded(id) })
  }

  /** Explains the build with this number, or else the last one that had work to do. */
  explainLast(number?: number): ExplainedBuild | null {
    if (!this.#isIdeBusy()) this.#endIdeBuild()
    const build = this.#components.history.buildToExplain(number)
    const explanation = build && this.explain(build)
    const commands = build && listedCommands(this.#components.history.commands.of(build.id))
    return build && explanation ? { build, explanation, ...(commands && { commands }) } : null
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#loop
    this.#endIdeBuild()
  }

  /** Runs only during builds. */
  async #watch(): Promise<void> {
    const { clock, peers, ownLoad } = this.#components
    const { signal } = this.#stopping
    do {
      await pause(clock, ANNOUNCE_INTERVAL_MS, signal)
      const isIdeIdle = this.#ide !== undefined && !this.#isIdeBusy()
      if (isIdeIdle && clock.wallTime() - (this.#ide?.endedAt ?? 0) >= IDE_PAUSE_MS) this.#endIdeBuild()
      for (const [id, watch] of this.#watches) if (!isIdeIdle || id !== this.#ide?.id) watch.sample(peers(), ownLoad())
    } while (this.#watches.size > 0 && !signal.aborted)
    this.#loop = undefined
  }

  #ideBuildOf({ compile, startedAt, exitCode }: JobRecord, { cwd, isScripted }: CalledWith): string | undefined {
    const { clock, random } = this.#components
    if (!isScripted || (this.#ide === undefined && !compile)) return undefined
    if (this.#ide === undefined) {
      this.#ide = { id: random.hex(8), endedAt: 0, exitCode: 0 }
      this.begin({ id: this.#ide.id, command: IDE_COMMAND, cwd }, startedAt)
    }
    this.#ide.endedAt = clock.wallTime()
    if (compile && exitCode) this.#ide.exitCode = exitCode
    return this.#ide.id
  }

  #isIdeBusy(): boolean {
    return [...this.#components.jobs.running()].some(({ build }) => build === undefined)
  }

  #endIdeBuild(): void {
    if (this.#ide !== undefined) this.end(this.#ide.id, this.#ide.exitCode, { endedAt: this.#ide.endedAt })
    this.#ide = undefined
  }
}

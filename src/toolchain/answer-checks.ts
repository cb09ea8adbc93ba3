import { unlink } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '../base/clock.ts'
import { lruCache } from '../base/collections/lru-cache.ts'
import { getOrInsert } from '../base/collections/memoize.ts'
import { sha256 } from '../base/data/digest.ts'
import { ANSWER_IN_BUILD_MS, ANSWER_OUTSIDE_BUILD_MS } from '../base/launcher/record-constants.ts'
import type { Random } from '../base/random.ts'
import { noting, unnoted } from '../inputs/dependencies.ts'
import type { NodeState } from '../inputs/node-state.ts'
import type { PathTable } from '../inputs/path-table.ts'
import { disk } from '../inputs/reads.ts'
import { type Access, parseLog } from '../observer/observer-log.ts'
import { installationAccesses, isAsProbed, probedPaths, searchesOfPath } from './probed-paths.ts'
import type { QueryInit, ToolchainProcesses } from './toolchain-process.ts'

// A driver looks around its machine before it answers: for other versions of gcc, for C++ libraries, for SDKs. It does not
// say where it has looked, so its answer can be outdated although the compiler itself is unchanged.
//
// Where the observer works, the query runs under it, and the answer holds while the probed paths are unchanged. Elsewhere,
// each build has the driver confirm the answer, or another one that would change with it. Either way, the check becomes
// part of every call record that rests on the answer.

export interface AnswerChecksComponents {
  readonly clock: Pick<Clock, 'now' | 'wallTime'>
  readonly nodeState?: Pick<NodeState, 'confirmAnswer'>
  readonly observer?: QueryObserver | undefined
}

interface QueryObserver {
  readonly directory: string
  readonly logDirectory: string
  readonly random: Random
  readonly table: PathTable
}

/** The call that is about to use an answer. */
export interface AnswerUse {
  readonly env?: ReadonlyMap<string, string> | undefined
  /** The check of the file system that counts. By default, any that began after `after` on the monotonic clock. */
  readonly pass?: number
  readonly after?: number | undefined
  /** The digest of an answer that this call has confirmed and noted, and that would change with the one it asks for. */
  readonly confirmedBy?: string | undefined
}

export interface AnswerCheck {
  readonly isObserved: boolean
  /** Equal for checks that look at the same paths, or confirm the same answer. */
  readonly digest: string
  /** The names that the driver has searched in PATH. `digest` leaves out where they were missing, so note those searches. */
  readonly programs: readonly string[]
  /** Whether the driver would still give this answer. If so, the grounds for that are noted. */
  holds(use: AnswerUse): boolean
}

const BUILDS_MAX = 256
export const NO_CHECK: AnswerCheck = { isObserved: false, digest: '', programs: [], holds: () => true }

/** Observes queries, and tells for how long each answer holds. */
export class AnswerChecks {
  readonly #components: AnswerChecksComponents
  #queryCount = 0
  /** For each build, how many queries had begun before its first call. */
  readonly #builds = lruCache<string, number>(BUILDS_MAX)

  constructor(components: AnswerChecksComponents) {
    this.#components = components
  }

  /** Begins a query. Once its programs have run, `byPaths` gives its check, unless one of them could not be observed. */
  begin(use: AnswerUse) {
    const began = this.#components.clock.wallTime()
    this.#queriesBefore(buildOf(use))
    const number = ++this.#queryCount
    const runs: (readonly Access[] | undefined)[] = []
    return {
      addProbed: (accesses: readonly Access[]) => void runs.push(accesses),
      run: async (processes: ToolchainProcesses, argv: readonly string[], init: QueryInit) => {
        const { answer, accesses } = await this.#observe(processes, argv, init)
        runs.push(accesses)
        return answer
      },
      byPaths: () =>
        runs.length > 0 && runs.every((each) => each !== undefined)
          ? this.#byPaths(runs.flat(), began, use)
          : undefined,
      byBuild: (digest: string): AnswerCheck =>
        use.confirmedBy === undefined
          ? this.#byBuild(digest, number)
          : { ...NO_CHECK, digest, holds: ({ confirmedBy }) => confirmedBy === use.confirmedBy },
    }
  }

  async #observe(processes: ToolchainProcesses, argv: readonly string[], init: QueryInit) {
    const { observer } = this.#components
    const program = join(observer?.directory ?? '', 'observe')
    // An upgrade of hybridgrid may have removed it.
    if (observer === undefined || !disk.exists(program)) return { answer: await processes.ask(argv, init) }
    const file = join(observer.logDirectory, `hg-${observer.random.hex(8)}.log`)
    const [name = '', ...args] = argv
    const { executable = name, ...rest } = init
    const answer = await processes.ask([executable, ...args], { ...rest, runUnder: [program, '-a', name, file, ''] })
    const log = parseLog(unnoted(() => disk.read(file)) ?? new Uint8Array(), init.cwd)
    unlink(file, () => undefined) // There may be none where tracing is forbidden.
    return { answer, accesses: log.isComplete ? installationAccesses(log.accesses, argv, init) : undefined }
  }

  #byPaths(accesses: readonly Access[], began: number, { env }: AnswerUse): AnswerCheck | undefined {
    const { clock, observer } = this.#components
    if (observer === undefined) return undefined
    const { table } = observer
    const paths = unnoted(() => probedPaths(table, accesses, { began, ended: clock.wallTime() }))
    if (paths === undefined) return { ...NO_CHECK, isObserved: true, holds: () => false }
    const { programs, others } = unnoted(() => searchesOfPath(accesses, env?.get('PATH')))
    let checkedIn = -1
    return {
      isObserved: true,
      digest: sha256(
        [...programs, ...new Set(others.map(({ kind, found, path }) => kind + found + path))].sort().join('\0'),
      ),
      programs,
      holds: ({ after, pass = table.passes.after(after) }) => {
        if (checkedIn < pass && !unnoted(() => paths.every((path) => isAsProbed(table, path, pass)))) return false
        checkedIn = Math.max(checkedIn, pass)
        noting()?.observations.push(...paths)
        return true
      },
    }
  }

  #byBuild(digest: string, queryNumber: number): AnswerCheck {
    const { clock, nodeState } = this.#components
    const answeredAt = clock.wallTime() // Launchers have no other clock in common with the node.
    return {
      ...NO_CHECK,
      digest,
      holds: (use) => {
        const build = buildOf(use)
        const ageMs = clock.wallTime() - answeredAt
        const isRecent = ageMs >= 0 && ageMs < (build === '' ? ANSWER_OUTSIDE_BUILD_MS : ANSWER_IN_BUILD_MS)
        if (queryNumber <= this.#queriesBefore(build) || !isRecent) return false
        if (use.env !== undefined) nodeState?.confirmAnswer(digest, use.env, answeredAt)
        noting()?.answers.add(digest)
        return true
      },
    }
  }

  #queriesBefore(build: string): number {
    return build === '' ? 0 : getOrInsert(this.#builds, build, () => this.#queryCount)
  }
}

function buildOf({ env }: AnswerUse): string {
  return env?.get('HG_BUILD') ?? ''
}

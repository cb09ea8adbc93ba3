import { delimiter, isAbsolute } from 'node:path'
import { lruCache } from '../base/collections/lru-cache.ts'
import { sha256 } from '../base/data/digest.ts'
import { QUERY_ANSWERS_MAX, QUERY_RETRY_MS } from '../base/limits/limits.ts'
import { noting } from '../inputs/dependencies.ts'
import type { Access } from '../observer/observer-log.ts'
import {
  type AnswerCheck,
  AnswerChecks,
  type AnswerChecksComponents,
  type AnswerUse,
  NO_CHECK,
} from './answer-checks.ts'
import { type Answer, type QueryInit, type ToolchainProcesses, toolchainProcesses } from './toolchain-process.ts'

// Every question to a compiler whose answer is reused goes through `Queries.ask`, so that no tool needs a cache or a timer.
//
// - The command is the key. The working directory counts only if the command names a relative path.
// - Calls share a query that is still running. A cached answer is returned synchronously.
// - Each use checks the answer again, and notes that check for the call's record (answer-checks.ts).
// - A failure may be transient, so it expires, and no record rests on it. A rejection reaches only the call that asked.

export type QueryVariables = Readonly<Record<string, string | undefined>>

export interface QueryCommand extends Omit<QueryInit, 'cwd' | 'env'> {
  readonly argv: readonly string[]
  readonly cwd?: string
  readonly env?: QueryVariables | undefined
}

/** Runs the query's command, with these changes. They must not affect the answer, or must follow from the key. */
export type RunQuery = (changes?: Partial<QueryCommand>) => Promise<Answer | undefined>

export interface QueryKey extends QueryCommand {
  /** Tells apart queries with the same command. */
  readonly kind: string
  /** What the command reads and the caller has already identified, beginning with the toolchain. Plain data. */
  readonly inputs: readonly unknown[]
  /**
   * What else the answer depends on.
   *
   * - `installation`: whatever the driver finds on the machine. Without tracing, each build confirms the answer.
   * - `reported-files`: those that `holds` checks. That has to do without tracing.
   * - `nothing`: the query is not observed.
   * - `unobservable`: it runs at the call's terminal or in a sandbox, so its answer expires like a failure.
   */
  readonly dependsOn: 'installation' | 'reported-files' | 'nothing' | 'unobservable'
}

export interface Query<T> extends QueryKey {
  readonly processes?: ToolchainProcesses | undefined
  /** A query that observes its own programs passes their accesses to `addProbed`. */
  parse(run: RunQuery, addProbed: (accesses: readonly Access[]) => void): Promise<T>
  /** A further condition for reusing an answer or a failure. */
  holds?(answer: T, check: AnswerCheck): boolean
  /** By default, undefined is the only failure. */
  isFailure?(answer: T): boolean
  readonly retryMs?: number
  /** What a confirmation covers, by default the key and the answer. It should be the same each time. */
  confirmed?(answer: T, key: string): unknown
}

export interface CheckedAnswer<T> {
  readonly answer: T
  readonly check: AnswerCheck
}

interface Entry<T> {
  readonly askedAt: number
  readonly pending: Promise<CheckedAnswer<T>>
  settled?: CheckedAnswer<T>
  last: T | undefined
}

export interface QueriesComponents extends AnswerChecksComponents {
  readonly processes?: ToolchainProcesses
}

/** Asks compilers questions, and reuses their answers for as long as they hold. */
export class Queries {
  readonly #components: QueriesComponents
  readonly #checks: AnswerChecks
  readonly #entries = lruCache<string, Entry<unknown>>(QUERY_ANSWERS_MAX)

  constructor(components: QueriesComponents) {
    this.#components = components
    this.#checks = new AnswerChecks(components)
  }

  ask<T>(query: Query<T>, call: AnswerUse = {}): T | Promise<T> {
    const found = this.askWithCheck(query, call)
    return found instanceof Promise ? found.then(({ answer }) => answer) : found.answer
  }

  /** For a caller that derives more from an answer, and has to check it without asking. */
  askWithCheck<T>(query: Query<T>, call: AnswerUse): CheckedAnswer<T> | Promise<CheckedAnswer<T>> {
    const key = keyOf(query, call)
    const entry = this.#entries.get(key) as Entry<T> | undefined
    const askAgain = async () => {
      const fresh: Entry<T> = { askedAt: this.#now(), last: entry?.last, pending: this.#run(key, query, call) }
      this.#entries.set(key, fresh)
      fresh.settled = await fresh.pending
      fresh.last = fresh.settled.answer ?? fresh.last
      return fresh.settled
    }
    if (entry === undefined) return askAgain()
    const checked = (found: CheckedAnswer<T>) => (this.#holds(query, found, entry.askedAt, call) ? found : askAgain())
    return entry.settled === undefined ? entry.pending.then(checked, askAgain) : checked(entry.settled)
  }

  /** The last answer other than undefined, even if it no longer holds. Starts no process. */
  last<T>(query: QueryKey | Query<T>): T | undefined {
    return this.#entries.get(keyOf(query, {}))?.last as T | undefined
  }

  #holds<T>(query: Query<T>, { answer, check }: CheckedAnswer<T>, askedAt: number, call: AnswerUse): boolean {
    const hasFailed = query.isFailure?.(answer) ?? answer === undefined
    const expires = hasFailed || query.dependsOn === 'unobservable'
    if (expires && this.#now() - askedAt >= (query.retryMs ?? QUERY_RETRY_MS)) return false
    if (query.holds?.(answer, check) === false || !check.holds(call)) return false
    if (hasFailed) noting()?.addObstacle('a query to the compiler has failed')
    return true
  }

  async #run<T>(key: string, query: Query<T>, call: AnswerUse): Promise<CheckedAnswer<T>> {
    const { dependsOn, processes = this.#components.processes ?? toolchainProcesses } = query
    const observation = this.#checks.begin(call)
    const isObserved = dependsOn === 'installation' || dependsOn === 'reported-files'
    const run: RunQuery = (changes) => {
      const { argv, executable, cwd = '/', env = {}, withinMs, maxBytes } = { ...query, ...changes }
      const limits = { ...(withinMs && { withinMs }), ...(maxBytes && { maxBytes }) }
      const init = { cwd, env: definedOf(env), ...(executable && { executable }), ...limits }
      return isObserved ? observation.run(processes, argv, init) : processes.ask(argv, init)
    }
    const answer = await query.parse(run, observation.addProbed)
    const digest = () => sha256(JSON.stringify(query.confirmed?.(answer, key) ?? [key, answer]))
    const check = observation.byPaths() ?? (dependsOn === 'installation' ? observation.byBuild(digest()) : NO_CHECK)
    check.holds(call) // The other launchers of this build need not wait for a second call.
    return { answer, check }
  }

  #now(): number {
    return this.#components.clock.now()
  }
}

function keyOf({ kind, inputs, argv, cwd, env, dependsOn }: QueryKey, { confirmedBy }: AnswerUse): string {
  const where = namesRelativePath(argv, env) && cwd
  return sha256(JSON.stringify([kind, inputs, argv, where, env, dependsOn === 'installation' && confirmedBy]))
}

function definedOf(env: QueryVariables): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
  )
}

/** Whether a command leads the driver to a directory that depends on the working directory, as `/proc/self/cwd` does. */
export function namesRelativePath([program = '', ...args]: readonly string[], env: QueryVariables = {}): boolean {
  const named = args.flatMap((arg, at) => {
    const value = NAMES_DIRECTORY.exec(arg)?.[1]
    return value === undefined ? [] : value || (args[at + 1] ?? '')
  })
  const listed = Object.values(env).flatMap((value) => value?.split(delimiter) ?? [])
  const paths = [...(program.includes('/') ? [program] : []), ...named, ...listed]
  return paths.some((path) => !isAbsolute(path) || path.startsWith('/proc/'))
}

const NAMES_DIRECTORY =
  /^-(?:-sysroot|isysroot|iprefix|stdlib\+\+-isystem|-gcc-toolchain|-gcc-install-dir|resource-dir|-config(?==))=?(.*)/

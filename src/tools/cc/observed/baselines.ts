import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { withDeadline } from '../../../base/async/deadline.ts'
import { DRIVER_RUNS_MAX, PRINTED_MAX_BYTES, QUERY_RETRY_MS, TOOLCHAIN_QUERY_MS } from '../../../base/limits/limits.ts'
import type { Uncached } from '../../../cache/uncached.ts'
import { parseLog } from '../../../observer/observer-log.ts'
import type { Observation } from '../../shared/observed/observed-action.ts'
import { observedCode, PLUGIN_TRAPS } from '../../shared/observed/observed-code.ts'
import type { ObservedCommand, ObservingComponents } from '../../shared/observed/observed-command.ts'
import { stateOfInputs } from '../../shared/observed/observed-key.ts'
import { inputAccesses, listedPaths } from '../../shared/observed/observed-paths.ts'
import { observerPrefix } from '../../shared/observed/observed-run.ts'
import { namesRelativePath } from '../toolchain/drivers.ts'
import { QueryCache } from '../toolchain/query-cache.ts'
import { baselineAccesses } from './baseline.ts'

/** `state` stands for all that was at its paths. */
type Baseline = (Observation & { readonly state: string }) | Uncached

/** Observes compiles of an empty source on the client. See baseline.ts. */
export class Baselines {
  readonly #components: ObservingComponents
  readonly #probes: QueryCache<Observation | Uncached>
  readonly #baselines: QueryCache<Baseline>

  constructor(components: ObservingComponents) {
    this.#components = components
    this.#probes = new QueryCache(components.clock, DRIVER_RUNS_MAX)
    this.#baselines = new QueryCache(components.clock, DRIVER_RUNS_MAX)
  }

  /** Why a compiler cannot be observed at all. Tracing may be forbidden, or the compiler may not load the library. */
  async objection(command: ObservedCommand): Promise<Uncached | undefined> {
    const ask = () => this.#observe(command, ['-S', '-x', 'c', '/dev/null'])
    const probe = await this.#probes.get(command.toolchain.id, ask, isSuccessOrRecent)
    return 'reason' in probe ? probe : undefined
  }

  /** The present baseline for these arguments. Undefined if there is none. */
  async of(command: ObservedCommand, args: readonly string[]): Promise<Observation | undefined> {
    const { call, toolchain } = command
    const { compiler, calledAs, cwd } = call.hello
    const where = (calledAs !== undefined || namesRelativePath(args)) && cwd
    const paths = ['PATH', 'LD_LIBRARY_PATH', 'LIBRARY_PATH', 'TMPDIR'].map((name) => call.env.get(name))
    const key = JSON.stringify([toolchain.id, compiler, calledAs, where, paths, args])
    const ask = async () => {
      const seen = await this.#observe(command, args)
      return 'reason' in seen ? seen : { ...seen, state: await this.#stateOf(command, seen) }
    }
    const cached = await this.#baselines.get(key, ask, isSuccessOrRecent)
    const isOutdated = 'state' in cached && cached.state !== (await this.#stateOf(command, cached))
    const baseline = isOutdated ? await this.#baselines.get(key, ask, (each) => each !== cached) : cached
    return 'reason' in baseline ? undefined : baseline
  }

  async #stateOf(command: ObservedCommand, { accesses }: Observation): Promise<string> {
    const { table } = this.#components
    const pass = table.passes.begin()
    return JSON.stringify(
      await stateOfInputs(this.#components, command, listedPaths(table, command, accesses, pass), pass),
    )
  }

  async #observe(command: ObservedCommand, args: readonly string[]): Promise<Observation | Uncached> {
    const { clock, runInNode, temporaryFolder } = this.#components
    const { compiler, calledAs = compiler, cwd, env } = command.call.hello
    const scratch = await mkdtemp(`${temporaryFolder}/hg-baseline-`)
    try {
      const observer = observerPrefix(this.#components, `${scratch}/log`)
      const init = { cwd, env: [...env, PLUGIN_TRAPS], maxBytes: PRINTED_MAX_BYTES }
      const run = (signal: AbortSignal) =>
        runInNode([...observer, calledAs, ...args, '-o', `${scratch}/empty.o`], init, signal)
      const child = await withDeadline(clock, TOOLCHAIN_QUERY_MS, undefined, run).catch(() => undefined)
      const log = parseLog(await readFile(`${scratch}/log`).catch(() => new Uint8Array()), cwd)
      if (log.accesses.length === 0) return { reason: 'tracing-refused' }
      if (child?.exitCode !== 0 || !log.isComplete) return { reason: 'unobserved', cause: compiler }
      const usual = baselineAccesses(log.accesses, [scratch, `${cwd}/.`]).filter(({ path }) => path !== cwd)
      const accesses = inputAccesses({ accesses: usual, remaining: [] }, command)
      if ('reason' in accesses) return accesses
      const code = observedCode(command, log)
      return 'reason' in code ? code : { ...code, accesses }
    } finally {
      await rm(scratch, { recursive: true, force: true })
    }
  }
}

function isSuccessOrRecent(seen: Observation | Uncached, ageMs: number): boolean {
  return !('reason' in seen) || ageMs < QUERY_RETRY_MS
}

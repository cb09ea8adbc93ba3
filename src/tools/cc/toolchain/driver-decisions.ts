import type { Clock } from '../../../base/clock.ts'
import type { Sha256Hex } from '../../../base/digest.ts'
import { SEARCH_ANSWERS_MAX, TOOLCHAIN_FRESH_MS } from '../../../base/limits.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import type { TargetDecision } from '../includes/default-search-path.ts'
import { decisionIn, dryRunArgs, mayCallLibgccAtomics } from './driver-decision.ts'
import { QueryCache } from './query-cache.ts'

export interface DecisionQuery {
  readonly toolchain: Pick<Toolchain, 'id'>
  /** The path by which the compiler was invoked. */
  readonly compiler: string
  readonly invocation: Pick<CompileInvocation, 'family' | 'args' | 'language'>
  readonly cwd: string
  readonly env: ReadonlyMap<string, string>
  /** From the compile's input tree, which keeps it up to date. Without it, an answer is reused only briefly. */
  readonly target: TargetDecision | undefined
}

export interface Decision {
  readonly digest: Sha256Hex
  /** Whether the same driver may well decide otherwise on another machine. */
  readonly dependsOnGcc: boolean
}

/** Asks the client's driver for the decision that a worker has to confirm, once per set of options. */
export class DriverDecisions {
  readonly #processes: ToolchainProcesses
  readonly #answers: QueryCache<Decision | undefined>

  constructor({ clock, processes }: { readonly clock: Pick<Clock, 'now'>; readonly processes: ToolchainProcesses }) {
    this.#answers = new QueryCache(clock, SEARCH_ANSWERS_MAX)
    this.#processes = processes
  }

  /** Undefined if the driver does not answer. */
  async of({ toolchain, compiler, invocation, cwd, env, target }: DecisionQuery): Promise<Decision | undefined> {
    const argv = [compiler, ...dryRunArgs(invocation.family, invocation.args, invocation.language)]
    const variables = driverVariables(env)
    const state = target ? [target.digest, target.gcc?.installation] : cwd
    const ask = async () => {
      const printed = (await this.#processes.ask(argv, { cwd, env: { ...variables, LC_ALL: 'C' } }))?.stderr
      if (printed === undefined) return undefined
      return { digest: decisionIn(printed), dependsOnGcc: target?.gcc !== undefined || mayCallLibgccAtomics(printed) }
    }
    const isValid = (answer: Decision | undefined, ageMs: number) =>
      (answer !== undefined && target !== undefined) || ageMs < TOOLCHAIN_FRESH_MS
    return this.#answers.get(JSON.stringify([toolchain.id, argv, variables, state]), ask, isValid)
  }
}

/** A call's variables that select the compiler, its SDK or its configuration, or that it needs to start. */
export function driverVariables(env: ReadonlyMap<string, string>): Readonly<Record<string, string>> {
  return Object.fromEntries([...env].filter(([name]) => VARIABLES.includes(name)))
}

const VARIABLES = ['PATH', 'HOME', 'SDKROOT', 'TOOLCHAINS', 'SYSTEMROOT', 'VCTOOLSINSTALLDIR', 'VCINSTALLDIR']

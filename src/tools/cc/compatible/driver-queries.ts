import type { Clock } from '../../../base/clock.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { driverCommands } from '../toolchain/driver-commands.ts'
import { driverVariables } from '../toolchain/driver-decisions.ts'
import { QueryCache } from '../toolchain/query-cache.ts'
import { type DriverDefaults, driverDefaults } from './driver-defaults.ts'
import { compileOptions } from './options.ts'

export interface DriverQuery {
  readonly toolchain: Pick<Toolchain, 'id'>
  /** The path by which the compiler was invoked. Apple's /usr/bin/cc adds the SDK on its way to the driver. */
  readonly compiler: string
  readonly invocation: Pick<CompileInvocation, 'options' | 'language'>
  readonly cwd: string
  readonly env: ReadonlyMap<string, string>
}

/** A build has few distinct sets of options. */
const ANSWERS_MAX = 512
/** An SDK or a configuration file may change, and with it the deployment version. */
const ANSWER_FRESH_MS = 60_000
/** Options that vary from file to file, and change no default. */
const IRRELEVANT = /^-(?:W|f[\w-]+-prefix-map=|f[\w-]+-compilation-dir|frandom-seed=)/

/** Asks the client's driver what it decides for a compile, once per set of options. */
export class DriverQueries {
  readonly #processes: ToolchainProcesses
  readonly #answers: QueryCache<DriverDefaults | undefined>

  constructor({ clock, processes }: { readonly clock: Pick<Clock, 'now'>; readonly processes: ToolchainProcesses }) {
    this.#answers = new QueryCache(clock, ANSWERS_MAX)
    this.#processes = processes
  }

  /** Undefined if the driver does not answer, or compatible compilers cannot serve its target. */
  async defaults({ toolchain, compiler, invocation, cwd, env }: DriverQuery): Promise<DriverDefaults | undefined> {
    const options = compileOptions(invocation).filter(([name = '']) => !IRRELEVANT.test(name))
    const argv = [compiler, ...options.flat(), '-x', invocation.language, '-']
    const variables = driverVariables(env)
    const key = JSON.stringify([toolchain.id, argv, variables])
    const ask = () => this.#ask(argv, cwd, variables)
    return this.#answers.get(key, ask, (_, ageMs) => ageMs < ANSWER_FRESH_MS)
  }

  async #ask(
    argv: readonly string[],
    cwd: string,
    env: Readonly<Record<string, string>>,
  ): Promise<DriverDefaults | undefined> {
    const ask = (...args: string[]) => this.#processes.ask([...argv, ...args], { cwd, env: { ...env, LC_ALL: 'C' } })
    const [dryRun, macros] = await Promise.all([ask('-###', '-c'), ask('-dM', '-E')])
    if (dryRun?.exitCode !== 0 || macros?.exitCode !== 0) return undefined
    const [cc1, ...others] = driverCommands(dryRun.stderr).filter((command) => command.includes('-cc1'))
    return cc1 === undefined || others.length > 0 ? undefined : driverDefaults(cc1, macros.stdout)
  }
}

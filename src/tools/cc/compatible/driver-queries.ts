import type { CompileInvocation } from '../calls/invocation.ts'
import type { DriverCall, Drivers } from '../toolchain/drivers.ts'
import { type DriverDefaults, driverDefaults } from './driver-defaults.ts'
import { compileOptions } from './options.ts'

export interface DriverQuery extends DriverCall {
  readonly invocation: Pick<CompileInvocation, 'options' | 'language' | 'environment' | 'confirmedBy'>
}

/** Options that vary from file to file, and change no default. */
const IRRELEVANT = /^-(?:W|f[\w-]+-prefix-map=|f[\w-]+-compilation-dir|frandom-seed=)/

export interface DriverQueries {
  /** Undefined if the driver does not answer, or compatible compilers cannot serve its target. */
  defaults(query: DriverQuery): Promise<DriverDefaults | undefined>
}

/** Asks the client's driver what it decides for a compile, once per set of options. */
export function driverQueries(drivers: Drivers): DriverQueries {
  return {
    defaults(query) {
      const { language, environment, confirmedBy } = query.invocation
      const options = compileOptions(query.invocation).filter(([name = '']) => !IRRELEVANT.test(name))
      const endingIn = (...last: string[]) => [...options.flat(), '-x', language, '-', ...last]
      const [args, variables] = [endingIn('-###', '-c'), environment?.variables]
      const question = { kind: 'defaults', dependsOn: 'installation', args, variables } as const
      return drivers.ask({ ...query, confirmedBy }, question, async ({ exitCode, commands }, runAgain) => {
        const [cc1, other] = commands.filter((command) => command.includes('-cc1'))
        if (exitCode !== 0 || cc1 === undefined || other !== undefined) return undefined
        const macros = await runAgain(endingIn('-dM', '-E'))
        return macros?.exitCode === 0 ? driverDefaults(cc1, macros.stdout) : undefined
      })
    },
  }
}

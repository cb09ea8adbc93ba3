import { realpathSync } from 'node:fs'
import { delimiter, isAbsolute } from 'node:path'
import type { Clock } from '../../../base/clock.ts'
import { ifThere } from '../../../base/if-there.ts'
import { OPTION_ANSWERS_MAX, QUERY_RETRY_MS } from '../../../base/limits.ts'
import { pathFolders } from '../../../toolchain/program-folders.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { findInPath } from '../../../toolchain/toolchain-driver.ts'
import { isAbsent } from '../../../toolchain/toolchain-files.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import type { CompilerCall } from '../calls/invocation.ts'
import type { FileReader } from '../calls/local-files.ts'
import { parseInvocation } from '../calls/parse-invocation.ts'
import { recordsCommandLine } from '../calls/recorded-options.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { FAMILIES } from '../families/families.ts'
import { matchOption } from '../option-allowlist/option.ts'
import { driverCommands } from './driver-commands.ts'
import { QueryCache } from './query-cache.ts'

export interface PrefixedCall extends CompilerCall {
  readonly toolchain: Pick<Toolchain, 'id' | 'target' | 'cxx'>
  /** The path by which the compiler was invoked. */
  readonly compiler: string
}

export interface ProgramPrefixesComponents {
  readonly clock: Pick<Clock, 'now'>
  readonly processes: ToolchainProcesses
  readonly files: FileReader
}

/** The programs that the driver runs with and without the prefixes. Undefined if their arguments differ. */
type ProgramPairs = readonly (readonly [string, string])[] | undefined

/**
 * Drops `-B` options that do not affect a compile. Wrappers such as Nix's add them to every call, for the linker and
 * the start-up files. We compare the driver's `-###` output with and without them.
 */
export class ProgramPrefixes {
  readonly #components: ProgramPrefixesComponents
  readonly #answers: QueryCache<ProgramPairs>

  constructor(components: ProgramPrefixesComponents) {
    this.#components = components
    this.#answers = new QueryCache(components.clock, OPTION_ANSWERS_MAX)
  }

  /** The arguments without `-B`; unchanged if there is none, or if it matters. */
  dropped(call: PrefixedCall): readonly string[] | Promise<readonly string[]> {
    const { family, args, cwd } = call
    if (!args.some((arg) => arg.startsWith('-B') || arg.startsWith('@'))) return args
    const expanded = expandResponseFiles(args, cwd, this.#components.files)
    if (typeof expanded === 'string' || recordsCommandLine(expanded)) return args
    const { prefixes, rest } = withoutPrefixes(family, expanded)
    return prefixes.length > 0 && prefixes.every(isAbsolute) ? this.#dropped(call, prefixes, rest) : args
  }

  async #dropped(call: PrefixedCall, prefixes: readonly string[], rest: readonly string[]): Promise<readonly string[]> {
    const { files } = this.#components
    const { toolchain, compiler, cwd, env } = call
    const invocation = parseInvocation({ ...call, args: rest }, files)
    if (invocation.kind === 'local' || invocation.mode === 'link') return call.args
    const { language, options } = invocation
    const folders = pathFolders(env.get('PATH'), cwd)
    const optionArgs = options.flatMap(({ args, stage }) => (stage === 'macro' ? [] : args))
    const present = prefixes.flatMap((prefix) => searchedPaths(prefix, toolchain.target)).filter((at) => !isAbsent(at))
    // A specs file, or what lies in a directory for the target, could change without our noticing.
    if (present.some((path) => path.endsWith('specs') || path.endsWith(toolchain.target))) return call.args
    const key = JSON.stringify([toolchain.id, compiler, cwd, folders, language, prefixes, present, optionArgs])
    const ask = () => this.#ask(call, folders, prefixes, [...optionArgs, '-x', language])
    const pairs = await this.#answers.get(key, ask, (_, ageMs) => ageMs <= QUERY_RETRY_MS)
    return pairs?.every(([one, other]) => isSameProgram(one, other, folders)) ? rest : call.args
  }

  async #ask(
    { compiler, cwd }: PrefixedCall,
    folders: readonly string[],
    prefixes: readonly string[],
    args: readonly string[],
  ): Promise<ProgramPairs> {
    const where = { cwd, env: { LC_ALL: 'C', PATH: folders.join(delimiter) } }
    const dryRun = async (...more: readonly string[]) => {
      const argv = [compiler, ...more, ...args, '-###', '-c', '/dev/null', '-o', '/dev/null']
      const answer = await this.#components.processes.ask(argv, where)
      return answer?.exitCode === 0 ? driverCommands(answer.stderr) : []
    }
    const [wanted, actual] = await Promise.all([dryRun(...prefixes.map((prefix) => `-B${prefix}`)), dryRun()])
    const [one, other] = [wanted, actual].map((commands) => JSON.stringify(commands.map((args) => args.slice(1))))
    if (wanted.length === 0 || one !== other) return undefined
    return wanted.map(([program = ''], index) => [program, actual[index]?.[0] ?? ''] as const)
  }
}

function withoutPrefixes(
  family: PrefixedCall['family'],
  args: readonly string[],
): { readonly prefixes: readonly string[]; readonly rest: readonly string[] } {
  const prefixes: string[] = []
  const rest: string[] = []
  for (let at = 0; at < args.length; ) {
    const match = matchOption(FAMILIES[family].driver.options, args, at)
    const end = at + (match?.argCount ?? 1)
    if (match?.name === '-B') prefixes.push(match.value ?? '')
    else rest.push(...args.slice(at, end))
    at = end
  }
  return { prefixes, rest }
}

/** What a driver looks for under a prefix when it compiles. A prefix need not be a directory. */
export function searchedPaths(prefix: string, target: string): readonly string[] {
  const programs = ['cc1', 'cc1plus', 'as', 'objcopy'].flatMap((name) => [name, `${target}-${name}`])
  const names = [...programs, 'specs', 'include', 'include-fixed', target]
  const starts = prefix.endsWith('/') ? [prefix] : [prefix, `${prefix}/`]
  return starts.flatMap((start) => names.map((name) => start + name))
}

function isSameProgram(one: string, other: string, folders: readonly string[]): boolean {
  if (one === other) return true
  const [first, second] = [one, other].map((name) => (isAbsolute(name) ? name : findInPath(name, folders)))
  return (
    ifThere(
      () => first !== undefined && second !== undefined && realpathSync.native(first) === realpathSync.native(second),
    ) ?? false
  )
}

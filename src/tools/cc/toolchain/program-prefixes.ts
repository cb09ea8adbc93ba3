import { delimiter, isAbsolute } from 'node:path'
import { disk } from '../../../inputs/reads.ts'
import { pathFolders } from '../../../toolchain/program-folders.ts'
import { findInPath } from '../../../toolchain/toolchain-driver.ts'
import { parseInvocation } from '../calls/parse-invocation.ts'
import { recordsCommandLine } from '../calls/recorded-options.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { FAMILIES } from '../families/families.ts'
import { matchOption } from '../option-allowlist/option.ts'
import type { OptionsCall, OptionsComponents } from './config-options.ts'
import { dryRunOf } from './drivers.ts'

/**
 * Drops `-B` options that do not affect a compile. Wrappers such as Nix's add them to every call, for the linker and
 * the start-up files. We compare the driver's `-###` output with and without them.
 */
export async function withoutIdlePrefixes(
  { drivers, files }: OptionsComponents,
  call: OptionsCall,
): Promise<readonly string[]> {
  const { family, toolchain, args, cwd, env } = call
  if (!args.some((arg) => arg.startsWith('-B') || arg.startsWith('@'))) return args
  const expanded = expandResponseFiles(args, cwd, files)
  if (typeof expanded === 'string' || recordsCommandLine(expanded)) return args
  const { prefixes, rest } = withoutPrefixes(family, expanded)
  if (prefixes.length === 0 || !prefixes.every(isAbsolute)) return args
  const invocation = parseInvocation({ ...call, args: rest }, files)
  if (invocation.kind === 'local' || invocation.mode === 'link') return args
  const present = prefixes.flatMap((prefix) => searchedPaths(prefix, toolchain.target)).filter((at) => disk.exists(at))
  // A specs file, or what lies in a directory for the target, could change without our noticing.
  if (present.some((path) => path.endsWith('specs') || path.endsWith(toolchain.target))) return args

  const folders = pathFolders(env.get('PATH'), cwd)
  const options = invocation.options.flatMap(({ args, stage }) => (stage === 'macro' ? [] : args))
  const query = {
    kind: 'prefixes',
    inputs: present,
    dependsOn: 'installation',
    args: dryRunOf([...prefixes.map((prefix) => `-B${prefix}`), ...options], invocation.language),
    variables: { PATH: folders.join(delimiter) },
  } as const
  // The programs with and without the prefixes, if they get the same arguments.
  const programs = await drivers.ask(call, query, async (wanted, runAgain) => {
    const actual = await runAgain(dryRunOf(options, invocation.language))
    if (wanted.exitCode !== 0 || actual?.exitCode !== 0 || wanted.commands.length === 0) return undefined
    const [one, other] = [wanted, actual].map(({ commands }) => JSON.stringify(commands.map((each) => each.slice(1))))
    return one === other ? wanted.commands.map(([program], at) => [program, actual.commands[at]?.[0]]) : undefined
  })
  return programs?.every(([one = '', other = '']) => isSameProgram(one, other, folders)) ? rest : args
}

function withoutPrefixes(family: OptionsCall['family'], args: readonly string[]) {
  const prefixes: string[] = []
  const rest: string[] = []
  for (let at = 0; at < args.length;) {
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
  const paths = [one, other].map((name) => (isAbsolute(name) ? name : findInPath(name, folders)))
  const [first, second] = paths.map((path) => path && disk.realPath(path))
  return first !== undefined && first === second
}

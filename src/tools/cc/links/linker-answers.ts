import type { Clock } from '../../../base/clock.ts'
import { statStamp } from '../../../base/files/file-stamp.ts'
import { baseName, tidyPath } from '../../../base/paths/file-name.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { loadedLibraries } from '../../../toolchain/loaded-libraries.ts'
import type { CheckedAnswer, Queries, RunQuery } from '../../../toolchain/queries.ts'
import { directoriesWith, driverFolders, findInPath, pathFolders } from '../../../toolchain/toolchain-driver.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import { movedText, reversed } from '../../shared/path-map.ts'
import { hasRandomName, type RandomNames, randomNamesOf } from '../calls/random-names.ts'
import { joinedPath } from '../includes/header-name.ts'
import { areSpecsUnchanged, reportedSpecs, specsState } from '../toolchain/reported-specs.ts'
import { linkerSettings, parseLinkerCall } from './linker-call.ts'
import type { LinkerQuery, LinkQuery } from './linker-query.ts'

/** A driver's linker command and search directories. */
export type LinkerAnswer = Readonly<NonNullable<Awaited<ReturnType<typeof askDriver>>>>

interface CachedQuery {
  /** The random names that the driver was asked with. */
  readonly names: RandomNames
  /** Undefined if the query failed or its output was unusable. */
  readonly answer: LinkerAnswer | undefined
}

export interface LinkerAnswersComponents {
  readonly files: PathTable
  readonly processes: ToolchainProcesses
  readonly clock: Clock
  readonly queries: Queries
}

/** Asks a compiler how it links with these arguments. Synchronous when cached; running the compiler takes about 20 ms. */
export function linkerAnswer(
  components: LinkerAnswersComponents,
  query: LinkQuery,
  linkerQuery: LinkerQuery,
): LinkerAnswer | undefined | Promise<LinkerAnswer | undefined> {
  const { toolchain, compiler, cwd, env, pass } = query
  // Configure tests that differ only in their random names share an answer.
  const names = randomNamesOf({ cwd, args: linkerQuery.args })
  const cached = components.queries.askWithCheck<CachedQuery>(
    {
      kind: 'linker command',
      inputs: [toolchain, movedText(JSON.stringify([compiler, cwd, linkerQuery.args, linkerQuery.env]), names)],
      dependsOn: 'installation',
      argv: [],
      parse: async (run) => ({
        names,
        answer: await askDriver(components, run, query, linkerQuery).catch(() => undefined),
      }),
      isFailure: ({ answer }) => answer === undefined,
      holds: ({ answer }) => answer === undefined || isCurrent(components.files, answer, pass),
    },
    query,
  )
  const own = ({ answer: found, check }: CheckedAnswer<CachedQuery>) => {
    if (found.answer === undefined) return undefined
    // PATH counts through what these searches find. A configure test gets no record.
    if (query.invocation.source === undefined)
      for (const name of new Set([...found.answer.linkerNames, ...check.programs])) directoriesWith(name, env, cwd)
    return movedAnswer(found.answer, found.names, names)
  }
  return cached instanceof Promise ? cached.then(own) : own(cached)
}

function isCurrent(files: PathTable, { absentFolders, absentLinkers, specs }: LinkerAnswer, pass: number): boolean {
  return (
    [...absentFolders, ...absentLinkers].every((path) => files.lookup(path, pass).state === 'absent') &&
    areSpecsUnchanged(specs)
  )
}

async function askDriver(
  { files, processes, clock, queries }: LinkerAnswersComponents,
  run: RunQuery,
  query: LinkQuery,
  { args, env }: LinkerQuery,
) {
  const { compiler, cwd, pass, invocation } = query
  const ask = (extraArg: string) => run({ argv: [compiler, ...args, extraArg], cwd, env })
  const isAbsent = (path: string) => files.lookup(path, pass).state === 'absent'
  const begun = clock.wallTime()
  const [linking, searchDirs] = await Promise.all([ask('-###'), ask('-print-search-dirs')])
  const call = linking?.exitCode === 0 ? parseLinkerCall(linking.stderr, invocation.source) : undefined
  if (linking === undefined || call === undefined) return undefined
  const searched = searchDirs?.stdout ?? ''
  const inPath = pathFolders(env['PATH'], cwd)
  const own = driverFolders(searched, 'programs')
  const collects = baseName(call.program) === 'collect2'
  const name = collects ? `ld${call.flavour === undefined ? '' : `.${call.flavour}`}` : baseName(call.program)
  const named = collects ? ((await ask(`-print-prog-name=${name}`))?.stdout.trim() ?? '') : call.program
  const linker = findProgram(named, inPath)
  if (linker === undefined) return undefined
  const absentLinkers = candidatesBefore(linker, name, own, inPath)
  if (!absentLinkers.every(isAbsent)) return undefined
  const argv = [linker, ...emulation(linking.stderr)] as const
  const isTest = invocation.source !== undefined
  const { stat } = files.lookup(linker, pass)
  const facts = await queries.ask({
    kind: 'linker',
    inputs: [isTest, stat && statStamp(stat), stat?.link, stat?.period],
    dependsOn: 'nothing',
    argv,
    parse: () => linkerFacts(processes, argv, isTest, env),
  })
  const ownFolders = driverFolders(searched, 'libraries').map((path) => tidyPath(path).replace(/(.)\/$/, '$1'))
  const areKnown = ownFolders.length > 0 && ownFolders.every((path) => path.startsWith('/'))
  if (facts === undefined || !areKnown) return undefined
  // A driver may prefer a linker whose name begins with the target.
  const prefixed = `${/^Target: (.+)$/m.exec(linking.stderr)?.[1]}-${name}`
  const programs = [
    ...facts.libraries,
    ...own.flatMap((folder) => ['lto1', 'lto-wrapper'].map((program) => joinedPath(folder, program))),
    ...ltoDriverPaths(linking.stderr, searched),
    ...[...own, ...inPath].map((folder) => joinedPath(folder, prefixed)),
  ]
  const names = randomNamesOf({ cwd, args })
  const settings = linkerSettings(linking.stderr).filter((arg) => !hasRandomName(arg, names))
  return {
    call,
    /** The linker's options. clang chooses some by the distribution, such as `--hash-style` and `-z now`. */
    settings: settings.join(' '),
    /** The absolute path of the linker. */
    linker,
    /** The linker's built-in library directories, which it searches after all `-L` directories. */
    linkerFolders: facts.folders,
    /** The directories in which the driver looks for its own files, in order, whether or not they exist. */
    driverFolders: ownFolders,
    /** The `driverFolders` that were absent. If one appears, the driver passes it to the linker. */
    absentFolders: ownFolders.filter(isAbsent),
    /** Absent paths that the driver tries before it finds `linker`. */
    absentLinkers,
    /** The names under which a linker is searched in PATH. */
    linkerNames: [name, prefixed],
    /** Where further code that the link may run is or would be: the linker's libraries and gcc's programs for LTO. */
    programs,
    /** The specs files that the driver read or looked for, and their state at that time. */
    specs: specsState(reportedSpecs(linking.stderr, searched, cwd), begun),
  }
}

/** Undefined for a linker with a built-in sysroot, which changes the meaning of absolute paths. */
async function linkerFacts(
  processes: ToolchainProcesses,
  argv: readonly [string, ...string[]],
  isTest: boolean,
  env: LinkerQuery['env'],
) {
  const [linker] = argv
  const ask = (option: string) => processes.ask([...argv, option], { cwd: '/', env })
  const [about, sysroot, loaded] = await Promise.all([
    ask('--verbose'),
    ask('--print-sysroot'),
    isTest ? undefined : loadedLibraries({ processes, temporaryFolder: '/' }, linker),
  ])
  if (about === undefined || sysroot === undefined || /^\/./.test(sysroot.stdout)) return undefined
  const folders = [...about.stdout.matchAll(/SEARCH_DIR\("=?([^"]+)"\)/g)].flatMap(([, path]) => path ?? [])
  return { folders, libraries: loaded?.libraries ?? [] }
}

/** An answer for a test with other random names. Undefined if the driver itself searches a directory with such a name. */
function movedAnswer(answer: LinkerAnswer, from: RandomNames, to: RandomNames): LinkerAnswer | undefined {
  if (from.every(([name], at) => name === to[at]?.[0])) return answer
  const { call, ...rest } = answer
  if (hasRandomName(JSON.stringify(rest), from)) return undefined
  return { ...rest, call: JSON.parse(movedText(JSON.stringify(call), [...from, ...reversed(to)])) }
}

function findProgram(name: string, inPath: readonly string[]): string | undefined {
  if (name.startsWith('/')) return tidyPath(name)
  return name === '' || name.includes('/') ? undefined : findInPath(name, inPath)
}

/** Returns the paths tried before `linker`. gcc's `collect2` prefers other names in the driver's own directories. */
function candidatesBefore(linker: string, name: string, own: readonly string[], inPath: readonly string[]): string[] {
  const searchDirs = [...own, ...inPath].map((folder) => joinedPath(folder, name))
  const preferred = own.flatMap((folder) => ['real-ld', 'collect-ld'].map((other) => joinedPath(folder, other)))
  return [...new Set([...preferred, ...searchDirs.slice(0, Math.max(searchDirs.indexOf(linker), 0))])]
}

/** Extracts the `-m` option, because the linker's built-in directories depend on the target. */
function emulation(printed: string): readonly string[] {
  const found = /\s"?-m(?:"?\s+"?|(?=aarch64|arm|elf))(\w+)"?\s/.exec(printed.slice(printed.lastIndexOf('\n ')))
  return found?.[1] === undefined ? [] : ['-m', found[1]]
}

/**
 * Where gcc looks for programs and specs when `lto-wrapper` starts it again. It then inherits its own directories in
 * variables, and appends its target and version to them once more. Takes the output of `-###` and `-print-search-dirs`.
 */
function ltoDriverPaths(linking: string, searched: string): readonly string[] {
  const [, target, version] = /^install: .*\/([^/\n]+)\/([^/\n]+)\/$/m.exec(searched) ?? []
  if (target === undefined) return []
  const below = (variable: string, subdirectories: readonly string[], names: readonly string[]) => {
    const directories = new Set(new RegExp(`^${variable}=(.*)$`, 'm').exec(linking)?.[1]?.split(':'))
    const paths = subdirectories.flatMap((subdirectory) => names.map((name) => subdirectory + name))
    return [...directories]
      .filter((directory) => directory.startsWith('/'))
      .flatMap((directory) => paths.map((path) => joinedPath(directory, path)))
  }
  return [
    ...below('COMPILER_PATH', [`${target}/${version}/`, `${target}/`], ['lto1', 'as', `${target}-as`]),
    ...below('LIBRARY_PATH', [`${target}/${version}/`, ''], ['specs']),
  ]
}

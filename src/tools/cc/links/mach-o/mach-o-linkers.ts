import { dirname } from 'node:path'
import { sha256 } from '../../../../base/data/digest.ts'
import type { PathTable } from '../../../../inputs/path-table.ts'
import { namesMatching } from '../../../../inputs/variables.ts'
import { loadedLibraries } from '../../../../toolchain/loaded-libraries.ts'
import type { Queries } from '../../../../toolchain/queries.ts'
import type { CompilerStart } from '../../../../toolchain/registry-entries.ts'
import type { ToolchainProcesses } from '../../../../toolchain/toolchain-process.ts'
import { xcodeChoice } from '../../toolchain/xcode-choice.ts'
import { LLD_SIGNATURE } from '../link-closure.ts'
import { DEPENDENCY_INFO_OPTION } from './dependency-info.ts'
import { type LinkerCommand, parseLinkerCommand } from './linker-command.ts'

/** A linker, and how a driver is made to use it. A probe's verdict holds for one of these. */
export interface LinkerSetup {
  readonly compiler: string
  /** The driver's arguments that choose the target, the SDK and the linker. */
  readonly args: readonly string[]
  /** The variables that the driver and the linker read, apart from PATH. */
  readonly variables: Readonly<Record<string, string>>
  /** The paths, sizes and times of the linker and its libraries, which are too large to hash. */
  readonly programs: string
}

export interface MachOLink {
  readonly command: LinkerCommand
  readonly setup: LinkerSetup
  readonly path: string | undefined
  /** Whether the linker colours its messages at a terminal. */
  readonly colours: boolean
}

interface MachOComponents {
  readonly table: PathTable
  readonly processes: ToolchainProcesses
  readonly queries: Queries
}

/** Whether a driver with this default target links Mach-O when it is given `args`. */
export function linksMachO(target: string, args: readonly string[]): boolean {
  const at = args.findLastIndex((arg) => /^(?:-target$|--target=)/.test(arg))
  return /-apple-|-darwin/.test((args[at] === '-target' ? args[at + 1] : args[at]) ?? target)
}

/** Variables that are part of the key. */
const KEYED =
  /^(?:SDKROOT|\w+_DEPLOYMENT_TARGET|ZERO_AR_DATE|(?:LD_|DYLD_|DYLD_FALLBACK_)?LIBRARY_PATH|CONDA_BUILD_\w+)$/
/** Apple's linkers and their ports read dozens of these, and some make them write logs. Preloads are judged elsewhere. */
const REFUSED = /^(?!LD_PRELOAD$)(?:LD|LD64|LLD|RC|DYLD|OSXCROSS|CCTOOLS)_/

const CHOOSES = /^(?:--target=|--sysroot=|-isysroot.|-fuse-ld=|--ld-path=|-mlinker-version=|-m[a-z-]+-version-min=)/
const CHOOSES_BY_NEXT = /^(?:-target|-arch|-isysroot|--sysroot)$/

/**
 * Asks a driver how it would link Mach-O, and identifies that linker. Returns a reason if the link cannot be cached. The
 * driver is asked every time, because its answer is in the key.
 */
export async function findMachOLink(components: MachOComponents, start: CompilerStart): Promise<MachOLink | string> {
  const { table, processes } = components
  const { compiler, args, cwd, env } = start
  const refused = namesMatching(env, REFUSED).find((name) => !KEYED.test(name))
  if (refused !== undefined) return `the variable ${refused} is set`
  const variables = Object.fromEntries(
    namesMatching(env, KEYED)
      .map((name) => [name, env.get(name) ?? ''] as const)
      .sort(),
  )
  const path = env.get('PATH')
  const answer = await processes.ask([compiler, ...args, '-###'], { cwd, env: queryEnv(variables, path) })
  if (answer?.exitCode !== 0) return 'the compiler did not say how it links'
  const command = parseLinkerCommand(answer.stderr)
  if (typeof command === 'string') return command
  const { program, ltoLibraries } = command
  const facts = program.startsWith('/') ? await factsOf(components, program) : 'unknown'
  if (facts === 'unknown') return `${program} is a wrapper, or a linker without ${DEPENDENCY_INFO_OPTION}`
  const programs = JSON.stringify([...facts.programs, ...ltoLibraries].map((each) => stampOf(table, each)))
  const choosing = args.filter(
    (arg, at) => CHOOSES.test(arg) || CHOOSES_BY_NEXT.test(arg) || CHOOSES_BY_NEXT.test(args[at - 1] ?? ''),
  )
  return { command, setup: { compiler, args: choosing, variables, programs }, path, colours: facts.colours }
}

async function factsOf({ table, processes, queries }: MachOComponents, linker: string) {
  // Apple's /usr/bin/ld starts the linker of the selected Xcode.
  const selectable = xcodeChoice(linker).map((clang) => `${dirname(clang)}/ld`)
  const linkers = [linker, ...selectable]
  const parse = async () => {
    const bytes = table.read(linker) ?? Buffer.alloc(0)
    const isScript = bytes.toString('latin1', 0, 2) === '#!'
    if (isScript || (selectable.length === 0 && !bytes.includes(DEPENDENCY_INFO_OPTION.slice(1))))
      return 'unknown' as const
    const { libraries } = await loadedLibraries({ processes, temporaryFolder: '/' }, linker)
    const programs = [...linkers.flatMap((each) => [each, ...companionsOf(table, each)]), ...libraries]
    return { programs, colours: bytes.includes(LLD_SIGNATURE) }
  }
  const inputs = linkers.map((each) => stampOf(table, each))
  return queries.ask({ kind: 'Mach-O linker', inputs, dependsOn: 'nothing', argv: [linker], parse })
}

function stampOf(table: PathTable, path: string): readonly unknown[] {
  const stat = table.stat(path)
  if (typeof stat !== 'object') return [path]
  const stamp = [path, stat.size, stat.mtimeMs, stat.ctimeMs]
  return stat.period === undefined ? stamp : [...stamp, table.content(table.file(path))?.digest ?? sha256('')]
}

/** The environment in which the node runs a driver in place of the user. */
export function queryEnv(variables: LinkerSetup['variables'], path: string | undefined): Record<string, string> {
  return { ...variables, ...(path !== undefined && { PATH: path }), LC_ALL: 'C' }
}

/** The code that a linker loads or starts from its own installation. Its report lists none of it. */
function companionsOf(table: PathTable, linker: string): readonly string[] {
  const real = table.realPath(linker)
  const lib = real && `${dirname(dirname(real))}/lib`
  if (!real || !lib || table.typeOf(lib) !== 'folder') return []
  const libraries = table.namesIn(lib).filter((name) => /^lib(?:LTO|tapi|LLVM|lld).*\.(?:dylib|so)/.test(name))
  return [`${dirname(real)}/ld-classic`, ...libraries.sort().map((name) => `${lib}/${name}`)]
}

import { Variables } from '../../../inputs/variables.ts'
import type { CompilerStart } from '../../../toolchain/registry-entries.ts'
import type { ToolchainId } from '../../../toolchain/toolchain.ts'
import { LINKER_VARIABLE } from '../calls/refused-environment.ts'
import type { LinkerInput } from './linker-call.ts'

/** The parts of a command that affect its link. */
export interface LinkQuery extends Omit<CompilerStart, 'args'> {
  readonly toolchain: ToolchainId
  /** `source` is set for a configure test, which compiles and links. */
  readonly invocation: { readonly args: readonly string[]; readonly source?: string | undefined }
  readonly pass: number
}

/** A command split into what the driver must be queried with and the rest, so that many commands share one query. */
export interface LinkerQuery {
  readonly args: readonly string[]
  readonly env: Readonly<Record<string, string>>
  /** The `-l` and `-L` options removed from `args`; drivers pass them on unchanged. */
  readonly libraries: readonly LinkerInput[]
  readonly folders: readonly string[]
  /** `LD_LIBRARY_PATH`, which a native linker searches first for the dependencies of shared libraries. */
  readonly loaderFolders: readonly string[]
}

/** Builds the driver query for a command. Returns undefined if the link may depend on inputs that cannot be tracked. */
export function linkerQueryOf({ invocation: { args, source }, env }: LinkQuery): LinkerQuery | undefined {
  const isUnsupported = (arg: string) =>
    UNSUPPORTED.test(arg) || (source !== undefined && UNSUPPORTED_IN_TESTS.test(arg))
  if (args.some(isUnsupported) || UNSUPPORTED_VARIABLES.some((name) => env.has(name))) return undefined
  const path = env.get('LD_LIBRARY_PATH')
  const loaderFolders = path === undefined ? [] : path.split(/[:;]/)
  const queryEnv = { LC_ALL: 'C', ...variables(env) }
  if (source === undefined || args.some((arg) => VERBATIM.test(arg))) {
    // CMake repeats a test's macros when it links, and each set of them would cost a query.
    const asked = args.filter((arg, at) => !(/^-[DUI]./.test(arg) && MAY_PRECEDE.test(args[at - 1] ?? '')))
    return { args: asked, env: queryEnv, libraries: [], folders: [], loaderFolders }
  }
  const form = args.some((arg) => STATIC.test(arg)) ? 'archive' : 'any'
  const libraries: LinkerInput[] = []
  const folders: string[] = []
  const queryArgs = args.filter((arg) => {
    if (/^-l[^:]/.test(arg)) libraries.push({ kind: 'library', name: arg.slice(2), form })
    else if (/^-L./.test(arg)) folders.push(arg.slice(2))
    else return !COMPILER_ONLY.test(arg)
    return false
  })
  return { args: queryArgs, env: queryEnv, libraries, folders, loaderFolders }
}

/** Serializes the environment variables that affect a link. */
export function linkEnvironment(env: Pick<ReadonlyMap<string, string>, 'get'>): string {
  const names = [...QUERY_VARIABLES, 'LD_LIBRARY_PATH', ...UNSUPPORTED_VARIABLES]
  return JSON.stringify(names.map((name) => env.get(name) ?? null))
}

/** These run other programs, read or write further files, or print measurements. */
const UNSUPPORTED = /^(?:-B|-wrapper|-fplugin|-###|-fno-use-linker-plugin|-flto-(?:incremental|report))/

/** The key of a configure test covers no other linker, nor the jobserver that LTO looks for unless it is told its jobs. */
const UNSUPPORTED_IN_TESTS =
  /^(?:--?specs|-flto(?!=(?:auto|\d+)$)|-fwhole-program|-fuse-linker-plugin|-fuse-ld|--ld-path)/

/** Unsupported variables that linkers read. Those of the compiler driver are rejected elsewhere. */
const UNSUPPORTED_VARIABLES = [
  'LD_RUN_PATH',
  'LDEMULATION',
  'GNUTARGET',
  'LD_OPTIONS',
  'LD_STATS', // Recent versions of bfd report their resource usage, to a file if it names one.
  'ELF_PACKAGE_METADATA', // Debian's and Ubuntu's linkers copy it into the output.
  'LPATH',
  'COLLECT_NO_DEMANGLE',
  'LLD_REPRODUCE',
  'LLD_VERSION',
  'MOLD_DEBUG',
  'MOLD_REPRO',
  LINKER_VARIABLE,
] as const

/** Excludes `-static-libgcc`, which applies only to that library. */
const STATIC = /^--?static(?:-pie)?$/

/**
 * Options that take a separate value or make the order matter. With one of these, the libraries stay in the query.
 * `-Wl,-z,relro` does neither, and distributions add it to every link.
 */
const VERBATIM = /^(?:-Wl,(?!-z,[\w=-]+$)|-Xlinker$|-l$|-l:|-L$|-T|-u$|-z$|-e$|-h$|-D$|-I$|-U$)/

/** Arguments that surely take no separate value. */
const MAY_PRECEDE = /^(?:$|-[DUIOW].|-g|-f[\w-]+(?:=|$)|-std=)/

/** Options that do not affect a link. If such an argument is another option's value, that option is in `VERBATIM`. */
const COMPILER_ONLY =
  /^-(?:(?:[DUI]|W(?!l,)|std=).|O[0-3sg]?$|g\d?$|ggdb\d?$|pipe$|f(?:visibility=|unroll-loops$|no-strict-aliasing$|no-common$|(?:function|data)-sections$))/

/** Variables that affect the driver's output. An empty `LIBRARY_PATH` is not the same as none: it means `.`. */
const QUERY_VARIABLES: readonly string[] = ['PATH', 'LIBRARY_PATH']

/** PATH is not noted here, because `LinkerAnswers` notes the programs that it leads to. */
function variables(env: ReadonlyMap<string, string>): Readonly<Record<string, string>> {
  const entries = QUERY_VARIABLES.map((name) => [name, (name === 'PATH' ? Variables.unnoted(env) : env).get(name)])
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined))
}

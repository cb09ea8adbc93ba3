import { isAbsolute } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { parseCommandLine } from '../calls/command-line.ts'
import { splitConfigFiles } from '../calls/config-file-options.ts'
import type { CompilerCall } from '../calls/invocation.ts'
import type { FileReader } from '../calls/local-files.ts'
import { recordsCommandLine } from '../calls/recorded-options.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { readConfiguration, reportedConfigFiles } from './clang-configuration.ts'
import { type DriverCall, type DriverRun, type Drivers, dryRunOf, type RunDriver } from './drivers.ts'

export interface OptionsComponents {
  readonly drivers: Drivers
  readonly files: FileReader
}

/** A call whose implicit options are wanted. */
export interface OptionsCall extends CompilerCall, Pick<DriverCall, 'compiler' | 'after'> {
  readonly toolchain: Pick<Toolchain, 'id' | 'driver' | 'target' | 'cxx' | 'configurable'>
}

/**
 * Writes the options of clang's configuration files into the command line. The option allowlist, the include
 * scanner and the action key then treat them like any others, and a worker's own files play no part. The result depends
 * on no configuration file, or else is a command line that the allowlist keeps local.
 */
export async function withConfigOptions(
  { drivers, files }: OptionsComponents,
  call: OptionsCall,
): Promise<readonly string[]> {
  const { toolchain, args, cwd, env } = call
  const { names, rest } = splitConfigFiles(args)
  const isConfigured = toolchain.configurable || names.length > 0
  if (!isConfigured && !args.some((arg) => arg === BESIDE_LINK || arg.startsWith('@'))) return args
  const expanded = expandResponseFiles(rest, cwd, files)
  if (typeof expanded === 'string' || !(isConfigured || expanded.includes(BESIDE_LINK))) return args
  const { sources, options, mode, asks } = parseCommandLine('clang', expanded, false)
  if (sources.length === 0 || asks || (names.length === 0 && expanded.includes(NO_CONFIG))) return args
  const local = names.length > 0 ? args : [STAYS_LOCAL, ...args]
  const selecting = options.flatMap(({ args }) => (SELECTS_FILES.test(args[0] ?? '') ? args : []))
  const query = {
    kind: 'configuration',
    args: dryRunOf([...names.map((name) => `--config=${name}`), ...selecting, '-v'], 'c'),
    variables: { HOME: env.get('HOME') },
  }
  const configuration = await drivers.ask(call, query, (run, runAgain) => configurationOf(run, selecting, runAgain))
  if (configuration === undefined) return local
  const { hasFiles, configured, affectsLinks, isSameAsArguments } = configuration
  // A worker that compiles preprocessed source runs the driver by its real path, and would find the files beside that.
  if (!hasFiles && !(toolchain.configurable && selecting.includes(BESIDE_LINK))) return args
  if ((affectsLinks && mode === 'link') || recordsCommandLine([...configured, ...expanded])) return local
  // For a relative name, `<CFGDIR>` depends on how PWD spells the working directory.
  if (names.some((name) => !isAbsolute(name)) && configured.some((arg) => arg.includes('/'))) return args
  return isSameAsArguments ? [...asArguments(configured), ...rest] : local
}

/** The files are read after their stamps were taken, so that no edit goes unnoticed. */
async function configurationOf(run: DriverRun, selecting: readonly string[], runAgain: RunDriver) {
  if (run.exitCode !== 0 || run.configFolders.length === 0) return undefined
  const all = readConfiguration(reportedConfigFiles(run.stderr)).options
  // Without offloading, which stays local, every compile is for the host.
  const configured = all.filter((arg) => !arg.startsWith('$') && arg !== '-Xarch_host')
  const hasFiles = run.files.read.length > 0
  // The driver treats some options differently on the command line.
  const explicit = hasFiles ? await runAgain(dryRunOf([...asArguments(configured), ...selecting, '-v'], 'c'), {}) : run
  return {
    hasFiles,
    configured,
    /** Whether there are link-only options (`$-lfoo`), which clang puts after all others. */
    affectsLinks: all.some((arg) => arg.startsWith('$')),
    isSameAsArguments: isDeepStrictEqual(explicit?.commands, run.commands),
  }
}

/** clang never warns that an option of a configuration file is unused. */
function asArguments(options: readonly string[]): readonly string[] {
  const quiet = ['--start-no-unused-arguments', ...options, '--end-no-unused-arguments']
  return [NO_CONFIG, ...(options.length === 0 ? [] : quiet)]
}

const NO_CONFIG = '--no-default-config'
/** Only marks the call for the parser: a local compile runs with the arguments that the build gave. */
const STAYS_LOCAL = '--config=default'
/** Makes clang search next to the symlink that it was invoked by. */
const BESIDE_LINK = '-no-canonical-prefixes'
/** Options that go into the target triple (`computeTargetTriple` in clang's driver), or choose where the driver looks. */
const SELECTS_FILES = /^(?:--?target|-arch$|-m(?!llvm$)|-(?:no-)?canonical-prefixes$|--no-default-config$)/

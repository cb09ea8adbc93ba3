import { dirname } from 'node:path'
import type { Clock } from '../../../base/clock.ts'
import { OPTION_ANSWERS_MAX, QUERY_RETRY_MS } from '../../../base/limits.ts'
import { type ConfigFolder, ConfigFolderWatch, listConfigFolder } from '../../../toolchain/config-folders.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { areUnchanged, type FileStamp, stampFile } from '../../../toolchain/toolchain-files.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import { parseCommandLine } from '../calls/command-line.ts'
import type { CompilerCall } from '../calls/invocation.ts'
import type { FileReader } from '../calls/local-files.ts'
import { recordsCommandLine } from '../calls/recorded-options.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { readConfiguration, reportedConfigFiles, reportedConfigFolders } from './clang-configuration.ts'
import { driverCommands } from './driver-commands.ts'
import { QueryCache } from './query-cache.ts'

export interface ConfigOptionsComponents {
  readonly clock: Pick<Clock, 'now' | 'wallTime'>
  readonly processes: ToolchainProcesses
  readonly files: FileReader
}

export interface ConfigCall extends CompilerCall {
  readonly toolchain: Pick<Toolchain, 'id' | 'cxx' | 'configurable'>
  /** The path by which the compiler was invoked. */
  readonly compiler: string
}

/** The effect of clang's default configuration files for one target. */
interface Answer {
  /** Undefined if the driver did not answer, or treats these options differently on the command line. */
  readonly options: readonly string[] | undefined
  /** Whether there are link-only options (`$-lfoo`), which clang puts after all others. */
  readonly affectsLinks: boolean
  readonly files: readonly FileStamp[]
  readonly folders: readonly ConfigFolder[]
}

/**
 * Writes the options of clang's default configuration files into the command line. The option allowlist, the include
 * scanner and the action key then treat them like any others, and a worker's own files play no part. The driver is
 * asked once per target which files it reads, and again when one is added, removed or modified.
 */
export class ConfigOptions {
  readonly #components: ConfigOptionsComponents
  readonly #folders: ConfigFolderWatch
  readonly #answers: QueryCache<Answer>

  constructor(components: ConfigOptionsComponents) {
    this.#components = components
    this.#answers = new QueryCache(components.clock, OPTION_ANSWERS_MAX)
    this.#folders = new ConfigFolderWatch(components)
  }

  /** An equivalent command line that depends on no configuration file, or else one that the allowlist keeps local. */
  explicit(call: ConfigCall): readonly string[] | Promise<readonly string[]> {
    const { toolchain, args } = call
    const mayRead = toolchain.configurable || args.some((arg) => arg === BESIDE_LINK || arg.startsWith('@'))
    return mayRead ? this.#explicit(call) : args
  }

  async #explicit(call: ConfigCall): Promise<readonly string[]> {
    const { toolchain, args, cwd } = call
    const expanded = expandResponseFiles(args, cwd, this.#components.files)
    if (typeof expanded === 'string' || !(toolchain.configurable || expanded.includes(BESIDE_LINK))) return args
    const { sources, options, mode, asks } = parseCommandLine('clang', expanded, false)
    if (sources.length === 0 || asks || expanded.includes(NO_CONFIG)) return args
    const selecting = options.flatMap(({ args }) => (SELECTS_FILES.test(args[0] ?? '') ? args : []))
    const answer = await this.#answer(call, selecting)
    if (answer.options === undefined || (answer.affectsLinks && mode === 'link')) return [STAYS_LOCAL, ...args]
    // A worker that compiles preprocessed source runs the driver by its real path, and would find the files beside that.
    if (answer.files.length === 0 && !(toolchain.configurable && selecting.includes(BESIDE_LINK))) return args
    return [
      ...(recordsCommandLine([...answer.options, ...expanded]) ? [STAYS_LOCAL] : asArguments(answer.options)),
      ...args,
    ]
  }

  #answer(call: ConfigCall, selecting: readonly string[]): Answer | Promise<Answer> {
    const key = [call.toolchain.id, call.compiler, call.env.get('HOME'), ...selecting].join('\0')
    const isValid = ({ options, files, folders }: Answer, ageMs: number) =>
      (options !== undefined || ageMs < QUERY_RETRY_MS) && areUnchanged(files) && this.#folders.areUnchanged(folders)
    return this.#answers.get(key, () => this.#ask(call, selecting), isValid)
  }

  async #ask({ compiler, cwd, env }: ConfigCall, selecting: readonly string[]): Promise<Answer> {
    const { processes } = this.#components
    const home = env.get('HOME')
    const where = { cwd, env: { LC_ALL: 'C', ...(home !== undefined && { HOME: home }) } }
    const dryRun = async (...options: readonly string[]) => {
      const answer = await processes.ask([compiler, ...options, ...selecting, ...DRY_RUN], where)
      return answer?.exitCode === 0 ? answer.stderr : ''
    }
    const printed = await dryRun()
    const commands = driverCommands(printed)
    const program = commands.find((command) => command[1] === '-cc1')?.[0]
    if (program === undefined) return { options: undefined, affectsLinks: false, files: [], folders: [] }
    const read = reportedConfigFiles(printed)
    const folders = [...reportedConfigFolders(printed).values(), dirname(program)].map(listConfigFolder)
    const files = readConfiguration(read).files.flatMap((file) => stampFile(file) ?? [])
    const all = readConfiguration(read).options // Read after the stamps were taken, so that no edit goes unnoticed.
    // Without offloading, which stays local, every compile is for the host.
    const options = all.filter((arg) => !arg.startsWith('$') && arg !== '-Xarch_host')
    const isSame =
      read.length === 0 ||
      JSON.stringify(driverCommands(await dryRun(...asArguments(options)))) === JSON.stringify(commands)
    const affectsLinks = all.some((arg) => arg.startsWith('$'))
    return { options: isSame ? options : undefined, affectsLinks, files, folders }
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
/** Options that go into the target triple (`computeTargetTriple` in clang's driver), or choose the driver's directory. */
const SELECTS_FILES = /^(?:--?target|-arch$|-m(?!llvm$)|-(?:no-)?canonical-prefixes$)/
const DRY_RUN = ['-v', '-###', '-c', '-x', 'c', '/dev/null', '-o', '/dev/null']

import { basename } from 'node:path'
import { PLUGIN_TRAPS_VARIABLE } from '../../../base/launcher/launcher-constants.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { Uncached } from '../../../cache/uncached.ts'
import type { ObserverLog } from '../../../observer/observer-log.ts'
import { isBinary } from '../../../toolchain/toolchain-driver.ts'
import type { ListedInput } from '../input-lists.ts'
import type { ObservedCommand } from './observed-command.ts'

/** A plugin that calls one of these sees the times of files. */
const METADATA_QUERIES = ['stat', 'lstat', 'fstat', 'fstatat', '__xstat', '__lxstat', '__fxstat', '__fxstatat']
  .flatMap((name) => [name, `${name}64`])
  .concat('statx')

export const TERMINAL_QUERY = 'isatty'

/** The imports whose answers take no system call, or only one that compilers make anyway. `dlsym` leads to any of them. */
const UNOBSERVABLE = `time clock times ftime gettimeofday clock_gettime timespec_get getrusage sysinfo uname gethostname
  getpid getppid gettid getuid geteuid getgid getegid getrlimit getrlimit64 sched_getcpu sched_getaffinity
  getrandom getentropy arc4random arc4random_buf arc4random_uniform environ __environ dlsym dlvsym
  _ZNSt6chrono3_V212system_clock3nowEv _ZNSt6chrono3_V212steady_clock3nowEv _ZNSt13random_device9_M_getvalEv
  _ZNSt3__16chrono12system_clock3nowEv _ZNSt3__16chrono12steady_clock3nowEv _ZNSt3__113random_deviceclEv
  _ZN4llvm3sys7Process15GetRandomNumberEv _ZN4llvm3sys7Process12getProcessIdEv _ZN4llvm10TimeRecord14getCurrentTimeEb`

/** The variable that has the observer examine every process of a command, and trap these imports of its plugins. */
export const PLUGIN_TRAPS = `${PLUGIN_TRAPS_VARIABLE}=/${[...UNOBSERVABLE.split(/\s+/), ...METADATA_QUERIES, TERMINAL_QUERY].join('/')}/`

/** Compilers read these to format messages, to find programs, to name temporary files and to join make's job server. */
const OF_CIRCUMSTANCES =
  /^(?:TERM\w*|COLORTERM|COLUMNS|LINES|NO_COLOR|GCC_(?:COLORS|URLS)|LANG|LANGUAGE|LC_\w+|PATH|TMPDIR|TE?MP|TEMPDIR|MAKEFLAGS)$/

/** What the programs and plugins of a run have learned other than from files. */
export interface ObservedCode {
  readonly variables: readonly ListedInput[]
  /** The names of the libraries that were loaded after a program had started. */
  readonly plugins: ReadonlySet<string>
  readonly seesTimes: boolean
  readonly seesTerminal: boolean
}

/** Judges the code that a run has executed. Returns a reason if it may depend on more than the log shows. */
export function observedCode(
  { call, mayStart }: Pick<ObservedCommand, 'call' | 'mayStart'>,
  { accesses, reports, usedImports }: ObserverLog,
): ObservedCode | Uncached {
  const { program = [], linked = [], trapped = [], variable = [], date } = Object.groupBy(reports, ({ topic }) => topic)
  const examined = new Set(program.map(({ detail }) => inFolder(call.hello.cwd, detail)))
  const plugins = new Set(trapped.map(({ library }) => library))
  const known = new Set([...plugins, ...linked.map(({ library }) => library)])
  const unknown = accesses.find(({ kind, found, path }, at) => {
    if (found !== 'file') return false
    if (kind === 'execute') return !examined.has(path) || !isBinary(path) || (at > 0 && !mayStart(path))
    return kind === 'open' && /\.so(?:\.\d+)*$/.test(path) && !known.has(basename(path))
  })
  if (unknown !== undefined) return { reason: 'unobserved', cause: unknown.path }
  const used = usedImports.find((name) => !METADATA_QUERIES.includes(name) && name !== TERMINAL_QUERY)
  if (used !== undefined) return { reason: 'unobserved', cause: `a plugin used ${used}` }
  if (date !== undefined) return { reason: 'tells-time' }
  const read = variable.filter(({ library, detail }) => plugins.has(library) || !OF_CIRCUMSTANCES.test(detail))
  return {
    variables: read.map(({ detail }) => `variable:${detail}` as const),
    plugins,
    seesTimes: usedImports.some((name) => METADATA_QUERIES.includes(name)),
    seesTerminal: usedImports.includes(TERMINAL_QUERY),
  }
}

import { LOCAL_REASONS, type LocalReason, withCause } from '../action/local-reason.ts'
import type { MissReason } from '../cache/miss-reason.ts'
import type { JobStatus, LastCall } from './job-listing.ts'

/** The user-facing text of a reason, shared by the CLI and the web page. */
interface ReasonText {
  /** A short label: `configure tests`. */
  readonly brief: string
  /** What follows a count, if the label does not fit: `2 with no other machine`. */
  readonly counted?: string
  /** What follows a count of one, if the label is a plural. */
  readonly one?: string
  /** What to do about it, or why there is nothing to do. */
  readonly remedy: string
}

const NO_ACTION = 'No action needed.'
const HARMLESS = 'No action needed: this is quick, or can only run locally.'
const NOT_YET = 'No action needed: docs/compiler-support.md and docs/rust.md say which compiles peers can take.'

const LOCAL: { readonly [Reason in LocalReason]: ReasonText } = {
  'not-a-compile': { brief: 'links and queries', one: 'link or query', remedy: HARMLESS },
  'preprocess-only': { brief: 'only preprocessed', remedy: HARMLESS },
  'no-source': { brief: 'without a source file', remedy: HARMLESS },
  'several-sources': {
    brief: 'several sources in one call',
    remedy: 'Compile each source in a separate call, as make does by default.',
  },
  'no-database-entry': {
    brief: 'missing or repeated in the compilation database',
    remedy: 'Give each source exactly one entry in compile_commands.json, or pass its flags after `--`.',
  },
  'tidy-config': {
    brief: 'unsupported clang-tidy configuration',
    counted: 'with an unsupported clang-tidy configuration',
    remedy: '`clang-tidy --dump-config FILE --` shows any errors in it.',
  },
  'no-report': { brief: 'clang-tidy ran again', remedy: 'See what it printed.' },
  incremental: { brief: 'incremental', remedy: 'No action needed while you edit. In CI, set CARGO_INCREMENTAL=0.' },
  links: { brief: 'linked', remedy: 'No action needed: such results can be cached.' },
  'loads-macro': {
    brief: 'procedural macros',
    counted: 'with procedural macros',
    remedy: 'No action needed: such results can be cached.',
  },
  unobserved: {
    brief: 'unknown inputs',
    counted: 'with unknown inputs',
    remedy: 'See docs/rust.md for what can be observed on each system.',
  },
  'side-effect': {
    brief: 'side effects',
    counted: 'with side effects',
    remedy: 'Move that work into a build script, which always runs.',
  },
  'private-variable': {
    brief: 'private variables',
    counted: 'with private variables',
    remedy: 'Unset the variable, or read it when the program runs.',
  },
  'stdin-source': { brief: 'source from stdin', counted: 'from stdin', remedy: 'Compile from a file.' },
  'assembler-source': { brief: 'assembly', remedy: HARMLESS },
  'unknown-language': {
    brief: 'other languages',
    one: 'in another language',
    remedy: 'Only C, C++, Objective-C and assembly are distributed.',
  },
  'output-not-a-file': { brief: 'output is not a file', counted: 'without an output file', remedy: HARMLESS },
  'system-folder': {
    brief: 'in system directories',
    remedy: 'Build elsewhere, for example under your home directory.',
  },
  'unknown-option': {
    brief: 'unknown compiler options',
    counted: 'with unknown compiler options',
    remedy: 'Drop the option if you can. If it is a common one, please report it, so that it can be added.',
  },
  plugin: {
    brief: 'compiler plugins',
    counted: 'with compiler plugins',
    remedy: 'Build without the plugin where you do not need it.',
  },
  'host-specific': {
    brief: 'host-specific',
    remedy: 'Name the processor, as in `-march=x86-64-v3`, instead of `native`.',
  },
  'extra-output': { brief: 'extra output files', counted: 'with extra output files', remedy: NOT_YET },
  'extra-input': { brief: 'extra input files', counted: 'with extra input files', remedy: NOT_YET },
  'recorded-command-line': {
    brief: 'records its command line',
    counted: 'with a recorded command line',
    remedy: 'Build without `-frecord-gcc-switches` or `-grecord-command-line`.',
  },
  profile: { brief: 'profiling', counted: 'with profiling', remedy: NOT_YET },
  modules: { brief: 'C++ modules', counted: 'with C++ modules', remedy: NOT_YET },
  'precompiled-header': { brief: 'precompiled headers', one: 'precompiled header', remedy: NOT_YET },
  'assembler-input': {
    brief: 'files that only the assembler reads',
    counted: 'with files that only the assembler reads',
    remedy: NOT_YET,
  },
  'response-file': {
    brief: 'unreadable response file',
    counted: 'with an unreadable response file',
    remedy: 'Check that the file named after `@` exists.',
  },
  environment: {
    brief: 'environment variables',
    counted: 'because of environment variables',
    remedy: 'Unset variables that change what the compiler writes, such as LD_PRELOAD or GCC_EXEC_PREFIX.',
  },
  'not-utf8': {
    brief: 'names that are not UTF-8',
    counted: 'with names that are not UTF-8',
    remedy: 'Rename the files, or build in a UTF-8 locale.',
  },
  'several-architectures': {
    brief: 'several architectures at once',
    counted: 'for several architectures',
    remedy: 'Compile for one architecture at a time.',
  },
  'configure-test': {
    brief: 'configure tests',
    one: 'configure test',
    remedy: 'No action needed: they are so small that sending them would take longer.',
  },
  'remote-off': {
    brief: 'remote compiles disabled',
    counted: 'with remote compiles disabled',
    remedy: 'Omit `--no-remote`, or unset HG_REMOTE. While such a build runs, it covers every call in its directories.',
  },
  'local-only': {
    brief: 'marked local-only',
    remedy:
      '`hg local-only status` in that project shows the marker. A directory that the node may not enter counts as marked.',
  },
  'private-input': {
    brief: 'made from private input',
    remedy:
      'An input was built with `--no-remote` or for another mesh. If it may be shared, build it again without that.',
  },
  'other-mesh': {
    brief: 'meant for another mesh',
    remedy:
      'Check HG_MESH_KEY and `mesh-key`. Run `hg node stop`, or give this build its own HG_HOME. With sudo, use `-E`.',
  },
  'node-unsafe': {
    brief: 'outdated key or damaged block list',
    counted: 'because of an outdated key or damaged block list',
    remedy: '`hg doctor` says what is wrong and how to repair it.',
  },
  'other-files': {
    brief: 'in another container',
    remedy: 'Start a node inside the container or sandbox that the build runs in.',
  },
  'unknown-compiler': {
    brief: 'unknown compiler',
    counted: 'with an unknown compiler',
    remedy: '`hg doctor` explains why the compiler could not be identified.',
  },
  'other-programs': {
    brief: 'other programs in PATH',
    counted: 'with other programs in PATH',
    remedy:
      "Remove directories that contain another `as` or `ld` from the front of PATH, and those with other builds of the compiler's libraries from the library path.",
  },
  'no-peers': {
    brief: 'no other machine',
    counted: 'with no other machine',
    remedy:
      'Run `hg node start` on another machine. If a node is already running there, `hg doctor` shows why it is not connected.',
  },
  'no-toolchain': {
    brief: 'no other machine has this compiler',
    counted: 'because no other machine has this compiler',
    remedy:
      '`hg doctor` shows whether it can be sent to peers, or whether `hg config set compatible true` lets their clang help. Otherwise, install the same version on another machine.',
  },
  'no-lto-peers': {
    brief: 'no machine for LTO partitions',
    counted: 'with no machine for LTO partitions',
    remedy:
      'A worker needs hybridgrid 0.3.0 or later with the full sandbox, and the same gcc, either installed or shipped.',
  },
  'no-tidy-peers': {
    brief: 'no machine for clang-tidy',
    counted: 'with no machine for clang-tidy',
    remedy: 'A worker needs Linux with the full sandbox, which most containers lack. Run `hg doctor` on the worker.',
  },
  'toolchain-in-transit': {
    brief: 'while the compiler was being sent',
    remedy: 'No action needed: peers keep the compiler once it has arrived.',
  },
  'peers-busy': {
    brief: 'quickest here',
    counted: 'because that was quickest',
    remedy: 'No action needed: compiling locally was quickest.',
  },
  'tells-time': {
    brief: 'uses the date or time',
    counted: 'using the date or time',
    remedy: 'Set SOURCE_DATE_EPOCH, or keep __DATE__ and __TIME__ in one small file.',
  },
  'text-unfit': {
    brief: 'cannot be sent preprocessed',
    remedy:
      'Enable the sandbox on the other machines, so that they can accept source files; run `hg doctor` there to see how.',
  },
  'preprocess-failed': {
    brief: 'preprocessor errors',
    counted: 'with preprocessor errors',
    remedy: 'Fix the error that the compiler printed.',
  },
  'inputs-changed': { brief: 'changed while compiling', remedy: 'Save files before you build.' },
  'input-too-large': { brief: 'too large to send', remedy: 'Split the source file if you can.' },
  'remote-failed': {
    brief: 'compile errors',
    counted: 'with compile errors',
    remedy: 'Fix the error that the compiler printed. If it printed none, only the peer’s compiler rejected the file.',
  },
  'remote-printed': {
    brief: 'with warnings',
    remedy: 'Fix the warnings. Some cannot be reproduced remotely, such as translated messages or very long lines.',
  },
  overdue: {
    brief: 'other machine too slow',
    counted: 'too slow on another machine',
    remedy: '`hg peers` shows which machines are overloaded.',
  },
  'declined-before': {
    brief: 'with options that peers decline',
    remedy: 'These options need a peer with a sandbox and the same platform, compiler and hybridgrid version.',
  },
  'peers-unable': {
    brief: 'declined by peers',
    remedy:
      'Some compiles, such as those with modules, need a peer with the same platform, compiler and hybridgrid version.',
  },
  'peers-lost': {
    brief: 'declined or lost by peers',
    remedy: '`hg node logs` says which machines declined or were lost, and why.',
  },
  'node-silent': {
    brief: 'node did not answer',
    counted: 'while the node did not answer',
    remedy: 'The node was stopped or overloaded. Check the free memory and `hg node logs`.',
  },
  'write-failed': {
    brief: 'output not writable',
    counted: 'with an unwritable output',
    remedy: 'Check the free space and permissions of the build directory.',
  },
  internal: { brief: 'internal errors', one: 'internal error', remedy: 'See `hg node logs`, and please report it.' },
}

const MISSES: { readonly [Code in MissReason['code']]: ReasonText & { readonly why: string } } = {
  'first-time': {
    brief: 'first time',
    why: 'this node has not seen this compile since it started',
    remedy: NO_ACTION,
  },
  'other-directory': {
    brief: 'other directory',
    why: 'it was compiled in another directory, but its result may depend on the directory',
    remedy: 'Build in the same directory each time, or see “Other directories and machines” in docs/cache.md.',
  },
  'compiler-changed': {
    brief: 'compiler changed',
    why: 'the compiler has changed',
    remedy: 'This is expected after an upgrade. Otherwise, use the same compiler for every build.',
  },
  'arguments-changed': {
    brief: 'options changed',
    why: 'its options have changed',
    remedy: 'Look for options that change with each build, such as -DBUILD_ID=… or a timestamp.',
  },
  'environment-changed': {
    brief: 'environment changed',
    why: 'environment variables that the compiler reads have changed',
    remedy: 'Keep variables such as CPATH, LANG and SOURCE_DATE_EPOCH the same in each build.',
  },
  'source-changed': { brief: 'source changed', why: 'the source has changed', remedy: NO_ACTION },
  'header-changed': {
    brief: 'header changed',
    why: 'a header or another file that it reads has changed',
    remedy:
      'If a script regenerates that file in every build, keep its content the same, for example without a timestamp.',
  },
  'input-changed': {
    brief: 'input changed',
    why: 'a file that it reads has changed',
    remedy: NO_ACTION,
  },
  'date-changed': {
    brief: 'date changed',
    why: 'it uses the date or time',
    remedy: 'Set SOURCE_DATE_EPOCH, or keep __DATE__ and __TIME__ in one small file.',
  },
  'paths-changed': {
    brief: 'paths changed',
    why: 'symbolic links or directories in its paths have changed',
    remedy: 'Build in the same directory.',
  },
  expired: {
    brief: 'no longer cached',
    why: 'its result is no longer in the cache, or it failed last time',
    remedy: 'Increase `--cache-size` if this happens often.',
  },
  'other-words': {
    brief: 'diagnostics format changed',
    why: 'its warnings were cached for another terminal or locale',
    remedy: 'No action needed: each format is cached separately.',
  },
}

/** Why a compile ran on a particular peer; the rule is always the same. */
export const REMOTE_EXPLANATION = 'of all machines with this compiler, it was expected to finish first'

/** Why a link was not looked up in the cache. */
const UNCACHED_LINK = {
  why: 'it is quick, its inputs are not all known, or caching is off',
  remedy: 'Only slow links and those with -flto are cached, on Linux and macOS; see docs/cache.md.',
}

/** A short label for a local reason. An unknown code, from a newer version, is shown with spaces for its dashes. */
export function briefReason(reason: string): string {
  return lookUp(LOCAL, reason)?.brief ?? reason.replaceAll('-', ' ')
}

/** A count with its reason: `1 configure test`, `2 with no other machine`. */
export function countedReason(count: number, reason: string): string {
  const text = lookUp(LOCAL, reason)
  return `${count} ${(count === 1 ? text?.one : undefined) ?? text?.counted ?? briefReason(reason)}`
}

/** A short label for a cache miss reason. */
export function briefMiss(miss: string): string {
  return lookUp(MISSES, miss)?.brief ?? miss.replaceAll('-', ' ')
}

/** The explanation and remedy for a local reason; undefined for an unknown code. */
export function localReason(
  reason: string,
  cause?: string,
): { readonly why: string; readonly remedy: string } | undefined {
  const text = lookUp(LOCAL, reason)
  const why = lookUp<string>(LOCAL_REASONS, reason)
  return text === undefined || why === undefined ? undefined : { why: withCause(why, cause), remedy: text.remedy }
}

/** The explanation and remedy for a job's cache miss, such as `header-changed: /usr/include/zlib.h`. */
export function describeMiss(miss: string): { readonly why: string; readonly remedy: string } | undefined {
  const [, code = '', detail] = /^([a-z-]+)(?:: (.*))?$/s.exec(miss) ?? []
  const text = lookUp(MISSES, code)
  return text && { why: detail === undefined ? text.why : `${text.why}: ${detail}`, remedy: text.remedy }
}

/** Why a job was not served from the cache, and what to expect; undefined for a cache hit or an unknown code. */
export function missOfJob(
  job: Pick<LastCall, 'miss' | 'link' | 'cache' | 'exitCode' | 'reason' | 'isCached'>,
): ReturnType<typeof describeMiss> {
  if (job.miss === null) return job.link && job.cache === null ? UNCACHED_LINK : undefined
  const missed = describeMiss(job.miss)
  if (missed === undefined) return undefined
  const { why, remedy } = missed
  if (hasFailed(job) && !job.isCached) return { why, remedy: 'It failed, so the next build will run it again.' }
  if (remedy !== NO_ACTION || job.isCached === undefined) return missed
  return { why, remedy: job.isCached ? WILL_HIT : MAY_MISS }
}

const WILL_HIT = 'No action needed: the same call on the same files in this directory will be a cache hit.'
const MAY_MISS = 'Its result is not in this machine’s cache, so the next build may run it again.'

/** When the launcher execs the compiler, the exit code is unknown; a remote failure is then the best evidence. */
export function hasFailed({ reason, exitCode = null }: Pick<JobStatus, 'reason' | 'exitCode'>): boolean {
  return exitCode === null ? reason === 'remote-failed' : exitCode !== 0
}

function lookUp<T>(table: Readonly<Record<string, T>>, name: string): T | undefined {
  return Object.hasOwn(table, name) ? table[name] : undefined
}

/** Whether to mark a job as failed. For a configure test, cached or not, failing is an ordinary answer. */
export function showsAsFailed(job: Pick<JobStatus, 'reason' | 'exitCode' | 'compile' | 'cache'>): boolean {
  const isProbe = job.reason === 'configure-test' || (job.cache !== null && !job.compile)
  return hasFailed(job) && !isProbe
}

import { printable } from '../base/printable.ts'

/** Why a call ran on the local compiler. Each message follows "why: ". The codes are a fixed set of metric labels. */
export const LOCAL_REASONS = {
  // The command line
  'not-a-compile': 'it links or only queries the compiler',
  'preprocess-only': 'it only preprocesses, lists dependencies or checks syntax',
  'no-source': 'it names no source file',
  'several-sources': 'it names several source files',
  'stdin-source': 'it reads its source from stdin, a pipe or a device',
  'assembler-source': 'its source is assembly',
  'unknown-language': 'its source is in a language that is not distributed',
  'output-not-a-file': 'its output is not a regular file, or is one of its other files',
  'system-folder': 'it uses a system directory, which differs between machines (`/usr/lib`, `/etc` …)',
  'unknown-option': 'it has an option that is not known to be safe on other machines',
  plugin: 'it loads a compiler plugin',
  'host-specific': 'it depends on the local machine (native tuning, specs, wrappers)',
  'extra-output': 'it writes extra files that a remote compile would not return',
  'extra-input': 'it reads extra files that are not sent to other machines',
  'recorded-command-line': 'it records its command line in the output',
  profile: 'it writes or reads a profile',
  modules: 'it builds or uses C++ modules',
  'precompiled-header': 'it builds or uses a precompiled header',
  'assembler-input': 'it includes files that only the assembler sees',
  'response-file': 'it names a response file (`@FILE`) that cannot be read',
  environment: 'an environment variable changes what the compiler writes',
  'not-utf8': 'it has names that are not UTF-8',
  'several-architectures': 'it compiles for several architectures at once',
  'configure-test': 'it is a configure test',
  'no-database-entry': 'the compilation database has no entry for its source, or several',
  'no-report': 'clang-tidy crashed, printed too much or could not export its fixes, so it ran again as it was called',
  'tidy-config':
    'its clang-tidy configuration is invalid, has a key that is not known to be safe, or names files for the static analyzer',
  incremental: 'it is an incremental compile, whose result depends on earlier ones',
  links: 'it links, which needs the linker and the libraries of this machine',
  'loads-macro': 'it loads a procedural macro, which other machines do not run',
  unobserved: 'it is not cached, because it runs code whose inputs cannot all be observed',
  'side-effect': 'it is not cached, because a macro or the linker did more than read files',
  'private-variable': 'it may contain a secret from one of your variables or from a build script',
  // The mesh
  'remote-off': 'compiling on other machines is switched off',
  'local-only': 'it uses files of a project that is marked local-only',
  'private-input': 'it reads the output of a compile that had to stay on this machine',
  'other-mesh': 'the node runs with another mesh key than the build',
  'node-unsafe': 'the node has an outdated mesh key, or cannot read its list of blocked machines',
  'other-files': 'it sees different files or a different compiler than the node does (a container or sandbox)',
  'unknown-compiler': 'its compiler could not be identified',
  'other-programs': 'PATH selects an unrecognized assembler, linker or compiler',
  'no-peers': 'no other machine is in the mesh',
  'no-toolchain': 'no other machine has this compiler',
  'no-lto-peers': 'no other machine can compile LTO partitions with this compiler',
  'no-tidy-peers': 'no other machine can run clang-tidy for this one',
  'toolchain-in-transit': 'its compiler was still being sent to other machines',
  'peers-busy': 'the local machine was expected to finish it first',
  'tells-time': 'it may use the date, the time or the age of a file, which differ on other machines',
  'text-unfit': 'its preprocessed source would compile differently on another machine',
  'preprocess-failed': 'the preprocessor failed or warned, so the local compiler ran to report it',
  'input-too-large': 'its source, its command line or its output is too large to send',
  'inputs-changed': 'a source or header changed while it was being sent',
  'remote-failed': 'the compiler reported an error, and errors are always confirmed and shown by your own compiler',
  'remote-printed': 'it printed diagnostics on another machine and was rerun locally to show them exactly',
  overdue: 'another machine took far longer than expected, and the local compile finished first',
  'peers-unable': 'the other machines declined it, because their compilers might not give the same result',
  'declined-before': 'the other machines have just declined a compile with the same options',
  'peers-lost': 'the other machines were disconnected, had a fault, or do not serve this one',
  'node-silent': 'the node on this machine did not answer in time',
  'write-failed': 'its output could not be written',
  internal: 'an internal error in hybridgrid; see `hybridgrid node logs`',
} as const

export type LocalReason = keyof typeof LOCAL_REASONS

/** The line printed for a local compile: the code for scripts, then the message for people. */
export function announcedReason(reason: LocalReason, cause?: string): string {
  return `[local ${reason}] ${withCause(LOCAL_REASONS[reason], cause)}\n`
}

/** A reason's message, followed by the option or variable that caused it. */
export function withCause(message: string, cause: string | undefined): string {
  return cause === undefined ? message : `${message}: ${printable(cause)}`
}

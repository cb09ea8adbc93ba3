import { printable } from '../base/data/printable.ts'
import { NODE_STARTING } from '../base/launcher/launcher-constants.ts'

/** How the CLI and the web page explain a reason. */
export interface ReasonText {
  /** It follows "why: ". */
  readonly why: string
  /** A short label: `configure tests`. */
  readonly brief: string
  /** What follows a count, if the label does not fit: `2 with no other machine`. */
  readonly counted?: string
  /** What follows a count of one, if the label is a plural. */
  readonly one?: string
  /** What to do about it, or why there is nothing to do. */
  readonly remedy: string
  /** Whether `--no-fallback` allows it: there is nothing to distribute, or the local compiler has to report an error. */
  readonly isExpected?: boolean
}

export const HARMLESS = 'No action needed: this is quick, or can only run locally.'
export const FIXED_TIME = 'Set SOURCE_DATE_EPOCH, or keep the date and time in one small source.'
export const NOT_YET = 'No action needed: see docs/compiler-support.md and docs/rust.md for what peers can take.'

/** The reasons that any tool can have, in words that fit every language. */
export const COMMON_REASONS = {
  // The command line
  'not-a-compile': {
    why: 'it links or only queries the compiler',
    brief: 'links and queries',
    one: 'link or query',
    remedy: HARMLESS,
    isExpected: true,
  },
  'unknown-language': {
    why: 'its source is in a language that is not distributed',
    brief: 'other languages',
    one: 'in another language',
    remedy: NOT_YET,
  },
  'unknown-option': {
    why: 'it has an option that is not known to be safe on other machines',
    brief: 'unknown compiler options',
    counted: 'with unknown compiler options',
    remedy: 'Drop the option if you can. If it is a common one, please report it, so that it can be added.',
  },
  'host-specific': { why: 'it depends on the local machine', brief: 'host-specific', remedy: NOT_YET },
  'extra-output': {
    why: 'it writes extra files that a remote compile would not return',
    brief: 'extra output files',
    counted: 'with extra output files',
    remedy: NOT_YET,
  },
  'extra-input': {
    why: 'it reads extra files that are not sent to other machines',
    brief: 'extra input files',
    counted: 'with extra input files',
    remedy: NOT_YET,
  },
  'assembler-input': {
    why: 'it includes files that only the assembler sees',
    brief: 'files that only the assembler reads',
    counted: 'with files that only the assembler reads',
    remedy: NOT_YET,
  },
  environment: {
    why: 'an environment variable changes what the compiler writes',
    brief: 'environment variables',
    counted: 'because of environment variables',
    remedy: 'Unset variables that change what the compiler writes, such as LD_PRELOAD.',
  },
  'not-utf8': {
    why: 'it has names that are not UTF-8',
    brief: 'names that are not UTF-8',
    counted: 'with names that are not UTF-8',
    remedy: 'Rename the files, or build in a UTF-8 locale.',
  },
  'configure-test': {
    why: 'it is a configure test',
    brief: 'configure tests',
    one: 'configure test',
    remedy: 'No action needed: they are so small that sending them would take longer.',
    isExpected: true,
  },
  // The mesh
  'remote-off': {
    why: 'compiling on other machines is switched off',
    brief: 'remote compiles disabled',
    counted: 'with remote compiles disabled',
    remedy: 'Omit `--no-remote`, or unset HG_REMOTE. While such a build runs, it covers every call in its directories.',
  },
  'local-only': {
    why: 'it uses files of a project that is marked local-only, or its build names such a project',
    brief: 'marked local-only',
    remedy:
      '`hg local-only status` in that project shows the marker. A directory that the node may not enter counts as marked.',
  },
  'private-input': {
    why: 'it reads the output of a compile that had to stay on this machine',
    brief: 'made from private input',
    remedy:
      'An input was built with `--no-remote` or for another mesh, or may hold a secret of a build script. If it may be shared, build it again without that.',
  },
  'other-mesh': {
    why: 'the node runs with another mesh key than the build',
    brief: 'meant for another mesh',
    remedy:
      'Check HG_MESH_KEY and `mesh-key`. Run `hg node stop`, or give this build its own HG_HOME. With sudo, use `-E`.',
  },
  'node-unsafe': {
    why: 'the node has an outdated mesh key, or cannot read its list of blocked machines',
    brief: 'outdated key or damaged block list',
    counted: 'because of an outdated key or damaged block list',
    remedy: '`hg doctor` says what is wrong and how to repair it.',
  },
  'records-unavailable': {
    why: 'the node cannot read or write its records of what is private, as when the disk of its state directory is full',
    brief: 'records on disk unavailable',
    counted: 'while the node’s records on disk were unavailable',
    remedy: 'Make room on that disk; the node then recovers by itself. `hg doctor` names the file and the error.',
  },
  'other-files': {
    why: 'it sees different files or a different compiler than the node does (a container or sandbox)',
    brief: 'in another container',
    remedy: 'Start a node inside the container or sandbox that the build runs in.',
  },
  traced: {
    why: 'another program, such as strace or proot, traces it and has to see the compiler run',
    brief: 'under a tracer',
    remedy: 'If the tracer is only there for debugging, set HG_IGNORE_TRACER=on.',
  },
  'unknown-compiler': {
    why: 'its compiler could not be identified',
    brief: 'unknown compiler',
    counted: 'with an unknown compiler',
    remedy: 'Call the compiler itself, instead of a program that stands in for it.',
  },
  'other-programs': {
    why: 'PATH or the library path selects an unrecognized program',
    brief: 'other programs in PATH',
    counted: 'with other programs in PATH',
    remedy:
      'Put the directory of the real compiler first in PATH, and remove other builds of its libraries from the library path.',
  },
  'no-peers': {
    why: 'no other machine is in the mesh',
    brief: 'no other machine',
    counted: 'with no other machine',
    remedy:
      'Run `hg node start` on another machine. If a node is already running there, `hg doctor` shows why it is not connected.',
  },
  'no-toolchain': {
    why: 'no other machine has this compiler',
    brief: 'no other machine has this compiler',
    counted: 'because no other machine has this compiler',
    remedy:
      '`hg doctor` shows whether it can be sent to peers, or whether `hg config set compatible true` lets their clang help. Otherwise, install the same version on another machine.',
  },
  'toolchain-in-transit': {
    why: 'its compiler was still being sent to other machines',
    brief: 'while the compiler was being sent',
    remedy: 'No action needed: peers keep the compiler once it has arrived.',
  },
  'peers-busy': {
    why: 'the local machine was expected to finish it first',
    brief: 'quickest here',
    counted: 'because that was quickest',
    remedy: 'No action needed: compiling locally was quickest.',
  },
  'tells-time': {
    why: 'it may use the date, the time or the age of a file, which differ on other machines',
    brief: 'uses the date or time',
    counted: 'using the date or time',
    remedy: FIXED_TIME,
  },
  'preprocess-failed': {
    why: 'its inputs could not be listed, so the local compiler ran to report why',
    brief: 'errors in the source',
    counted: 'with errors in the source',
    remedy: 'Fix the error that the compiler printed.',
    isExpected: true,
  },
  'input-too-large': {
    why: 'its inputs, its command line or its outputs are beyond hybridgrid’s limits',
    brief: 'too large',
    remedy: 'Split the source file, or shorten the command line.',
  },
  'inputs-changed': {
    why: 'one of its files changed while it was being sent',
    brief: 'changed while compiling',
    remedy: 'Save files before you build.',
  },
  'remote-failed': {
    why: 'the compiler reported an error, and errors are always confirmed and shown by your own compiler',
    brief: 'compile errors',
    counted: 'with compile errors',
    remedy: 'Fix the error that the compiler printed. If it printed none, only the peer’s compiler rejected the file.',
    isExpected: true,
  },
  'remote-printed': {
    why: 'it printed diagnostics on another machine and was rerun locally to show them exactly',
    brief: 'with warnings',
    remedy: 'Fix the warnings. Some cannot be reproduced remotely, such as translated messages or very long lines.',
    isExpected: true,
  },
  resumed: {
    why: 'a paused compiler had done the first part already',
    brief: 'paused compiler',
    counted: 'incremental',
    remedy: 'No action needed.',
  },
  overdue: {
    why: 'another machine took far longer than expected, and the local compile finished first',
    brief: 'other machine too slow',
    counted: 'too slow on another machine',
    remedy: '`hg peers` shows which machines are overloaded.',
  },
  'peers-unable': {
    why: 'the other machines declined it, because their compilers might not give the same result',
    brief: 'declined by peers',
    remedy: 'Some compiles need a peer with a sandbox and the same platform, compiler and hybridgrid version.',
  },
  'declined-before': {
    why: 'the other machines do not take its options, or have just declined them',
    brief: 'with options that peers decline',
    remedy: 'These options need a peer with a sandbox and the same platform, compiler and hybridgrid version.',
  },
  'peers-lost': {
    why: 'the other machines were disconnected, had a fault, or do not serve this one',
    brief: 'declined or lost by peers',
    remedy: '`hg node logs` says which machines declined or were lost, and why.',
  },
  'node-silent': {
    why: 'the node on this machine did not answer in time',
    brief: 'node did not answer',
    counted: 'while the node did not answer',
    remedy: 'The node was stopped or overloaded. Check the free memory and `hg node logs`.',
  },
  'node-starting': {
    why: 'the node on this machine was still starting, and the compile was too quick to wait for it',
    brief: 'node was starting',
    counted: NODE_STARTING,
    remedy: 'No action needed: waiting for the node would have taken longer.',
  },
  'write-failed': {
    why: 'its output could not be written',
    brief: 'output not writable',
    counted: 'with an unwritable output',
    remedy: 'Check the free space and permissions of the build directory.',
  },
  internal: {
    why: 'an internal error in hybridgrid; see `hybridgrid node logs`',
    brief: 'internal errors',
    one: 'internal error',
    remedy: 'See `hg node logs`, and please report it.',
  },
} satisfies Record<string, ReasonText>

/** Each tool adds its own codes to this interface, in its reasons.ts. */
export interface ReasonCodes {
  common: keyof typeof COMMON_REASONS
}

/** Why a call ran on the local compiler. The codes are a fixed set of metric labels. */
export type LocalReason = ReasonCodes[keyof ReasonCodes]

/** The line printed for a local compile: the code for scripts, then the message for people. */
export function announcedReason(reason: LocalReason, { why }: ReasonText, cause?: string): string {
  return `[local ${reason}] ${withCause(why, cause)}\n`
}

/** A reason's message, followed by the option or variable that caused it. */
export function withCause(message: string, cause: string | undefined): string {
  return cause === undefined ? message : `${message}: ${printable(cause)}`
}

/** Why the local machine was the best place. They share the released reason code `peers-busy`. */
export const LOCAL_CAUSES = {
  busy: 'the other machines were busy',
  slower: 'the other machines are slower',
  brief: 'it was too short to send',
  guesses: 'the other machines were left to the following compiles',
  critical: 'it is one of the longest compiles',
  idleCore: 'it was compiled ahead on an idle core',
  slots: 'the other machines offer no slots',
  refused: 'the other machines had no slot for it',
  memory: 'the other machines have too little memory',
} as const

/** Why peers decline a source in a system directory, which cannot be sent to them. */
export const INSTALLED_SOURCE = 'they may lack its installed source'

/** The causes that are counted apart, because the words of their reason would mislead. The codes appear in `--json`. */
export const COUNTED_CAUSES = {
  'too-short': {
    reason: 'peers-busy',
    cause: LOCAL_CAUSES.brief,
    brief: 'too short to send',
    counted: 'too short to send',
  },
  'idle-core': {
    reason: 'peers-busy',
    cause: LOCAL_CAUSES.idleCore,
    why: 'the build has `--all-cores`',
    brief: 'on an idle core',
    counted: 'with --all-cores',
    remedy: 'No action needed.',
  },
  'no-slots': {
    reason: 'peers-busy',
    cause: LOCAL_CAUSES.slots,
    why: 'it could not be sent',
    brief: 'no other machine took work',
    counted: 'while no other machine took work',
    remedy: 'No action needed: `hg peers` shows which of them are paused or on battery.',
  },
  'no-memory': {
    reason: 'peers-busy',
    cause: LOCAL_CAUSES.memory,
    why: 'it could not be sent',
    brief: 'too little memory elsewhere',
    counted: 'too large for the memory of other machines',
    remedy: 'If this happens often, close programs there, or add a machine with more memory.',
  },
  'peers-silent': {
    reason: 'no-peers',
    cause: 'the other machines were slow to answer',
    why: 'it could not be sent',
    brief: 'other machines slow to answer',
    counted: 'while the other machines were slow to answer',
    remedy: 'If this happens often, check their load and latency with `hg peers`.',
  },
} as const satisfies Record<string, Partial<ReasonText> & { readonly reason: LocalReason; readonly cause: string }>

export type CountedCause = keyof typeof COUNTED_CAUSES

const CAUSE_CODES = new Map(Object.entries(COUNTED_CAUSES).map(([code, { cause }]) => [cause as string, code]))

/** The code of a cause that is counted apart. */
export function countedCause(cause: string | undefined): CountedCause | undefined {
  return CAUSE_CODES.get(cause ?? '') as CountedCause | undefined
}

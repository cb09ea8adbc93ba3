// What the node and the command runner agree on. Every export appears in native/command-constants.h.

import { FORMAT_VERSIONS } from '../../base/state/format-versions.ts'

export const COMMAND_FORMAT = FORMAT_VERSIONS['cached commands']

/** A hit takes about 2 ms, and observing a command twice costs more than ten hits on it save. */
export const COMMAND_CPU_MIN_MS = 10
/** These keep the report of a run within one frame. libtool with its compiles looks at about 600 paths. */
export const COMMAND_PATHS_MAX = 16_384
export const COMMAND_PRINTED_MAX_BYTES = 256 * 1024
/** A text that a command reads and then changes goes to the node with the report, to be searched for variables. */
export const COMMAND_EDITED_MAX_BYTES = 1024 * 1024
/** The build waits while the node hashes a command's outputs; that takes a few seconds. Holes do not count. */
export const COMMAND_OUTPUTS_MAX_BYTES = 512 * 1024 * 1024
/** Hashing this much takes a few seconds. Each version of a file is hashed once. */
export const COMMAND_HASHED_MAX_BYTES = 1024 * 1024 * 1024
/** How many records a lookup follows. Usually the second one has the result. */
export const COMMAND_RECORDS_MAX = 6
/** Reports show no more of a command line. */
export const COMMAND_SHOWN_MAX_BYTES = 400

/** How long a runner waits for a node that says it is still at work. */
export const COMMAND_ANSWER_MAX_MS = 120_000

/** A runner touches this file in the state directory when the node has not answered. The next ones do not ask for a while. */
export const SILENT_NODE_NAME = 'node-silent'
export const SILENT_NODE_MS = 60_000

/** A directory in the state directory; see `prepare_core_dump` in native/trace.c. */
export const CORE_DUMPS_NAME = 'core-dumps'

/** Stands among the inputs of a run that has asked whether its standard input is a terminal. */
export const ASKS_ABOUT_STDIN = '#stdin'

/** Begins the line of a command among the reports of launchers. */
export const COMMAND_REPORT = 'command\t'

export const RECORD_KINDS = { list: 1, result: 2, unobserved: 3, paused: 4, quick: 5 } as const
export const EFFECT_KINDS = {
  remove: 1,
  directory: 2,
  file: 3,
  append: 4,
  symlink: 5,
  mode: 6,
  touch: 7,
  print: 8,
  overwrite: 9,
} as const

/**
 * The variables that describe the terminal, the login, the CI job and hybridgrid itself. A final `*` matches any ending. They
 * belong to a run's context. One of them is part of the key if the command names it, in its arguments or in any file that it reads.
 */
export const SESSION_VARIABLES: readonly string[] = [
  'TERM TERM_* COLORTERM LS_COLORS MAKE_TERM* TMUX* STY WINDOWID VTE_* KITTY_* KONSOLE_* GNOME_TERMINAL_* ALACRITTY_*',
  'WEZTERM_* WT_* VSCODE_*',
  'USER LOGNAME SSH_AUTH_SOCK SSH_AGENT_PID SSH_CONNECTION SSH_TTY XDG_SESSION_* XDG_SEAT XDG_VTNR DBUS_* DISPLAY',
  'WAYLAND_DISPLAY XAUTHORITY GPG_TTY SESSION_MANAGER INVOCATION_ID JOURNAL_STREAM SYSTEMD_EXEC_PID WSL_INTEROP',
  'CI_* GITHUB_* RUNNER_* ACTIONS_* GITLAB_* BUILDKITE_* CIRCLE_* BUILD_NUMBER BUILD_URL BUILD_TAG JOB_* AWS_* HG_*',
].flatMap((line) => line.split(' '))

/** Like those, but shells and compilers contain these names anyway. So only an argument or a text can name them. */
export const SHELL_VARIABLES: readonly string[] =
  'OLDPWD SHLVL HOSTNAME SSH_CLIENT MAIL COLUMNS LINES BUILD_ID MAKEFLAGS MFLAGS _'.split(' ')

/** These options of hgbuild change what the compiles within a command give, so they always count. */
export const COUNTED_OPTIONS: readonly string[] = ['HG_COMPATIBLE', 'HG_DEBUG_INFO']

/** A goal of make or ninja that contains one of these runs tests or an installation. */
export const UNCACHED_GOALS: readonly string[] = ['check', 'test', 'install']

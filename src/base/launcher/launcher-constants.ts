// What the native launchers and the TypeScript code agree on. Every export becomes a macro in src/launcher/constants.h.

export const SOCKET_NAME = 'agent.sock'
/** The search path that a shell uses when PATH is unset. */
export const DEFAULT_PATH = '/usr/local/bin:/usr/bin:/bin'
/** One more local compile than there are cores, so that no core idles between two compiles. */
export const LOCAL_SLOTS_EXTRA = 1

/** The exit code of a call that `--no-fallback` kept from running locally. */
export const EXIT_NO_FALLBACK = 111
export const EXIT_NOT_RUNNABLE = 126
export const EXIT_NOT_FOUND = 127
export const NODE_STOPPED = 'the node stopped during the build; compiles ran locally while it was down'

/** In place of a tool, asks a restarted node for a build's summary. The arguments are its milliseconds and any exit code. */
export const ENDED_BUILD = 'ended-build'
/** Tells a node of a build that has started without one. The arguments are its milliseconds, and those of `hgbuild`. */
export const STARTED_BUILD = 'started-build'
/** Length of the random ID that identifies a build on its node. */
export const BUILD_ID_BYTES = 8
/** Variables that change between commands in one shell and do not affect how a build is started. */
export const VOLATILE_VARIABLES: readonly string[] = ['_', 'PWD', 'OLDPWD', 'SHLVL', 'HG_TERMINAL_COLUMNS']
/** On macOS, CoreFoundation sets it while Node.js loads. */
export const ENCODING_VARIABLE = '__CF_USER_TEXT_ENCODING'
/** Tells hgbuild.js that the user's environment lacked that variable. */
export const NO_ENCODING_VARIABLE = 'HG_NO_TEXT_ENCODING'
/** How long a build waits for a node to start. Most take a second, and a longer wait would cost more than it saves. */
export const NODE_START_MS = 15_000
/** A call that took no longer than this would end before a node has started. */
export const QUICK_CALL_MAX_MS = 500
export const NODE_STARTING = 'while the node was starting'
/** The directory for the FIFOs of builds that no node knows of yet. It is in the state directory. */
export const STARTING_FOLDER = 'starting'
/** Exists from the start of such a build until a node has started, or the user has asked to stop it. */
export const DEFERRED_NODE_FILE = 'starting/deferred-node'

/** The recursion guard, set for everything a launcher starts: a colon-separated list of the compilers found so far. */
export const GUARD_VARIABLE = 'HG_LAUNCHER_ACTIVE'
/** The variable in which `hgbuild` names a target that only peers can build for. Such a call has `NO_COMPILER` as its compiler. */
export const TARGET_VARIABLE = 'HG_TARGET'
export const NO_COMPILER = '/hybridgrid/no-compiler'
/** Makes the launcher on Windows exit with 0 only if its standard input is a pipe to a process of the same user. */
export const CHECK_PIPE_OPTION = '--check-pipe-owner'
/** Names a followed wrapper's call to the agent. */
export const CALL_VARIABLE = 'HG_WRAPPER_CALL'
/** The path of the library that follows wrappers. */
export const LIBRARY_VARIABLE = 'HG_WRAPPER_LIBRARY'
/** The path of a build's preload library, for the wrappers of build tools. */
export const PRELOAD_VARIABLE = 'HG_PRELOAD'
/** The file beside that library that describes its dynamic loader. */
export const LOADER_FILE = 'loader'
/** For the observer: the file names of macros and the names of the imports to trap, each between slashes. */
export const TRAPS_VARIABLE = 'HG_TRAPPED_IMPORTS'
/** The same for a compiler's plugins, whose names are not known beforehand. */
export const PLUGIN_TRAPS_VARIABLE = 'HG_TRAPPED_PLUGIN_IMPORTS'
/** The descriptors, as digits, that would be terminals if the command's output were not captured. */
export const TERMINALS_VARIABLE = 'HG_CAPTURED_TERMINALS'
/** The process name of the observer's tracer, by which a launcher tells it from another program's. */
export const OWN_TRACER_NAME = 'hg-observer'
/** Has a build use the mesh and the cache although another program traces it. */
export const IGNORE_TRACER_VARIABLE = 'HG_IGNORE_TRACER'
/** Ends the file view of a traced launcher. */
export const TRACED_VIEW = ' traced'
/** Makes the launcher act for this program within a link. */
export const COMPILER_VARIABLE = 'HG_LINK_COMPILER'
export const STATE_VARIABLE = 'HG_PROCESS_STATE'
/** Runs a command in the recorded state. It is an option because argv[0] is lost under emulators such as qemu. */
export const RESTORE_OPTION = '--restore-process-state'
export const SPAWNER_OPTION = '--spawn-for-node'
/** Makes the launcher run the local programs of a build's guesses. It is also the `tool` of its `build` message. */
export const BUILD_SPAWNER_OPTION = '--spawn-for-build'

/** A compiler wrapper ends with the wrapped compilers' paths, their length and this mark. */
export const WRAPPER_MARK = 'hg-stands-in'
/** The marker and size of the preload library's configuration area. */
export const TABLE_MARK = 'hg-written-here:'
export const TABLE_MAX_BYTES = 48 * 1024

/** Has make and ninja start their commands through the program that caches them. */
export const CACHE_COMMANDS_VARIABLE = 'HG_CACHE_COMMANDS'
/** The name in /proc of the process that observes such a command. */
export const COMMAND_TRACER_NAME = 'hg-command'

import { nearest } from '../../base/data/nearest.ts'
import { resolveUserPath } from '../../base/launcher/user-path.ts'
import { readTarget, TARGET_NAMES, type Target } from '../../toolchain/targets.ts'
import { EQUIVALENTS } from '../cc/equivalents.ts'
import { HELP_FLAG } from '../command.ts'
import { type CommandError, usageError } from '../exit-codes.ts'
import { firstSentence, helpTable } from '../help.ts'
import { TARGET_OPTION } from './target-option.ts'

/** One option of `hgbuild`. */
interface BuildOption {
  readonly names: readonly string[]
  /** The environment variable that passes the option to the launcher, the agent and nested builds. */
  readonly variable: string
  /** The variable's value. Without one, the option takes the name of a file. */
  readonly value: string | undefined
  /** Set if the native launcher can apply it to a compiler call without starting Node.js. */
  readonly inLauncher?: true
  /** Markdown, for the manual and the man page. `--help` shows its first sentence. */
  readonly help: string
}

/** The options of `hgbuild`, apart from `--target`, which has no variable. */
export const OPTIONS: readonly BuildOption[] = [
  buildOption('--no-remote', 'HG_REMOTE=off', {
    inLauncher: true,
    help: 'Compile on this machine only, and [send nothing](usage.md#local-only-projects) to other machines. The local cache still works.',
  }),
  buildOption('--no-cache', 'HG_CACHE=off', {
    inLauncher: true,
    help: 'Compile every file, even if the cache has its result.',
  }),
  buildOption('--recache', 'HG_CACHE=replace', {
    inLauncher: true,
    help: 'Compile every file, and [replace its cached result](cache.md#removing-a-wrong-result) in the whole mesh. Use it if you suspect that a cached result is wrong.',
  }),
  buildOption('--cache-commands', 'HG_CACHE_COMMANDS=on', {
    inLauncher: true,
    help: 'Also cache the [other commands](commands.md) of make and ninja, such as libtool, generators and Fortran compilers. It works only on Linux.',
  }),
  // Not HG_SHARED_DEBUG_INFO: a node that this build starts inherits that, and later builds have not opted in.
  buildOption('--shared-debug-info', 'HG_DEBUG_INFO=shared', {
    inLauncher: true,
    help: 'Reuse objects whose debug information names [other directories](cache.md#temporary-directories), such as the temporary ones of an earlier `pip install`.',
  }),
  buildOption('--verify', 'HG_VERIFY=on', {
    help: 'Also compile each file locally, and [report any difference](cache.md#checking-results) from the result of the other machine or the cache.',
  }),
  buildOption('--compatible', 'HG_COMPATIBLE=on', {
    inLauncher: true,
    help: 'Also use machines that have [another build of the same major version of clang](compatible.md), whose objects are valid but not the same as local ones. This is how Linux machines help a Mac.',
  }),
  buildOption('--no-compatible', 'HG_COMPATIBLE=off', {
    help: 'Use only compilers that are identical to yours, even if the node has the setting `compatible`.',
  }),
  buildOption('--no-fallback', 'HG_FALLBACK=off', {
    inLauncher: true,
    help: 'Fail with exit code 111 if no other machine can compile a file, instead of compiling it locally. This is meant for tests.',
  }),
  buildOption('--all-cores', 'HG_ALL_CORES=on', {
    help: "Start the build's next compiles on [this machine's idle cores](look-ahead.md#on-one-machine). It speeds up serial builds, such as those of pip and R, and needs no other machine.",
  }),
  buildOption('--incremental', 'HG_INCREMENTAL=on', {
    inLauncher: true,
    help: 'Compile an edited source [without parsing its headers again](incremental.md). It works only with clang on Linux.',
  }),
  buildOption('--strict-jobs', 'HG_LEND_JOBS=off', {
    help: 'Leave the number of jobs to ninja. Normally, ninja without `-j` [is given one](usage.md#jobs) that fits the mesh.',
  }),
  buildOption('--trace', 'HG_TRACE', {
    help: 'Write a timeline of the build to FILE, which shows what each machine compiled when. Open it in Perfetto or `chrome://tracing`.',
  }),
  buildOption('--compile-commands', 'HG_COMPILE_COMMANDS', {
    help: "Record the build's compiles in FILE, a `compile_commands.json` for clangd and other tools. Entries from earlier builds stay as long as their source exists.",
  }),
  buildOption('--no-progress', 'HG_PROGRESS=off', {
    help: 'Hide the progress line that `hgbuild` shows on a terminal.',
  }),
  buildOption('--quiet, -q', 'HG_QUIET=1', {
    inLauncher: true,
    help: "Hide the messages of `hgbuild` itself, including the summary. The build's own output stays.",
  }),
  buildOption('-v, --verbose', 'HG_VERBOSE=1', {
    inLauncher: true,
    help: 'Print more about the node and about where a single compile ran.',
  }),
]

function buildOption(names: string, assignment: string, more: Pick<BuildOption, 'inLauncher' | 'help'>): BuildOption {
  const [variable = '', value] = assignment.split('=')
  return { names: names.split(', '), variable, value, ...more }
}

/** The options as the help and the manual show them. */
export const BUILD_FLAGS: readonly { readonly usage: string; readonly variable?: string; readonly help: string }[] = [
  ...OPTIONS.map(({ names, variable, value, help }) => ({
    usage: `${names.join(', ')}${value === undefined ? ' FILE' : ''}`,
    variable: `${variable}=${value ?? 'FILE'}`,
    help,
  })),
  {
    usage: `${TARGET_OPTION}=PLATFORM`,
    help: 'Build [for another platform](usage.md#programs-for-other-machines), such as `arm64` or `windows`, with a local cross compiler or on a machine of that platform.',
  },
]

const OWN_NAMES = [...OPTIONS.flatMap(({ names }) => names), TARGET_OPTION]
export const BUILD_OPTION_NAMES: readonly string[] = [...OWN_NAMES, '--help', '--version']

export type HgbuildCall =
  | { readonly kind: 'help' }
  | { readonly kind: 'version' }
  | {
      readonly kind: 'run'
      /** Variables that the options set. */
      readonly variables: Readonly<Record<string, string>>
      /** The platform to compile for, if one was given. */
      readonly target?: Target
      /** The command and its arguments, untouched; empty when there is none. */
      readonly command: readonly string[]
    }

/** Parses options up to the first non-option argument, which starts the command. Throws `CommandError`. */
export function parseHgbuild(argv: readonly string[], cwd: string): HgbuildCall {
  const variables: Record<string, string> = {}
  let target: Target | undefined
  let at = 0
  for (; at < argv.length; at++) {
    const word = argv[at] ?? ''
    if (word === '--help' || word === '-h') return { kind: 'help' }
    if (word === '--version') return { kind: 'version' }
    if (word === '--') {
      at++
      break
    }
    if (!word.startsWith('-') || word === '-') break
    const equals = word.startsWith('--') ? word.indexOf('=') : -1
    const name = equals < 0 ? word : word.slice(0, equals)
    if (name === TARGET_OPTION) {
      const given = equals < 0 ? argv[++at] : word.slice(equals + 1)
      target = readTarget(given)
      if (target === undefined) throw badValue(name, given, TARGET_NAMES)
      continue
    }
    const option = OPTIONS.find(({ names }) => names.includes(name))
    if (option === undefined) throw unknownOption(name)
    if (option.value !== undefined) {
      if (equals >= 0) throw usageError(`${name} takes no value`, 'see `hgbuild --help`')
      variables[option.variable] = option.value
      continue
    }
    const given = equals < 0 ? argv[++at] : word.slice(equals + 1)
    if (!given) throw badValue(name, given, 'FILE')
    variables[option.variable] = resolveUserPath(cwd, given)
  }
  return { kind: 'run', variables, ...(target && { target }), command: argv.slice(at) }
}

export function hgbuildHelp(): string {
  const rows = BUILD_FLAGS.map(({ usage, help }) => [usage, firstSentence(help)] as const)
  return `hgbuild: build C, C++, CUDA or Rust with all machines of the mesh

Usage: hgbuild [OPTIONS] COMMAND ARGS...   such as make, ninja or cargo build
       hgbuild [OPTIONS] COMPILER ARGS...  such as cc -c hello.c

${helpTable([...rows, [HELP_FLAG.usage, HELP_FLAG.help], ['--version', 'print the version']])}
The command runs once, as typed, with the same results and exit code as without
hgbuild. Only ninja without -j gets one, if the mesh has more slots than ninja
would use. If no local node is running, one is started in the background; it
stops after 15 idle minutes. You can also set CC="hgbuild gcc" instead.
`
}

function unknownOption(name: string): CommandError {
  const longNames = OWN_NAMES.filter((each) => each.startsWith('--'))
  const meant = nearest(name, longNames)
  const misplaced = 'options of your build go after its command, as in `hgbuild make -j8`; see `hgbuild --help`'
  const hint = meant === undefined ? misplaced : `did you mean ${meant}?`
  return usageError(`hgbuild has no option ${name}`, EQUIVALENTS.get(name) ?? hint)
}

function badValue(name: string, value: string | undefined, argument: string): CommandError {
  const message = value === undefined || value === '' ? `${name} has no value` : `${name} cannot be '${value}'`
  return usageError(message, `write ${name}=${argument}`)
}

/** The first word of each command of `hg`. Importing the commands themselves would slow down `hgbuild`. */
export const HG_COMMANDS: readonly string[] =
  'builds cache completion config doctor headers jobs local-only mesh network node pause peer peers resume selftest service shell-init stats toolchains top uninstall watch why'.split(
    ' ',
  )

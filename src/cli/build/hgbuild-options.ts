import { nearest } from '../../base/nearest.ts'
import { resolveUserPath } from '../../base/user-path.ts'
import { readTarget, TARGET_NAMES, type Target } from '../../compiler/targets.ts'
import { CommandError } from '../command-error.ts'
import { EQUIVALENTS } from '../equivalents.ts'
import { EXIT } from '../exit-codes.ts'
import { textTable } from '../terminal/text-table.ts'
import { TARGET_OPTION } from './target-option.ts'

/** One option of `hgbuild`. */
interface BuildOption {
  readonly names: readonly string[]
  /** The environment variable that passes the option to the launcher, the agent and nested builds. */
  readonly variable: string
  /** The variable's value, for an option that takes no argument. */
  readonly value?: string
  readonly argument?: { readonly name: string; readonly parse: (value: string, cwd: string) => string | undefined }
  readonly help: string
}

/** The options of `hgbuild`, apart from `--target`, which has no variable. */
export const OPTIONS: readonly BuildOption[] = [
  { names: ['--no-remote'], variable: 'HG_REMOTE', value: 'off', help: 'send nothing to other machines' },
  { names: ['--no-cache'], variable: 'HG_CACHE', value: 'off', help: 'ignore cached results' },
  {
    names: ['--recache'],
    variable: 'HG_CACHE',
    value: 'replace',
    help: 'compile again and replace the cached results in the whole mesh',
  },
  {
    names: ['--verify'],
    variable: 'HG_VERIFY',
    value: 'on',
    help: 'compare every remote or cached result with a local compile, and report differences',
  },
  {
    names: ['--compatible'],
    variable: 'HG_COMPATIBLE',
    value: 'on',
    help: 'also use other builds of your clang’s LLVM version; their objects are valid but not byte-equal',
  },
  { names: ['--no-compatible'], variable: 'HG_COMPATIBLE', value: 'off', help: 'use identical compilers only' },
  {
    names: ['--no-fallback'],
    variable: 'HG_FALLBACK',
    value: 'off',
    help: 'fail if no other machine can compile, instead of compiling locally (for tests)',
  },
  {
    names: ['--strict-jobs'],
    variable: 'HG_LEND_JOBS',
    value: 'off',
    help: 'do not give ninja a -j that fits the mesh when it has none',
  },
  {
    names: ['--trace'],
    variable: 'HG_TRACE',
    argument: { name: 'FILE', parse: (value, cwd) => (value === '' ? undefined : resolveUserPath(cwd, value)) },
    help: 'write a timeline of the build for ui.perfetto.dev or chrome://tracing',
  },
  {
    names: ['--compile-commands'],
    variable: 'HG_COMPILE_COMMANDS',
    argument: { name: 'FILE', parse: (value, cwd) => (value === '' ? undefined : resolveUserPath(cwd, value)) },
    help: 'write a compile_commands.json for clangd and other tools',
  },
  {
    names: ['--no-progress'],
    variable: 'HG_PROGRESS',
    value: 'off',
    help: 'do not show a progress line on the terminal',
  },
  { names: ['--quiet', '-q'], variable: 'HG_QUIET', value: '1', help: 'suppress messages from hgbuild itself' },
  { names: ['-v', '--verbose'], variable: 'HG_VERBOSE', value: '1', help: 'print more messages' },
]

export const BUILD_OPTION_NAMES: readonly string[] = [
  ...OPTIONS.flatMap(({ names }) => names),
  TARGET_OPTION,
  '--help',
  '--version',
]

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
    if (option.argument === undefined) {
      if (equals >= 0) throw new CommandError(EXIT.usage, `${name} takes no value`, 'see `hgbuild --help`')
      variables[option.variable] = option.value ?? ''
      continue
    }
    const given = equals < 0 ? argv[++at] : word.slice(equals + 1)
    const value = given === undefined ? undefined : option.argument.parse(given, cwd)
    if (value === undefined) throw badValue(name, given, option.argument.name)
    variables[option.variable] = value
  }
  return { kind: 'run', variables, ...(target && { target }), command: argv.slice(at) }
}

export function hgbuildHelp(): string {
  const rows = OPTIONS.map(({ names, argument, help }) => [
    `  ${names.join(', ')}${argument === undefined ? '' : ` ${argument.name}`}`,
    help,
  ])
  return `hgbuild: run a build with all machines of the mesh

Usage: hgbuild [OPTIONS] COMMAND ARGS...     hgbuild make, hgbuild ninja, hgbuild ./build.sh
       hgbuild [OPTIONS] COMPILER ARGS...    hgbuild cc -c hello.c; also as CC="hgbuild gcc"

${textTable([...rows, [`  ${TARGET_OPTION}=${TARGET_NAMES}`, 'build for another platform'], ['  --help, -h', 'print this help'], ['  --version', 'print the version']])}
The build has the same results and exit code as without hgbuild. If no local node is running, one is started in the
background; it stops after 15 idle minutes. The command runs once, as typed. Only ninja without -j gets one, if
the mesh has more slots than ninja would use.
`
}

function unknownOption(name: string): CommandError {
  const meant = nearest(
    name,
    [...OPTIONS.flatMap(({ names }) => names), TARGET_OPTION].filter((each) => each.startsWith('--')),
  )
  const hint = meant === undefined ? 'see `hgbuild --help`' : `did you mean ${meant}?`
  return new CommandError(EXIT.usage, `hgbuild has no option ${name}`, EQUIVALENTS.get(name) ?? hint)
}

function badValue(name: string, value: string | undefined, argument: string): CommandError {
  const message = value === undefined || value === '' ? `${name} has no value` : `${name} cannot be '${value}'`
  return new CommandError(EXIT.usage, message, `write ${name}=${argument}`)
}

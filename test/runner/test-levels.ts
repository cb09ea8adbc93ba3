import { globSync } from 'node:fs'
import { resolve } from 'node:path'
import { RUNS_SLOW_TESTS } from '../lab/slow-tests.ts'
import { labMissing, namespacesMissing } from '../lab/support.ts'
import { amongNewestCompilers } from '../setup/newest-compilers.ts'

/** One part of the tests. */
export interface Level {
  readonly name: string
  readonly what: string
  readonly commands: readonly Command[]
  /** Why this system cannot run it; false if it can. */
  readonly obstacle?: () => string | false
}

export interface Command {
  /** What it looks at: a file of tests, or a program and its arguments. */
  readonly title: string
  /** Undefined where what it needs is not there. */
  readonly argv: () => readonly string[] | undefined
}

/** A suite that takes longer hangs. A busy machine takes some minutes for the longest. */
const TIMEOUT = '--test-timeout=1800000'
const TEST_OPTIONS = ['--test-reporter=spec', TIMEOUT]
const NODE_TEST = ['node', '--test', ...TEST_OPTIONS]

/** Part of the oracle: peers take trees, and what is about our own reading of a command line is left out. */
const VERSION_MATTERS = [
  '--test-name-pattern=shipping trees',
  '--test-skip-pattern=^(what a call is for|dependency files|odd names)$',
  '--test-skip-pattern=, which stays here$',
]

const ORACLE = 'test/integration/oracle/oracle.test.ts'

/** The levels of `npm test`. They need no root and install nothing. */
export const QUICK_LEVELS: readonly string[] = ['check', 'unit', 'smoke']

/** The quickest to fail first. */
export const LEVELS: readonly Level[] = [
  {
    name: 'check',
    what: 'types, style, imports and C warnings',
    commands: [
      program('tsc', '-p', '.'),
      program('tsc', '-p', 'src/page'),
      {
        ...program('env', `XDG_CACHE_HOME=${resolve('node_modules/.cache')}`, 'biome', 'check', '.'),
        title: 'biome check .',
      },
      program('depcruise', 'src'),
      program('node', 'scripts/check-native.ts'),
    ],
    obstacle: posixMissing,
  },
  { name: 'unit', what: 'one part at a time', commands: [inOneProcess('sim', 'contract'), inOneProcess('unit')] },
  { name: 'smoke', what: 'real builds on two nodes', commands: filesOf('smoke'), obstacle: posixMissing },
  {
    name: 'integration',
    what: 'whole programs on this machine',
    commands: [
      ...filesOf('integration', 'random-projects', 'chains'),
      onLargeMachine(ORACLE, ['--test-name-pattern=shipping trees'], [`HG_ORACLE_EVERY=${RUNS_SLOW_TESTS ? 1 : 9}`]),
      onLargeMachine(
        'test/random-projects/random-projects.test.ts',
        RUNS_SLOW_TESTS ? [] : ['--test-name-pattern=trees:|alone: a settled header'],
      ),
    ],
    obstacle: namespacesMissing,
  },
  {
    name: 'compilers',
    what: 'command lines of the newest gcc and clang',
    obstacle: namespacesMissing,
    commands: [
      amongNewest(ORACLE, VERSION_MATTERS, [`HG_ORACLE_EVERY=${RUNS_SLOW_TESTS ? 1 : 3}`]),
      amongNewest('test/integration/compiler-options.test.ts'),
      amongNewest('test/integration/lto-partitions.test.ts'),
      amongNewest('test/compilers/thin-lto.test.ts'),
    ],
  },
  { name: 'lan', what: 'a LAN of namespaces', commands: filesOf('lan'), obstacle: namespacesMissing },
  { name: 'desk', what: 'the packages under Wine and qemu', commands: filesOf('desk'), obstacle: namespacesMissing },
]

export interface LevelCommand extends Command {
  readonly level: Level
  /** `LEVEL: TITLE`, since some files run at two levels. */
  readonly name: string
}

export function commandsOf(levels: readonly Level[]): readonly LevelCommand[] {
  return levels.flatMap((level) =>
    level.commands.map((command) => ({ ...command, level, name: `${level.name}: ${command.title}` })),
  )
}

function posixMissing(): string | false {
  return process.platform === 'win32' && 'it needs a POSIX system'
}

function program(...argv: readonly string[]): Command {
  return { title: argv.join(' '), argv: () => argv }
}

/** Files that start nothing and share nothing: a process for each would take longer than the tests. */
function inOneProcess(...folders: readonly string[]): Command {
  const title = folders.map((folder) => `test/${folder}`).join(' ')
  return { title, argv: () => ['node', 'test/runner/test-unit.ts', ...TEST_OPTIONS, ...folders] }
}

function filesOf(...folders: readonly string[]): readonly Command[] {
  const files = folders.flatMap((folder) => globSync(`test/${folder}/**/*.test.ts`).sort())
  return files.map((file) => ({ title: file, argv: () => [...NODE_TEST, file] }))
}

/** As with sixteen cores and large inode numbers: see test/lab/large-machine.ts. Its mounts need root. */
function onLargeMachine(file: string, options: readonly string[], variables: readonly string[] = []): Command {
  const argv = ['unshare', '--mount', 'env', 'HG_LARGE_MACHINE=1', ...variables, ...NODE_TEST, ...options, file]
  return { title: `${file} on a large machine`, argv: () => (labMissing() ? undefined : argv) }
}

/** In the small Debian that has them. */
function amongNewest(file: string, options: readonly string[] = [], variables: readonly string[] = []): Command {
  return { title: file, argv: () => amongNewestCompilers(['env', ...variables, ...NODE_TEST, ...options, file]) }
}

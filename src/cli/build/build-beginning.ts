import { basename, resolve } from 'node:path'
import { shellLine } from '../../base/data/shell-line.ts'
import { allowsRemote } from '../../base/data/switches.ts'
import { foldersIn } from '../../execution/calls/named-paths.ts'
import { type NamedDestinations, namedDestinations } from '../../execution/privacy/named-destinations.ts'
import { gccStylePaths } from '../../tools/shared/named-paths.ts'
import { isCompilerName } from '../wrappers/compiler-commands.ts'
import { cachesCommands } from './cache-commands.ts'

export interface BuildCommand {
  readonly words: readonly string[]
  readonly cwd: string
  readonly env: NodeJS.ProcessEnv
}

/** What the node is told when a build begins. */
export interface BuildBeginning {
  /** The names of the compilers in its `CC` and `CXX`. */
  readonly cc?: string | undefined
  readonly cxx?: string | undefined
  readonly build: string
  readonly command: string
  /** The names of its environment variables. */
  readonly variables: readonly string[]
  readonly words: readonly string[]
  readonly cwd: string
  readonly destinations: NamedDestinations
  readonly cachesCommands: boolean
  /** With `--no-remote`, the directories that it may work in. The node must know them even if nothing is compiled. */
  readonly keptLocal?: readonly string[]
}

/** The name of the compiler that a command will probably call. A C compiler shares its large files with that for C++. */
export function likelyCompiler([program]: readonly string[], env: BuildCommand['env']): string {
  return basename([program, env['CXX'], env['CC']].find((value = '') => isCompilerName(value)) ?? 'c++')
}

export function buildBeginning(build: string, { words, cwd, env }: BuildCommand): BuildBeginning {
  const [cc, cxx] = [env['CC'], env['CXX']].map((value = '') => (isCompilerName(value) ? basename(value) : undefined))
  const command = {
    command: shellLine(words, cwd),
    words,
    cwd,
    variables: Object.keys(env),
    cachesCommands: cachesCommands(env),
  }
  const beginning = { build, ...command, cc, cxx, destinations: namedDestinations(env, cwd) }
  if (allowsRemote(Object.entries(env))) return beginning
  // Any argument may be a directory, as in `cmake --build DIR` and `make --directory=DIR`.
  const args = words.slice(1).map((word) => resolve(cwd, word.replace(/^-[^=]*=/, '')))
  return { ...beginning, keptLocal: [...foldersIn(cwd, gccStylePaths(words.slice(1))), ...args] }
}

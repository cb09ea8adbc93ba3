import { basename, resolve } from 'node:path'
import { shellLine } from '../../base/data/shell-line.ts'
import { allowsRemote } from '../../base/data/switches.ts'
import { foldersIn } from '../../execution/calls/named-paths.ts'
import { namedDestinations } from '../../execution/privacy/named-destinations.ts'
import { gccStylePaths } from '../../tools/shared/named-paths.ts'
import type { CommandInFolder } from '../wrappers/build-environment.ts'
import { isCompilerName } from '../wrappers/compiler-commands.ts'
import { cachesCommands } from './cache-commands.ts'

/** The name of the compiler that a command will probably call. A C compiler shares its large files with that for C++. */
export function likelyCompiler([program]: readonly string[], env: NodeJS.ProcessEnv): string {
  return basename([program, env['CXX'], env['CC']].find((value = '') => isCompilerName(value)) ?? 'c++')
}

/** What the node is told when a build begins. Of its environment, that is only the names of the variables and of the compilers. */
export function buildBeginning(build: string, { words, cwd, env }: CommandInFolder): object {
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
  // With `--no-remote`, the node must know the directories that the build may work in, even if nothing is compiled.
  // Any argument may be a directory, as in `cmake --build DIR` and `make --directory=DIR`.
  const args = words.slice(1).map((word) => resolve(cwd, word.replace(/^-[^=]*=/, '')))
  return { ...beginning, keptLocal: [...foldersIn(cwd, gccStylePaths(words.slice(1))), ...args] }
}

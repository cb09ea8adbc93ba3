import { realpathSync } from 'node:fs'
import { basename, delimiter, isAbsolute, join, resolve } from 'node:path'
import { headOf } from '../../base/files/file-head.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { namesIn } from '../../base/files/names-in.ts'
import { TOOL_PROGRAMS } from '../../base/programs/tool-programs.ts'
import { loaderOf, SANITIZER_RUNTIME } from '../../toolchain/program-loader.ts'
import { findProgram } from './programs-in-path.ts'

const STARTERS = Object.values(TOOL_PROGRAMS).flatMap<string>(({ startedBy }) => startedBy)

/** Their wrappers bring the library and the user's PATH back after a program without the library, such as a task runner. */
export const WRAPPED_BUILD_TOOLS = STARTERS.filter((name) => !name.endsWith('*'))

/**
 * Programs that start other programs during builds, with an optional version suffix (`python3.12`, `cmake3`). Our
 * library (preload.ts) is loaded only into these, never into compilers or a project's tests.
 */
export const BUILD_TOOL_NAMES = [
  'sh|dash|bash|zsh|ksh|mksh|env|nice|ionice|nohup|setsid|taskset|time|timeout|xargs|find|flock|which',
  'make|gmake|bmake|remake|ninja|ninja-build|samu|cmake|ctest|cpack|meson|scons|perl|python|ruby|node',
  ...STARTERS,
].join('|')
const BUILD_TOOL = new RegExp(`^(?:${BUILD_TOOL_NAMES.replaceAll('*', '.*')})[\\d.]*$`)

export function isBuildTool(name: string): boolean {
  return BUILD_TOOL.test(name)
}

/** Builds call programs in these directories by absolute path, regardless of PATH. */
const USUAL_FOLDERS = ['/usr/bin', '/bin']

export const SHELL = '/bin/sh'

/** The path of every build tool in PATH and the standard directories. */
export function buildTools(path: string): readonly string[] {
  const files = foldersOf(path).flatMap((folder) =>
    namesIn(folder)
      .filter(isBuildTool)
      .map((name) => join(folder, name)),
  )
  return [...new Set([...files, SHELL])]
}

/**
 * The tools that can load our library: those with the same C library as the shell and no sanitizer runtime. Empty if
 * the shell is not a dynamically linked ELF program, since most tools start programs through it.
 */
export function preloadableTools(tools: readonly string[]): readonly string[] {
  const loader = shellLoader()
  if (loader === undefined) return []
  // Most tools have several paths, such as /bin/sh and /usr/bin/dash.
  const files = tools.map((tool) => ifThere(() => realpathSync.native(tool)))
  const preloadable = [...new Set(files)].filter((file) => {
    const head = headOf(file ?? '', HEAD_BYTES)
    return loaderOf(head) === loader && !SANITIZER_RUNTIME.test(head.toString('latin1'))
  })
  return tools.filter((_, at) => preloadable.includes(files[at]))
}

/** The shell's dynamic loader; undefined if it has none. */
export function shellLoader(): string | undefined {
  return loaderOf(headOf(SHELL, HEAD_BYTES))
}

/** The absolute entries of PATH, plus the standard directories. */
export function foldersOf(path: string): readonly string[] {
  return [...new Set([...path.split(delimiter), ...USUAL_FOLDERS])].filter(isAbsolute)
}

/** Whether a command starts with a build tool, or with a script that one runs. `tools` are those in PATH. */
export function isRunByTool(
  program: string,
  tools: ReadonlySet<string>,
  at: { readonly path: string; readonly cwd: string },
): boolean {
  const file = program.includes('/') ? resolve(at.cwd, program) : findProgram(program, at.path)
  if (file === undefined) return false
  const [, interpreter = ''] = /^#![ \t]*([^\s]+)/.exec(headOf(file, LINE_BYTES).toString('latin1')) ?? []
  return [file, interpreter].some(
    (each) => tools.has(each) || (isBuildTool(basename(each)) && preloadableTools([each]).length > 0),
  )
}

/** Enough to include the names of a program's shared libraries, which linkers put near the start. */
const HEAD_BYTES = 512 * 1024
const LINE_BYTES = 4096

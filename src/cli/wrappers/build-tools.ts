import { realpathSync, statSync } from 'node:fs'
import { basename, delimiter, isAbsolute, join } from 'node:path'
import { headOf, ifThere, namesIn } from '../../base/files/if-there.ts'
import { WRAPPED_BUILD_SYSTEMS } from '../../base/programs/build-systems.ts'
import { programName } from '../../base/programs/program-name.ts'
import { TOOL_PROGRAMS } from '../../base/programs/tool-programs.ts'
import { loaderOf, SANITIZER_RUNTIME } from '../../toolchain/program-loader.ts'
import { isOneCompile } from './compiler-commands.ts'
import { locateProgram, type Place } from './programs-in-path.ts'

const STARTERS = Object.values(TOOL_PROGRAMS).flatMap<string>(({ startedBy }) => startedBy)

/** Their wrappers bring the library and the user's PATH back after a program without the library, such as a task runner. */
export const WRAPPED_BUILD_TOOLS = [...WRAPPED_BUILD_SYSTEMS, ...STARTERS.filter((name) => !name.endsWith('*'))]

/** They write down where they have found the compiler, so their wrappers start them with the user's PATH and no library. */
export const COMPILE_RECORDERS: readonly string[] = ['bear']

/**
 * Programs that start other programs during builds, with an optional version suffix (`python3.12`, `cmake3`). They
 * are examined once. Our library (preload.ts) examines the system's other programs each time that they start, and is never
 * loaded into compilers or a project's tests.
 */
export const BUILD_TOOL_NAMES = [
  'sh|dash|bash|zsh|ksh|mksh|env|nice|ionice|nohup|setsid|taskset|time|timeout|xargs|find|flock|which',
  'make|gmake|bmake|remake|ninja|ninja-build|samu|cmake|ctest|cpack|meson|scons|perl|python|ruby|node',
  'uv|uvx|just|vcpkg|rpmbuild|R|Rscript',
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
export function isRunByTool(program: string, tools: ReadonlySet<string>, at: Place): boolean {
  const file = locateProgram(program, at)
  const isTool = (each: string) =>
    tools.has(each) || (isBuildTool(basename(each)) && preloadableTools([each]).length > 0)
  return file !== undefined && [file, interpreterOf(file) ?? ''].some(isTool)
}

/**
 * Whether the library can follow a command that is no known build tool. Its program must start others through the C
 * library. Go makes system calls instead, and needs the wrappers in PATH.
 */
export function isFollowable(words: readonly string[], at: Place): boolean {
  const file = locateProgram(words[0] ?? '', at)
  if (file === undefined || isOneCompile(words)) return false
  const interpreter = interpreterOf(file) ?? file
  if (preloadableTools([interpreter]).length === 0 || (statSync(interpreter).mode & SET_ID) !== 0) return false
  const head = headOf(interpreter, HEAD_BYTES).toString('latin1')
  return (OF_SYSTEM.test(interpreter) || STARTING_FUNCTION.test(head)) && !head.includes(GO_NOTE)
}

/** False only for a dynamically linked ELF program that has no means to start another, such as GNU's `strip`. */
export function mayStartPrograms(file: string): boolean {
  const head = headOf(file, HEAD_BYTES)
  const text = head.toString('latin1')
  return loaderOf(head) === undefined || STARTING_FUNCTION.test(text) || text.includes(GO_NOTE)
}

function interpreterOf(script: string): string | undefined {
  return /^#![ \t]*([^\s]+)/.exec(headOf(script, LINE_BYTES).toString('latin1'))?.[1]
}

/** Any other program may be a project's own test, which gets the library only if it needs it. */
const OF_SYSTEM = /^(?:\/usr)?\/s?bin\/|^\/usr\/(?:lib|local\/bin\/)/
/** An entry of a program's table of dynamic symbols. */
const STARTING_FUNCTION = /\0(?:exec[lv]p?e?|posix_spawnp?|system)\0/
/** The type and name of the ELF note with a Go program's build ID. */
const GO_NOTE = '\x04\0\0\0Go\0\0'
/** The loader ignores LD_PRELOAD for such programs. */
const SET_ID = 0o6000

/** Bazel compiles in a server and a sandbox of its own, and rebuilds everything if PATH changes. Mirrored in programs.c. */
export function isBazel(program: string): boolean {
  return /^bazel(?:isk|-real|-[\d.]+)?$/.test(programName(program))
}

/** Enough to include the names of a program's shared libraries, which linkers put near the start. */
const HEAD_BYTES = 512 * 1024
const LINE_BYTES = 4096

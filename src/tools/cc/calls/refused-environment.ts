import { delimiter } from 'node:path'
import { causeText, PRELOADS } from '../../../action/preload-cause.ts'
import { hasDotParts } from '../../../base/paths/dot-parts.ts'
import { baseName, inFolder } from '../../../base/paths/file-name.ts'
import { FAMILIES } from '../families/families.ts'
import { choosesXcode } from '../toolchain/xcode-choice.ts'
import { oversizedVariable } from './environment.ts'
import type { CompilerCall } from './invocation.ts'
import type { FileReader } from './local-files.ts'

/**
 * Variables that make a compiler write other files, run other programs or take other options. Those that only add
 * include directories, such as CPATH, are not listed: they are sent with the compile or applied when preprocessing.
 */
const REFUSED_VARIABLES = [
  'DEPENDENCIES_OUTPUT',
  'GCC_EXTRA_DIAGNOSTIC_OUTPUT',
  'GCC_DIAGNOSTICS_LOG',
  'EXPERIMENTAL_SARIF_SOCKET',
  'TERM_URLS',
  'FORCE_CLANG_DIAGNOSTICS_CRASH',
  'SUNPRO_DEPENDENCIES',
  'GCC_EXEC_PREFIX',
  'GCC_ROOT',
  'G++_ROOT',
  'BINUTILS_ROOT',
  'COLLECT_AS_OPTIONS',
  'GNUTARGET',
  'GCC_CPUINFO',
  'LLVM_CPUINFO',
  'LLVM_OVERRIDE_PRODUCER',
  'COMPILER_PATH',
  'GCC_COMPARE_DEBUG',
  'CCC_OVERRIDE_OPTIONS',
  'CCC_ADD_ARGS',
  'QA_OVERRIDE_GCC3_OPTIONS',
  'CLANG_CONFIG_FILE_SYSTEM_DIR',
  'CLANG_CONFIG_FILE_USER_DIR',
  'CLANG_NO_DEFAULT_CONFIG',
  'CC_LOG_DIAGNOSTICS',
  'CC_PRINT_OPTIONS',
  'CC_PRINT_HEADERS',
  'CC_PRINT_HEADERS_FORMAT',
  'CC_PRINT_INTERNAL_STAT',
  'CC_PRINT_PROC_STAT',
  'RC_DEBUG_OPTIONS',
  'DEVELOPER_DIR',
  'IPHONEOS_DEPLOYMENT_TARGET',
  'TVOS_DEPLOYMENT_TARGET',
  'WATCHOS_DEPLOYMENT_TARGET',
  'XROS_DEPLOYMENT_TARGET',
  'DRIVERKIT_DEPLOYMENT_TARGET',
]

/** Common preloaded libraries that fake neither the files nor the time that a compiler sees. */
const HARMLESS_PRELOAD =
  /^(?:lib(?:fakeroot|eatmydata|gtk3-nocsd|stdbuf|jemalloc|tcmalloc|mimalloc)|mold-wrapper)[\w.+-]*$/

/** The first library in a variable of `PRELOADS` that is not allowed. */
export function refusedPreload(libraries = ''): string | undefined {
  return libraries.split(/[\s:]+/).find((path) => path !== '' && !HARMLESS_PRELOAD.test(baseName(path)))
}

/** Whether the environment forces every compile to run locally. */
export function isRefusedEnvironment(env: ReadonlyMap<string, string>): boolean {
  return refusedVariable(env) !== undefined
}

/** The name of a variable that forces every compile to run locally, if any. A preloaded library is named too. */
export function refusedVariable(env: ReadonlyMap<string, string>): string | undefined {
  if (choosesXcode(env)) return 'TOOLCHAINS'
  // Compilers copy PWD into debug info verbatim, including `.` and `..`, if it names their working directory.
  if (hasDotParts(env.get('PWD') ?? '')) return 'PWD'
  return REFUSED_VARIABLES.find((name) => env.has(name)) ?? preloadingVariable(env) ?? oversizedVariable(env)
}

function preloadingVariable(env: ReadonlyMap<string, string>): string | undefined {
  for (const name of PRELOADS) {
    const library = refusedPreload(env.get(name))
    if (library !== undefined) return causeText({ cause: name, library: baseName(library) })
  }
  return undefined
}

/** Whether a link starts another linker than its driver names. `mold -run` preloads a library that starts this one. */
export function replacesLinker(env: ReadonlyMap<string, string>): boolean {
  return env.has(LINKER_VARIABLE)
}

export const LINKER_VARIABLE = 'MOLD_PATH'

/** Whether gcc would read a `specs` file from a directory of `LIBRARY_PATH`. It does so even when it does not link. */
export function hasSpecsInLibraryPath({ family, env, cwd, toolchain }: CompilerCall, files: FileReader): boolean {
  const path = env.get('LIBRARY_PATH')
  if (FAMILIES[family].driver.implicitOptions !== 'specs-files' || path === undefined) return false
  const version = /\d+(?:\.\d+)*/.exec(toolchain?.version ?? '')?.[0] ?? ''
  const target = toolchain?.target ?? ''
  // Depending on how gcc was configured, its directories are named after the major version or the full one.
  const subdirectories = ['.', target, `${target}/${version}`, `${target}/${version.split('.')[0]}`]
  const directories = path.split(delimiter).map((entry) => inFolder(cwd, entry || '.'))
  return directories.some((directory) => subdirectories.some((below) => files.exists(`${directory}/${below}/specs`)))
}

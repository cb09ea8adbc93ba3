import type { Sha256Hex } from '../../../base/data/digest.ts'
import { folderOf } from '../../../base/paths/file-name.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { isAppleTarget } from '../calls/call-target.ts'
import { INCLUDE_VARIABLES } from '../calls/environment.ts'
import type { Language } from '../calls/invocation.ts'
import { LANGUAGES } from '../calls/source-language.ts'
import { FAMILIES } from '../families/families.ts'
import { sdkSettings } from '../preprocessed/sdk.ts'
import { argsByKind, driverCommands } from '../toolchain/driver-commands.ts'

/** The directories that a compiler searches without any include options. */
export interface DefaultSearchPath {
  readonly quote: readonly string[]
  readonly system: readonly { readonly path: string; readonly framework: boolean }[]
  /** Directories that the compiler would search if they existed. Creating one invalidates this result. */
  readonly absent: readonly string[]
  /**
   * Implicit `-I` directories after the command line's, such as the one Apple's shim adds. May contain `CPATH_MARK`.
   */
  readonly bracket?: readonly string[]
  /** clang's resource directory. */
  readonly resources?: string
  /** Files that clang reads for this target if they exist: SDK settings or a multilib list. */
  readonly inputs?: readonly string[]
  readonly decision?: TargetDecision
}

/** What clang decides for the options that select a target (tools/cc/toolchain/driver-decision.ts). */
export interface TargetDecision {
  readonly digest: Sha256Hex
  /** Set if it depends on the gcc that clang finds, and so does not follow from the toolchain and the options. */
  readonly gcc?: SelectedGcc | undefined
}

interface SelectedGcc {
  /** Undefined if there is none. */
  readonly installation?: string | undefined
  /** The directories that decide which is selected. Some do not exist. */
  readonly watched: readonly string[]
}

/** Replaces the value of CPATH in the query, so that the output shows where its directories belong. */
export const CPATH_MARK = '/nonexistent/CPATH'

const QUOTE_TITLE = '#include "..." search starts here:'
const BRACKET_TITLE = '#include <...> search starts here:'
const END = 'End of search list.'
const ABSENT = /^ignoring nonexistent directory "(.*)"$/
const FRAMEWORK = / \(framework directory\)$/

/**
 * Parses what `-E -v` prints on stderr in the C locale. Returns undefined if the output is not in gcc's and clang's
 * format, or if a configuration file was read: its options must be added to the command line first (`withConfigOptions`).
 */
export function parseSearchPath(printed: string): DefaultSearchPath | undefined {
  const lines = printed.split('\n')
  if (lines.some((line) => line.startsWith('Configuration file:'))) return undefined
  const quote = lines.indexOf(QUOTE_TITLE)
  const bracket = lines.indexOf(BRACKET_TITLE)
  const end = lines.indexOf(END, bracket)
  const frontend = frontendFolders(printed)
  // clang prints no list if the search path is empty.
  if (bracket === -1 && lines.some((line) => line.startsWith('clang -cc1 version '))) return { ...NOWHERE, ...frontend }
  if (bracket === -1 || end === -1) return undefined
  const absent = lines.flatMap((line) => ABSENT.exec(line)?.[1] ?? []).filter((path) => path !== CPATH_MARK)
  // The list does not distinguish `-I` from system directories. One that is both counts as a system directory.
  const isSystem = (path: string) =>
    !frontend.bracket?.includes(path) || printed.includes(`directory "${path}"\n  as it is a non-system directory`)
  const folders = (from: number, to: number) => lines.slice(from + 1, to).map((line) => line.replace(/^ /, ''))
  const listed = folders(bracket, end)
  const [, gcc, major] = lines.map((line) => SELECTED_GCC.exec(line)).find(Boolean) ?? []
  if (gcc !== undefined && listed.some((folder) => folder.startsWith(`${gcc}/${major}`)))
    absent.push(...newerThan(gcc, Number(major)))
  return {
    quote: quote === -1 ? [] : folders(quote, bracket),
    system: listed
      .filter(isSystem)
      .map((line) => ({ path: line.replace(FRAMEWORK, ''), framework: FRAMEWORK.test(line) })),
    absent,
    ...frontend,
  }
}

/** The directories that the same output lists as dropped, because they are the same as another. */
export function duplicatesIn(printed: string): readonly string[] {
  return Array.from(printed.matchAll(/^ignoring duplicate directory "(.*)"$/gm), ([, path = '']) => path)
}

/** Extracts the settings that appear only on the `clang -cc1` command line. */
function frontendFolders(printed: string): Pick<DefaultSearchPath, 'bracket' | 'resources' | 'inputs'> {
  const command = driverCommands(printed).find((args) => args[1] === '-cc1') ?? []
  const valueAfter = (option: string) => command.findLast((_, at) => command[at - 1] === option)
  const bracket = argsByKind(command).get('-I')
  const [resources, sysroot, triple = ''] = ['-resource-dir', '-isysroot', '-triple'].map(valueAfter)
  const runtimes = sysroot ?? `${folderOf(command[0] ?? '/')}/../lib/clang-runtimes`
  const ofTarget = command.flatMap((arg) => /^.*\/clang-runtimes\/[^/]+(?=\/)/.exec(arg)?.[0] ?? [])
  const inputs = [
    ...(sysroot !== undefined && isAppleTarget(triple) ? [sdkSettings(sysroot)] : []),
    ...(BARE_METAL.test(triple)
      ? [...new Set([runtimes, ...ofTarget])].map((folder) => `${folder}/multilib.yaml`)
      : []),
  ]
  return { ...(bracket && { bracket }), ...(resources && { resources }), ...(inputs.length > 0 && { inputs }) }
}

const BARE_METAL = /-none-|-unknown-(?:elf|eabi)/

/** clang uses the C++ headers of the newest gcc that it finds. */
const SELECTED_GCC = /^Selected GCC installation: (.+)\/(\d+)[^/]*$/
/** How many future major versions to watch for; gcc releases one a year. */
const NEWER_GCCS = 8

/** Returns the directories of newer gcc versions, which clang would prefer. */
function newerThan(folder: string, major: number): readonly string[] {
  return Array.from({ length: NEWER_GCCS }, (_, index) => `${folder}/${major + index + 1}`)
}

const NOWHERE: DefaultSearchPath = { quote: [], system: [], absent: [] }

/** Returns the arguments that make a compiler print its search path. */
export function searchPathArgs(language: Language, targetArgs: readonly string[]): readonly string[] {
  return [...targetArgs, '-E', '-v', '-x', LANGUAGES[language].source, '/dev/null', '-o', '/dev/null']
}

/** Returns the directories that the environment adds after `-I` and after `-isystem`. An empty element means `.`. */
export function environmentFolders(env: ReadonlyMap<string, string>, language: Language) {
  const system = LANGUAGES[language].includeVariables.flatMap((name) => partsOf(env.get(name)))
  return { bracket: partsOf(env.get('CPATH')), system }
}

function partsOf(value: string | undefined): readonly string[] {
  return value === undefined || value === '' ? [] : value.split(':').map((part) => (part === '' ? '.' : part))
}

/** Returns the environment for the query, without include variables; `buildSearchPath` inserts their directories. */
export function queryEnvironment(
  env: ReadonlyMap<string, string>,
  family: CompilerFamily,
): ReadonlyMap<string, string> {
  const queryEnv = new Map([...env].filter(([name]) => !ADDS_FOLDERS.has(name) && !/^(?:LC_|LANG)/.test(name)))
  if (env.get('CPATH') && FAMILIES[family].includes.reportsCpathPosition) queryEnv.set('CPATH', CPATH_MARK)
  return queryEnv.set('LC_ALL', 'C')
}

/** Variables that add include directories or make the compiler write a dependency file. */
export const ADDS_FOLDERS: ReadonlySet<string> = new Set([
  ...INCLUDE_VARIABLES,
  'DEPENDENCIES_OUTPUT',
  'SUNPRO_DEPENDENCIES',
])

import { basename, dirname, posix } from 'node:path'
import { isAtOrBelow } from '../../action/shown-paths.ts'
import { TRAPS_VARIABLE } from '../../base/launcher/launcher-constants.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import { withAncestors } from '../../execution/privacy/marker.ts'
import { disk } from '../../inputs/reads.ts'
import { type Access, hasPath, isOfKernel, type ObserverLog, type Report } from '../../observer/observer-log.ts'
import { isBinary } from '../../toolchain/toolchain-driver.ts'
import type { ListedInput } from '../shared/input-lists.ts'
import type { ObservedCommand } from '../shared/observed/observed-command.ts'
import { type InputAccess, inputAccesses, writes } from '../shared/observed/observed-paths.ts'
import type { RustcComponents } from './components.ts'
import { type Crate, outputPaths } from './crate.ts'
import { isDebugFile } from './debug-files.ts'
import { stemOf } from './dependencies.ts'
import type { Obstacle } from './rustc-command.ts'

// Which records of the observer's log count for a crate. Those of rustc and the linker may be left out where the key covers
// them in another way, or where they cannot affect the outputs. All that a macro may have done counts in full.

/** What a compile took in besides the files that its crate and its dependency file name. */
export interface CrateObservation {
  readonly accesses: readonly InputAccess[]
  readonly inputs: readonly ListedInput[]
}

/** Returns an obstacle if the compile's result must not be stored. */
export function judgeLog(
  components: RustcComponents,
  crate: Crate,
  observed: ObservedCommand,
  log: ObserverLog,
): CrateObservation | Obstacle {
  const { cwd, command, macros, folders } = crate
  const { accesses, reports } = log
  // Until it opens the source, rustc only starts up.
  const source = inFolder(cwd, command.source)
  const begun = accesses.findIndex(({ kind, path }) => kind === 'open' && path === source)
  const expanded = endOfExpansion(crate, log)
  const loaded = new Set(reports.flatMap(({ topic, library }) => (topic === 'loaded' ? library : [])))
  if (begun < 0 || expanded < begun || (macros.size > 0 && loaded.size === 0)) return { reason: 'unobserved' }
  const obstacle = macroObstacle(crate, log)
  if (obstacle !== undefined) return obstacle

  const expansion = accesses.slice(begun, expanded)
  const rejected = new Set(macroCandidates(crate, expansion).filter(({ path }) => !loaded.has(basename(path))))
  const isKnown = knownPaths(components, crate)
  const isInput = (access: Access) => !rejected.has(access) && !isKnown(access.path)
  const stranger = expansion.find((access) => access.kind === 'open' && access.path.endsWith('.so') && isInput(access))
  if (stranger !== undefined) return { reason: 'unobserved', cause: stranger.path }

  const ofMacros = new Set(macroAccesses(crate, log).filter(isInput))
  const counted = withoutRoutine(crate, accesses.slice(begun).filter(isInput), ofMacros)
  const remaining = counted.flatMap((each) => (writes(each) && components.table.exists(each.path) ? each.path : []))
  const read = inputAccesses({ accesses: counted, remaining }, observed)
  if ('reason' in read) return { reason: 'side-effect', cause: read.cause }
  const programs = read.flatMap(({ kind, found, path }) => (kind === 'execute' && found === 'file' ? path : []))
  const program = programs.find((path) => !observed.mayStart(path) || !isBinary(path))
  if (program !== undefined) return { reason: 'unobserved', cause: program }

  const timed = timedAccesses(crate, log).filter(isInput)
  // rustc itself looks only for modules. A macro may look for a file by a path that is the same for every user.
  const hasProbed = [...ofMacros].some(({ found, path }) => found === 'nothing' && !path.endsWith('.rs'))
  const seen = hasProbed || hasSeenRealPaths(crate, log) ? folders.remapped : []
  const bound = [...macros.values()].some(({ readsArguments }) => readsArguments) ? folders.all : seen
  const inputs = [
    ...macroVariables(crate, log),
    ...timed.map(({ path }) => `metadata:${path}` as const),
    ...bound.map(([directory]) => `path:${directory}` as const),
  ]
  return { accesses: read, inputs }
}

/** To find a dependency's macro, rustc reads the metadata of every crate whose name begins like it, old builds included. */
function macroCandidates({ macros, command }: Crate, accesses: readonly Access[]): readonly Access[] {
  const prefixes = [...macros.keys()].map((name) => name.replace(/[-.].*/, ''))
  const folders = new Set(prefixes.length > 0 ? command.dependencyFolders.flatMap(withRealPath) : [])
  return accesses.filter(
    ({ path }) =>
      /\.(?:so|rlib|rmeta)$/.test(path) &&
      folders.has(dirname(path)) &&
      prefixes.some((prefix) => basename(path).startsWith(prefix)),
  )
}

/** The outputs, and what the crate's key covers anyway. rustc also reaches these through their real paths. */
function knownPaths({ toolchains }: RustcComponents, { toolchain, command, files }: Crate): (path: string) => boolean {
  const crates = files.slice(1).flatMap(({ path }) => [path, `${stemOf(path)}.rlib`, `${stemOf(path)}.rmeta`])
  const all = [...toolchains.partsOf(toolchain), ...crates, ...outputPaths(command)]
  const paths = Map.groupBy(all, (path) => basename(path))
  return (path) => {
    const name = basename(path)
    const namesakes = isDebugFile(command, name) ? [`${command.outDir}/${name}`] : paths.get(name)
    return namesakes?.some((known) => known === path || realPath(known) === realPath(path)) ?? false
  }
}

const realPath = (path: string) => disk.realPath(path) ?? path
const withRealPath = (path: string) => [path, realPath(path)]

/** Leaves out what rustc, the loader and the linker do in any checkout, and gives the output directory one spelling. */
function withoutRoutine(
  { command, toolchain, unusedLibraryFolders }: Crate,
  accesses: readonly Access[],
  ofMacros: ReadonlySet<Access>,
): readonly InputAccess[] {
  const realOutDir = realPath(command.outDir)
  // These exist wherever the same call is made. rustc looks at them to resolve links.
  const given = [command.outDir, ...command.dependencyFolders, dirname(toolchain.driver)]
  const implied = new Set(withAncestors(given.flatMap(withRealPath)))
  // The loader searches these in vain, while cargo is still creating them.
  const isInVain = ({ found, path }: Access) => found !== 'file' && isAtOrBelow(path, unusedLibraryFolders)
  return accesses.flatMap((access) => {
    if (!hasPath(access) || isOfKernel(access.path) || access.path === '/etc/ld.so.cache') return []
    const path = isBelow(access.path, realOutDir) ? command.outDir + access.path.slice(realOutDir.length) : access.path
    const spelled = { ...access, path, isOfPlugin: ofMacros.has(access) }
    if (writes(access)) return spelled
    if (implied.has(path)) return spelled.isOfPlugin && access.kind === 'open' ? spelled : []
    return !spelled.isOfPlugin && isInVain(spelled) ? [] : spelled
  })
}

/** What the allocator and the check for stack overflows read. */
const OF_RUNTIME = /^\/(?:proc\/self\/maps|proc\/sys\/vm\/overcommit_memory|sys\/devices\/system\/cpu\/online)$/

/** The index of the access that writes the dependency file, which rustc does once all macros have been expanded; or -1. */
export function endOfExpansion({ command }: Crate, { accesses }: ObserverLog): number {
  const [depFile] = outputPaths(command)
  return accesses.findLastIndex(({ kind, path }) => kind === 'write' && path === depFile)
}

/** The accesses that a macro may have made. They include those of rustc in the same period. */
function macroAccesses(crate: Crate, log: ObserverLog): readonly Access[] {
  const loaded = log.accesses.findIndex(({ kind, path }) => kind === 'open' && crate.macros.has(basename(path)))
  const during = loaded < 0 ? [] : log.accesses.slice(loaded, endOfExpansion(crate, log))
  return during.filter(({ path }) => !OF_RUNTIME.test(path))
}

/** The variable that has the observer trap the imports of these macros. */
export function trapsFor({ macros }: Crate): readonly string[] {
  const names = new Set([...macros].flatMap(([name, { trapped }]) => (trapped.length > 0 ? [name, ...trapped] : [])))
  return names.size > 0 ? [`${TRAPS_VARIABLE}=/${[...names].join('/')}/`] : []
}

/** Something that a macro did, and that a cached result could not reflect. */
function macroObstacle(crate: Crate, log: ObserverLog): Obstacle | undefined {
  const accesses = macroAccesses(crate, log)
  const onlyReads = ({ kind, found, path }: Access) =>
    (kind === 'open' || kind === 'look-up') && found !== 'other' && !isOfKernel(posix.normalize(path))
  const effect = accesses.findLast(({ kind }) => kind === 'execute') ?? accesses.find((access) => !onlyReads(access))
  if (effect !== undefined)
    return { reason: 'side-effect', cause: hasPath(effect) ? effect.path : `system call ${effect.path}` }
  const [used] = log.usedImports
  const cause = used === undefined ? macroWithoutTraps(crate, log) : `a macro used ${used}`
  return cause === undefined ? undefined : { reason: 'unobserved', cause }
}

/** A macro that rustc has opened, and whose imports the observer could not trap. */
function macroWithoutTraps(crate: Crate, log: ObserverLog): string | undefined {
  const trapped = new Set(reportsOf(crate, log, 'trapped').map(({ library }) => library))
  const opened = log.accesses.flatMap(({ kind, path }) => (kind === 'open' ? basename(path) : []))
  return opened.find((name) => crate.macros.get(name)?.trapped.length && !trapped.has(name))
}

/** What the standard library calls to read the clock, or to start a program and wait for it. */
const READS_NO_VARIABLE =
  /^(?:clock_gettime|getpid|gnu_get_libc_version|posix_spawn\w*|pidfd_\w+|sig(?:empty|add)set|pipe2|ioctl|waitp?id)$/

/** Whether `macroVariables` are all that the macros can have put into the outputs. They may ask cargo about the project. */
export function areVariablesKnown(crate: Crate, log: ObserverLog): boolean {
  const programs = macroAccesses(crate, log).filter(({ kind, found }) => kind === 'execute' && found === 'file')
  if (programs.some(({ path }) => path !== crate.call.env.get('CARGO'))) return false
  const others = log.usedImports.filter((name) => !READS_NO_VARIABLE.test(name))
  // Starting a program takes one use of `environ`.
  const isPassedOn = others.every((name) => name === 'environ') && others.length <= programs.length
  return isPassedOn && macroWithoutTraps(crate, log) === undefined
}

export function macroVariables(crate: Crate, log: ObserverLog): readonly ListedInput[] {
  return reportsOf(crate, log, 'variable').map(({ detail }) => `variable:${detail}` as const)
}

/** The accesses to paths whose times a macro may have seen. */
function timedAccesses(crate: Crate, log: ObserverLog): readonly Access[] {
  const queries = reportsOf(crate, log, 'metadata').filter((report) => !isSizeQuery(crate, report))
  if (queries.length === 0 && ![...crate.macros.values()].some(({ queriesDirectly }) => queriesDirectly)) return []
  // A query may be about anything that is open. Of the directories that were only looked up, most are rustc's own business.
  const queried = new Set(queries.map(({ next }) => log.accesses[next]))
  return macroAccesses(crate, log).filter((each) => each.found === 'file' || each.kind === 'open' || queried.has(each))
}

/** The report lists the return addresses of the query, as offsets in the library. */
function isSizeQuery({ macros }: Crate, { library, detail }: Report): boolean {
  const callers = detail.split(',').map((offset) => Number.parseInt(offset, 16))
  const ranges = macros.get(library)?.sizeQueries ?? []
  return ranges.some(({ start, end }) => callers.some((address) => address > start && address <= end))
}

/** Whether a macro may have learned where the sources really are. */
function hasSeenRealPaths(crate: Crate, log: ObserverLog): boolean {
  const mayAskRustc = [...crate.macros.values()].some(({ seesRealPaths }) => seesRealPaths)
  return mayAskRustc || reportsOf(crate, log, 'directory').length > 0
}

function reportsOf({ macros }: Crate, { reports }: ObserverLog, wanted: string): readonly Report[] {
  return reports.filter(({ topic, library }) => topic === wanted && macros.has(library))
}

import { basename, posix } from 'node:path'
import { TRAPS_VARIABLE } from '../../base/launcher/launcher-constants.ts'
import type { Access, ObserverLog, Report } from '../../observer/observer-log.ts'
import { hasPath, isOfKernel } from '../../observer/observer-log.ts'
import type { ListedInput } from '../shared/input-lists.ts'
import type { Crate } from './crate.ts'
import { outputPaths } from './crate.ts'
import type { Obstacle } from './rustc-command.ts'

/** What the allocator and the check for stack overflows read. */
const OF_RUNTIME = /^\/(?:proc\/self\/maps|proc\/sys\/vm\/overcommit_memory|sys\/devices\/system\/cpu\/online)$/

/** The index of the access that writes the dependency file, which rustc does once all macros have been expanded; or -1. */
export function endOfExpansion({ command }: Crate, { accesses }: ObserverLog): number {
  const [depFile] = outputPaths(command)
  return accesses.findLastIndex(({ kind, path }) => kind === 'write' && path === depFile)
}

/** The accesses that a macro may have made. They include those of rustc in the same period. */
export function macroAccesses(crate: Crate, log: ObserverLog): readonly Access[] {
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
export function macroObstacle(crate: Crate, log: ObserverLog): Obstacle | undefined {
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
export function timedAccesses(crate: Crate, log: ObserverLog): readonly Access[] {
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
export function hasSeenRealPaths(crate: Crate, log: ObserverLog): boolean {
  const mayAskRustc = [...crate.macros.values()].some(({ seesRealPaths }) => seesRealPaths)
  return mayAskRustc || reportsOf(crate, log, 'directory').length > 0
}

function reportsOf({ macros }: Crate, { reports }: ObserverLog, wanted: string): readonly Report[] {
  return reports.filter(({ topic, library }) => topic === wanted && macros.has(library))
}

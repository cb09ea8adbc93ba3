import { programName } from '../../base/programs/program-name.ts'
import { DEFAULT_TOOL, parseSubject } from '../../base/programs/tool-names.ts'
import { CHANGE_ADVICE } from './change-advice.ts'
import type { Change } from './explanation.ts'
import { hasLeftGuesses, isMostlyEarly } from './look-ahead.ts'
import { BUSY_SHARE, type Machine, OBSTACLES } from './machines.ts'
import type { TimedGroup } from './reason-groups.ts'
import type { RecordedBuild } from './recorded-build.ts'
import { largest, sumOf, type TimedCall, type Timeline } from './timeline.ts'

export interface Findings {
  readonly build: RecordedBuild
  readonly timeline: Timeline
  readonly machines: readonly Machine[]
  readonly local: readonly TimedGroup[]
  readonly misses: readonly TimedGroup[]
}

interface Facts extends Findings {
  /** The slots that the build could use, with its own cores. */
  readonly slots: number
  readonly ownSlots: number
  /** The share of the build's time of the compiles that were not cached. */
  readonly compiledMs: number
  /** The most that parallel work can save, since the longest compile remains. */
  readonly parallelGainMs: number
}

/** A change is worth naming if it can save this share of the build, and this much time. */
const GAIN_MIN = { share: 0.15, ms: 500 }

/** The change that would shorten a build most, estimated from the times of its calls. Null if none would do much. */
export function bestChange(findings: Findings): Change | null {
  const { machines, timeline } = findings
  const slots = sumOf(machines, ({ obstacle, freeSlots }) => (obstacle === null ? freeSlots : 0))
  const longestMs = largest(timeline.compiled, ({ runMs }) => runMs)?.runMs ?? 0
  const compiledMs = sumOf(timeline.compiled, ({ shareMs }) => shareMs)
  const ownSlots = machines[0]?.freeSlots ?? 1
  const facts = { ...findings, slots, ownSlots, compiledMs, parallelGainMs: compiledMs - longestMs }
  const isWorthwhile = ({ gainMs }: Change) => gainMs >= Math.max(GAIN_MIN.ms, GAIN_MIN.share * timeline.wallMs)
  const unused = unusedMachines(facts).filter(isWorthwhile)
  const changes = [
    ...[avoidableMisses, otherCommands, slowLinks, longCompile, fewJobs, keptLocal].flatMap((find) => find(facts)),
    ...(unused.length > 0 ? unused : moreMachines(facts)),
  ]
  const best = largest(changes.filter(isWorthwhile), ({ gainMs }) => gainMs)
  if (best === undefined) return null
  return { ...best, gainMs: Math.round(best.gainMs), why: `${best.why.charAt(0).toUpperCase()}${best.why.slice(1)}.` }
}

/** Misses that follow from ordinary work. */
const EXPECTED_MISSES = /^(?:first-time|other-words|no-lookup|(?:source|header|input|compiler)-changed)$/
/** These are probably deliberate, unless the previous build had them too. */
const EXPECTED_ONCE = /^(?:arguments|environment)-changed$/

function avoidableMisses({ misses, build: { previousMisses = [] } }: Facts): readonly Change[] {
  return misses
    .filter(({ code }) => (EXPECTED_ONCE.test(code) ? previousMisses.includes(code) : !EXPECTED_MISSES.test(code)))
    .map(({ count, why, remedy, shareMs }) => ({
      code: 'cache-misses',
      gainMs: shareMs,
      why: `${compiles(count)} missed the cache (${why})`,
      remedy,
    }))
}

/** A shorter build gains too little from `--cache-commands` to be worth its caveats. */
const CACHE_COMMANDS_MIN_MS = 5_000

function mayGainFromCachedCommands({ build, timeline: { time, wallMs } }: Facts): boolean {
  const isOffered = build.self.canCacheCommands === true && build.commands === undefined
  const isSlow = wallMs >= CACHE_COMMANDS_MIN_MS && time.noCompilerMs > wallMs / 2
  return isOffered && isSlow && buildsWithMakeOrNinja(build.command)
}

function otherCommands(facts: Facts): readonly Change[] {
  const { time, calls, wallMs } = facts.timeline
  const { commands } = facts.build
  const change = { code: 'other-commands', gainMs: time.noCompilerMs }
  if (commands?.count) {
    const why = 'the build waited for commands that were not cached'
    const remedy = CHANGE_ADVICE['see-commands']
    return [{ ...change, gainMs: Math.min(time.noCompilerMs, commands.cpuMs), why, remedy }]
  }
  const suggestion = mayGainFromCachedCommands(facts) ? CHANGE_ADVICE['cache-commands'] : undefined
  if (calls.length === 0) {
    const routing = CHANGE_ADVICE['route-compilers']
    const remedy =
      suggestion === undefined ? routing : `${routing} Its time may also have gone into other commands. ${suggestion}`
    return [{ ...change, why: 'no compiler call of this build reached hybridgrid', remedy }]
  }
  const gaps: { readonly from: number; readonly to: number }[] = []
  let last: TimedCall | undefined
  for (const next of calls.toSorted((a, b) => a.from - b.from)) {
    gaps.push({ from: last?.to ?? 0, to: next.from })
    if (last === undefined || next.to > last.to) last = next
  }
  gaps.push({ from: last?.to ?? 0, to: wallMs })
  const { from = 0, to = 0 } = largest(gaps, (gap) => gap.to - gap.from) ?? {}
  // A query or a configure test is named after its compiler, which tells nothing about the place in the build.
  const named = calls.filter(({ call }) => call.compile || call.link)
  const later = named.filter((each) => each.from >= to)
  const next = largest(later, (each) => -each.from)
  const previous = largest(named, (each) => each.to)
  const where = next ? `, before ${next.call.subject}` : previous ? `, after ${previous.call.subject}` : ''
  const why = `the build waited for commands other than compilers; the longest wait was ${seconds(to - from)}${where}`
  return [{ ...change, why, remedy: suggestion ?? CHANGE_ADVICE['faster-steps'] }]
}

function slowLinks(facts: Facts): readonly Change[] {
  const { time, calls } = facts.timeline
  const { cores } = facts.build.self
  const links = calls.filter(({ part }) => part === 'linksMs')
  const link = largest(links, ({ shareMs }) => shareMs)
  if (link === undefined) return []
  const why = `the build waited for links, above all ${seconds(link.shareMs)} for ${link.call.subject}`
  const faster = CHANGE_ADVICE['faster-linker']
  const mayOverlap = link.shareMs <= time.linksMs / 2 && jobLimit(facts) < cores
  const remedy = mayOverlap ? `${CHANGE_ADVICE['parallel-links'](String(cores))} ${faster}` : faster
  return [{ code: 'slow-links', gainMs: time.linksMs, why, remedy }]
}

/** In a serial build every compile runs alone, so only its time beyond that of a typical one counts. */
function longCompile({ timeline: { compiled }, slots }: Facts): readonly Change[] {
  const longest = largest(compiled, ({ aloneMs }) => aloneMs)
  if (longest === undefined) return []
  const others = compiled.filter((each) => each !== longest).sort((a, b) => a.runMs - b.runMs)
  const typicalMs = others[Math.floor(others.length / 2)]?.runMs ?? 0
  // The rest of a remote compile's time is not the source's fault.
  const { cpuMs = longest.runMs } = longest.call.phases
  const gainMs = Math.min(longest.aloneMs, Math.min(cpuMs, longest.runMs) - typicalMs) * (1 - 1 / slots)
  const why = `the build waited ${seconds(longest.aloneMs)} for ${longest.call.subject} alone`
  return [{ code: 'long-compile', gainMs, why, remedy: CHANGE_ADVICE['split-source'] }]
}

/** Counts the slots that were idle while the build ran all the jobs that it may, and had more to come. */
function fewJobs(facts: Facts): readonly Change[] {
  const { build, ownSlots, timeline, machines, local, slots, parallelGainMs } = facts
  const { periods, compiled } = timeline
  const jobs = jobLimit(facts)
  const lastAt = largest(compiled, ({ from }) => from)?.from ?? 0
  const boundMs = sumOf(local, ({ code, shareMs }) => (code === 'peers-busy' ? 0 : shareMs))
  const boundShare = boundMs / Math.max(1, facts.compiledMs)
  const usable = Math.min(compiled.length, boundShare * ownSlots + (1 - boundShare) * slots)
  if (jobs >= usable || hasLeftGuesses(build)) return []
  const limited = periods.filter(({ part, awaited, from }) => part === 'compilesMs' && awaited >= jobs && from < lastAt)
  const idleMs = sumOf(limited, ({ ms, running, awaited }) => ms * Math.max(0, 1 - Math.max(running, awaited) / usable))
  const all = sumOf(machines, (machine) => (machine.obstacle === null ? machine.slots : 0))
  const why = `the build asked for ${compiles(jobs)} at a time, although ${all} could run`
  const remedy = CHANGE_ADVICE[TAKES_JOBS.test(programOf(build)) ? 'more-jobs' : 'inner-jobs'](String(all))
  return [{ code: 'few-jobs', gainMs: Math.min(idleMs, parallelGainMs), why, remedy }]
}

function programOf({ command }: RecordedBuild): string {
  return programName(command.split(' ', 1)[0] ?? '')
}

/** Build tools that have the option `-j`. */
const TAKES_JOBS = /make$|^(?:cargo|ninja|samu|meson|scons)$/
/** Build tools that run a job for each core unless they are told otherwise. */
const PARALLEL_BY_DEFAULT = /^(?:cargo|ninja|samu|meson)$/

/** The build's `-j`. A variable or a script may have raised it, which shows in the calls that were usually open. */
function jobLimit({ build, timeline: { periods, time } }: Facts): number {
  const { command, self } = build
  const [option, count] =
    [...command.matchAll(/ (?:-[a-z]*j|--jobs|--parallel)(?:[= ]?(\d+))?(?=[ ']|$)/g)].at(-1) ?? []
  const byDefault = PARALLEL_BY_DEFAULT.test(programOf(build)) ? self.cores : 1
  const typed = option === undefined ? byDefault : Number(count ?? Number.POSITIVE_INFINITY)
  let leftMs = time.compilesMs / 10 // Calls overlap for a moment, because each is recorded after it has ended.
  for (const { awaited, ms } of periods.toSorted((a, b) => b.awaited - a.awaited)) {
    leftMs -= ms
    if (leftMs <= 0) return Math.max(typed, awaited)
  }
  return typed
}

function keptLocal(facts: Facts): readonly Change[] {
  const { ownSlots, local, timeline } = facts
  // Only looking ahead fills more slots than the build has jobs, and cargo's compiles are not predicted.
  const { tool } = parseSubject(largest(timeline.compiled, ({ shareMs }) => shareMs)?.call.subject ?? '')
  const slots = tool === DEFAULT_TOOL ? facts.slots : Math.min(facts.slots, jobLimit(facts))
  return local
    .filter(({ code, remedy }) => code !== 'remote-failed' && !remedy.startsWith('No action needed'))
    .map(({ count, why, remedy, shareMs, longestMs }) => {
      const gainMs = Math.min(shareMs * (1 - ownSlots / slots), shareMs - longestMs)
      return { code: 'local-compiles', gainMs, why: `${compiles(count)} could not use other machines (${why})`, remedy }
    })
}

/** Compiles that wait or are in transit count too, so the machines themselves may have been less busy. */
const ENOUGH_WORK = 'the build had enough compiles for all usable slots'

function unusedMachines(facts: Facts): readonly Change[] {
  return [...OBSTACLES].flatMap(([code, { what, remedy }]) => {
    const unused = facts.machines.filter(({ obstacle }) => obstacle === code)
    if (remedy === undefined || unused.length === 0) return []
    const who = unused.length > 2 ? `${unused.length} machines` : unused.map(({ name }) => name).join(' and ')
    const added = sumOf(unused, ({ freeSlots }) => freeSlots)
    const gainMs = gainOfSlots(facts, added)
    return { code: 'unused-machines', gainMs, why: `${ENOUGH_WORK}, while ${who} ${what}`, remedy }
  })
}

function moreMachines(facts: Facts): readonly Change[] {
  if (facts.build.peers === undefined) return []
  const jobs = isMostlyEarly(facts.timeline) ? '' : ', and raise `-j` to match'
  const remedy = CHANGE_ADVICE['more-machines'](jobs)
  return [{ code: 'more-machines', gainMs: gainOfSlots(facts, facts.slots), why: ENOUGH_WORK, remedy }]
}

/** Reasons to stay local that another machine would remove. */
const LACK_OF_PEERS = /^(?:no-.*peers|no-toolchain|toolchain-in-transit|peers-busy|peers-lost|overdue)$/

/** More slots shorten only the time in which all were busy with compiles that may run elsewhere. */
function gainOfSlots({ timeline, local, slots, compiledMs, parallelGainMs }: Facts, added: number): number {
  const more = Math.max(0, Math.min(added, timeline.compiled.length - slots))
  const isFull = ({ part, awaited, running }: Timeline['periods'][number]) =>
    part === 'compilesMs' && Math.max(awaited, running) >= BUSY_SHARE * slots
  const fullMs = sumOf(timeline.periods.filter(isFull), ({ ms }) => ms)
  const movableMs = compiledMs - sumOf(local, ({ code, shareMs }) => (LACK_OF_PEERS.test(code) ? 0 : shareMs))
  return Math.min(parallelGainMs, (Math.min(fullMs, movableMs) * more) / (slots + more))
}

function compiles(count: number): string {
  return count === 1 ? 'one compile' : `${count} compiles`
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`
}

const BUILD_TOOL = /^(?:g?make|ninja|ninja-build)$/
/** Programs that run the rest of their command line, and the words that may come before that. */
const PREFIX = /^(?:env|nice|ionice|time|nohup|timeout|-.*|\d+\w?|\w+=.*)$/
/** Options whose value is a separate word, and no goal. */
const TAKES_VALUE = /^(?:-[CfIoW]|--(?:directory|file|makefile|build|config|preset))$/
/** Goals whose commands always run or write nothing, also with a prefix or a suffix as in `distcheck` and `install/strip`. */
const UNCACHED_GOAL = /^(?:dist|un|install|maintainer-)?(?:check|tests?|install|clean)(?:$|[-_/])/

/** Whether a command line has make or ninja build something, as opposed to testing, installing or cleaning. */
export function buildsWithMakeOrNinja(command: string): boolean {
  const words = command.replaceAll("'", '').split(' ')
  const start = words.findIndex((word) => !PREFIX.test(word) && !PREFIX.test(programName(word)))
  const [path = '', ...args] = words.slice(start)
  const program = programName(path)
  const isBuild =
    BUILD_TOOL.test(program) ||
    (program === 'cmake' && args[0] === '--build') ||
    (program === 'meson' && args[0] === 'compile')
  const goals = args.filter((_, index) => !TAKES_VALUE.test(args[index - 1] ?? ''))
  return isBuild && !goals.some((goal) => UNCACHED_GOAL.test(goal.replace(/^--target=/, '')))
}

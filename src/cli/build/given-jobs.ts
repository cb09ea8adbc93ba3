import { readFileSync } from 'node:fs'
import { programName } from '../../base/program-name.ts'
import { fields, flag, number, text } from '../../base/shape.ts'
import type { AskAgent } from '../agent-client.ts'
import { type AddedJobsComponents, DELETE_ON_ERROR_OPTION, gnuVersion, needsMakefiles } from './added-jobs.ts'
import { cmakeBuild, cmakeBuildTool } from './cmake-build.ts'
import { jobsFor, makeArgs, wantsJobs } from './jobs-option.ts'
import { type MakeArgs, parseMakeArgs } from './make-args.ts'
import type { Ending } from './run-command.ts'
import { identifyMakefile } from './serial-builds.ts'

type Environment = Readonly<Record<string, string | undefined>>

/** A build whose jobs hgbuild manages beyond adding a `-j` to make or ninja. */
export interface JobsPlan {
  /** The command and MAKEFLAGS without their `-j`. */
  readonly words: readonly string[]
  readonly makeFlags: string
  /** Undefined for a `cmake --build` without `-j`, which gets one. */
  readonly jobs: number | undefined
  /** The make or ninja that runs the jobs. */
  readonly tool: string
  /** Undefined for ninja. */
  readonly make: MakeArgs | undefined
}

/** Undefined if the command is to run as it is, or only needs a `-j` added by `runWithJobs`. */
export function planJobs(command: readonly string[], env: Environment, cwd: string): JobsPlan | undefined {
  const given = takeJobs(command)
  const cmake = cmakeBuild(given.words)
  const tool = cmake === undefined ? command[0] : cmakeBuildTool(cmake, cwd)
  if (tool === undefined || env.GNUMAKEFLAGS) return undefined
  const isNinja = programName(tool) === 'ninja'
  const flags = env.MAKEFLAGS ?? ''
  const inherited = takeJobs(flags.split(/\s+/).filter((word) => word !== ''))
  const makeFlags = inherited.words.join(' ')
  // An outer jobserver is in charge, and options cannot be appended to variable definitions.
  if (/--jobserver|\\|(?:^| )--(?: |$)/.test(flags)) return undefined
  const toolWords = cmake === undefined ? given.words : [tool, '-C', cmake.folder, ...cmake.targets]
  if (!wantsJobs(toolWords, makeFlags)) return undefined
  // ninja's `-n` and `-t` build nothing, like make's, and the same goals must not run twice.
  if (isNinja && !wantsJobs(['make', ...toolWords.slice(1).filter((word) => word !== '-v')], '')) return undefined
  const level = cmake === undefined ? undefined : env.CMAKE_BUILD_PARALLEL_LEVEL
  if (level !== undefined || (cmake !== undefined && given.words.some((word) => /^(?:-j|--parallel)/.test(word))))
    return undefined
  const jobs = given.jobs ?? (isNinja ? undefined : inherited.jobs)
  if (jobs === undefined ? cmake === undefined || isNinja : jobs < 2 || env.HG_LEND_JOBS === 'off') return undefined
  if (jobs !== undefined && env.HG_REMOTE === 'off') return undefined
  const make = isNinja ? undefined : parseMakeArgs(toolWords.slice(1), makeFlags)
  return { words: given.words, makeFlags, jobs, tool, make }
}

/** Removes each `-jN`, `-j N`, `--jobs=N` and `--parallel N`, also from a group such as `-skj4`. The last one counts. */
function takeJobs(command: readonly string[]): { readonly words: readonly string[]; readonly jobs?: number } {
  const words: string[] = []
  let jobs: number | undefined
  const left = [...command]
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    const [, group = '', attached] = /^(?:-([BdekrRsSvw]*)j|--(?:jobs|parallel)=?)(\d*)$/.exec(word) ?? []
    const count = attached === '' && /^\d+$/.test(left[0] ?? '') ? left.shift() : attached
    if (word === '--') words.push(word, ...left.splice(0))
    else if (!count) words.push(word)
    else {
      jobs = Number(count)
      if (group !== '') words.push(`-${group}`)
    }
  }
  return jobs === undefined ? { words } : { words, jobs }
}

export interface PlannedJobsComponents extends AddedJobsComponents {
  readonly ask: AskAgent
}

export interface PlannedJobsInit {
  readonly command: readonly string[]
  readonly cwd: string
  readonly stdinIsFile: boolean
  /** Whether the native launcher starts the command, and so can open a jobserver for it. */
  readonly isLaunched: boolean
  readonly platform?: NodeJS.Platform
}

/** Runs a build with more jobs than the user asked for. If that fails, it runs again as typed, and that result counts. */
export async function runPlanned(
  components: PlannedJobsComponents,
  plan: JobsPlan,
  init: PlannedJobsInit,
): Promise<Ending> {
  const { run, report, serialBuilds } = components
  const { command, cwd, stdinIsFile } = init
  const { make, jobs } = plan
  if (stdinIsFile || (make !== undefined && serialBuilds.has(make, cwd))) return run(command)
  const first = await (jobs === undefined ? runCmake(components, plan) : runLending(components, plan, jobs, init))
  if (first === undefined) return run(command)
  const { ending, added } = first
  if (added === undefined || ending.kind !== 'exited' || ending.code === 0 || ending.interrupted) return ending
  report(`${programName(command[0] ?? '')} failed with the ${added} that hgbuild added; retrying without it`)
  const last = await run(command)
  if (make !== undefined && last.kind === 'exited' && last.code === 0) await serialBuilds.add(make, cwd)
  return last
}

interface FirstTry {
  readonly ending: Ending
  /** What was added, for the message. Undefined if that turned out to be nothing. */
  readonly added: string | undefined
}

/** cmake's makefiles have `.DELETE_ON_ERROR` already. */
async function runCmake({ run, slots }: PlannedJobsComponents, { words }: JobsPlan): Promise<FirstTry | undefined> {
  const jobs = jobsFor((await slots()) ?? 1)
  return jobs === 1 ? undefined : { ending: await run([...words, `-j${jobs}`]), added: `-j${jobs}` }
}

const isOpened = fields({ path: text })
const isLimit = fields({ path: text, jobs: number })
const isClosed = fields({ hasLent: flag })

/** Replaces the `-j` with a jobserver of the node, which lends the tokens of compiles that wait for peers. */
async function runLending(
  components: PlannedJobsComponents,
  plan: JobsPlan,
  jobs: number,
  { cwd, isLaunched, platform = process.platform }: PlannedJobsInit,
): Promise<FirstTry | undefined> {
  const { run, ask, slots, versionOf, deleteOnError } = components
  const { words, makeFlags, tool, make } = plan
  const version = versionOf(tool)
  const options = make === undefined ? ninjaOptions(version, jobs) : makeOptions(gnuVersion(version), jobs)
  // On macOS, cmake closes the descriptors of a jobserver, and make would warn and run one job at a time.
  const losesPipe = platform === 'darwin' && cmakeBuild(words) !== undefined && gnuVersion(version) < FIFO_SINCE
  if (make === undefined ? options === undefined : losesPipe) return runLimited(components, plan, jobs)
  if (options === undefined || !isLaunched || (make !== undefined && setsJobs(make, cwd))) return undefined
  await slots() // A node that has just started first looks for peers.
  const { path } = (await ask('open-jobserver', isOpened, { jobs }).catch(() => undefined)) ?? {}
  if (path === undefined) return undefined // Windows, or an older node.
  return runAndClose(ask, path, async () => {
    const isMake = makeArgs(words, '') !== undefined
    const variables = isMake && needsMakefiles(version) ? await deleteOnError() : {}
    const command = isMake && !needsMakefiles(version) ? words.toSpliced(1, 0, DELETE_ON_ERROR_OPTION) : words
    const MAKEFLAGS = `${makeFlags} ${options(path)}`
    return variables && run(command, { ...variables, MAKEFLAGS, HG_JOBSERVER: path })
  })
}

/** Raises the `-j` of a tool that cannot join a jobserver. The node holds its local compiles and links to `jobs`. */
async function runLimited(
  { run, ask, slots }: PlannedJobsComponents,
  { words }: JobsPlan,
  jobs: number,
): Promise<FirstTry | undefined> {
  await slots()
  const limit = await ask('limit-local-jobs', isLimit, { jobs }).catch(() => undefined)
  if (limit === undefined) return undefined // No peers, or an older node.
  const command = words.toSpliced(cmakeBuild(words) === undefined ? 1 : words.length, 0, `-j${limit.jobs}`)
  return runAndClose(ask, limit.path, () => run(command, { HG_JOBSERVER: limit.path }))
}

async function runAndClose(
  ask: AskAgent,
  path: string,
  build: () => Promise<Ending | undefined>,
): Promise<FirstTry | undefined> {
  let ending: Ending | undefined
  let hasLent = true // Unless the node is still there to deny it.
  try {
    ending = await build()
  } finally {
    hasLent = (await ask('close-jobserver', isClosed, { path }).catch(() => undefined))?.hasLent ?? hasLent
  }
  return ending && { ending, added: hasLent ? 'parallelism' : undefined }
}

/** GNU Make 4.4 opens a jobserver by name. Older versions inherit its descriptors. */
const FIFO_SINCE = 404

type JobserverOptions = (path: string) => string

/** What each version of make passes to its sub-makes. The launcher replaces `R,W` with descriptors (jobserver.c). */
function makeOptions(version: number, jobs: number): JobserverOptions | undefined {
  if (version >= FIFO_SINCE) return (path) => `-j${jobs} --jobserver-auth=fifo:${path}`
  if (version >= 402) return () => `-j${jobs} --jobserver-auth=R,W`
  return version >= 381 ? () => '-j --jobserver-fds=R,W' : undefined
}

/** ninja joins a jobserver since 1.13. */
function ninjaOptions(version: string, jobs: number): JobserverOptions | undefined {
  const [, major = 0, minor = 0] = /^(\d+)\.(\d+)/.exec(version)?.map(Number) ?? []
  return major * 100 + minor >= 113 ? (path) => `-j${jobs} --jobserver-auth=fifo:${path}` : undefined
}

/** A `-j` that the makefile adds to MAKEFLAGS yields to one on the command line, but not to a jobserver. */
function setsJobs(make: MakeArgs, cwd: string): boolean {
  try {
    return /MAKEFLAGS\s*[:+?]*=.*(?:-j|--jobs\b)/.test(readFileSync(identifyMakefile(make, cwd).makefile, 'utf8'))
  } catch {
    return false // make reports that itself.
  }
}

import { type Clock, nextTurn } from '../../base/clock.ts'
import { allowsRemote, isOff, unclearRemote } from '../../base/data/switches.ts'
import { messageOf } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import {
  BUILD_ID_BYTES,
  GUARD_VARIABLE,
  IGNORE_TRACER_VARIABLE,
  TARGET_VARIABLE,
} from '../../base/launcher/launcher-constants.ts'
import type { Random } from '../../base/random.ts'
import { isTraced } from '../../base/system/traced.ts'
import { whyInvalid } from '../../cache/remote/storage-choice.ts'
import { markedBuildVariables } from '../../execution/privacy/marker.ts'
import { hasLostSettings, LOST_SETTINGS } from '../../execution/privacy/sudo.ts'
import { newerDirectoryFormat } from '../../node/settings/stored-formats.ts'
import { LIKELY_COMPILER } from '../../status/node-fit.ts'
import { isNodeStatus } from '../../status/snapshot.ts'
import { MADE_BY_PEERS } from '../../toolchain/targets.ts'
import { type AskAgent, isAnything } from '../agent-client.ts'
import { CommandError, commandFailed, EXIT, printError } from '../exit-codes.ts'
import type { EnsuredNode } from '../nodes/ensure-node.ts'
import { otherVersionNotice } from '../nodes/other-version.ts'
import { nativeRemedy } from '../package-folder.ts'
import type { Terminal } from '../terminal/terminal.ts'
import { counted } from '../terminal/wording.ts'
import { type RoutedBuild, routedBuild } from '../wrappers/build-environment.ts'
import { isBazel } from '../wrappers/build-tools.ts'
import { isCompilerName, isOneCompile, looksLikeCompiler } from '../wrappers/compiler-commands.ts'
import type { CompilersFolder } from '../wrappers/compilers-folder.ts'
import type { LauncherProgram } from '../wrappers/programs-in-path.ts'
import { buildBeginning, likelyCompiler } from './build-beginning.ts'
import { writeRecords } from './build-records.ts'
import { finishStorage } from './build-storage.ts'
import { NODE_RESTARTED, printSummary } from './build-summary.ts'
import { type CacheCommandsInit, cachesCommands, whyCommandsAreNotCached } from './cache-commands.ts'
import { HG_COMMANDS, hgbuildHelp, parseHgbuild } from './hgbuild-options.ts'
import { assignments, describeBuild } from './known-build.ts'
import { withNinjaJobs } from './ninja-jobs.ts'
import { type BuildNode, nodeForBuild, requirePeerForTarget, unsafeNode } from './node-for-build.ts'
import { ProgressLine, type Screen, showsProgress, withProgress } from './progress-line.ts'
import type { CommandRun, Ending } from './run-command.ts'
import { forTarget, type TargetedCommand, type TargetInit } from './target-option.ts'

export interface HgbuildComponents {
  readonly clock: Clock
  readonly random: Random
  readonly ask: AskAgent
  /** Has the node watch for this process's death, until the returned function is called. */
  readonly holdBuild: (build: string) => Promise<() => void>
  /** Starts the build's spawner if this system has them, and returns a function that ends it. */
  readonly startSpawner?: (build: string) => (() => Promise<unknown>) | undefined
  readonly terminal: Pick<Terminal, 'out' | 'err'>
  readonly compilers: CompilersFolder
  readonly run: (command: Omit<CommandRun, 'descriptors' | 'ignored'>) => Promise<Ending>
}

export interface HgbuildInit extends TargetInit {
  readonly argv: readonly string[]
  readonly env: NodeJS.ProcessEnv
  readonly cwd: string
  readonly stateDirectory: string
  /** Undefined if the launcher has not been built. */
  readonly launcher: LauncherProgram | undefined
  readonly version: string
  readonly stderrIsTerminal: boolean
  /** Undefined if the terminal cannot show a progress line. */
  readonly screen: Screen | undefined
}

/** Runs a build, or one compile, with its compilers routed through the mesh. Ends as the command did; never rejects. */
export async function runHgbuild(components: HgbuildComponents, init: HgbuildInit): Promise<Ending> {
  const { terminal } = components
  try {
    const call = parseHgbuild(init.argv, init.cwd)
    if (call.kind === 'run' && call.command.length > 0) {
      if (isBazel(call.command[0] ?? '')) return await runBazel(components, init, call)
      return await runWithMesh(components, init, { ...call, typed: call.command, ...forTarget(call, init) })
    }
    if (call.kind === 'version') terminal.out(`${init.version}\n`)
    else if (call.kind === 'help') terminal.out(hgbuildHelp())
    else terminal.err(hgbuildHelp())
    return { kind: 'exited', code: call.kind === 'run' ? EXIT.usage : EXIT.ok }
  } catch (error) {
    return { kind: 'exited', code: printError(error, terminal) }
  }
}

interface RunCall extends TargetedCommand {
  /** The command before a cross compiler took the place of its program. */
  readonly typed: readonly string[]
  readonly variables: Readonly<Record<string, string>>
}

async function runBazel(
  { terminal, run }: HgbuildComponents,
  { env }: HgbuildInit,
  { command, variables }: Pick<RunCall, 'command' | 'variables'>,
): Promise<Ending> {
  if ((variables.HG_QUIET ?? env.HG_QUIET) === undefined)
    terminal.err('hybridgrid: Bazel runs without the mesh, but can use it as its remote cache; see docs/gateway.md\n')
  const ending = await run({ words: command, env })
  if (ending.kind === 'not-run') terminal.err(`hgbuild: ${command[0]}: ${ending.why}\n`)
  return ending
}

async function runWithMesh(components: HgbuildComponents, init: HgbuildInit, call: RunCall): Promise<Ending> {
  const { terminal } = components
  const madeByPeers = call.tools && call.elsewhere?.name
  let env: HgbuildInit['env'] = {
    ...init.env,
    ...call.tools,
    ...(madeByPeers && { [MADE_BY_PEERS]: madeByPeers }),
    ...call.variables,
  }
  const report = (line: string) =>
    printsMessages({ ...init, env }, call.command) ? terminal.err(`hybridgrid: ${line}\n`) : undefined
  if (call.elsewhere !== undefined && !allowsRemote(Object.entries(env))) {
    throw commandFailed(
      `no local compiler can build for ${call.elsewhere.name}, and --no-remote rules out peers`,
      'leave out --no-remote and unset HG_REMOTE, or install a cross compiler on this machine',
    )
  }
  const unclear = unclearRemote(Object.entries(env))
  if (unclear !== undefined) report(`compiling locally because ${unclear}`)
  if (!allowsRemote(Object.entries(env))) env = { ...env, HG_REMOTE: 'off' } // Launchers know only this spelling.
  const route = routing(components, init, call.command)
  const obstacle = whyNoNode(init)
  const node: BuildNode =
    obstacle !== undefined
      ? { kind: 'none', why: obstacle, late: false }
      : await nodeForBuild(components, {
          cwd: init.cwd,
          stateDirectory: init.stateDirectory,
          env: { ...env, [LIKELY_COMPILER]: likelyCompiler(call.command, env) },
          meanwhile: () => looksLikeCompiler(call.command[0] ?? '') || ifThere(() => route(env)), // The build reports a failure.
          version: init.version,
          waiting: () => report('waiting for the local node to start'),
        })
  if (call.elsewhere !== undefined) await requirePeerForTarget(components, call.elsewhere, node)
  if (call.tools !== undefined) report(`building with ${formatAssignments(call.tools)}`)
  if (node.kind === 'none') {
    if (node.isOtherRelease) env = { ...env, HG_REMOTE: 'off' } // That node may still serve some launchers.
    const why = obstacle === UNDER_TRACER || node.isOtherRelease ? node.why : `no node could be started: ${node.why}`
    if (isOff(env.HG_FALLBACK)) throw new CommandError(EXIT.noNode, why, 'see `hg doctor`')
    report(node.late ? `compiling locally until the node responds: ${node.why}` : `compiling locally because ${why}`)
  } else if (env.HG_VERBOSE !== undefined) {
    report(
      `node ${node.status.name}, ${counted(node.status.peers, 'other machine')}, ${counted(node.status.meshSlots, 'slot')} in the mesh`,
    )
  }
  const unsafe = node.kind === 'running' ? unsafeNode(node.status, { ...init, env, unfit: node.unfit }) : undefined
  if (unsafe !== undefined) {
    env = { ...env, HG_REMOTE: 'off' }
    report(`compiling locally because ${unsafe}`)
  }
  const invalid = whyInvalid({ url: env.HG_CACHE_REMOTE || undefined, mode: env.HG_CACHE_REMOTE_MODE || undefined })
  if (invalid !== undefined) report(`using no storage because ${invalid}`)
  const notice = node.kind === 'none' ? undefined : otherVersionNotice(node.status, init)
  if (notice !== undefined) report(notice)
  if (call.elsewhere !== undefined && isCompilerName(call.command[0] ?? ''))
    env = { ...env, [TARGET_VARIABLE]: call.elsewhere.name, [GUARD_VARIABLE]: undefined }
  // The launcher knows to print the place for `cc`, but not for the cross compiler that replaces it.
  if (call.typed[0] !== call.command[0] && announcesLocation({ ...init, env }, call.typed))
    env = { ...env, HG_VERBOSE: '1' }
  const launcher = obstacle === undefined ? init.launcher : undefined
  const isPlain = [call.elsewhere, call.tools, notice, unsafe, unclear, invalid].every((each) => each === undefined)
  const calledWith = isPlain ? init.env : undefined
  const placed = { ...init, env, launcher, route, calledWith, command: call.command, node, report }
  const ending = await runPlaced(components, placed)
  if (ending.kind === 'not-run')
    terminal.err(`hgbuild: ${call.command[0]}: ${ending.why}\n${commandHint(call.command)}`)
  return ending
}

/** A hint for a command of `hg` that was given to `hgbuild`. */
function commandHint(typed: readonly string[]): string {
  return HG_COMMANDS.includes(typed[0] ?? '') ? `  hint: did you mean \`hg ${typed.join(' ')}\`?\n` : ''
}

/** A node that starts under a tracer keeps it from ending, and one outside it would look ahead in vain. */
const UNDER_TRACER = `the build runs under a tracer, such as strace or proot; ${IGNORE_TRACER_VARIABLE}=on overrides this`

function whyNoNode({ launcher, env, stateDirectory }: HgbuildInit): string | undefined {
  if (launcher === undefined) return `the launcher is not built; ${nativeRemedy}`
  if (isTraced(env)) return UNDER_TRACER
  return hasLostSettings((name) => env[name]) ? LOST_SETTINGS : newerDirectoryFormat(stateDirectory)
}

interface PlacedInit extends HgbuildInit {
  readonly command: readonly string[]
  readonly node: EnsuredNode
  readonly report: (line: string) => void
  readonly route: ReturnType<typeof routing>
  /** The environment before our options changed it; undefined if the node must not remember this build. */
  readonly calledWith: HgbuildInit['env'] | undefined
}

type Routed = RoutedBuild & { readonly build: string; readonly routedAt: number }

/** Returns a function that sets up a build's wrappers. It repeats that only if the environment has changed. */
function routing({ clock, random, compilers }: HgbuildComponents, init: HgbuildInit, words: readonly string[]) {
  const { stateDirectory, cwd } = init
  const native = process.platform !== 'win32'
  const known = new Map<HgbuildInit['env'], Routed>()
  return (env: HgbuildInit['env']) =>
    known.getOrInsertComputed(env, () => {
      const build = env.HG_BUILD ?? random.hex(BUILD_ID_BYTES)
      const routed = routedBuild(compilers, { words, env }, { stateDirectory, build, cwd, native })
      return { ...routed, build, routedAt: clock.wallTime() }
    })
}

function formatAssignments(tools: Readonly<Record<string, string>>): string {
  return Object.entries(tools)
    .map(([name, value]) => `${name}=${value.includes(' ') ? `'${value}'` : value}`)
    .join(' ')
}

/**
 * Whether to print where a compile ran. Mirrors the launcher: for `cc` and `c++`, in verbose mode, or on a terminal.
 */
function announcesLocation({ env, stderrIsTerminal }: HgbuildInit, [tool]: readonly string[]): boolean {
  if (env.HG_BUILD !== undefined) return false
  return tool === 'cc' || tool === 'c++' || env.HG_VERBOSE !== undefined || stderrIsTerminal
}

/**
 * Whether to print our messages. A single compile is silent in scripts, because configure treats stderr as warnings.
 */
function printsMessages({ env, stderrIsTerminal }: HgbuildInit, command: readonly string[]): boolean {
  if (env.HG_QUIET !== undefined) return false
  return !isOneCompile(command) || env.HG_VERBOSE !== undefined || stderrIsTerminal
}

/** Passes a single compile straight to the launcher; runs a build in an environment with compiler wrappers. */
async function runPlaced(components: HgbuildComponents, init: PlacedInit): Promise<Ending> {
  const { run } = components
  const { launcher, stateDirectory, env, command } = init
  const [program = ''] = command
  if (launcher === undefined) {
    warnOfUncachedCommands(init, { hasNode: false, catchesPaths: false })
    return run({ words: command, env })
  }
  if (looksLikeCompiler(program)) {
    // The launcher sent us to start a node; HG_NODE_STARTED keeps it from doing so again.
    const started = { ...env, HG_HOME: stateDirectory, HG_NODE_STARTED: '1' }
    return run({ words: [launcher.file, ...command], env: started, calledAs: 'hgbuild' })
  }
  return runBuild(components, init)
}

async function runBuild(components: HgbuildComponents, init: PlacedInit): Promise<Ending> {
  const { clock, run, ask } = components
  const { env, cwd, command, node, report } = init
  const outer = env.HG_BUILD
  const routed = tryRouting(init)
  const facts = { hasNode: node.kind !== 'none', catchesPaths: routed?.catchesPaths === true }
  const hasWarned = warnOfUncachedCommands(init, facts)
  const begun = clock.now()
  const begunAt = clock.wallTime()
  if (routed === undefined) return run({ words: command, env })
  const { build } = routed
  const inner = outer !== undefined || node.kind === 'none'
  // The build runs even if the node does not record it.
  if (!inner)
    await ask('build-begins', isAnything, buildBeginning(build, { words: command, cwd, env })).catch(() => undefined)
  const release = inner ? undefined : await components.holdBuild(build)
  const stopSpawner = inner ? undefined : components.startSpawner?.(build)
  const words = await withNinjaJobs({ ...routed, cwd }, () => slotsOfMesh(components, node))
  const switchedOff = hasWarned && { HG_CACHE_COMMANDS: 'off' }
  const work = () => run({ words, env: { ...routed.env, ...markedBuildVariables(cwd), ...switchedOff } })
  const isShown = !inner && init.screen !== undefined && showsProgress(command, env)
  const line = isShown ? new ProgressLine(init.screen) : undefined
  const ended = line === undefined ? work() : withProgress({ ask, clock, line }, build, work)
  await Promise.race([ended, nextTurn()]) // The command starts first.
  // The launcher ends a remembered build with its summary, which a single compile must not print in a script.
  // Nor would it repeat the warning.
  if (!inner && !isOneCompile(command) && !hasWarned) remember(ask, init, routed, words)
  const ending = await ended
  if (inner) return ending // An outer hgbuild prints the summary.
  release?.()
  await stopSpawner?.()
  const exitCode = ending.kind === 'signalled' ? null : ending.code
  await ask('build-ended', isAnything, { build, exitCode }).catch(() => undefined)
  if (ending.kind === 'not-run') return ending
  await writeRecords(ask, build, env, report)
  const mayWait = exitCode !== null && !isOneCompile(command)
  const storageLines = await finishStorage(components, { build, cwd, env, begun, mayWait })
  if (!printsMessages(init, command)) return ending
  const durationMs = clock.now() - begun
  const last = await ask('status', isNodeStatus).catch(() => undefined)
  const hasRestarted = last !== undefined && last.startedAt !== node.status.startedAt
  const searched = { ...routed, words: command, env, cwd, stateDirectory: init.stateDirectory, begunAt, durationMs }
  const counts = await printSummary(ask, build, durationMs, report, hasRestarted ? undefined : searched)
  for (const line of storageLines) report(line)
  if (counts !== undefined && hasRestarted) report(NODE_RESTARTED)
  return ending
}

/** Says so if `--cache-commands` has no effect on a build, and returns whether it did. An outer hgbuild has done that already. */
function warnOfUncachedCommands(init: PlacedInit, facts: Pick<CacheCommandsInit, 'hasNode' | 'catchesPaths'>): boolean {
  const { command, report } = init
  if (!cachesCommands(init.env) || init.env.HG_BUILD !== undefined || isOneCompile(command)) return false
  const why = whyCommandsAreNotCached({ ...init, ...facts })
  if (why !== undefined) report(`--cache-commands has no effect because ${why}`)
  return why !== undefined
}

/** Sends the node a record of how this build was started, so that it can start the next one without Node.js. */
function remember(ask: AskAgent, init: PlacedInit, routed: Routed, started: readonly string[]): void {
  const { argv, cwd, env, calledWith, stateDirectory } = init
  const reportingOption = env.HG_VERBOSE ?? env.HG_TRACE ?? env.HG_COMPILE_COMMANDS
  if (calledWith === undefined || reportingOption !== undefined) return
  const startedAt = routed.routedAt
  const build = ifThere(() => describeBuild({ argv, cwd, env: calledWith, routed, startedAt, stateDirectory }))
  const typed = { args: argv, cwd, env: assignments(calledWith), started }
  if (build !== undefined) ask('remember-build', isAnything, { ...build, typed }).catch(() => undefined)
}

/** A full disk or a directory owned by another user must not stop the build. */
function tryRouting({ route, env, node, report }: PlacedInit): Routed | undefined {
  try {
    return route(env)
  } catch (error) {
    if (node.kind !== 'none')
      report(`compiling locally because the compiler wrappers could not be set up: ${messageOf(error)}`)
    return undefined
  }
}

/** How long to wait for a newly started node to discover peers. Only builds that get more jobs wait. */
const DISCOVERY_MS = 1_000
const POLL_MS = 50

async function slotsOfMesh({ ask, clock }: HgbuildComponents, node: EnsuredNode): Promise<number | undefined> {
  if (node.kind === 'none') return undefined
  const until = clock.now() + (node.startedByUs ? DISCOVERY_MS : 0)
  let { status } = node
  while (status.peers === 0 && clock.now() < until) {
    await clock.sleep(POLL_MS)
    status = (await ask('status', isNodeStatus).catch(() => undefined)) ?? status
  }
  return status.meshSlots
}

import { isAbsolute } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { encode } from 'cborg'
import type { BuildLauncher, BuildStarter } from '../../agent/build-launcher.ts'
import { fields, list, text } from '../../base/data/shape.ts'
import { fileView } from '../../base/files/file-view.ts'
import { BUILD_ID_BYTES, ENDED_BUILD, PRELOAD_VARIABLE, STARTED_BUILD } from '../../base/launcher/launcher-constants.ts'
import type { Random } from '../../base/random.ts'
import { SavedState, type SavedStateComponents } from '../../base/state/saved-state.ts'
import { environmentOf } from '../../execution/calls/call.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import { markedBuildVariables } from '../../execution/privacy/marker.ts'
import { namedDestinations } from '../../execution/privacy/named-destinations.ts'
import type { BasicsInit } from '../../node/node-basics.ts'
import { decodeAs } from '../../protocols/cbor.ts'
import { isNodeFit } from '../../status/node-fit.ts'
import { isNodeStatus } from '../../status/snapshot.ts'
import { type AskAgent, isAnything } from '../agent-client.ts'
import { commandName, naming } from '../command-name.ts'
import { isOtherTree } from '../wrappers/cmake-launcher.ts'
import { buildBeginning } from './build-beginning.ts'
import { finishStorage } from './build-storage.ts'
import { NODE_RESTARTED, printSummary } from './build-summary.ts'
import { cachesCommands, publishesRecords } from './cache-commands.ts'
import {
  assignments,
  commandOf,
  environmentDigest,
  isKnownBuild,
  isTypedBuild,
  type KnownBuild,
  routingArguments,
  stampFiles,
  type TypedBuild,
} from './known-build.ts'
import { withNinjaJobs } from './ninja-jobs.ts'
import { showsProgress, withProgress } from './progress-line.ts'
import {
  type BuildWithCalls,
  encodeSavedBuilds,
  isSavedCall,
  parseVariables,
  removeOldFifos,
  savedCall,
} from './saved-builds.ts'

export interface KnownBuildsComponents extends SavedStateComponents {
  readonly random: Random
}

/** Enough for the combinations of command, directory and shell that a user builds with in a day. */
const BUILDS_MAX = 50
/** After this, `hgbuild` runs in full again and marks its wrappers as used; unused ones are removed after a day. */
const KNOWN_FOR_MS = 3_600_000

/** The command lines and directories of one build that a launcher can start without a node. */
const CALLS_MAX = 16

const isEntry = fields({ known: isKnownBuild, calls: list(isSavedCall, CALLS_MAX) })
const isFile = fields({ version: text, builds: list(isEntry, BUILDS_MAX) })
const hasTyped = fields({ typed: isTypedBuild })

/** A build that the launcher is about to start, or has started. */
interface ServedBuild {
  readonly build: string
  readonly words: readonly string[]
  /** The whole environment of the build. */
  readonly env: Readonly<Record<string, string>>
  readonly elapsedMs: number
  readonly catchesPaths: boolean
  readonly request: { readonly argv: readonly string[]; readonly env: readonly string[] }
}

/**
 * Lets the node start a build the way `hgbuild` last did. Finding compilers and preparing wrappers takes Node.js and
 * about 0.2 s of CPU, longer than a small build, so `hgbuild` tells the node the outcome, which outlasts a restart.
 *
 * Next time, the launcher sends `build`. If the node knows the call, it answers with `run`. The launcher starts the
 * build, forwards signals, sends `exited`, prints what the agent sends until `exit`, and ends as the build did.
 * If the node is lost, the build goes on, and the launcher then asks any new node for the summary.
 *
 * Otherwise the agent closes the socket and the launcher becomes Node.js. That happens if the program, environment, PATH
 * directories, compilers or tools have changed; in another directory if the program or `HG_HOME` is relative; after
 * `KNOWN_FOR_MS`; and with options that need Node.js, such as `-v`, `--trace`, `--compile-commands` and `--target`.
 *
 * A launcher also starts a known build while no node runs; see docs/development/build-start.md.
 */
export class KnownBuilds implements BuildStarter {
  readonly #components: KnownBuildsComponents
  readonly #stateDirectory: string
  readonly #saved: SavedState
  #builds: readonly BuildWithCalls[]
  #noting: Promise<unknown> = Promise.resolve()

  constructor(
    components: KnownBuildsComponents,
    { version, stateDirectory }: Pick<BasicsInit, 'version' | 'stateDirectory'>,
  ) {
    this.#components = components
    this.#stateDirectory = stateDirectory
    this.#saved = new SavedState(components, () => encode({ version, builds: this.#builds }))
    const stored = decodeAs(isFile, components.file.read())
    this.#builds = stored?.version === version ? stored.builds : [] // Another version may start builds in another way.
  }

  async stop(): Promise<void> {
    await this.#noting
    await this.#saved.flush()
    removeOldFifos(this.#stateDirectory, this.#components.clock.wallTime())
  }

  forLaunchers(settings: string): Uint8Array | undefined {
    return encodeSavedBuilds(this.#builds, { stateDirectory: this.#stateDirectory, settings })
  }

  remember(build: unknown): void {
    if (!isKnownBuild(build) || !hasTyped(build)) return
    const { typed, ...known } = build
    const before = this.#builds.find(({ known: { call } }) => isSame(call, known.call) && call.cwd === known.call.cwd)
    const entry = { known, calls: before?.known.stamp === known.stamp ? before.calls : [] }
    this.#builds = [entry, ...this.#builds.filter((each) => each !== before)].slice(0, BUILDS_MAX)
    this.#saved.changed()
    this.#noteCall(entry, typed)
  }

  #noteCall(entry: BuildWithCalls, typed: TypedBuild): void {
    const note = async () => {
      const call = await savedCall(typed, { ...entry.known.call, stateDirectory: this.#stateDirectory })
      if (!isSavedCall(call) || isDeepStrictEqual(call, entry.calls[0])) return
      entry.calls = [call, ...entry.calls.filter(({ name }) => name !== call.name)].slice(0, CALLS_MAX)
      this.#saved.changed()
    }
    this.#noting = this.#noting.then(note).catch(() => undefined) // Such a call needs Node.js, which says what is wrong.
  }

  async serve(launcher: BuildLauncher, answer: (name: string, args: unknown) => Promise<unknown>): Promise<void> {
    const ask: AskAgent = async (question, shape, args) => {
      const given = await answer(question, args)
      return shape(given) ? given : undefined
    }
    const { tool, args, cwd, env: given } = launcher.hello
    if (tool === ENDED_BUILD) return this.#finishAfterRestart(launcher, ask)
    if (tool === STARTED_BUILD) return this.#takeOn(launcher, ask)
    const words = commandOf(args, cwd)
    const entry = this.#find(launcher.hello, words)
    if (entry === undefined || launcher.closed.aborted) return
    const { changes, isOtherTree } = entry.known
    const env = parseVariables([...given, ...changes])
    if (cachesCommands(env) && !publishesRecords(this.#stateDirectory)) return // `hgbuild` says why.
    const fit = await ask('fit', isNodeFit, namedDestinations(env, cwd))
    // The key file has changed, or another build has started this node, which `hgbuild` may replace.
    if (fit !== undefined && (!fit.hasKey || (!fit.hasPeers && fit.isReplaceable))) return
    const status = await ask('status', isNodeStatus)
    if (status?.unsafe) return // `hgbuild` says why.
    const build = this.#components.random.hex(BUILD_ID_BYTES)
    const argv = await withNinjaJobs({ words, env, cwd }, async () => status?.meshSlots)
    const request = { argv, env: [...changes, ...assignments(markedBuildVariables(cwd)), `HG_BUILD=${build}`] }
    const catchesPaths = isOtherTree === undefined
    await this.#supervise(launcher, ask, { build, words, env, elapsedMs: 0, catchesPaths, request })
    this.#noteCall(entry, { args, cwd, env: given, started: argv })
  }

  /** Serves the rest of a build that has started without a node. Each of its calls is checked against the node's mesh key. */
  async #takeOn(launcher: BuildLauncher, ask: AskAgent): Promise<void> {
    const [elapsed, ...args] = launcher.hello.args
    const env = parseVariables(launcher.hello.env)
    const words = commandOf(args, launcher.hello.cwd)
    const catchesPaths = env[PRELOAD_VARIABLE] !== undefined
    const served = { build: env['HG_BUILD'] ?? '', words, env, elapsedMs: Number(elapsed) || 0, catchesPaths }
    await this.#supervise(launcher, ask, { ...served, request: { argv: words, env: [] } })
  }

  async #supervise(launcher: BuildLauncher, ask: AskAgent, served: ServedBuild): Promise<void> {
    const { clock } = this.#components
    const { build, words, env, elapsedMs, catchesPaths, request } = served
    const { cwd } = launcher.hello
    const begun = clock.now() - elapsedMs
    const begunAt = clock.wallTime() - elapsedMs
    const beginning = { ...buildBeginning(build, { words, cwd, env }), startedAt: Math.round(begunAt) }
    await ask('build-begins', isAnything, beginning)
    const report = reporter(launcher, env)
    let exitCode: number | null = null
    try {
      const work = () => launcher.run({ ...request, maxBytes: 0, stdout: 'inherit', stderr: 'inherit' })
      const line = { show: (text: string) => launcher.show(text), end: () => undefined }
      const isShown = launcher.hasScreen && showsProgress(words, env)
      const child = await (isShown ? withProgress({ ask, clock, line }, build, work) : work())
      if (child === undefined) return
      exitCode = child.exitCode ?? null
    } catch (error) {
      if (!launcher.closed.aborted) throw error // Otherwise the launcher was killed.
    } finally {
      await ask('build-ended', isAnything, { build, exitCode })
    }
    if (launcher.closed.aborted) return
    const storageLines = await finishStorage({ ask, clock }, { build, cwd, env, begun, mayWait: exitCode !== null })
    const durationMs = clock.now() - begun
    const searched = { words, env, cwd, stateDirectory: this.#stateDirectory, catchesPaths, begunAt, durationMs }
    if (env['HG_QUIET'] === undefined) await printSummary(ask, build, durationMs, report, searched)
    for (const line of storageLines) report(line)
    await launcher.exit(0)
  }

  /** Ends a build that an earlier node has started. */
  async #finishAfterRestart(launcher: BuildLauncher, ask: AskAgent): Promise<void> {
    const { clock } = this.#components
    const { cwd, args } = launcher.hello
    const env = parseVariables(launcher.hello.env)
    const build = env['HG_BUILD'] ?? ''
    const [elapsedMs = 0, exitCode = null] = args.map(Number)
    const begun = clock.now() - elapsedMs
    await ask('build-ended', isAnything, { build, exitCode })
    const storageLines = await finishStorage({ ask, clock }, { build, cwd, env, begun, mayWait: exitCode !== null })
    const report = reporter(launcher, env)
    if (env['HG_QUIET'] === undefined) await printSummary(ask, build, clock.now() - begun, report, undefined)
    for (const line of [...storageLines, NODE_RESTARTED]) report(line)
    await launcher.exit(0)
  }

  /** Finds a record that matches this invocation and is still valid. */
  #find(hello: LauncherHello, words: readonly string[]): BuildWithCalls | undefined {
    const { compiler, args, cwd, env, fileView: view } = hello
    const routing = routingArguments(args, words)
    const call = { program: compiler, routing, cwd, env: environmentDigest(env), fileView: view }
    const entry = this.#builds.find(
      ({ known }) =>
        isSame(known.call, call) &&
        (known.call.cwd === cwd || !dependsOnFolder(words, hello)) &&
        (known.isOtherTree === undefined || known.isOtherTree === isOtherTree(words, cwd)),
    )
    if (entry === undefined || view !== fileView()) return undefined
    const { at, files, stamp } = entry.known
    const ageMs = this.#components.clock.wallTime() - at
    return ageMs >= 0 && ageMs < KNOWN_FOR_MS && stampFiles(files).stamp === stamp ? entry : undefined
  }
}

function reporter(launcher: BuildLauncher, env: Readonly<Record<string, string>>): (line: string) => void {
  return naming(
    () => commandName(env),
    (text) => (env['HG_QUIET'] === undefined ? launcher.print('stderr', `hybridgrid: ${text}\n`) : undefined),
  )
}

/** Whether the record involves a relative path such as `./configure`. Builds with one in PATH are never recorded. */
function dependsOnFolder([program = '']: readonly string[], hello: LauncherHello): boolean {
  const stateDirectory = environmentOf({ hello }).get('HG_HOME') ?? ''
  return (program.includes('/') && !isAbsolute(program)) || (stateDirectory !== '' && !isAbsolute(stateDirectory))
}

/** Compares two invocations, ignoring the working directory. */
function isSame(one: KnownBuild['call'], other: KnownBuild['call']): boolean {
  const same = one.program === other.program && one.env === other.env
  return same && one.fileView === other.fileView && one.routing === other.routing
}

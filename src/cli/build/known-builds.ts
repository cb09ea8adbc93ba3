import { isAbsolute } from 'node:path'
import { encode } from 'cborg'
import type { BuildLauncher, BuildStarter } from '../../agent/build-launcher.ts'
import { fields, list, text } from '../../base/data/shape.ts'
import { fileView } from '../../base/files/file-view.ts'
import { ENDED_BUILD } from '../../base/launcher/launcher-constants.ts'
import type { Random } from '../../base/random.ts'
import { SavedState, type SavedStateComponents } from '../../base/state/saved-state.ts'
import { environmentOf } from '../../execution/calls/call.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import { markedBuildVariables } from '../../execution/privacy/marker.ts'
import { decodeAs } from '../../protocols/cbor.ts'
import { isNodeFit } from '../../status/node-fit.ts'
import { isNodeStatus } from '../../status/snapshot.ts'
import { type AskAgent, isAnything } from '../agent-client.ts'
import { commandName, naming } from '../command-name.ts'
import { askNetworks, openMeshLine } from '../network-notices.ts'
import { buildBeginning } from './build-beginning.ts'
import { finishStorage } from './build-storage.ts'
import { BUILD_ID_BYTES, NODE_RESTARTED, printSummary } from './build-summary.ts'
import { cachesCommands, publishesRecords } from './cache-commands.ts'
import {
  commandOf,
  environmentDigest,
  isKnownBuild,
  type KnownBuild,
  routingArguments,
  stampFiles,
} from './known-build.ts'
import { missedCompiles } from './missed-compiles.ts'
import { withNinjaJobs } from './ninja-jobs.ts'
import { showsProgress } from './progress-line.ts'
import { withProgress } from './watched-build.ts'

export interface KnownBuildsInit {
  readonly version: string
  readonly stateDirectory: string
}

export interface KnownBuildsComponents extends SavedStateComponents {
  readonly random: Random
}

/** Enough for the combinations of command, directory and shell that a user builds with in a day. */
const BUILDS_MAX = 50
/** After this, `hgbuild` runs in full again and marks its wrappers as used; unused ones are removed after a day. */
const KNOWN_FOR_MS = 3_600_000

const isFile = fields({ version: text, builds: list(isKnownBuild, BUILDS_MAX) })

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
 */
export class KnownBuilds implements BuildStarter {
  readonly #components: KnownBuildsComponents
  readonly #stateDirectory: string
  readonly #saved: SavedState
  #builds: readonly KnownBuild[]

  constructor(components: KnownBuildsComponents, { version, stateDirectory }: KnownBuildsInit) {
    this.#components = components
    this.#stateDirectory = stateDirectory
    this.#saved = new SavedState(components, () => encode({ version, builds: this.#builds }))
    const stored = decodeAs(isFile, components.file.read())
    this.#builds = stored?.version === version ? stored.builds : [] // `hgbuild` may have to say that the node is older.
  }

  stop(): Promise<void> {
    return this.#saved.flush()
  }

  remember(build: unknown): void {
    if (!isKnownBuild(build)) return
    const others = this.#builds.filter(({ call }) => !isSame(call, build.call) || call.cwd !== build.call.cwd)
    this.#builds = [build, ...others].slice(0, BUILDS_MAX)
    this.#saved.changed()
  }

  async serve(launcher: BuildLauncher, answer: (name: string, args: unknown) => Promise<unknown>): Promise<void> {
    const ask: AskAgent = async (question, shape, args) => {
      const given = await answer(question, args)
      return shape(given) ? given : undefined
    }
    if (launcher.hello.tool === ENDED_BUILD) return this.#finishAfterRestart(launcher, ask)
    const words = commandOf(launcher.hello.args, launcher.hello.cwd)
    const known = this.#find(launcher.hello, words)
    if (known === undefined || launcher.closed.aborted) return
    const { clock, random } = this.#components
    const build = random.hex(BUILD_ID_BYTES)
    const { changes } = known
    const begun = clock.now()
    const begunAt = clock.wallTime()
    const { cwd, env: given } = launcher.hello
    const env = Object.fromEntries(environmentOf({ hello: { env: [...given, ...changes] } }))
    if (cachesCommands(env) && !publishesRecords(this.#stateDirectory)) return // `hgbuild` says why.
    const beginning = buildBeginning(build, { words, cwd, env })
    const fit = await ask('fit', isNodeFit, beginning.destinations)
    // The key file has changed, or another build has started this node, which `hgbuild` may replace.
    if (fit !== undefined && (!fit.hasKey || (!fit.hasPeers && fit.isReplaceable))) return
    const status = await ask('status', isNodeStatus)
    if (status?.unsafe) return // `hgbuild` says why.
    const isQuiet = env['HG_QUIET'] !== undefined
    await ask('build-begins', isAnything, beginning)
    const report = reporter(launcher, env)
    const networks = status?.meshOpen && !isQuiet ? await askNetworks(ask, 'network-news') : undefined
    if (networks !== undefined) report(openMeshLine(networks))
    let exitCode: number | null = null
    try {
      const argv = await withNinjaJobs({ words, env, cwd }, async () => status?.meshSlots)
      const marked = Object.entries(markedBuildVariables(cwd)).map((pair) => pair.join('='))
      const request = { argv, env: [...changes, ...marked, `HG_BUILD=${build}`], maxBytes: 0 }
      const work = () => launcher.run({ ...request, stdout: 'inherit', stderr: 'inherit' })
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
    const findMissed = () =>
      missedCompiles({ words, env, cwd, stateDirectory: this.#stateDirectory, catchesPaths: true, begunAt, durationMs })
    if (!isQuiet) await printSummary(ask, build, durationMs, report, findMissed)
    for (const line of storageLines) report(line)
    await launcher.exit(0)
  }

  /** Ends a build that an earlier node has started. */
  async #finishAfterRestart(launcher: BuildLauncher, ask: AskAgent): Promise<void> {
    const { clock } = this.#components
    const { cwd, args } = launcher.hello
    const env = Object.fromEntries(environmentOf(launcher))
    const build = env['HG_BUILD'] ?? ''
    const [elapsedMs = 0, exitCode = null] = args.map(Number)
    const begun = clock.now() - elapsedMs
    await ask('build-ended', isAnything, { build, exitCode })
    const storageLines = await finishStorage({ ask, clock }, { build, cwd, env, begun, mayWait: exitCode !== null })
    const report = reporter(launcher, env)
    if (env['HG_QUIET'] === undefined) await printSummary(ask, build, clock.now() - begun, report, () => undefined)
    for (const line of [...storageLines, NODE_RESTARTED]) report(line)
    await launcher.exit(0)
  }

  /** Finds a record that matches this invocation and is still valid. */
  #find(hello: LauncherHello, words: readonly string[]): KnownBuild | undefined {
    const { compiler, args, cwd, env, fileView: view } = hello
    const call = {
      program: compiler,
      routing: routingArguments(args, words),
      cwd,
      env: environmentDigest(env),
      fileView: view,
    }
    const known = this.#builds.find(
      (each) => isSame(each.call, call) && (each.call.cwd === cwd || !dependsOnFolder(words, hello)),
    )
    if (known === undefined || view !== fileView()) return undefined
    const ageMs = this.#components.clock.wallTime() - known.at
    const isValid = ageMs >= 0 && ageMs < KNOWN_FOR_MS && stampFiles(known.files).stamp === known.stamp
    return isValid ? known : undefined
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

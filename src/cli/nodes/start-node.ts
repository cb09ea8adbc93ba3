import { existsSync, statSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { flushCompileCache } from 'node:module'
import { isatty } from 'node:tty'
import { aborted } from 'node:util'
import { periodicPause } from '../../base/async/repeat.ts'
import { type Clock, systemClock } from '../../base/clock.ts'
import { errnoOf } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { temporaryFolder } from '../../base/files/temporary-folder.ts'
import { agentAddress } from '../../base/launcher/agent-address.ts'
import { agentFolders } from '../../base/launcher/agent-connection.ts'
import { STATIC_PEERS_MAX } from '../../base/limits/limits.ts'
import { systemRandom } from '../../base/random.ts'
import { settingsFolder } from '../../base/state/settings-folder.ts'
import { stateFile } from '../../base/state/state-files.ts'
import type { Answers } from '../../node/node-basics.ts'
import type { RunningNode } from '../../node/running-node.ts'
import type { Settings } from '../../node/settings/settings-table.ts'
import { isNodeFit, STARTED_BY_BUILD } from '../../status/node-fit.ts'
import type { NodeStatus } from '../../status/snapshot.ts'
import { isAnything } from '../agent-client.ts'
import { closeInherited } from '../build/descriptors.ts'
import { KnownBuilds } from '../build/known-builds.ts'
import { prepareCodeCache, pruneCodeCache } from '../code-cache.ts'
import type { CommandCall, Context } from '../command.ts'
import { CommandError, EXIT, type ExitCode, printError } from '../exit-codes.ts'
import { followFile, launcherFile, packageVersion, pageFolder, sandboxFile } from '../package-folder.ts'
import { otherOwner, ownerMarker, recordFileView } from './directory-owner.ts'
import { keyAnswers, trustedNetwork } from './key-change.ts'
import { nodeBanner } from './node-banner.ts'
import { isFrozenStatus } from './other-version.ts'
import { withToken } from './page-link.ts'
import { hasEnded } from './processes.ts'
import { answerRestart, replaceProcess } from './restart.ts'
import { LIVE_SETTINGS, settingsAnswers } from './settings-answers.ts'
import { startsNode, withStartLock } from './start-lock.ts'
import { logFile, makeStateDirectory } from './state-directory.ts'
import { tuneV8 } from './v8-settings.ts'

/** Runs a node in this process until it is stopped. It restarts on request, and for a new identity, mesh key or temporary directory. */
export async function runNode(
  initial: Settings,
  context: Context,
  { flags, words }: CommandCall = { flags: {}, words: [] },
  onStart?: (context: Context, status: NodeStatus) => Promise<void>,
): Promise<ExitCode> {
  const { stateDirectory, terminal, interrupted } = context
  let settings = initial
  let node: RunningNode | undefined
  let restart = Promise.withResolvers<'restarted'>()
  const restartWith = (changed: Settings) => {
    // The ports stay, even if they were picked freely: peers and browsers may know them.
    settings = { ...changed, port: node?.port || changed.port, httpPort: node?.httpPort || changed.httpPort }
    restart.resolve('restarted')
  }
  const update = (changed: Settings) => {
    settings = changed
    node?.settingsChanged()
  }
  let isReplaced = false
  const replace = (changed: Settings) => {
    settings = changed
    isReplaced = true
    restart.resolve('restarted')
  }
  // A node that a build has started stays off the network, until the user invites or joins other machines.
  let mayHide = flags.background === true && flags['by-hand'] !== true
  const keys = { ...context, settings: () => settings, meshKey: () => node?.meshKey, restart: restartWith }
  const restartWithNewKey = (changed: Settings) => {
    mayHide = false
    network.close()
    restartWith(changed)
  }
  const own = { ...context, flags, settings: () => settings }
  const answers: Answers = [
    ...keyAnswers({ ...keys, restart: restartWithNewKey }),
    ...settingsAnswers(own, update),
    ['restart', () => answerRestart(own, replace)],
  ]
  makeStateDirectory(stateDirectory)
  prepareCodeCache(context.env)
  const { openLog } = await import('../../node/logging.ts')
  const log = openLog(logFile(stateDirectory), settings.logLevel)
  // Builds on other machines depend on this process: a failed background task is logged and does not end it.
  process.on('unhandledRejection', (error) =>
    log.warn('a background task failed; please report this bug', { why: error instanceof Error ? error.stack : error }),
  )
  const waiting = (pid: number) =>
    terminal.err(`waiting for another \`hg node start\` (process ${pid}), which is still starting\n`)
  const network = trustedNetwork({ ...keys, log })
  const report = (line: string) => {
    if (flags.background !== true) terminal.err(`${line}\n`)
    return flags.background !== true && isatty(2)
  }
  const configured = settingsFolder(stateDirectory)
  const start = async (renewsIdentity: boolean) => {
    await refuseSecond(context)
    recordFileView(stateDirectory)
    const { startNode } = await import('../../node/node.ts') // Lazy: `--detach` does not need it.
    const current = { ...settings }
    for (const name of LIVE_SETTINGS) Object.defineProperty(current, name, { get: () => settings[name] })
    return startNode(current, {
      stateDirectory,
      // Root keeps its identity key out of another user's directory.
      known: otherOwner(ownerMarker(configured)) === undefined ? configured : stateDirectory,
      log,
      sandboxHelper: sandboxFile,
      followLibrary: followFile,
      launcher: launcherFile,
      pageFolder,
      version: packageVersion,
      renewsIdentity,
      membership: { mayHide, network, report },
      answers,
      builds: new KnownBuilds(
        { clock: systemClock, random: systemRandom, log, file: stateFile(log, stateDirectory, 'known-builds.cbor') },
        { version: packageVersion, stateDirectory },
      ),
    })
  }
  const ended = new AbortController()
  for (let renewsIdentity = true; ;) {
    const isFirst = node === undefined
    const work = async (): Promise<RunningNode> => {
      await node?.stop() // Under the lock, so that a build waits for this node instead of starting another.
      if (isReplaced) replaceProcess(words, context)
      restart = Promise.withResolvers()
      return start(renewsIdentity)
    }
    const temporary = temporaryFolder(stateDirectory)
    node = await withStartLock({ ...context, starts: startsNode, waiting }, stateDirectory, work, interrupted)
    flushCompileCache() // The next start would reject bytecode that is saved after V8's flags have changed.
    tuneV8() // Only now: with changed flags, V8 recompiles Node's built-in modules.
    const shown = process.stderr.isTTY ? withToken(node.status()) : node.status() // A log must not hold the token.
    if (isFirst || isReplaced) terminal.err(nodeBanner(shown, settings))
    isReplaced = false
    const signal = AbortSignal.any([interrupted, ended.signal])
    if (isFirst)
      onStart?.({ ...context, interrupted: signal }, node.status()).catch(
        (error) => signal.aborted || printError(error, terminal),
      )
    void node.rekeyed.then((peers) =>
      restartWithNewKey({ ...settings, peers: [...new Set([...settings.peers, ...peers])].slice(0, STATIC_PEERS_MAX) }),
    )
    const watching = new AbortController()
    const lost = watchNodeFiles(systemClock, { stateDirectory, temporary }, watching.signal)
    const ending = await Promise.race([node.idle, aborted(interrupted, context), restart.promise, lost]).finally(() =>
      watching.abort(),
    )
    if (ending === 'displaced') {
      terminal.err(`the node ends, because its socket or ${stateDirectory} was removed\n`)
      // An orderly stop would write to that directory and remove the socket, which may be another node's by now.
      process.exit(EXIT.failed)
    }
    if (ending === 'restart') restartWith(settings)
    if (ending === 'done' || interrupted.aborted) break
    // Renew the identity only once: a man in the middle could otherwise fake a duplicate identity repeatedly.
    if (ending === 'renewed') renewsIdentity = false
  }
  ended.abort()
  await node.stop()
  node.leaveToLaunchers()
  pruneCodeCache(context.env, context.clock.wallTime())
  return EXIT.ok
}

/** Stops an idle node that a build has started and that is off the network, so that the user's node can take its place. */
export async function makeRoom({ ask, clock }: Pick<Context, 'ask' | 'clock'>): Promise<void> {
  const status = await ask('status', isFrozenStatus)
  if (status?.port !== 0 || !(await ask('fit', isNodeFit, { storage: { env: {} } }))?.isReplaceable) return
  await ask('stop', isAnything, { pid: status.pid })
  await hasEnded(clock, status.pid)
}

/** Throws `CommandError` if a node is already running with this state directory. */
export async function refuseSecond({ ask, stateDirectory }: Pick<Context, 'ask' | 'stateDirectory'>): Promise<void> {
  const status = await ask('status', isFrozenStatus)
  if (status === undefined) return
  throw new CommandError(
    EXIT.alreadyRunning,
    `node ${status.name} (process ${status.pid}) is already running with the state directory ${stateDirectory}`,
    'to enter a code, run `hg mesh join`; otherwise stop it with `hg node stop`, or set HG_HOME to another directory for a second node',
  )
}

const CHECK_MS = 2_000

/**
 * Watches the files that a node which has just started depends on. `displaced` if its state directory or socket was
 * removed or replaced, `restart` if it needs another temporary directory, and undefined once `stopping` is aborted.
 */
async function watchNodeFiles(
  clock: Clock,
  { stateDirectory, temporary }: { readonly stateDirectory: string; readonly temporary: string },
  stopping: AbortSignal,
): Promise<'displaced' | 'restart' | undefined> {
  const sockets = process.platform === 'win32' ? [] : agentFolders(stateDirectory).map((each) => agentAddress(each))
  const socket = sockets.find(existsSync)
  const inode = socket && ifThere(() => statSync(socket, { bigint: true }).ino)
  const hasLostSocket = async () =>
    socket === undefined ? sockets.length > 0 : ((await inodeOf(socket)) ?? inode) !== inode
  // A socket in the directory disappears with it.
  const holdsSocket = socket === agentAddress(stateDirectory) && inode !== undefined
  const hasLostDirectory = async () => !holdsSocket && (await inodeOf(stateDirectory)) === 'gone'
  while (true) {
    await periodicPause(clock, CHECK_MS, stopping)
    if (stopping.aborted) return undefined
    if ((await hasLostSocket()) || (await hasLostDirectory())) return 'displaced'
    if ((await inodeOf(temporary)) === 'gone') return 'restart'
  }
}

/** Undefined after an error. A network disk may fail or stall for a moment. */
function inodeOf(path: string): Promise<bigint | 'gone' | undefined> {
  return stat(path, { bigint: true }).then(
    ({ ino }) => ino,
    (error: unknown) => (['ENOENT', 'ENOTDIR'].includes(errnoOf(error)) ? 'gone' : undefined),
  )
}

/** Frees a background node from the process that started it, because it outlives that process and serves others. */
export function leaveStarter(stateDirectory: string): void {
  closeInherited()
  process.chdir(stateDirectory)
  if (process.env[STARTED_BY_BUILD] === undefined) return
  process.umask((process.umask(0o077) & 0o077) | 0o022) // Only the wish to hide files from others is kept.
  for (const [name, value = ''] of Object.entries(process.env)) if (!isKept(name, value)) delete process.env[name]
}

/** Whether a variable is a setting, or describes the user and the machine rather than one build. */
function isKept(name: string, value: string): boolean {
  if (name === 'TMPDIR') return MAC_USER_TMPDIR.test(value)
  return KEPT.test(name) || (process.platform === 'win32' && KEPT_ON_WINDOWS.test(name))
}

/** PATH, RUSTUP_HOME and DEVELOPER_DIR tell where the machine's compilers are. */
const KEPT = /^(?:HG_?\w+|XDG_\w+|HOME|PATH|SUDO_UID|TZ|RUSTUP_HOME|DEVELOPER_DIR|KUBERNETES_SERVICE_HOST)$/i
const KEPT_ON_WINDOWS = /^(?:System\w+|Program.+|User\w+|Home\w+|\w*AppData|WinDir|ComSpec|PathExt|Te?mp)$/i
const MAC_USER_TMPDIR = /^(?:\/private)?\/var\/folders\/[^/]+\/[^/]+\/T\/?$/

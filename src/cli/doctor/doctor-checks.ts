import { existsSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { printable } from '../../base/data/printable.ts'
import { messageOf } from '../../base/errors.ts'
import { agentAddress } from '../../base/launcher/agent-address.ts'
import { newerStateFiles } from '../../base/state/state-files.ts'
import { outputOf } from '../../base/system/child-processes.ts'
import { wouldShadowListener } from '../../base/system/ports.ts'
import { DISCOVERY_FAULTS, probeMulticast } from '../../node/libp2p/discovery.ts'
import { offeredSlots } from '../../node/machine/load.ts'
import { memoryBytes } from '../../node/machine/machine-memory.ts'
import { isAheadStatus } from '../../status/ahead-status.ts'
import { isNodeStatus, isWorkerList } from '../../status/snapshot.ts'
import { isPeerFailureList, isUnidentifiedList } from '../../status/toolchain-listing.ts'
import { isFaultyList } from '../../status/verification.ts'
import type { ToolCheck } from '../../tools/definition.ts'
import { TOOLS } from '../../tools/registry.ts'
import { type AskAgent, askList, identifyCompilers, isSilence } from '../agent-client.ts'
import { checkCompatible, checkScanner } from '../cc/doctor-checks.ts'
import { hgPrograms, programsNamed } from '../command-name.ts'
import { currentFolder } from '../current-folder.ts'
import { settingsWarnings } from '../nodes/node-settings.ts'
import { isFrozen, isFrozenStatus, isUsable, otherVersionNotice } from '../nodes/other-version.ts'
import { launcherFile, nativeRemedy, packageFolder, packageVersion } from '../package-folder.ts'
import { faultyNotice } from '../peer-notices.ts'
import { byteSize, counted } from '../terminal/wording.ts'
import { launcherProgram } from '../wrappers/programs-in-path.ts'
import { bad, type Check, type CheckContext, type Diagnosis, type Finding, ok, warn } from './diagnosis.ts'
import { checkDirectory } from './directory-check.ts'
import { DOCTOR_ADVICE } from './doctor-advice.ts'
import { checkPeers, checkShipping } from './peers-check.ts'
import { checkRecords } from './records-check.ts'
import { checkSandbox } from './sandbox-check.ts'
import { checkStorage } from './storage-check.ts'

/** The checks of `hg doctor`, in order. */
export const CHECKS: readonly Check[] = [
  { name: 'node', run: async () => ok(`version ${process.versions.node}`) }, // `hg` does not start with an old one.
  { name: 'command', run: checkCommand },
  { name: 'settings', run: checkSettings },
  { name: 'compiler', run: checkCompiler },
  { name: 'launcher', run: checkLauncher },
  { name: 'sandbox', run: checkSandbox },
  ...Object.values(TOOLS).flatMap(({ check }) => (check ? ofTool(check) : [])),
  { name: 'agent', run: checkAgent },
  { name: 'records', run: checkRecords },
  { name: 'directory', run: (context) => checkDirectory(context, currentFolder()) },
  { name: 'memory', run: checkMemory },
  { name: 'saved files', run: checkWatches },
  { name: 'ports', run: checkPorts },
  { name: 'multicast', run: checkMulticast },
  { name: 'peers', run: checkPeers },
  { name: 'toolchains', run: checkShipping },
  { name: 'remote compiles', run: checkPeerFailures },
  { name: 'includes', run: checkScanner },
  { name: 'compatible', run: checkCompatible },
  { name: 'quarantine', run: checkQuarantine },
  { name: 'storage', run: checkStorage },
]

export async function runChecks(context: CheckContext): Promise<readonly Finding[]> {
  const findings: Finding[] = []
  // A stopped node would otherwise keep each check waiting. One of another release counts as absent after its own check.
  const ask = await context.ask('status', isFrozenStatus).then(
    (node): AskAgent => (node === undefined || isUsable(node, packageVersion) ? context.ask : onlyFrozen(context.ask)),
    (error: unknown): AskAgent => (isSilence(error) ? () => Promise.reject(error) : context.ask),
  )
  for (const { name, run } of CHECKS) {
    const found = [await run({ ...context, ask })].flat()
    findings.push(...found.map((diagnosis) => ({ check: name, ...diagnosis })))
  }
  return findings
}

function onlyFrozen(ask: AskAgent): AskAgent {
  return async (question, shape) => (isFrozen(question, shape) ? ask(question, shape) : undefined)
}

/** The timeout for commands such as `cc --version`. */
export const PROGRAM_MAX_MS = 10_000

async function checkSettings({ settings, stateDirectory }: CheckContext): Promise<readonly Diagnosis[]> {
  return [
    ...settingsWarnings(settings, stateDirectory).map(({ problem, hint }) => warn(problem, hint)),
    ...newerStateFiles(stateDirectory).map((problem) => warn(problem, DOCTOR_ADVICE['newer-state'])),
  ]
}

async function checkCompiler({ env, ask }: CheckContext): Promise<Diagnosis> {
  for (const name of ['cc', 'gcc', 'clang']) {
    const version = await firstLineOf(name, ['--version'], env)
    if (version === undefined) continue
    await identifyCompilers(ask)
    const [trouble, ...others] = await askList(ask, 'unidentified-compilers', isUnidentifiedList)
    if (trouble === undefined) return ok(`${name} is ${version}`)
    const more = others.length === 0 ? '' : ` (and ${counted(others.length, 'other')})`
    const found = `${name} is ${version}, but the node cannot use ${trouble.path}${more}: ${trouble.why}`
    return warn(found, DOCTOR_ADVICE['compiler-retried'])
  }
  const todo = DOCTOR_ADVICE[process.platform === 'win32' ? 'install-mingw' : 'install-compiler']
  return bad('neither cc, gcc nor clang is in PATH', todo)
}

async function checkLauncher(): Promise<Diagnosis> {
  const launcher = launcherProgram()
  return launcher === undefined
    ? bad(`${launcherFile} is missing, so builds run without the mesh`, nativeRemedy)
    : ok(launcher.file)
}

function ofTool({ name, run }: ToolCheck): Check {
  return {
    name,
    async run() {
      const result = run(launcherFile)
      return result === undefined ? [] : { verdict: result.todo === undefined ? 'ok' : 'warn', ...result }
    },
  }
}

async function checkAgent({ ask, stateDirectory }: CheckContext): Promise<Diagnosis> {
  try {
    const node = await ask('status', isFrozenStatus)
    if (node !== undefined && !isUsable(node, packageVersion))
      return bad('builds do not use the running node', otherVersionNotice(node, { version: packageVersion }) ?? '')
    const status = await ask('status', isNodeStatus)
    if (status?.unsafe) return bad(`node ${status.name} sends nothing to other machines`, status.unsafe)
    if (status !== undefined) return ok(`node ${status.name} answers (process ${status.pid})`)
    const left = existsSync(agentAddress(stateDirectory))
      ? ' (a killed node left its socket; the next start removes it)'
      : ''
    return warn(`no node is running${left}`, DOCTOR_ADVICE['start-node'])
  } catch (error) {
    return bad(messageOf(error), DOCTOR_ADVICE['silent-node'](stateDirectory))
  }
}

async function checkMemory({ ask }: CheckContext): Promise<Diagnosis> {
  const own = (await askList(ask, 'peers', isWorkerList)).find(({ self }) => self)
  const memory = { totalBytes: memoryBytes(), freeBytes: own?.freeMemoryBytes ?? Number.POSITIVE_INFINITY }
  const total = byteSize(memory.totalBytes)
  if (offeredSlots(1, 0, memory) > 0) return ok(total)
  const found = `${byteSize(memory.freeBytes)} of ${total} are free, too little to compile for others`
  return warn(found, DOCTOR_ADVICE['free-memory'])
}

async function checkPorts({ ask, settings }: CheckContext): Promise<Diagnosis> {
  const status = await ask('status', isFrozenStatus).catch(() => undefined)
  if (status?.port === 0)
    return ok(`the node uses ${status.httpPort} for its web page, and none for other nodes until it has members`)
  if (status !== undefined)
    return ok(`the node uses ${status.port} for other nodes and ${status.httpPort} for its web page`)
  const { port, httpPort, httpHost } = settings
  const taken = [
    ...((await isFree(port, undefined)) ? [] : [`${port} for other nodes (--port)`]),
    ...((await isFree(httpPort, httpHost)) ? [] : [`${httpPort} for status pages (--http-port)`]),
  ]
  if (taken.length === 0) return ok(`${port} for other nodes and ${httpPort} for the web page are free`)
  return warn(`taken: ${taken.join(', ')}`, DOCTOR_ADVICE['other-ports'])
}

async function checkMulticast({ settings }: CheckContext): Promise<Diagnosis> {
  if (!settings.mdns) return ok('mDNS is switched off; nodes are found by --peer')
  const state = await probeMulticast()
  if (state.kind !== 'silent') {
    const from = state.kind === 'working' ? state.sendsFrom : []
    return ok(from.length > 0 ? `mDNS queries were sent from ${from.join(', ')}` : 'mDNS uses IPv6 only')
  }
  const { problem, hint } = DISCOVERY_FAULTS[state.why]
  return warn(problem, hint)
}

/** Whether a node could listen on this port. */
async function isFree(port: number, host: string | undefined): Promise<boolean> {
  if (await wouldShadowListener(host ?? '0.0.0.0', port)) return false
  const server = createServer()
  return new Promise<boolean>((resolve) => {
    server.once('error', () => resolve(false))
    server.listen({ port, host }, () => resolve(true))
  }).finally(() => server.close())
}

/** The first line that a program prints; undefined when there is no such program or it fails. */
export function firstLineOf(program: string, args: readonly string[], env: NodeJS.ProcessEnv) {
  return outputOf([program, ...args], { env, timeout: PROGRAM_MAX_MS }).then((output) => output?.split(/\r?\n/)[0])
}

/** Reports a second program named `hg`, which is usually Mercurial. */
async function checkCommand({ env }: Pick<CheckContext, 'env'>): Promise<readonly Diagnosis[]> {
  const { oursIsFirst, other } = hgPrograms(env)
  if (other === undefined) return []
  if (oursIsFirst) {
    const found = `hybridgrid's hg comes before ${other} in PATH, and passes it every command that is not its own`
    return [warn(found, DOCTOR_ADVICE['mercurial-first'])]
  }
  const found = `hg is another program (${other}), so type \`hybridgrid\` instead`
  if (programsNamed('hybridgrid', env).length > 0) return [ok(found)]
  return [warn(found, DOCTOR_ADVICE['add-to-path'](join(env.HG_PACKAGE || packageFolder, 'bin')))]
}

/** Reports the compiles that failed on a peer and then succeeded locally. */
async function checkPeerFailures({ ask }: Pick<CheckContext, 'ask'>): Promise<readonly Diagnosis[]> {
  const failures = await askList(ask, 'peer-failures', isPeerFailureList)
  return failures.map(({ peer, compiler, count, source, message }) => {
    const found = `${counted(count, 'compile')} with ${compiler} failed on ${peer} but succeeded locally, most recently ${source}; ${peer} said: ${message}`
    return warn(printable(found), DOCTOR_ADVICE['report-peer-failure'])
  })
}

/** Reports each peer that has given a wrong result. */
async function checkQuarantine({ ask }: CheckContext): Promise<readonly Diagnosis[]> {
  const faulty = await askList(ask, 'faulty-peers', isFaultyList)
  return faulty.map(faultyNotice).map(({ problem, hint }) => warn(problem, hint))
}

/** The inotify limit to raise for each error. */
const REFUSALS: Readonly<Record<string, string>> = {
  ENOSPC: 'fs.inotify.max_user_watches=524288',
  EMFILE: 'fs.inotify.max_user_instances=1024',
}

/** Checks that the directories of recent builds can be watched. Silent without a node or if compiling ahead is off. */
async function checkWatches({ ask }: CheckContext): Promise<readonly Diagnosis[]> {
  const status = await ask('ahead', isAheadStatus).catch(() => undefined)
  if (status === undefined || !status.on) return []
  const watched = `${counted(status.folders, 'directory', 'directories')} of recent builds ${status.folders === 1 ? 'is' : 'are'} watched`
  if (status.refused === null) return [ok(watched)]
  const limit = process.platform === 'linux' ? REFUSALS[status.refused] : undefined
  const todo = limit === undefined ? DOCTOR_ADVICE['close-watchers'] : DOCTOR_ADVICE['raise-watches'](limit)
  const found = `the system’s limit on file watches is reached (${status.refused}): only ${watched}; files elsewhere are not compiled on save`
  return [warn(found, todo)]
}

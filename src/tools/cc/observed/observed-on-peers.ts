import { posix } from 'node:path'
import { asBuffer } from '../../../base/data/bytes.ts'
import { bytesOf } from '../../../base/data/content.ts'
import { PRINTED_MAX_BYTES } from '../../../base/limits/limits.ts'
import { isProcessPath } from '../../../base/paths/process-path.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import type { Accepted, DiagnosticsReader, RemotePlan } from '../../../contract/action.ts'
import type { RemoteResult } from '../../../execution/remote/remote-result.ts'
import { REFUSAL_REMEMBERED_MS } from '../../../execution/serving/peer-refusals.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { folderRoute } from '../../../inputs/routes.ts'
import { type Access, parseLog } from '../../../observer/observer-log.ts'
import { OBSERVER_LOG } from '../../../protocols/compile.ts'
import type { PeerId } from '../../../protocols/mesh.ts'
import { objectState } from '../../../toolchain/formats/object-formats.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { namesAmong } from '../../shared/input-lists.ts'
import { identifyCompile } from '../../shared/observed/compile-rules.ts'
import type { Observation, ObservedAction } from '../../shared/observed/observed-action.ts'
import { entryAt, foundAt, inputAccesses, realPathFinder } from '../../shared/observed/observed-paths.ts'
import { namesProcessor } from '../../shared/observed/processor.ts'
import { isShippedVariable } from '../calls/environment.ts'
import { lacksOptionalOutput } from '../calls/expected-outputs.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { parseInvocation } from '../calls/parse-invocation.ts'
import { argsOf } from '../calls/shared-options.ts'
import { unlistedAmong } from '../calls/unlisted-options.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES } from '../families/families.ts'
import { withDecision } from '../plans/compile-plan.ts'
import { concreteArgs, runsOtherPrograms } from '../plans/concrete-call.ts'
import { ParsedCompile } from '../plans/parsed-compile.ts'
import type { PackedTree } from '../plans/tree-packer.ts'
import { refusedByWorkers } from '../plans/worker-limits.ts'
import { GatheredTree } from '../trees/gathered-tree.ts'
import { baselineArgs, baselineOf, beyondBaseline } from './baseline.ts'
import type { CcObserving, PortableOptions } from './components.ts'
import { OBSERVED_ON_WORKER } from './observable-options.ts'

type Components = CcComponents & CcObserving

export interface ObservedCompile {
  readonly observed: ObservedAction
  readonly toolchain: Toolchain
  readonly reader: DiagnosticsReader
}

/** How an observed compile may go to peers. */
export interface Distribution {
  /** Undefined until a local run has shown that its options need nothing beyond the input tree and the toolchain. */
  readonly remote: RemotePlan | undefined
  /** Finds that out from a local run. */
  learn(observation: Observation, result: CompileResult): Promise<void>
}

/** What is needed to send a compile, and to judge the answer. */
interface Prepared {
  readonly tree: PackedTree
  readonly baseline: Observation
}

/** Undefined if no peer observes, or the call depends on this machine. */
export async function distributionOf(
  components: Components,
  compile: ObservedCompile,
): Promise<Distribution | undefined> {
  const { table, log, portableOptions, peers } = components
  const { observed, toolchain, reader } = compile
  const { call } = observed.command
  if (!peers().some(({ announcement }) => announcement.observes)) return undefined
  const invocation = await portableInvocation(components, compile)
  if (invocation === undefined || refusedByWorkers(call, observed.command.outputs)) return undefined
  const parsed = new ParsedCompile(components, { call, invocation, toolchain, reader, extent: 'compile' })
  const unlisted = argsOf(unlistedAmong(invocation.options))
  const pack = async (): Promise<Prepared | undefined> => {
    const tree = await parsed.scan({ timeSlice: call.timeSlice })
    if (tree?.guardedFile !== undefined) return undefined
    // Even for a fixed date, the C library reads the time zone's file, which a worker lacks.
    if (!tree?.distributable || tree.timeMacros?.usesDate || tree.timeMacros?.usesTime) return undefined
    const baseline = await baselineOf(components, observed.command, baselineArgs(invocation))
    if (baseline === undefined) return undefined
    const probed = FAMILIES[invocation.family].includes.checksDirectoryFirst ? probedDirectories(tree) : []
    // If the driver examines such a directory anyway, the worker would leave its failed lookup out of the log.
    const named = namedDirectories(table, unlisted, call.hello.cwd)
    return { tree: withDirectories(table, tree, [...probed, ...named]), baseline }
  }
  let packing: ReturnType<typeof pack> | undefined
  const prepare = () => (packing ??= pack())
  const key = JSON.stringify([toolchain.id, baselineArgs(invocation), unlisted])
  const shown = portableOptions.get(key)
  const isLost = (name: string) => call.env.has(name) && name !== 'PWD' && !isShippedVariable(`${name}=`)
  const maySend = shown !== undefined && !namesAmong(shown.variables, 'variable').some(isLost)
  return {
    remote: maySend
      ? withDecision(components, parsed.job, undefined, remotePlan(components, compile, shown, prepare))
      : undefined,
    async learn({ accesses, variables, plugins }, result) {
      if (portableOptions.get(key) !== undefined || plugins.size > 0 || !isUsual(invocation, result)) return
      const { tree, baseline } = (await prepare()) ?? {}
      if (tree === undefined || baseline === undefined) return
      const { path } = firstBeyondTree(table, tree, beyondBaseline(accesses, baseline.accesses)) ?? {}
      if (path !== undefined) return log.debug('an observed compile needs more than its input tree', { path })
      const further = variables.filter((each) => !baseline.variables.includes(each))
      portableOptions.set(key, { variables: further, pausedUntil: new Map() })
    },
  }
}

/** The compile in a form that means the same on a worker, apart from what its unlisted options do. */
async function portableInvocation(
  components: Components,
  { observed, toolchain, reader }: ObservedCompile,
): Promise<CompileInvocation | undefined> {
  const { call } = observed.command
  const { hello, env } = call
  if (reader.format === undefined || isProcessPath(env.get('PWD'))) return undefined
  const args = await concreteArgs(components, call, toolchain)
  const concrete = { ...hello, family: toolchain.family, toolchain, args, env, tolerance: OBSERVED_ON_WORKER }
  const parsed = parseInvocation(concrete, components.files)
  if (parsed.kind === 'local' || namesProcessor(parsed.args) || runsOtherPrograms(components, call, parsed))
    return undefined
  const complete = await components.implicitOptions.withInputs({ ...concrete, after: call.began.now }, parsed)
  return complete.kind === 'compile' && complete.environment === undefined ? complete : undefined
}

/** Whether a result is an object with at most diagnostics. Any other text may describe the machine that printed it. */
function isUsual({ mode, output }: CompileInvocation, result: CompileResult): boolean {
  const main = bytesOf(result.outputs.get(output))
  return main !== undefined && (mode !== 'object' || objectState(main) === 'complete') && printsOnlyDiagnostics(result)
}

function printsOnlyDiagnostics({ stdout, stderr }: Pick<CompileResult, 'stdout' | 'stderr'>): boolean {
  return stdout.length === 0 && (stderr.length === 0 || /(?:warning|note|remark):/.test(asBuffer(stderr).toString()))
}

function remotePlan(
  components: Components,
  { observed, toolchain }: ObservedCompile,
  shown: PortableOptions,
  prepare: () => Promise<Prepared | undefined>,
): RemotePlan {
  const { clock, peers, treePacker } = components
  const { peer: only } = observed.command.call.options
  const isAble = (peer: PeerId) =>
    peers().some(({ id, announcement }) => id === peer && announcement.observes) &&
    treePacker.mayGoTo(peer, toolchain) &&
    clock.now() >= (shown.pausedUntil.get(peer) ?? Number.NEGATIVE_INFINITY)
  let prepared: Prepared | undefined
  return {
    constraints() {
      const refusedBy = new Set(peers().flatMap(({ id }) => (isAble(id) ? [] : id)))
      return { refusedBy, ...(only && { only: new Set([only]), remoteOnly: true }) }
    },

    async prepare() {
      observed.watchInputs()
      prepared = await prepare()
      return prepared === undefined ? 'unknown-option' : undefined
    },

    actionFor(action, peer) {
      if (prepared === undefined || !isAble(peer)) return undefined
      const { root: _, ...request } = prepared.tree.request
      const command = { ...request, outputs: [...request.outputs, OBSERVER_LOG] }
      return { ...action, command, inputs: prepared.tree.shipment }
    },

    async accept(answer, { outputs }, peer) {
      if (prepared === undefined) return 'internal'
      const accepted = await confirmed(components, observed, { ...prepared, ...shown }, answer)
      if (accepted === 'extra-input') shown.pausedUntil.set(peer, clock.now() + REFUSAL_REMEMBERED_MS)
      return typeof accepted !== 'string' && lacksOptionalOutput(outputs, answer.outputs) ? 'extra-output' : accepted
    },
  }
}

/** A worker's result counts only if its compiler found, at every path, what it would have found on this machine. */
async function confirmed(
  { table, log }: Components,
  observed: ObservedAction,
  { tree, baseline, variables }: Prepared & PortableOptions,
  { outputs: all, exitCode, stdout, stderr }: RemoteResult,
): Promise<Accepted> {
  const bytes = bytesOf(all.get(OBSERVER_LOG))
  const seen = bytes && bytes.length <= PRINTED_MAX_BYTES ? parseLog(bytes, tree.request.cwd) : undefined
  if (!seen?.isComplete) return 'extra-input'
  const accesses = inputAccesses(seen, observed.command)
  if ('reason' in accesses) return exitCode === 0 ? 'extra-output' : 'remote-failed'
  const stranger = firstBeyondTree(table, tree, accesses)
  if (stranger !== undefined) {
    log.info('a peer’s compiler found something else at a path', { path: stranger.path })
    return 'extra-input'
  }
  if (exitCode !== 0) return 'remote-failed'
  if (!printsOnlyDiagnostics({ stdout, stderr })) return 'remote-printed'
  const result = { outputs: new Map([...all].filter(([path]) => path !== OBSERVER_LOG)), stdout, stderr }
  const whole = { accesses: [...baseline.accesses, ...accesses], variables: [...baseline.variables, ...variables] }
  const identity = await identifyCompile(table, observed, result, { ...baseline, ...whole })
  return 'reason' in identity ? 'inputs-changed' : { result, identity, readFrom: 'copies' }
}

/** The first access that a worker's copy of the tree would not answer as this machine does. */
function firstBeyondTree(table: PathTable, { shipment }: PackedTree, accesses: readonly Access[]): Access | undefined {
  const pass = table.passes.begin()
  const realPath = realPathFinder(table)
  const digests = new Map(shipment.tree.files.map(({ path, digest }) => [path, digest]))
  return accesses.find(({ kind, found, path }) => {
    if (found !== foundAt(table, path, pass)) return true
    if (found === 'folder') return kind === 'open' // A tree has only some of a directory's entries.
    const entry = entryAt(table, path, pass)
    if (found !== 'file') return entry.state !== 'absent' // A pipe or an unreadable file is not missing.
    const sent = digests.get(realPath(entry))
    return kind === 'execute' || sent === undefined || sent !== table.content(entry)?.digest
  })
}

/** The directories in which the scanner has found nothing. A tree omits them. */
function probedDirectories(packed: PackedTree): readonly string[] {
  return packed.inputs().probed.map(({ folder }) => folder.path)
}

/** The directories that some arguments name, also as in `-isystem/opt/rocm` and `-Wp,-Isdk`. */
function namedDirectories(table: PathTable, args: readonly string[], cwd: string): readonly string[] {
  const pass = table.passes.begin()
  return args
    .flatMap((arg) => arg.split(/[,=]/))
    .map((part) => posix.resolve(cwd, part.replace(/^-(?:I|isystem|iquote|idirafter|[\w-]+)/, '')))
    .filter((path) => table.folderIdentity(path, pass) !== undefined)
}

/**
 * Adds directories, without their contents. A compiler would stop at a missing directory,
 * without showing which file it wanted there.
 */
function withDirectories(table: PathTable, packed: PackedTree, paths: readonly string[]): PackedTree {
  const pass = table.passes.begin()
  const gathered = new GatheredTree(table.newMark())
  for (const path of new Set(paths)) gathered.enter(folderRoute(table, table.folder(path), pass))
  const { files, links, folders, absent } = packed.shipment.tree
  const added = gathered.done()
  const tree = {
    files,
    links: [...new Map([...added.links, ...links].map((link) => [link.path, link])).values()],
    folders: [...new Set([...folders, ...added.folders])],
    absent,
  }
  return { ...packed, shipment: { ...packed.shipment, tree } }
}

import { basename, isAbsolute, relative, resolve } from 'node:path'
import type { LocalReason } from '../../action/local-reason.ts'
import { asBuffer } from '../../base/data/bytes.ts'
import { bytesOf } from '../../base/data/content.ts'
import { isSameStat } from '../../base/files/sync-files.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import { absolutePath, STDOUT_NAME } from '../../base/paths/file-name.ts'
import { subjectOf } from '../../base/programs/tool-names.ts'
import { whyNotStored } from '../../cache/cacheable.ts'
import { InputCheck, joinPaths, pathsIn } from '../../cache/inputs/input-check.ts'
import { UNPROVEN } from '../../cache/uncached.ts'
import type { CachingPlan, RemotePlan } from '../../contract/action.ts'
import type { Planned, Untouched } from '../../contract/tool.ts'
import type { Call } from '../../execution/calls/call.ts'
import { VERBATIM_READER, writeFiles } from '../../execution/planning/delivery.ts'
import { type CostSample, sizeOf } from '../../scheduler/placing/job-costs.ts'
import type { Toolchain } from '../../toolchain/toolchain.ts'
import { shippedWithoutLocale } from '../cc/calls/environment.ts'
import { actionKey } from '../cc/keys/action-key.ts'
import { identityOf } from '../cc/keys/identity.ts'
import { filesOfRule, firstUnknown } from '../cc/plans/reported-inputs.ts'
import { actionOf, type PackedTree } from '../cc/plans/tree-packer.ts'
import { refusedByWorkers } from '../cc/plans/worker-limits.ts'
import { pathsAbove } from '../cc/trees/frontend.ts'
import { DATABASE_NAME } from './compilation-database.ts'
import { type ResolvedSource, resolveSource } from './resolve-source.ts'
import { configuredPath, parseTidyCommand, requestArgs, TIDY_VARIABLES, valuesOf } from './tidy-action.ts'
import { CONFIG_NAME, STYLE_NAMES } from './tidy-config.ts'
import { frontendOf, type TidyComponents } from './tidy-queries.ts'
import { decodeReport, isClean, isRepeatable } from './tidy-report.ts'

const TOOL = 'clang-tidy'
/** The first estimate, measured on yaml-cpp with the static analyzer. */
const COST: CostSample = { cpuMs: 6_000, bytes: 50_000, compiles: 1 }

/** Plans clang-tidy for a call with one source. The action's only output is a `TidyReport`, which it prints. */
export async function planSource(components: TidyComponents, call: Call): Promise<Planned | Untouched> {
  const { hello, options, began } = call
  const scanned = await scan(components, call)
  if (typeof scanned === 'string') return untouchedTidy(call, scanned)
  const { toolchain, tree, description, action, database } = scanned
  call.times.treeMs = components.clock.now() - began.now
  const source = resolve(hello.cwd, action.source)
  const output = reportName(source)
  // The spelling of a source is part of its key, and the next calls will probably spell theirs in the same way.
  const spelled = (path: string) =>
    isAbsolute(action.source) ? path : (action.source.startsWith('./') ? './' : '') + relative(hello.cwd, path)
  const refused = refusedByWorkers(call, [], tree.guardedFile)
  const peers = components.peers()
  const noneIsAble = peers.length > 0 && !peers.some(({ id }) => components.treePacker.mayGoTo(id, toolchain))
  const isUnshared = !peers.some(({ announcement }) => announcement.tools?.[TOOL]?.includes(toolchain.id))
  return {
    kind: 'action',
    subject: subjectOf(action.source, TOOL),
    isCompile: true,
    action: {
      command: { ...tree.request, tool: TOOL },
      inputs: tree.shipment,
      outputs: [{ path: STDOUT_NAME, kind: 'text' }],
      size: { source: output, bytes: sizeOf(tree.shipment.tree), prior: COST },
      identity: { ...identityOf(description), step: { cwd: hello.cwd, source: action.source, output } },
    },
    policy: {
      where: 'any',
      priority: 'build',
      localReason: noneIsAble ? 'no-tidy-peers' : undefined,
      retries: true,
      hedges: options.peer === undefined,
      cache: { lookup: 'exclusive', isUnshared, store: 'now' },
      ...refused,
    },
    reader: VERBATIM_READER,
    remote: refused ? undefined : remotePlan(components, toolchain, tree),
    caching: cachingPlan(components, call, scanned),
    series: database && {
      source: action.source,
      output,
      all: () => database.sources.map((other) => ({ source: spelled(other), output: reportName(other) })),
    },
    deliver: (...delivery) => writeFiles(components, () => 0, ...delivery),
  }
}

/** Leaves a call to the local clang-tidy. It counts as one compile, however many sources it checks. */
export function untouchedTidy({ hello }: Call, reason: LocalReason): Untouched {
  const command = parseTidyCommand(hello.args)
  const source = typeof command === 'object' && command.sources.length === 1 ? command.sources[0] : undefined
  const isCompile = command !== 'not-a-compile' && command !== 'no-source'
  const subject = isCompile ? subjectOf(source ?? 'sources', TOOL) : hello.tool
  return { kind: 'untouched', subject, isCompile, reason, light: reason === 'not-a-compile' }
}

/** No such file is written. The name keeps the costs and guesses of this action apart from those of the compile. */
function reportName(source: string): string {
  return `${source}.clang-tidy`
}

interface Scanned extends ResolvedSource {
  readonly toolchain: Toolchain
  readonly tree: PackedTree
  readonly description: NonNullable<ReturnType<typeof actionOf>>
  readonly key: ReturnType<typeof actionKey>
}

/** The keys of 0.4.0 left out the working directory's configuration, and headers that `RemovedArgs` brought in. */
const KEY_REVISION = 1

/** Lists all that clang-tidy reads for a call, and computes the key. */
async function scan(components: TidyComponents, call: Call): Promise<Scanned | LocalReason> {
  const { hello, env } = call
  const { cwd } = hello
  const command = parseTidyCommand(hello.args)
  if (typeof command === 'string') return command
  const toolchain = await components.toolchains.byDriver(hello.compiler)
  if (toolchain === undefined) return 'unknown-compiler'
  if (components.toolchains.runsOtherPrograms({ ...hello, env })) return 'other-programs'
  const resolved = await resolveSource(components, call, toolchain, command, command.sources[0] ?? '')
  if (typeof resolved === 'string') return resolved
  const { action, compile } = resolved
  const spellings = [action.source, configuredPath(action)].map((path) => absolutePath(cwd, path))
  // clang-tidy starts in one directory and changes to the other, after which it may see either without its symlinks.
  const folders = [cwd, compile.cwd]
  const realFolders = folders.map((folder) => components.table.realPath(folder) ?? folder)
  const configs = [...folders, ...realFolders].map((folder) => absolutePath(folder, CONFIG_NAME))
  const extraInputs = [
    ...resolved.responseFiles,
    ...pathsAbove(configs, CONFIG_NAME),
    ...compile.invocation.extraInputs,
    ...spellings,
    ...valuesOf(action.options, 'config-file').map((name) => absolutePath(cwd, name)),
    ...[CONFIG_NAME, ...STYLE_NAMES].flatMap((name) => pathsAbove(spellings, name)),
  ]
  const variables = TIDY_VARIABLES.flatMap((name) => (env.has(name) ? `${name}=${env.get(name)}` : []))
  const frontend = await frontendOf(components, toolchain, compile, env)
  const packed =
    frontend &&
    (await components.treePacker.pack({
      hello: { compiler: toolchain.driver, cwd: compile.cwd, utcOffsetSeconds: hello.utcOffsetSeconds },
      invocation: { ...compile.invocation, extraInputs },
      toolchain,
      env,
      shippedEnv: [...shippedWithoutLocale(env), ...variables],
      frontend,
    }))
  if (packed === undefined) return 'extra-input'
  const tree = { ...packed, request: { ...packed.request, cwd, args: requestArgs(action), outputs: [STDOUT_NAME] } }
  const description = actionOf({ ...tree, revision: KEY_REVISION }, call.began)
  return description ? { ...resolved, toolchain, tree, description, key: actionKey(description) } : 'tells-time'
}

function remotePlan(components: TidyComponents, toolchain: Toolchain, tree: PackedTree): RemotePlan {
  const { toolchainsInUse, treePacker, peers } = components
  return {
    constraints() {
      toolchainsInUse?.note(toolchain)
      return { only: new Set(peers().flatMap(({ id }) => (treePacker.mayGoTo(id, toolchain) ? id : []))) }
    },
    prepare: async () => (tree.distributable ? undefined : 'tells-time'),
    actionFor: (action) => action,
    accept({ exitCode, outputs }) {
      const report = decodeReport(bytesOf(outputs.get(STDOUT_NAME)))
      // Only the local clang-tidy may report compile errors. Its report is then stored.
      if (exitCode !== 0 || report === undefined || !isClean(report)) return 'remote-printed'
      return { result: { outputs, stdout: new Uint8Array(), stderr: new Uint8Array() }, readFrom: 'copies' }
    },
  }
}

function cachingPlan(components: TidyComponents, call: Call, { key, tree, database, compile }: Scanned): CachingPlan {
  const { temporaryFile, files, table } = components
  let listed: readonly string[] = []
  const check = new InputCheck(components, call.began)
  const { cwd, compiler } = call.hello
  const probed = pathsIn(cwd, [compiler, ...(database ? [`${database.folder}/${DATABASE_NAME}`] : [])])
  const isUnchanged = async () => {
    const again = await scan(components, call).catch(() => undefined) // Then it is not known.
    if (typeof again !== 'object' || again.key !== key) return false
    const isSame = database === undefined || (again.database && isSameStat(again.database.stat, database.stat))
    return isSame === true && check.areUnchanged(joinPaths(again.tree.inputs(), { probed }))
  }
  return {
    watchInputs: () => check.watch(joinPaths(tree.inputs(), { probed })),
    async runLocally(request, launcher) {
      const path = temporaryFile('.d')
      if (path.includes(',')) return launcher.run(request)
      launcher.temporary(path)
      // clang-tidy drops all options that begin with `-M`.
      const argv = request.argv.toSpliced(1, 0, `--extra-arg=-Wp,-MD,${path}`)
      const child = await launcher.run({ ...request, argv })
      if (child !== undefined && asBuffer(child.stdout).includes(basename(path))) return launcher.run(request)
      listed = filesOfRule(files.read(path, PRINTED_MAX_BYTES))
      return child
    },
    async objection({ result, readFrom }, ended) {
      const report = decodeReport(bytesOf(result.outputs.get(STDOUT_NAME)))
      if (readFrom === undefined || report === undefined || !isRepeatable(report)) return UNPROVEN
      const run = { clock: tree.clocks, exitCode: 0, stdoutBytes: 0, began: call.began, ended }
      const reason = whyNotStored(run)
      if (reason !== undefined) return { reason }
      if (readFrom === 'copies') return undefined // A worker has no other files than the tree's.
      if (!(await isUnchanged())) return { reason: 'changed' }
      if (listed.length === 0) return UNPROVEN
      const cause = firstUnknown(table, compile.cwd, listed, tree.inputs().files)
      return cause === undefined ? undefined : { reason: 'unlisted-input', cause }
    },
  }
}

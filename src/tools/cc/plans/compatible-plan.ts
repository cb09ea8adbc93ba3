import { preprocessedFiles } from '../../../action/line-markers.ts'
import type { LocalReason } from '../../../action/local-reason.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { bytesOf } from '../../../base/data/content.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { PRINTED_MAX_BYTES } from '../../../base/limits/limits.ts'
import type { Accepted, Action, Alternative, RemotePlan } from '../../../contract/action.ts'
import type { Planned } from '../../../contract/tool.ts'
import { type Call, hasOtherView, isTypedByUser } from '../../../execution/calls/call.ts'
import type { ChildResult } from '../../../execution/calls/launcher-connection.ts'
import type { RemoteResult } from '../../../execution/remote/remote-result.ts'
import { type Shipment, textShipment } from '../../../execution/remote/shipment.ts'
import { waitUnnoted } from '../../../inputs/dependencies.ts'
import type { AnnouncedToolchain } from '../../../protocols/announcement.ts'
import type { PeerId } from '../../../protocols/mesh.ts'
import { hashesSourcePath, symbolNames } from '../../../toolchain/formats/object-formats.ts'
import type { ToolchainId } from '../../../toolchain/toolchain.ts'
import { isAppleTarget } from '../calls/call-target.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { reportsTimeMacro, TIME_WARNING } from '../calls/time-macros.ts'
import { ANY_APPLE_OS_SINCE } from '../compatible/availability.ts'
import { preprocessArgs, syntaxCheckArgs, textPath, workerCommand } from '../compatible/commands.ts'
import { compatibleText } from '../compatible/compatible-text.ts'
import type { DriverDefaults } from '../compatible/driver-defaults.ts'
import { compileNeeds, targetArgs } from '../compatible/options.ts'
import type { CcComponents } from '../components.ts'
import type { ActionDescription } from '../keys/action-key.ts'
import { identityOf } from '../keys/identity.ts'
import { assemblerInputsInC } from '../preprocessed/assembler-inputs.ts'
import { llvmMajorOf } from '../toolchain/llvm-version.ts'
import type { CompatibleLedger } from './compatible-ledger.ts'
import type { QueriedCompile } from './concrete-call.ts'
import { canRunCompiler, mayGroup, type PreprocessorRun, runCompiler, runPreprocessor } from './local-preprocessor.ts'
import type { ResultCheck } from './result-check.ts'

type CompilePlan = Planned & {
  readonly remote: RemotePlan
  readonly caching: ResultCheck
  /** Whether the assembler may read a file, which a worker would take from its own disk. */
  readonly mayAssembleFiles: boolean
}

/** Extends the plan of a compile to the compatible compilers that have qualified, if the call allows them. */
export async function withCompatible(
  components: CcComponents,
  { call, invocation, toolchain }: QueriedCompile,
  plan: CompilePlan,
): Promise<Planned> {
  const { compatible, privacy } = components
  const { options, hello, env } = call
  const { action } = plan
  compatible?.compilers.noteUse(toolchain, options.build)
  if (compatible === undefined || !allowsCompatible(components, call)) return plan
  if (!canRunCompiler(call) || hasOtherView(components, call) || plan.mayAssembleFiles) return plan
  const needs = compileNeeds(invocation)
  if (needs === undefined || privacy.ofJob({ call, action }) !== undefined) return plan

  const client = { toolchain, compiler: hello.compiler, cwd: hello.cwd, env }
  const targeted = { ...client, targetArgs: targetArgs(invocation) }
  // A single call that prints its place is a trial of the mesh. A build loses no time waiting for a probe.
  const compilers =
    options.announces && call.launcher !== undefined
      ? await compatible.compilers.whenQualified(targeted, needs)
      : compatible.compilers.qualified(targeted, needs)
  const llvmMajor = llvmMajorOf(toolchain)
  if (compilers.length === 0 && compatible.compilers.isProbing)
    return { ...plan, causes: { ...plan.causes, 'no-toolchain': 'compatible ones are still being tested' } }
  if (compilers.length === 0 || llvmMajor === undefined) return plan
  // The defaults shape a worker's command. They do not change what a stored result is good for.
  const defaults = await waitUnnoted(() =>
    compatible.drivers.defaults({ ...client, invocation, after: call.began.now }),
  )
  if (defaults === undefined) return plan
  // Version 0.3 paired different versions of LLVM, and 0.6 ignored `anyAppleOS`. Their results have other prefixes.
  const prefix = isAppleTarget(defaults.triple) && llvmMajor >= ANY_APPLE_OS_SINCE ? 'same-availability' : 'same-llvm'
  const alternatives = compilers.map((compiler) => alternativeOf(action, compiler, prefix))
  const job = { call, invocation, toolchain, plan, defaults, llvmMajor, alternatives }
  return { ...plan, remote: compatibleRemote(components, compatible.ledger, job), action: { ...action, alternatives } }
}

/** The key of a compatible compiler's result names both compilers, so that no exact lookup finds it. */
function alternativeOf({ identity }: Action, { id, version }: AnnouncedToolchain, prefix: string): Alternative {
  const lookupOf = (own: ActionDescription) =>
    identityOf({ ...own, toolchain: sha256(`${prefix} ${own.toolchain} ${id}`) as ToolchainId, root: undefined })
  return { toolchain: id, lookup: identity && lookupOf(identity.description), madeBy: { compatible: version } }
}

/** Whether a call accepts the objects of compatible compilers. `--verify` asks for the local compiler's bytes. */
export function allowsCompatible({ compatible }: Pick<CcComponents, 'compatible'>, { options, env }: Call): boolean {
  return (options.compatible ?? compatible?.byDefault) === true && !options.verify && !isStoredByCcache(env)
}

/** Whether ccache made the call, and would give its object to builds that did not opt in. It sets this variable for distcc. */
function isStoredByCcache(env: Call['env']): boolean {
  return env.has('UNCACHED_ERR_FD') && !env.has('CCACHE_READONLY')
}

interface CompatibleJob extends QueriedCompile {
  readonly plan: CompilePlan
  readonly defaults: DriverDefaults
  readonly llvmMajor: number
  readonly alternatives: readonly Alternative[]
}

/** Leaves peers with the identical toolchain to the exact plan, and sends expanded source to the others. */
function compatibleRemote(components: CcComponents, ledger: CompatibleLedger, job: CompatibleJob): RemotePlan {
  const { clock, peers } = components
  const { call, invocation, toolchain, plan, defaults, llvmMajor, alternatives } = job
  const { remote: exact } = plan
  const { toolchain: own, outputs: ownOutputs } = plan.action.command
  const [main = invocation.output] = ownOutputs
  const clientKey = `${own} ${invocation.language}`
  const groupedKey = `${clientKey} grouped`
  const keyOf = ({ toolchain }: Alternative) => `${clientKey} ${toolchain}`
  /** The user has ruled out the local compiler, so neither cost nor earlier outcomes count. */
  const isForced = !call.options.fallback || call.options.peer !== undefined
  /** `hgbuild cc` outside a build is how people try the mesh, so any source is sent, even to a slow peer. */
  const isTrial = isTypedByUser(call)
  let source: ExpandedSource | LocalReason | undefined

  const usable = () => alternatives.filter((compiler) => isForced || !ledger.isPaused(keyOf(compiler)))
  /** Undefined for a peer that gets exact compiles. One that was paused meanwhile keeps a job that it was given. */
  const compilerAt = (peer: PeerId) => {
    const offered = peers().find(({ id }) => id === peer)?.announcement.toolchains ?? []
    if (offered.some(({ id }) => id === own)) return undefined
    const ids = offered.filter((each) => each.llvmMajor === llvmMajor).map(({ id }) => id)
    return [...usable(), ...alternatives].find(({ toolchain }) => ids.includes(toolchain))
  }

  async function judge(answer: RemoteResult, { outputs }: Action, expanded: ExpandedSource): Promise<Accepted> {
    const object = bytesOf(answer.outputs.get(outputs[0]?.path ?? ''))
    if (answer.exitCode !== 0 || object === undefined || callsUnknownBuiltin(object)) return 'remote-failed'
    if (hashesSourcePath(object)) return 'text-unfit'
    const verdict = diagnosticsVerdict(answer.stderr)
    if (verdict === 'doubtful' || answer.stdout.length > 0) return 'remote-printed'
    const { written, warned, isGrouped, cpuMs, isElapsed } = expanded
    const checked = verdict === 'silent' && !warned ? SILENT : await checkSyntax(components, job)
    if (checked === undefined) return 'remote-printed'
    ledger.noteClientCost(isGrouped ? groupedKey : clientKey, cpuMs + checked.cpuMs, isElapsed ? 'elapsed' : 'cpu')
    return {
      result: { outputs: new Map([[main, object], ...(written ?? [])]), stdout: answer.stdout, stderr: checked.stderr },
      readFrom: written && 'files',
      readUntil: checked === SILENT ? expanded.madeAt : undefined,
    }
  }

  return {
    constraints(costMs, tried) {
      const costs =
        isForced || isTrial
          ? { clientMs: 0, slackMs: Number.POSITIVE_INFINITY }
          : {
              clientMs: source !== undefined ? 0 : ledger.clientMs(clientKey),
              batchedMs: ledger.clientMs(groupedKey) || undefined,
              slackMs: ledger.slackMs(call.options.build),
            }
      const compatible = { toolchains: usable().map(({ toolchain }) => toolchain), ...costs }
      return { ...exact.constraints?.(costMs, tried), compatible, prefersPeer: isTrial }
    },

    async prepare(peer) {
      if (peer === undefined) return undefined // The form depends on the peer.
      const compatible = compilerAt(peer)
      if (compatible === undefined) return exact.prepare?.(peer)
      if (source === undefined) {
        const begun = clock.now()
        plan.caching.watchInputs()
        source = await expandSource(components, job)
        call.times.preprocessMs = clock.now() - begun
      }
      return typeof source === 'string' ? source : undefined
    },

    prefersBatches: (peer) =>
      compilerAt(peer) === undefined
        ? exact.prefersBatches?.(peer) === true
        : mayGroup(components, call, toolchain, []),

    actionFor(action, peer) {
      const compatible = compilerAt(peer)
      if (compatible === undefined) return exact.actionFor(action, peer)
      if (typeof source !== 'object') return undefined
      const { inputPath: _, ...command } = workerCommand(invocation, defaults, llvmMajor, call.hello.cwd)
      return {
        command: { ...command, toolchain: compatible.toolchain },
        inputs: source.shipment,
        outputs: [{ path: command.outputs[0], kind: 'object' }],
        size: action.size,
        alternative: compatible,
      }
    },

    async accept(answer, action, peer) {
      if (action.alternative === undefined) return exact.accept(answer, action, peer)
      const accepted = typeof source === 'object' ? await judge(answer, action, source) : 'internal'
      if (typeof accepted !== 'string') ledger.noteOutcome(keyOf(action.alternative), 'used')
      return accepted
    },

    blame: (compiler) => ledger.noteOutcome(keyOf(compiler), 'returned'),
  }
}

/** A source as the client's compiler has expanded it. */
interface ExpandedSource extends Pick<ChildResult, 'cpuMs' | 'isElapsed'>, Pick<PreprocessorRun, 'isGrouped'> {
  readonly shipment: Shipment
  /** The dependency file that preprocessing wrote, if any. Undefined if another call may have written it. */
  readonly written: ReadonlyMap<string, Uint8Array> | undefined
  /** Whether the preprocessor or the driver printed a warning. */
  readonly warned: boolean
  /** On the monotonic clock. */
  readonly madeAt: number
}

/** Expands a source locally for compatible compilers. */
async function expandSource(components: CcComponents, job: CompatibleJob): Promise<ExpandedSource | LocalReason> {
  const { clock, privacy } = components
  const { call, invocation, toolchain, plan, defaults } = job
  const { command, inputs } = plan.action
  const check = plan.caching
  const others = command.outputs.slice(1)
  const tree = inputs?.kind === 'tree' ? inputs.tree : undefined
  const { mayCheckTime } = check.report
  const argsFor = (given: CompileInvocation) => [...(mayCheckTime ? [TIME_WARNING] : []), ...preprocessArgs(given)]
  const run = await runPreprocessor(components, { call, invocation, toolchain, mode: [], argsFor, others })
  const { child, others: written, isGrouped } = run ?? {}
  if (child?.overflowed) return 'input-too-large'
  if (child?.exitCode !== 0) return 'preprocess-failed'
  if (mayCheckTime && reportsTimeMacro(child.stderr)) return 'tells-time'
  if (mayCheckTime) check.report.noteNoTime()
  check.noteText(preprocessedFiles(child.stdout))
  const reason = privacy.ofFilesRead(call, [invocation.source, ...preprocessedFiles(child.stdout)], tree)
  if (reason !== undefined) return reason
  const assembled = tree === undefined && assemblerInputsInC(asBuffer(child.stdout).toString('latin1'))
  if (assembled && ('unclearAt' in assembled || assembled.inputs.length > 0)) return 'assembler-input'
  const text = compatibleText(child.stdout, defaults.triple)
  if (text.kind === 'local') return text.reason
  const shipment = await textShipment(textPath(invocation), text.bytes)
  const { cpuMs, isElapsed, stderr } = child
  return { madeAt: clock.now(), shipment, written, isGrouped, warned: stderr.length > 0, cpuMs, isElapsed }
}

/** The local compiler's own diagnostics, at a fraction of a compile's cost. Undefined if only a compile can report them. */
async function checkSyntax(
  components: CcComponents,
  { call, invocation, plan }: CompatibleJob,
): Promise<Pick<ChildResult, 'stderr' | 'cpuMs'> | undefined> {
  const { format } = plan.reader
  const args = [...(format?.args ?? []), ...syntaxCheckArgs(invocation)]
  const child = await runCompiler(components, call, args, PRINTED_MAX_BYTES)
  if (child?.exitCode !== 0 || child.overflowed || (format === undefined && child.stderr.length > 0)) return undefined
  // An option that a syntax check does not use may well be used by the compile.
  return Buffer.from(child.stderr).includes('argument unused during compilation') ? undefined : child
}

const SILENT = { stderr: new Uint8Array(), cpuMs: 0 } as const

/**
 * What a compatible compiler's diagnostics mean for its object. Most `warnings` only arise because macros were expanded or the
 * vendor differs, and leave the object right. It is `doubtful` if the compiler may have ignored part of the source.
 */
export function diagnosticsVerdict(stderr: Uint8Array): 'silent' | 'warnings' | 'doubtful' {
  if (stderr.length === 0) return 'silent'
  const lines = Buffer.from(stderr).toString('latin1').split(/\r?\n/)
  return lines.every(isHarmless) ? 'warnings' : 'doubtful'
}

function isHarmless(line: string): boolean {
  if (line === '' || line.startsWith('In file included from ') || line.includes(' note: ')) return true
  const group = line.includes('warning: ') ? /\[-W([\w+#=-]+)\]$/.exec(line)?.[1] : undefined
  return group !== undefined && !DOUBTFUL.test(group)
}

/** Warnings that something was not understood, and those of the back end, which a syntax check does not repeat. */
const DOUBTFUL =
  /unknown|unsupported|ignored-(?!qualifiers)|-ignored|pragma|attribute|implicit-(?:function|int$)|backend|frame-larger|pass-failed|asm|atomic-alignment/

/**
 * Whether an object calls a builtin that its compiler does not know, such as one that only Apple has. In a system header,
 * clang silently takes that for an ordinary function, and the link would fail.
 */
export function callsUnknownBuiltin(object: Uint8Array): boolean {
  return symbolNames(object).some((names) => names.includes('__builtin_'))
}

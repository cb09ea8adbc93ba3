import { basename } from 'node:path'
import { type Slot, Slots } from '../../../base/async/slots.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { subjectOf } from '../../../base/programs/tool-names.ts'
import type { Planned, RunPart, Untouched } from '../../../contract/tool.ts'
import type { Call, LauncherCall, LocalLimit } from '../../../execution/calls/call.ts'
import type { ChildRequest, ChildResult, LauncherConnection } from '../../../execution/calls/launcher-connection.ts'
import { PendingOutputs } from '../../../execution/serving/pending-outputs.ts'
import { disk } from '../../../inputs/reads.ts'
import type { CompileSize } from '../../../scheduler/placing/job-costs.ts'
import { CAUSE_MAX_LENGTH } from '../../cc/calls/invocation.ts'
import type { CcComponents } from '../../cc/components.ts'
import { compilerTool } from '../../cc/plans/compiler-tool.ts'
import { findProgram } from '../host-compiler.ts'
import { isNeverColoured } from '../messages.ts'
import type { Refusal } from '../nvcc-command.ts'
import { planObservedStep } from '../observed-call.ts'
import type { NvccComponents, ScannedCall } from '../scan-call.ts'
import { partOf } from '../toolkit.ts'
import { temporaryFolderOf, variableOfDeviceSteps } from '../variables.ts'
import { planDeviceStep } from './device-plan.ts'
import { type DeviceStep, readDeviceStep } from './device-step.ts'
import type { StepMemory } from './step-memory.ts'

export interface RunningCallInit {
  readonly call: Call
  readonly scanned: ScannedCall
  /** The local slot in which nvcc runs. */
  readonly slot: Slot
}

/** nvcc prints these itself, before any step. */
const OWN_WARNINGS = /^nvcc warning .*\n/gm
/** With threads, nvcc redirects its steps to files in TMPDIR, and does not quote their paths for the shell. */
const NEEDS_NO_QUOTES = /^[\w/.+-]+$/

/** A run of nvcc whose slow steps come to the node. */
export class RunningCall {
  readonly #components: NvccComponents
  readonly #memory: StepMemory
  readonly #init: RunningCallInit
  /** For the steps that run on this machine. */
  readonly #localSteps: Slots
  /** Set while nvcc runs with threads that the user has not asked for. */
  #parallel: { printed: string; hasReachedHostCode: boolean } | undefined

  constructor(components: NvccComponents, memory: StepMemory, init: RunningCallInit) {
    this.#components = components
    this.#memory = memory
    this.#init = init
    // Without `--threads`, the plain call runs one step at a time. A guess runs none here until its build asks for it.
    const atOnce = init.scanned.command.hasThreads ? Number.POSITIVE_INFINITY : 1
    const { guess } = init.call
    this.#localSteps = new Slots(guess === undefined ? atOnce : 0)
    void guess?.asked?.then(() => this.#localSteps.grow(atOnce))
  }

  /**
   * Runs nvcc with a thread for each architecture that has a slot. Threads change the order of messages and what is printed
   * after an error, so nvcc runs again as it was called if it fails, or prints anything before its last step.
   */
  async run(request: ChildRequest, run: LauncherConnection['run']): Promise<ChildResult | undefined> {
    const { call, scanned } = this.#init
    const { hasThreads, printsStatistics, hasDeviceDebug } = scanned.command
    const { dispatcher, ownSlots } = this.#components
    // Local steps run one at a time, so this machine adds one thread at most.
    const slots = Math.min(1, ownSlots()) + dispatcher.slotsFor(scanned.toolchain.id)
    const threads = Math.min(scanned.architectures, slots)
    const isSafe = NEEDS_NO_QUOTES.test(temporaryFolderOf(call.hello.cwd, call.env))
    if (threads < 2 || !isSafe || hasThreads || printsStatistics || hasDeviceDebug) return run(request)
    const parallel = { printed: '', hasReachedHostCode: false }
    this.#parallel = parallel
    const onOutput = (_: unknown, bytes: Uint8Array) => {
      if (!parallel.hasReachedHostCode && !this.#isSpoiled()) parallel.printed += asBuffer(bytes).toString('latin1')
    }
    const argv = [...request.argv, `--threads=${threads}`]
    const child = await run({ ...request, argv, onOutput })
    // With threads, the steps print to files, and so without colours.
    const lacksColours = call.hello.stderrIsTerminal && child !== undefined && !isNeverColoured(child.stderr)
    const isAsPlain = child?.exitCode === 0 && !this.#isSpoiled() && !lacksColours
    this.#parallel = undefined
    return isAsPlain ? child : run(request)
  }

  #isSpoiled(): boolean {
    return (this.#parallel?.printed.replace(OWN_WARNINGS, '') ?? '').includes('\n')
  }

  /** Runs one step, and ends its launcher. The step's arguments begin with its program. */
  async serve(inner: LauncherCall, run: RunPart): Promise<void> {
    const { launcher } = inner
    // A failed step ends nvcc, which then removes its temporary files. A signal would leave them.
    if (this.#isSpoiled()) return void (await launcher.exit(1))
    this.#init.slot.release()
    const planned = await this.#plan(inner)
    const localLimit = this.#localLimit(planned.kind === 'action' ? planned.action.size : undefined)
    // Like nvcc itself, a step that no peer could take runs even with `--no-fallback`.
    const fallback = inner.options.fallback || planned.kind === 'untouched' || planned.policy.where === 'local'
    await run({ ...inner, options: { ...inner.options, fallback }, localLimit }, async (step) => {
      if (planned.kind === 'untouched') this.#components.privacy.inherit(step, this.#init.call)
      return planned
    })
  }

  /** Nothing is known or learned about the memory of a step without a plan, so it runs when it would in the plain build. */
  #localLimit(size: CompileSize | undefined): LocalLimit {
    const steps = this.#localSteps
    const peakBytes = () => (size === undefined ? 0 : this.#components.memory.estimate(size))
    return {
      hold: async (work, signal) => {
        const turn = await steps.acquire(signal)
        return this.#memory.hold(peakBytes(), work, signal).finally(() => turn.release())
      },
      room: (idleCores) => (this.#memory.fits(peakBytes()) ? Math.min(idleCores, steps.free - steps.waiting) : 0),
    }
  }

  async #plan(inner: Call): Promise<Planned | Untouched> {
    const { call, scanned } = this.#init
    const { called, compiler } = scanned.runs[0]
    const { hello, env } = inner
    const [tool = '', ...args] = hello.args
    const path = findProgram(tool, hello.cwd, env)
    if (path === called && this.#parallel) this.#parallel.hasReachedHostCode = true
    const step = readDeviceStep([basename(tool), ...args])
    const name = path === called ? 'host code' : step ? `${step.program} for ${step.architecture}` : basename(tool)
    const subject = subjectOf(`${scanned.command.source}: ${name}`, 'nvcc')
    const reason = this.#components.privacy.ofJob({ call })
    let planned: Planned | Refusal
    if (reason !== undefined) planned = { reason }
    else if (path === called)
      planned = await planHostStep(this.#components, { ...inner, hello: { ...hello, compiler, tool, args } }, subject)
    else if (step === undefined || path === undefined) planned = { reason: 'cuda-steps-unknown', cause: name }
    else planned = await this.#planOnDevice(inner, step, path, subject)
    if (!('reason' in planned)) return planned
    const cause = planned.cause?.slice(0, CAUSE_MAX_LENGTH)
    // The call of nvcc has claimed the object.
    return { kind: 'untouched', subject, isCompile: true, reason: planned.reason, cause, light: false, outputs: [] }
  }

  async #planOnDevice(inner: Call, step: DeviceStep, path: string, subject: string): Promise<Planned | Refusal> {
    const { program, unlisted } = step
    const { call, scanned } = this.#init
    const variable = variableOfDeviceSteps(call.env)
    if (variable !== undefined) return { reason: 'environment', cause: variable }
    if (disk.realPath(path) !== disk.realPath(partOf(scanned.toolchain.driver, program, scanned.parts)))
      return { reason: 'other-programs', cause: path }
    if (unlisted.includes('-g')) return { reason: 'cuda-debug-info', cause: '-G' }
    if (unlisted.includes('--gen_module_id_file')) return { reason: 'cuda-module-id' }
    const plan = unlisted.length > 0 ? planObservedStep : planDeviceStep
    return plan(this.#components, inner, { ...scanned, step, subject, program: path, whole: call })
  }
}

/**
 * Plans the compile of the generated host code like any C++ compile, except that it is neither cached nor repeated. Its
 * object becomes the result of the whole call, so only an exact one will do.
 */
async function planHostStep(components: CcComponents, call: Call, subject: string): Promise<Planned | Refusal> {
  if (!components.peers().some(({ announcement }) => announcement.takesTrees))
    return { reason: components.peers().length === 0 ? 'no-peers' : 'peers-unable' }
  const options = { ...call.options, compatible: false }
  // The call of nvcc has registered the object. A second writer would keep its result out of the cache.
  const pendingOutputs = new PendingOutputs({ files: components.table })
  const planned = await compilerTool({ ...components, pendingOutputs }).plan({ ...call, options })
  if (planned.kind !== 'action') return planned
  const { action, policy, reader, remote, deliver, noTree } = planned
  if (remote === undefined || action.inputs?.kind !== 'tree')
    return { reason: policy.localReason ?? 'cuda-inputs-unknown', cause: policy.localCause ?? noTree?.cause }
  const toolchain = await components.toolchains.byDriver(call.hello.compiler)
  if (toolchain === undefined) return { reason: 'unknown-compiler' }
  const takingTrees = () => components.peers().filter(({ id }) => components.treePacker.mayGoTo(id, toolchain))
  return {
    kind: 'action',
    subject,
    isCompile: true,
    action: { ...action, identity: undefined, localOutputs: [] },
    policy: { ...policy, cache: undefined },
    reader,
    remote: {
      ...remote,
      constraints: (costMs, tried) => {
        const placed = remote.constraints?.(costMs, tried) ?? {}
        const able = takingTrees().filter(({ id }) => placed.only?.has(id) ?? true)
        return { ...placed, only: new Set(able.map(({ id }) => id)) }
      },
      actionFor(given, peer) {
        const sent = remote.actionFor(given, peer)
        return sent?.inputs?.kind === 'tree' ? sent : undefined
      },
    },
    deliver,
  }
}

import { basename } from 'node:path'
import { type Slot, Slots } from '../../../base/async/slots.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { Planned, RunPart } from '../../../contract/tool.ts'
import type { Call, LauncherCall, LocalLimit } from '../../../execution/calls/call.ts'
import type { ChildRequest, ChildResult, LauncherConnection } from '../../../execution/calls/launcher-connection.ts'
import { slotFor } from '../../../execution/calls/suspension.ts'
import { disk } from '../../../inputs/reads.ts'
import type { CompileSize } from '../../../scheduler/placing/job-costs.ts'
import { pathFolders } from '../../../toolchain/program-folders.ts'
import { findInPath } from '../../../toolchain/toolchain-driver.ts'
import type { NvccComponents, ScannedCall } from '../scan-call.ts'
import { partOf } from '../toolkit.ts'
import { changesDeviceSteps, temporaryFolderOf } from '../variables.ts'
import { planDeviceStep } from './device-plan.ts'
import { parseDeviceStep } from './device-step.ts'
import { planHostStep } from './host-plan.ts'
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
    const { hasThreads, printsStatistics, recordsTimes } = scanned.command
    const { dispatcher, ownSlots } = this.#components
    // Local steps run one at a time, so this machine adds one thread at most.
    const slots = Math.min(1, ownSlots()) + dispatcher.slotsFor(scanned.toolchain.id)
    const threads = Math.min(scanned.architectures, slots)
    const isSafe = NEEDS_NO_QUOTES.test(temporaryFolderOf(call.hello.cwd, call.env))
    if (threads < 2 || !isSafe || hasThreads || printsStatistics || recordsTimes) return run(request)
    const parallel = { printed: '', hasReachedHostCode: false }
    this.#parallel = parallel
    const onOutput = (_: unknown, bytes: Uint8Array) => {
      if (!parallel.hasReachedHostCode && !this.#isSpoiled()) parallel.printed += asBuffer(bytes).toString('latin1')
    }
    const argv = [...request.argv, `--threads=${threads}`]
    const child = await run({ ...request, argv, onOutput })
    const isAsPlain = child?.exitCode === 0 && !this.#isSpoiled()
    this.#parallel = undefined
    return isAsPlain ? child : run(request)
  }

  #isSpoiled(): boolean {
    return (this.#parallel?.printed.replace(OWN_WARNINGS, '') ?? '').includes('\n')
  }

  /** Runs one step, and ends its launcher. The step's arguments begin with its program. */
  async serve(inner: LauncherCall, run: RunPart): Promise<void> {
    const { launcher, hello } = inner
    // A failed step ends nvcc, which then removes its temporary files. A signal would leave them.
    if (this.#isSpoiled()) return void (await launcher.exit(1))
    this.#init.slot.release()
    const planned = await this.#plan(inner)
    const localLimit = this.#localLimit(planned?.action.size)
    if (planned !== undefined) return run({ ...inner, localLimit }, async () => planned)
    const runLocally = async () => {
      const slot = await slotFor(launcher, this.#components.localSlots)
      await launcher.become([hello.compiler, ...hello.args]).finally(() => slot.release())
    }
    await localLimit.hold(runLocally, launcher.closed)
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

  /** Undefined for a step that has to run locally. */
  async #plan(inner: Call): Promise<Planned | undefined> {
    const { call, scanned } = this.#init
    const { toolchain, command, runs } = scanned
    const { hello, env } = inner
    const [program = '', ...args] = hello.args
    const path = program.includes('/')
      ? inFolder(hello.cwd, program)
      : findInPath(program, pathFolders(env.get('PATH'), hello.cwd))
    if (path === runs[0].compiler && this.#parallel) this.#parallel.hasReachedHostCode = true
    if (path === undefined || this.#components.privacy.ofJob({ call })) return undefined
    if (path === runs[0].compiler) {
      const host = { ...inner, hello: { ...hello, compiler: path, tool: program, args } }
      return planHostStep(this.#components, host, command.source)
    }
    const step = parseDeviceStep([basename(path), ...args])
    if (step === undefined || changesDeviceSteps(call.env)) return undefined
    if (disk.realPath(path) !== disk.realPath(partOf(toolchain.driver, step.program))) return undefined
    return planDeviceStep(this.#components, inner, { step, toolchain, source: command.source, whole: call })
  }
}

import { realpathSync } from 'node:fs'
import { join } from 'node:path'
import { isOutdated, RunnerError } from '../action/runner.ts'
import { pause } from '../base/async/repeat.ts'
import type { Clock } from '../base/clock.ts'
import { messageOf } from '../base/errors.ts'
import { makeFolder } from '../base/files/make-folder.ts'
import { MASKED_MAX } from '../base/limits/limits.ts'
import type { Logger } from '../base/log.ts'
import { ClientPools } from './client-pools.ts'
import type { PooledPart } from './pooled-part.ts'
import type { RunLimits } from './run-limits.ts'
import type { Sandbox, Sandboxes, ShippedRoot } from './sandboxes.ts'
import { lost, notStarted, supervisedSandbox } from './supervised-sandbox.ts'
import { type Supervisor, startSupervisor } from './supervisor.ts'
import { frameMaxBytes, SANDBOXES_MAX, type ViewCommand } from './supervisor-messages.ts'

export interface SupervisedSandboxesInit {
  readonly program: string
  /** The existing parent directory of unconfined sandboxes. */
  readonly folder: string
  /** The store that input trees are built from. */
  readonly contentFolder: string | undefined
  readonly limits: RunLimits
  /** Requires `contentFolder`. */
  readonly root?: ShippedRoot | undefined
}

/**
 * Starts the native supervisor, with namespaces if the kernel allows them and otherwise with limits and Landlock.
 * Returns the reason if it cannot run at all.
 */
export async function supervisedSandboxes(
  components: { readonly log: Logger; readonly clock: Clock },
  { program, folder, contentFolder, limits, root }: SupervisedSandboxesInit,
): Promise<Sandboxes | { readonly why: string }> {
  const { diskBytes, files, printedBytes } = limits
  const bounds = [frameMaxBytes(limits), printedBytes, diskBytes, files].map(String)
  const entries = [
    ...(root?.files ?? []).flatMap(({ path, from }) => [`F${path}`, from]),
    ...(root?.links ?? []).flatMap(({ path, target }) => [`L${path}`, target]),
  ]
  const startWith = async (args: () => readonly string[], init: Omit<PoolInit, 'limits'>) => {
    const start = () => startSupervisor(components, { program, args: args() })
    const supervisor = await start()
    if ('why' in supervisor) return supervisor
    return new SupervisedSandboxes({ ...components, start, supervisor }, { limits, ...init })
  }
  const store = () => (contentFolder === undefined ? [] : [realpathSync(contentFolder)]) // The supervisor changes its root.
  const confined = await startWith(() => ['namespaces', ...bounds, ...store(), ...entries], { folder: undefined })
  const why = 'why' in confined ? confined.why : await confined.whyUnreachable()
  if (why === undefined) return confined
  if (!('why' in confined)) await confined.stop()
  if (root !== undefined) return { why }
  const plain = await startWith(() => ['plain', `${frameMaxBytes(limits)}`, `${printedBytes}`, folder], { folder, why })
  return 'why' in plain ? { why } : plain
}

interface SupervisedSandboxesComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly supervisor: Supervisor
  readonly start: () => Promise<Supervisor | { readonly why: string }>
}

interface PoolInit {
  readonly limits: RunLimits
  /** The parent directory of unconfined sandboxes; undefined if confined. */
  readonly folder: string | undefined
  readonly why?: string
}

/** A prepared sandbox, and the generation of settings it was prepared with. */
interface Waiting {
  readonly number: number
  readonly pid: number
  readonly generation: number
}

/** Preparing a sandbox takes a core for a millisecond, which would delay sending the previous compile's result. */
const REFILL_DELAY_MS = 2
/** An exposed directory may disappear while a sandbox is being prepared. */
const PREPARE_ATTEMPTS_MAX = 3
/** Prepared sandboxes held in reserve for bursts. Each costs a few hundred KiB. */
const SPARE_SANDBOXES = 2

class SupervisedSandboxes implements Sandboxes {
  readonly sandbox: Sandboxes['sandbox']
  readonly takesTrees: boolean
  readonly #components: SupervisedSandboxesComponents
  readonly #init: PoolInit
  readonly #changes = { expose: new Set<string>(), mask: new Set<string>() }
  readonly #free: number[] = Array.from({ length: SANDBOXES_MAX }, (_, index) => SANDBOXES_MAX - 1 - index)
  readonly #spare: Promise<Waiting>[] = []
  #supervisor: Promise<Supervisor>
  /** Previous supervisors whose compiles may still be running. */
  readonly #retired = new Set<Supervisor>()
  /** Pools end with their supervisor. */
  readonly #pools = new WeakMap<Supervisor, ClientPools>()
  /** Incremented to invalidate all prepared sandboxes. */
  #generation = 0
  readonly #stopping = new AbortController()

  constructor(components: SupervisedSandboxesComponents, init: PoolInit) {
    this.#components = components
    this.#init = init
    this.#supervisor = Promise.resolve(components.supervisor)
    const { takesTrees, restrictsFiles } = components.supervisor.capabilities
    this.takesTrees = takesTrees
    this.sandbox =
      init.folder === undefined ? { kind: 'namespaces' } : { kind: 'none', why: init.why ?? 'unknown', restrictsFiles }
    this.#refill()
  }

  /** Checks that the node can reach a confined sandbox's files, and returns the reason if not. */
  whyUnreachable(): Promise<string | undefined> {
    return this.take().then((sandbox) => void sandbox.discard(), messageOf)
  }

  expose(folder: string): void {
    this.#changeView('expose', folder)
  }

  mask(folder: string): boolean {
    const { mask } = this.#changes
    const isPossible = mask.has(folder) || (this.#components.supervisor.capabilities.canMask && mask.size < MASKED_MAX)
    if (isPossible) this.#changeView('mask', folder)
    return isPossible
  }

  #changeView(change: 'expose' | 'mask', folder: string): void {
    if (this.#changes[change].has(folder)) return
    this.#changes[change].add(folder)
    this.#generation += 1
    void this.#supervisor.then(
      (supervisor) => supervisor.changeView(change, folder),
      () => undefined, // The next supervisor gets it at startup.
    )
  }

  async take(which: 'any' | 'new' = 'any'): Promise<Sandbox> {
    for (let tried = 1; ; tried += 1) {
      try {
        return await this.#take(which)
      } catch (error) {
        if (!isOutdated(error) || tried === PREPARE_ATTEMPTS_MAX) throw error
      }
    }
  }

  async #take(which: 'any' | 'new'): Promise<Sandbox> {
    const supervisor = await this.#liveSupervisor()
    const generation = this.#generation
    while (which === 'any' && this.#spare.length > 0) {
      const waiting = await this.#spare.shift()?.catch(() => undefined)
      if (waiting === undefined) continue
      if (waiting.generation === generation && !supervisor.lost) return this.#sandbox(supervisor, waiting, true)
      this.#free.push(waiting.number)
    }
    return this.#sandbox(supervisor, await this.#make(), false)
  }

  async takeWith(client: string, part: PooledPart): Promise<Sandbox | undefined> {
    const supervisor = await this.#liveSupervisor()
    const pools = this.#pools.getOrInsertComputed(supervisor, () => {
      const prepare = async (view: ViewCommand) => this.#sandbox(supervisor, await this.#make(supervisor, view), false)
      return new ClientPools({ ...this.#components, supervisor, prepare }, this.#init.limits, this.#stopping.signal)
    })
    return pools.take(client, part)
  }

  async renew(): Promise<void> {
    const old = await this.#supervisor.catch(() => undefined)
    if (this.#stopping.signal.aborted) return
    await this.#startNext().catch(() => undefined) // `take` reports the error.
    if (old === undefined || old.lost) return
    this.#retired.add(old)
    old.retire()
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    this.#generation += 1
    const supervisor = await this.#supervisor.catch(() => undefined)
    await Promise.all([...this.#retired, ...(supervisor === undefined ? [] : [supervisor])].map((each) => each.stop()))
    await Promise.allSettled(this.#spare)
  }

  /** The current supervisor, restarted if it was lost. */
  async #liveSupervisor(): Promise<Supervisor> {
    if (this.#stopping.signal.aborted) throw new RunnerError({ code: 'RUNNER_STOPPED' }, 'the node is stopping')
    const current = this.#supervisor
    const supervisor = await current.catch(() => undefined)
    if (supervisor !== undefined && !supervisor.lost) return supervisor
    return this.#supervisor === current ? this.#startNext() : this.#liveSupervisor() // Another caller may have restarted it.
  }

  #startNext(): Promise<Supervisor> {
    for (const old of this.#retired) if (old.lost) this.#retired.delete(old)
    this.#generation += 1
    this.#supervisor = this.#components.start().then((started) => {
      if ('why' in started) throw lost(started.why)
      for (const folder of this.#changes.expose) started.changeView('expose', folder)
      for (const folder of this.#changes.mask) started.changeView('mask', folder)
      return started
    })
    this.#supervisor.catch(() => undefined) // Callers that await it get the error.
    return this.#supervisor
  }

  async #make(maker: Supervisor | Promise<Supervisor> = this.#supervisor, view?: ViewCommand): Promise<Waiting> {
    const number = this.#free.pop()
    if (number === undefined) throw lost('all sandboxes are in use')
    const generation = this.#generation
    try {
      const supervisor = await maker
      if (this.#init.folder !== undefined) makeFolder(join(this.#init.folder, `${number}`))
      const report = await supervisor.prepare(number, view)
      if (report?.report === 'failed') throw notStarted(report.failure)
      if (report?.report !== 'prepared') throw lost('the sandbox supervisor exited')
      return { number, pid: report.pid, generation }
    } catch (error) {
      this.#free.push(number)
      throw error
    }
  }

  #sandbox(supervisor: Supervisor, { number, pid }: Waiting, spare: boolean): Sandbox {
    const onFree = () => this.#giveBack(number)
    try {
      const sandbox = supervisedSandbox(supervisor, { ...this.#init, number, pid, spare, onFree })
      return {
        ...sandbox,
        run: (command, signal) => sandbox.run(command, signal).catch((error) => this.#failed(error)),
      }
    } catch (error) {
      this.#free.push(number)
      throw error
    }
  }

  /** If one sandbox is outdated, so are all the spares. */
  #failed(error: unknown): never {
    if (isOutdated(error)) this.#generation += 1
    throw error
  }

  /** Refills the spares after a compile's result has been sent, so that no compile waits for that. */
  #giveBack(number: number): void {
    this.#free.push(number)
    void pause(this.#components.clock, REFILL_DELAY_MS, this.#stopping.signal).then(() => this.#refill())
  }

  #refill(): void {
    while (!this.#stopping.signal.aborted && this.#spare.length < SPARE_SANDBOXES) {
      const made = this.#make()
      made.catch(() => undefined) // `take` handles the failure.
      this.#spare.push(made)
    }
  }
}

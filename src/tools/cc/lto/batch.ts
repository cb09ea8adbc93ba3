import { setMaxListeners } from 'node:events'
import { copyFile, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { errnoOf, messageOf } from '../../../base/errors.ts'
import type { RemotePlan } from '../../../contract/action.ts'
import type { Planned, RunPart, Untouched } from '../../../contract/tool.ts'
import { BufferedLauncher } from '../../../execution/calls/buffered-launcher.ts'
import type { Call, LauncherCall, LocalLimit } from '../../../execution/calls/call.ts'
import type { ChildResult } from '../../../execution/calls/launcher-connection.ts'
import { Lanes } from '../../../execution/planning/lanes.ts'
import { printed } from '../../../execution/remote/remote-result.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { LtoComponents } from './split-link.ts'

/** One piece of a link's code generation. */
export interface BatchJob {
  /** The arguments with which the local compiler writes `staged`. */
  readonly args: readonly string[]
  /** Where the output is until it is complete, in the batch's directory. */
  readonly staged: string
  /** The absolute path at which the link expects it. */
  readonly output: string
  /** The size of its input, which orders the jobs. */
  readonly bytes: number
  plan(call: Call): Promise<Planned | Untouched>
}

export type BatchComponents = Pick<LtoComponents, 'log' | 'dispatcher'> & { readonly run: RunPart }

export interface BatchInit {
  readonly toolchain: Pick<Toolchain, 'id'>
  /** The program that runs the jobs locally. */
  readonly compiler: string
  readonly jobs: readonly BatchJob[]
  /** A temporary directory for the jobs' files. The batch removes it, or the launcher of its first inner call if the node is lost. */
  readonly folder: string
}

export type Printed = Pick<ChildResult, 'stdout' | 'stderr'>

/** One job in each slot and one waiting for it. The rest wait here, so that a moment without peers does not make all local. */
const JOBS_PER_SLOT = 2
/** A batch this small takes a moment wherever it runs, so it leaves the local cores to the build if peers can take it. */
const SMALL_BYTES = 32 * 1024
const ENDED = new Error('the link has ended')

/** Runs all code generation jobs of a link, the largest first. Local ones run as children of the link's inner calls. */
export class Batch {
  readonly #components: BatchComponents
  readonly #init: BatchInit
  readonly #isSmall: boolean
  readonly #cancelled = new AbortController()
  readonly #lanes = new Lanes(() => this.#wake())
  /** The jobs that have succeeded, by output. The object of one that printed something waits for its inner call. */
  readonly #done = new Map<string, Printed & { readonly object: Uint8Array | undefined }>()
  #running: Promise<void> | undefined
  #unfinished = 0
  /** The size of the jobs that have not started. */
  #backlogBytes: number
  #wake = () => {}

  constructor(components: BatchComponents, init: BatchInit) {
    this.#components = components
    this.#init = init
    this.#backlogBytes = init.jobs.reduce((sum, { bytes }) => sum + bytes, 0)
    this.#isSmall = this.#backlogBytes < SMALL_BYTES
    setMaxListeners(0, this.#cancelled.signal)
  }

  /** Lets the batch run up to `lanes` local jobs under an inner call. The first starts it. Resolves when all jobs are over. */
  async join(inner: LauncherCall, lanes: number): Promise<void> {
    const { closed } = inner.launcher
    closed.throwIfAborted()
    const cancel = () => this.#cancelled.abort(ENDED)
    setMaxListeners(0, closed)
    closed.addEventListener('abort', cancel, { once: true })
    this.#lanes.add(inner.launcher, lanes)
    this.#running ??= this.#runAll(inner)
    await this.#running
    closed.removeEventListener('abort', cancel)
    closed.throwIfAborted()
  }

  /** Puts a job's output in place and returns what it printed. Undefined if the inner call has to run that job itself. */
  async collect(output: string): Promise<Printed | undefined> {
    const done = this.#done.get(output)
    if (done?.object !== undefined) await writeFile(output, done.object, { flag: 'wx' })
    return done
  }

  /** Stops the jobs, and removes the files that an interrupted link has left. Never rejects. */
  async end(): Promise<void> {
    this.#cancelled.abort(ENDED)
    await this.#running
    const paths = [this.#init.folder, ...this.#init.jobs.map(({ output }) => output)]
    await Promise.allSettled(paths.map((path) => rm(path, { force: true, recursive: true })))
  }

  /** Never rejects. */
  async #runAll(inner: LauncherCall): Promise<void> {
    const { signal } = this.#cancelled
    inner.launcher.temporary(this.#init.folder)
    const started: Promise<void>[] = []
    for (const job of this.#init.jobs.toSorted((a, b) => b.bytes - a.bytes)) {
      while (this.#unfinished > 0 && !this.#hasRoom()) await new Promise<void>((resolve) => (this.#wake = resolve))
      if (signal.aborted) break
      this.#backlogBytes -= job.bytes
      // Planning one after the other keeps the order.
      await new Promise<void>((onPlanned) => started.push(this.#run(job, inner, onPlanned)))
    }
    await Promise.all(started)
    await rm(this.#init.folder, { force: true, recursive: true }).catch(() => undefined) // `end` tries again.
  }

  #hasRoom(): boolean {
    const { wanted, room } = this.#lanes
    const peerSlots = this.#components.dispatcher.slotsFor(this.#init.toolchain.id)
    return this.#unfinished - wanted < JOBS_PER_SLOT * peerSlots + Math.max(0, room)
  }

  /** Tells the dispatcher of the jobs that wait here. */
  #withBacklog({ bytes }: BatchJob, planned: Planned | Untouched): Planned | Untouched {
    if (planned.kind !== 'action' || planned.remote === undefined) return planned
    const { remote } = planned
    const constraints: RemotePlan['constraints'] = (costMs, tried) => ({
      ...remote.constraints?.(costMs, tried),
      backlogMs: () => (costMs * this.#backlogBytes) / Math.max(1, bytes),
    })
    return { ...planned, remote: { ...remote, constraints } }
  }

  /** Never rejects. */
  async #run(job: BatchJob, inner: LauncherCall, onPlanned: () => void): Promise<void> {
    const { args, staged, output } = job
    const lanes = this.#lanes
    const { compiler } = this.#init
    const { signal } = this.#cancelled
    const launcher = new BufferedLauncher(inner.launcher, { compiler, args, signal, run: lanes.run })
    const localLimit: LocalLimit = { hold: lanes.hold, room: () => (this.#isSmall ? 0 : lanes.room) }
    const plan = async (call: Call) => this.#withBacklog(job, await job.plan(call).finally(onPlanned))
    this.#unfinished += 1
    try {
      await this.#components.run({ ...inner, launcher, localLimit }, plan)
      const result = launcher.result()
      if (result?.exitCode !== 0) return
      const { files, stdout, stderr } = result
      for (const { path, mode, bytes } of files) {
        await rm(path, { force: true })
        // The directory is shared with other users, who could put a symlink there.
        await writeFile(path, bytes, { flag: 'wx', mode: mode & ~inner.hello.umask })
      }
      // make skips a partition whose object exists. That keeps finished work if the node is lost, but would drop a warning.
      const object = printed(result) ? await readFile(staged) : undefined
      if (object === undefined) await move(staged, output)
      this.#done.set(output, { stdout, stderr, object })
    } catch (error) {
      if (!signal.aborted)
        this.#components.log.warn('a part of a link was left to the local compiler', { why: messageOf(error) })
    } finally {
      onPlanned()
      this.#unfinished -= 1
      this.#wake()
    }
  }
}

/** gcc's files are staged beside their outputs, so make never sees a part of one. lld waits until all are complete. */
function move(from: string, to: string): Promise<void> {
  return rename(from, to).catch((error: unknown) => {
    if (errnoOf(error) !== 'EXDEV') throw error
    return copyFile(from, to)
  })
}

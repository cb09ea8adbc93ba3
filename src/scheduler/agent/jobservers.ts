import { execFile } from 'node:child_process'
import { closeSync, constants, openSync, readSync, writeSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { messageOf } from '../../base/errors.ts'
import type { Logger } from '../../base/log.ts'
import { makePrivateFolder } from '../../base/private-folder.ts'
import type { Random } from '../../base/random.ts'
import { fields, number, text } from '../../base/shape.ts'
import { type JobToken, JobTokens, type JobTokensComponents } from './job-tokens.ts'
import { LocalJobs } from './local-jobs.ts'

export interface JobserversComponents extends Omit<JobTokensComponents, 'pipe'> {
  readonly random: Random
  readonly log: Logger
}

/** The largest `-j` that gets a jobserver. Its tokens and the lent ones fit into any pipe. */
const JOBS_MAX = 1024
/** A killed `hgbuild` never closes its jobserver, so the oldest is dropped beyond this many. */
const OPEN_MAX = 64
/** The launcher opens the pipe at this descriptor or above. Mirrors KEPT_DESCRIPTOR_MIN in descriptors.h. */
const DESCRIPTOR_MIN = 64

const isOpening = fields({ jobs: number })
const isClosing = fields({ path: text })

/** The jobservers of running builds: named pipes that work on without the node. */
export class Jobservers {
  readonly #components: JobserversComponents
  readonly #folder: string
  readonly #open = new Map<string, { readonly tokens: JobTokens; readonly descriptor: number }>()
  /** Builds whose tool cannot join a jobserver. */
  readonly #limits = new Map<string, LocalJobs>()

  constructor(components: JobserversComponents, { folder }: { readonly folder: string }) {
    this.#components = components
    this.#folder = folder
  }

  /** Handlers for the requests of `hgbuild`, by request name. */
  answers(): readonly (readonly [string, (args: unknown) => unknown])[] {
    return [
      ['open-jobserver', (args) => (isOpening(args) ? this.#create(args.jobs) : undefined)],
      ['limit-local-jobs', (args) => (isOpening(args) ? this.#limit(args.jobs) : undefined)],
      ['close-jobserver', (args) => (isClosing(args) ? this.#remove(args.path) : undefined)],
    ]
  }

  /** The token of a call with this environment. Undefined unless its make or ninja uses one of these jobservers. */
  tokenOf(env: ReadonlyMap<string, string>): JobToken | undefined {
    const path = env.get('HG_JOBSERVER') ?? ''
    const tokens = this.#open.get(path)?.tokens
    if (tokens === undefined) return this.#limits.get(path)?.begin()
    // A sub-make with its own -j has a jobserver of its own, or none.
    const auth = [...(env.get('MAKEFLAGS') ?? '').matchAll(/--jobserver-(?:auth|fds)=(\S+)/g)].at(-1)?.[1] ?? ''
    return auth === `fifo:${path}` || Number.parseInt(auth, 10) >= DESCRIPTOR_MIN ? tokens.begin() : undefined
  }

  /** Leaves the pipes in place, since their builds go on. */
  stop(): void {
    for (const path of this.#open.keys()) this.#close(path)
  }

  /** `path` only names the limit. `jobs` is the `-j` that also fills the peers. */
  #limit(jobs: number): { readonly path: string; readonly jobs: number } | undefined {
    const { random, peerSlots } = this.#components
    if (!isJobCount(jobs) || peerSlots() === 0) return undefined
    const path = `limit-${random.hex(8)}`
    this.#limits.set(path, new LocalJobs({ jobs }))
    const [oldest = ''] = this.#limits.keys()
    if (this.#limits.size > OPEN_MAX) this.#limits.delete(oldest)
    return { path, jobs: Math.min(JOBS_MAX, jobs + peerSlots()) }
  }

  /** Also without peers, since one may join during the build. */
  async #create(jobs: number): Promise<{ readonly path: string } | undefined> {
    const { random, log } = this.#components
    const path = join(this.#folder, `jobs-${random.hex(8)}`)
    const fitsMakeFlags = /^[\w/.+@-]+$/.test(path)
    if (process.platform === 'win32' || !fitsMakeFlags) return undefined
    if (!isJobCount(jobs) || !makePrivateFolder(this.#folder)) return undefined
    try {
      await promisify(execFile)('mkfifo', ['-m', '600', path], { env: { PATH: `/usr/bin:/bin:${process.env.PATH}` } })
      // The build opens the pipe separately, so neither side changes whether the other blocks.
      const descriptor = openSync(path, constants.O_RDWR | constants.O_NONBLOCK)
      writeSync(descriptor, '+'.repeat(jobs - 1)) // make has one token without asking.
      const pipe = { put: () => void writeSync(descriptor, '+'), take: () => takeToken(descriptor) }
      this.#open.set(path, { descriptor, tokens: new JobTokens({ ...this.#components, pipe }, { jobs }) })
    } catch (error) {
      log.warn('a jobserver could not be created', { why: messageOf(error) })
      return undefined
    }
    const [oldest = ''] = this.#open.keys()
    if (this.#open.size > OPEN_MAX) this.#close(oldest)
    return { path }
  }

  async #remove(path: string): Promise<{ readonly hasLent: boolean } | undefined> {
    const limit = this.#limits.get(path)
    this.#limits.delete(path)
    if (limit !== undefined) return { hasLent: limit.hasLent }
    const hasLent = this.#open.get(path)?.tokens.hasLent
    if (hasLent === undefined) return undefined
    this.#close(path)
    await rm(path, { force: true }).catch(() => undefined) // It is only a name in a temporary directory.
    return { hasLent }
  }

  #close(path: string): void {
    const jobserver = this.#open.get(path)
    if (jobserver === undefined) return
    this.#open.delete(path)
    jobserver.tokens.close()
    closeSync(jobserver.descriptor)
  }
}

function isJobCount(jobs: number): boolean {
  return Number.isInteger(jobs) && jobs >= 2 && jobs <= JOBS_MAX
}

function takeToken(descriptor: number): boolean {
  try {
    return readSync(descriptor, new Uint8Array(1)) === 1
  } catch {
    return false // EAGAIN: the pipe is empty.
  }
}

import { stripVTControlCharacters } from 'node:util'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { printable } from '../../base/data/printable.ts'
import { statStamp } from '../../base/files/file-stamp.ts'
import type { SyncFiles } from '../../base/files/sync-files.ts'
import { PEER_FAILURES_MAX } from '../../base/limits/limits.ts'
import type { Logger } from '../../base/log.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { Declined, Job } from '../../contract/action.ts'
import type { NamedPathsOf } from '../calls/named-paths.ts'
import type { RemoteResult } from '../remote/remote-result.ts'

export interface PeerFailuresComponents {
  readonly log: Logger
  readonly namedPaths: NamedPathsOf
  readonly treeFiles: Pick<SyncFiles, 'stat'>
}

/** Compiles that failed on one peer with one compiler, and the latest of them. */
export interface PeerFailure {
  readonly peer: string
  readonly compiler: string
  readonly count: number
  readonly source: string
  /** The peer's first error, in one printable line. */
  readonly message: string
}

/** Enough for a path and an error message. */
const MESSAGE_MAX_LENGTH = 300
/** How much of a peer's diagnostics is searched for the first error. */
const SEARCHED_MAX_BYTES = 64 * 1024

/** The sources that one failed build has errors in. */
const REJECTED_MAX = 1_000

/**
 * Remembers the compiles that failed on a peer. If one then succeeded locally, the build has hidden a bug. If it failed here
 * too, no peer gets it again.
 */
export class PeerFailures {
  readonly #components: PeerFailuresComponents
  readonly #failures = lruCache<string, PeerFailure>(PEER_FAILURES_MAX)
  readonly #rejected = lruCache<ActionKey, true>(REJECTED_MAX)

  constructor(components: PeerFailuresComponents) {
    this.#components = components
  }

  /** The latest last. */
  all(): readonly PeerFailure[] {
    return [...this.#failures.values()].reverse()
  }

  /** Whether exactly this compile has failed both on a peer and here, and may run here again. */
  isKnownToFail({ action, call, policy }: Job): boolean {
    const { fallback, peer, cache } = call.options
    const mayStay = policy.where === 'any' && fallback && cache && peer === undefined
    return mayStay && action.identity !== undefined && this.#rejected.has(action.identity.key)
  }

  /**
   * Call this before the local compile of a job, and the result after it. That tells whether the compile has succeeded
   * where a peer's had not. The launcher becomes the compiler, so its exit code is unknown; but only a compiler that
   * succeeds leaves a new output.
   */
  watch(job: Job, declined: Pick<Declined, 'reason' | 'answer' | 'from' | 'alternative'>): (() => boolean) | undefined {
    const { reason, answer, from, alternative } = declined
    if (reason !== 'remote-failed' && (answer === undefined || !alternative)) return undefined
    const key = job.action.identity?.key
    const before = this.#outputState(job)
    return () => {
      const after = this.#outputState(job)
      const hasFailed = after === undefined || after === before
      if (key !== undefined && hasFailed) this.#rejected.set(key, true)
      if (hasFailed) return false
      if (key !== undefined) this.#rejected.delete(key)
      // Another build of a compiler may reject what the local one accepts.
      if (alternative) job.steps.remote?.blame?.(alternative)
      else if (from !== undefined && answer !== undefined) this.#note(job, from, answer)
      return true
    }
  }

  #outputState({ action, steps: { comparison }, call: { hello } }: Job): string | undefined {
    const named = this.#components.namedPaths(hello.compiler, hello.args).output
    const output = action.localOutputs?.[0] ?? named ?? (comparison?.links ? 'a.out' : action.command.outputs[0])
    const stat = output === undefined ? undefined : this.#components.treeFiles.stat(inFolder(hello.cwd, output))
    return typeof stat === 'object' && stat.size > 0 ? statStamp(stat) : undefined
  }

  #note({ action, call: { hello } }: Job, peer: string, answer: RemoteResult): void {
    const { compiler } = hello
    const key = `${peer}\0${compiler}`
    const count = (this.#failures.get(key)?.count ?? 0) + 1
    const message = firstError(answer)
    this.#failures.set(key, { peer, compiler, count, source: action.size.source, message })
    if (count === 1)
      this.#components.log.warn('a compile failed on a peer but succeeded locally', { peer, compiler, why: message })
  }
}

/** The first error of a failed compile, without colours and without the source lines that follow it. */
export function firstError({ exitCode, signal, stderr }: Pick<RemoteResult, 'exitCode' | 'signal' | 'stderr'>): string {
  const text = stripVTControlCharacters(Buffer.from(stderr.subarray(0, SEARCHED_MAX_BYTES)).toString())
  const lines = text.split(/\r?\n/).filter((line) => /^\S/.test(line))
  const line = lines.find((each) => /(?:^|: )(?:fatal |internal compiler )?error: /i.test(each)) ?? lines[0]
  const silent =
    exitCode === undefined ? `ended by signal ${signal}` : `exit code ${exitCode}, no output and no message`
  const message = printable(line ?? silent)
  return message.length > MESSAGE_MAX_LENGTH ? `${message.slice(0, MESSAGE_MAX_LENGTH).toWellFormed()}…` : message
}

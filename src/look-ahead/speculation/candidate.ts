import { PREDICTIONS_MAX, TRIES_MAX } from '../../base/limits/speculation-limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { isProcessPath } from '../../base/paths/process-path.ts'
import type { Job } from '../../contract/action.ts'
import type { Planned } from '../../contract/tool.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import type { ServingComponents } from '../../execution/serving/components.ts'
import type { DispatchJob } from '../../scheduler/placing/dispatcher.ts'
import type { CompileSize } from '../../scheduler/placing/job-costs.ts'
import type { Prediction } from './forecast.ts'
import type { SeenCall } from './listings.ts'

export type Seen = SeenCall & { readonly job: Job<Planned> }

/** A predicted call that may become a guess. */
export interface Candidate extends Prediction<Seen> {
  readonly size: CompileSize
  /** Updated as compiles end, because libtool and others compile a source several times. */
  costMs: number
  /** Whether the build only needs it if one of its headers has changed. */
  readonly isMaybe: boolean
  /** Whether no peer may get it, which leaves the idle cores of `--all-cores`. */
  readonly staysLocal?: boolean
  tries: number
}

/** Its cost is estimated without a scan, as if it had the headers of the call that it is derived from. */
export function candidateOf(
  { treeFiles, costs }: Pick<ServingComponents, 'treeFiles' | 'costs'>,
  prediction: Prediction<Seen>,
  due: 'yes' | 'maybe',
): Candidate {
  const { cwd, like } = prediction
  const source = inFolder(cwd, prediction.source)
  const { size, identity } = like.job.action
  const headerBytes = size.bytes - (identity?.description.tree.files[0]?.bytes ?? 0)
  const file = treeFiles.stat(source)
  const bytes = (typeof file === 'object' ? file.size : 0) + headerBytes
  const own = { ...size, source: like.series ? prediction.output : source, bytes }
  return { ...prediction, size: own, costMs: costs.estimate(own), isMaybe: due === 'maybe', tries: 0 }
}

/** What the queue is told of a compile like `call` before it is planned. Without a cost, it stands for any of them. */
export function asGuess(call: DispatchJob, costMs = 0): DispatchJob {
  const terms = call.compatible
  const compatible = terms && { ...terms, clientMs: costMs === 0 ? 0 : (terms.batchedMs ?? terms.clientMs) }
  return { ...call, kind: 'guess', costMs, compatible }
}

/** What the launcher of a predicted call will say. */
export function helloOf({ like, cwd, words }: Prediction<Seen>): LauncherHello {
  const { hello } = like.job.call
  const isElsewhere = cwd !== hello.cwd
  const keepsPwd = !isElsewhere || hello.env.some((each) => each.startsWith('PWD=') && isProcessPath(each.slice(4)))
  const env = keepsPwd ? hello.env : [...hello.env.filter((variable) => !variable.startsWith('PWD=')), `PWD=${cwd}`]
  const compiler = isElsewhere && hello.calledAs !== undefined ? `${cwd}/${hello.calledAs}` : hello.compiler
  return { ...hello, compiler, cwd, ...(isElsewhere && { realCwd: undefined }), env, args: words.slice(1) }
}

/** The predicted calls of one build. One is open as long as it has been neither asked for nor guessed. */
export class Candidates {
  readonly #guesses: Pick<ReadonlySet<string>, 'has'>
  /** The outputs that the build has asked for. */
  readonly asked = new Set<string>()
  /** By output. */
  open = new Map<string, Candidate>()
  /** All that were last predicted, by output. */
  predicted: ReadonlyMap<string, Candidate> = new Map()
  /** The calls that they are derived from. */
  examples: ReadonlySet<Seen> = new Set()
  /** The mean number of calls that a listed compile leads to. libtool makes two. */
  callsPerCompile = 1
  /** Whether the build files list more compiles than are predicted at a time. */
  hasMore = false

  constructor(guesses: Pick<ReadonlySet<string>, 'has'>) {
    this.#guesses = guesses
  }

  /** Whether it is time to predict the further compiles. */
  get areRunningLow(): boolean {
    return this.hasMore && this.open.size < PREDICTIONS_MAX / 2
  }

  /** The open ones and the guessed ones. */
  get unasked(): readonly Candidate[] {
    return [...this.predicted.values()].filter(({ id }) => !this.asked.has(id))
  }

  /** A build that makes an output again, as with profile-guided optimization, will make the others again, too. */
  noteAsked(id: string): 'new-round' | undefined {
    const isNewRound = this.asked.has(id) && this.open.size === 0
    if (isNewRound) this.asked.clear()
    this.asked.add(id)
    this.open.delete(id)
    return isNewRound ? 'new-round' : undefined
  }

  /** Of several predictions for one output, the first counts. */
  replace(all: readonly Candidate[]): void {
    this.predicted = new Map(all.toReversed().map((candidate) => [candidate.id, candidate]))
    this.examples = new Set(all.map(({ like }) => like))
    const open = all.filter((candidate) => this.predicted.get(candidate.id) === candidate && this.#isOpen(candidate.id))
    this.open = new Map(open.map((candidate) => [candidate.id, candidate]))
    this.callsPerCompile = all.length / new Set(all.map(({ order }) => order)).size || 1
    this.hasMore = all.length >= PREDICTIONS_MAX && open.length >= PREDICTIONS_MAX / 2
  }

  /** Allows another guess at an output, unless it has been tried too often. */
  reopen(id: string): void {
    const candidate = this.predicted.get(id)
    if (candidate !== undefined && this.#isOpen(id) && candidate.tries < TRIES_MAX) this.open.set(id, candidate)
  }

  #isOpen(id: string): boolean {
    return !this.asked.has(id) && !this.#guesses.has(id)
  }
}

import { isDeepStrictEqual } from 'node:util'
import { AgingMap } from '../../base/aging-map.ts'
import { SPECULATION_MEMORY_MAX, SPECULATION_SLOTS_SHARE, SPECULATIONS_MAX } from '../../base/ahead-limits.ts'
import { sha256 } from '../../base/digest.ts'
import { messageOf } from '../../base/errors.ts'
import type { Logger } from '../../base/log.ts'
import { RunningTasks } from '../../base/running-tasks.ts'
import { untilAborted } from '../../base/until-aborted.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { QuietTimes } from '../../cache/store/quiet-times.ts'
import { inFolder } from '../../compiler/calls/file-name.ts'
import type { Dispatcher } from '../placing/dispatcher.ts'
import type { HeldBerth } from '../remote/compile-at-peers.ts'
import type { CompileJob } from '../remote/remote-job.ts'
import type { RemoteRequest } from '../remote/shipment.ts'
import { type LongSourcesComponents, longSources } from './long-sources.ts'
import { applied, type PatternRule, patternRule } from './pattern-rule.ts'
import {
  compileSpeculatively,
  type SpeculativeCompile,
  type SpeculativeCompileComponents,
} from './speculative-compile.ts'

export interface SpeculatorComponents extends SpeculativeCompileComponents {
  readonly log: Logger
  readonly treeFiles: LongSourcesComponents['files']
  readonly dispatcher: Pick<Dispatcher, 'acquire' | 'slotsFor'>
  readonly quiet: Pick<QuietTimes, 'wait'>
}

/** What the agent needs of it. */
export type Speculation = Pick<Speculator, 'missed' | 'take'>

/** Guesses nothing. */
export const NO_SPECULATION: Speculation = { missed: () => undefined, take: () => undefined }

/** A compile of a build. */
export interface BuildJob extends CompileJob {
  readonly build: string | undefined
}

interface Guess {
  readonly args: readonly string[]
  readonly calledOff: AbortController
  /** Once a peer has it. */
  compile?: SpeculativeCompile | undefined
}

/** One call may be all that a build wants; two of the same form come from a rule. */
const CALLS_OF_A_RULE = 2
const NOT_WANTED = new Error('no build waits for it')

/**
 * Starts the longest compiles of a build before `make` comes to them. Nothing of a guess is written or kept: the launcher that asks for
 * exactly the same takes the compile over, and goes on as if it had sent it.
 */
export class Speculator {
  readonly #components: SpeculatorComponents
  /** How often a build has used a rule, by the digest of both. */
  readonly #calls = new AgingMap<string, number>(SPECULATION_MEMORY_MAX / 2)
  /** The build that last asked for a source. */
  readonly #asked = new AgingMap<string, string>(SPECULATION_MEMORY_MAX / 2)
  /** By source, the digest of arguments that no build wanted: they are not guessed again until one does. */
  readonly #misjudged = new AgingMap<string, string>(SPECULATION_MEMORY_MAX / 2)
  /** By source; at most SPECULATIONS_MAX. */
  readonly #guesses = new Map<string, Guess>()
  readonly #tasks = new RunningTasks()
  #stopped = false

  constructor(components: SpeculatorComponents) {
    this.#components = components
  }

  /** A build has to compile this, whose source has `sourceBytes`. */
  missed(job: BuildJob, sourceBytes: number): void {
    const { treeFiles: files, costs, dispatcher } = this.#components
    const { build, toolchain, size } = job
    const rule = this.#newRule(job)
    if (rule === undefined || this.#stopped) return
    const slots = dispatcher.slotsFor(toolchain.id)
    const most = Math.min(Math.floor(SPECULATION_SLOTS_SHARE * slots), SPECULATIONS_MAX - this.#guesses.size)
    if (most === 0) return
    const init = { cwd: job.hand.hello.cwd, headerBytes: size.bytes - sourceBytes, slots }
    const open = longSources({ files, costs }, rule, init)
      .filter(({ source }) => this.#asked.get(source) !== build && !this.#guesses.has(source))
      .map(({ source, stem }) => ({ source, args: applied(rule, stem).args }))
      .filter(({ source, args }) => !this.#isMisjudged(source, args))
    for (const { source, args } of open.slice(0, most)) void this.#tasks.track(this.#guess(job, source, args))
  }

  /** A launcher asks for this. Returns the place where just that has begun, if it has; to release it calls the compile off. */
  take(
    { build, invocation, size: { source } }: BuildJob,
    key: ActionKey,
    request: RemoteRequest,
  ): HeldBerth | undefined {
    if (build !== undefined) this.#asked.set(source, build)
    if (this.#isMisjudged(source, invocation.args)) this.#misjudged.delete(source)
    const guess = this.#guesses.get(source)
    if (guess === undefined) return undefined
    this.#guesses.delete(source)
    const { compile, calledOff } = guess
    const release = () => calledOff.abort(NOT_WANTED)
    if (compile?.key === key && isDeepStrictEqual(compile.request, request)) {
      const { berth, since, result } = compile
      return { ...berth, release, begun: { since, result: (signal) => untilAborted(result, signal) } }
    }
    if (compile !== undefined) this.#misjudged.set(source, digestOf(guess.args))
    release()
    return undefined
  }

  /** Calls off all that no launcher has taken over. Safe to repeat. */
  async stop(): Promise<void> {
    this.#stopped = true
    for (const { calledOff } of this.#guesses.values()) calledOff.abort(NOT_WANTED)
    await this.#tasks.ended()
  }

  #isMisjudged(source: string, args: readonly string[]): boolean {
    const misjudged = this.#misjudged.get(source)
    return misjudged !== undefined && misjudged === digestOf(args)
  }

  /** The rule of a call, at the moment when it turns out to be one. */
  #newRule({ build, invocation, hand }: BuildJob): PatternRule | undefined {
    const { cwd } = hand.hello
    if (build === undefined || invocation.mode !== 'object') return undefined
    // Where objects are only renewed, a source without one is most likely no part of the build.
    if (this.#components.treeFiles.stat(inFolder(cwd, invocation.output)) !== undefined) return undefined
    const rule = patternRule(invocation)
    if (rule === undefined) return undefined
    const id = digestOf([build, cwd, ...rule.args])
    const calls = (this.#calls.get(id) ?? 0) + 1
    this.#calls.set(id, calls)
    return calls === CALLS_OF_A_RULE ? rule : undefined
  }

  /** Holds a compile ready until it is taken over, fails, or the build is over. Never rejects. */
  async #guess(like: CompileJob, source: string, args: readonly string[]): Promise<void> {
    const { log, quiet } = this.#components
    const guess: Guess = { args, calledOff: new AbortController() }
    const { signal } = guess.calledOff
    const isOpen = () => this.#guesses.get(source) === guess
    this.#guesses.set(source, guess)
    const over = quiet.wait(signal, () => !isOpen())
    const hold = async () => {
      guess.compile = await compileSpeculatively(this.#components, like, args, signal)
      if ((await guess.compile?.result) !== undefined) await over
    }
    try {
      await Promise.race([over, hold()])
      if (isOpen() && guess.compile !== undefined) this.#misjudged.set(source, digestOf(args))
    } catch (error) {
      if (!signal.aborted) log.debug('a speculative compile failed', { source, why: messageOf(error) })
    }
    if (!isOpen()) return
    this.#guesses.delete(source)
    guess.calledOff.abort(NOT_WANTED)
  }
}

function digestOf(words: readonly string[]): string {
  return sha256(Buffer.from(JSON.stringify(words)))
}

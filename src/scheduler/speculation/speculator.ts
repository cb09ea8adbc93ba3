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
export type Speculation = Pick<Speculator, 'missed' | 'take' | 'decline'>

/** Guesses nothing. */
export const NO_SPECULATION: Speculation = { missed: () => undefined, take: () => undefined, decline: () => undefined }

/** A compile of a build. */
export interface BuildJob extends CompileJob {
  readonly build: string | undefined
}

interface Guess {
  /** The call that it is derived from. */
  readonly like: CompileJob
  readonly args: readonly string[]
  /** Absolute path. */
  readonly output: string
  readonly calledOff: AbortController
  state: 'waiting' | 'running' | 'ready'
  /** Once a peer has it. */
  compile?: SpeculativeCompile | undefined
}

type Mistake = 'unwanted' | 'made-otherwise'

/** One call may be all that a build wants; two of the same form come from a rule. */
const CALLS_OF_A_RULE = 2
/** Of the slots for guesses one rule gets half, as others may follow at once; but at least so many guesses: size tells cost only roughly. */
const GUESSES_OF_A_RULE_MIN = 2
const NOT_WANTED = new Error('no build waits for it')

/**
 * Starts the longest compiles of a build before `make` comes to them. Nothing of a guess is written or kept: the launcher that asks for
 * exactly the same takes the compile over, and goes on as if it had sent it.
 */
export class Speculator {
  readonly #components: SpeculatorComponents
  /** How often a build has used a rule, by the digest of both. */
  readonly #calls = new AgingMap<string, number>(SPECULATION_MEMORY_MAX / 2)
  /** The build that last asked for an output. */
  readonly #asked = new AgingMap<string, string>(SPECULATION_MEMORY_MAX / 2)
  /** Outputs that are not guessed again; an `unwanted` one only until a build asks for it, as the last may have been interrupted. */
  readonly #misjudged = new AgingMap<string, Mistake>(SPECULATION_MEMORY_MAX / 2)
  /** Those that no launcher has asked for, by output, the oldest first; at most SPECULATIONS_MAX. */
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
    const atOnce = rule === undefined ? 0 : this.#atOnce(job)
    if (rule === undefined || atOnce === 0) return
    const init = {
      cwd: job.hand.hello.cwd,
      headerBytes: size.bytes - sourceBytes,
      slots: dispatcher.slotsFor(toolchain.id),
    }
    const open = longSources({ files, costs }, rule, init).filter(
      ({ output }) => this.#asked.get(output) !== build && !this.#guesses.has(output) && !this.#misjudged.get(output),
    )
    for (const { stem, output } of open.slice(0, Math.max(GUESSES_OF_A_RULE_MIN, atOnce / 2))) {
      this.#add({
        like: job,
        args: applied(rule, stem).args,
        output,
        calledOff: new AbortController(),
        state: 'waiting',
      })
    }
    this.#startNext()
  }

  /** A launcher asks for this. Returns the place where just that has begun, if it has; to release it calls the compile off. */
  take(job: BuildJob, key: ActionKey, request: RemoteRequest): HeldBerth | undefined {
    const guess = this.#guessFor(job)
    if (guess === undefined) return undefined
    const { compile, calledOff } = guess
    if (compile?.key !== key || !isDeepStrictEqual(compile.request, request)) {
      this.#drop(guess, 'made-otherwise')
      return undefined
    }
    this.#guesses.delete(guess.output)
    this.#startNext()
    const { berth, since, result } = compile
    const release = () => calledOff.abort(NOT_WANTED)
    return { ...berth, release, begun: { since, result: (signal) => untilAborted(result, signal) } }
  }

  /** A launcher asks for this in a way that no guess can serve. */
  decline(job: BuildJob): void {
    const guess = this.#guessFor(job)
    if (guess !== undefined) this.#drop(guess, 'made-otherwise')
  }

  /** Calls off all that no launcher has taken over. Safe to repeat. */
  async stop(): Promise<void> {
    this.#stopped = true
    for (const guess of this.#guesses.values()) this.#drop(guess)
    await this.#tasks.ended()
  }

  /** Notes that a build has come to this job. */
  #guessFor({ build, hand, invocation }: BuildJob): Guess | undefined {
    const output = inFolder(hand.hello.cwd, invocation.output)
    if (build !== undefined) this.#asked.set(output, build)
    if (this.#misjudged.get(output) === 'unwanted') this.#misjudged.delete(output)
    return this.#guesses.get(output)
  }

  /** The rule of a call, at the moment when it turns out to be one. */
  #newRule({ build, invocation, hand }: BuildJob): PatternRule | undefined {
    const { cwd } = hand.hello
    if (build === undefined || invocation.mode !== 'object') return undefined
    // Where objects are only renewed, a source without one is most likely no part of the build.
    if (this.#components.treeFiles.stat(inFolder(cwd, invocation.output)) !== undefined) return undefined
    const rule = patternRule(invocation)
    if (rule === undefined) return undefined
    const id = sha256(Buffer.from(JSON.stringify([build, cwd, rule.args])))
    const calls = (this.#calls.get(id) ?? 0) + 1
    this.#calls.set(id, calls)
    return calls === CALLS_OF_A_RULE ? rule : undefined
  }

  /** Guesses that may run at once. */
  #atOnce({ toolchain }: CompileJob): number {
    return this.#stopped ? 0 : Math.floor(SPECULATION_SLOTS_SHARE * this.#components.dispatcher.slotsFor(toolchain.id))
  }

  /** Keeps a guess until builds pause; if there are too many, in place of the oldest result that nobody came for. */
  #add(guess: Guess): void {
    if (this.#guesses.size >= SPECULATIONS_MAX) {
      const [oldest] = this.#inState('ready')
      if (oldest === undefined) return
      this.#drop(oldest, 'unwanted')
    }
    this.#guesses.set(guess.output, guess)
    const drop = () => this.#drop(guess, 'unwanted')
    void this.#components.quiet.wait(guess.calledOff.signal).then(drop, drop)
  }

  #startNext(): void {
    for (const guess of this.#inState('waiting')) {
      if (this.#inState('running').length >= this.#atOnce(guess.like)) continue
      guess.state = 'running'
      void this.#tasks.track(this.#send(guess))
    }
  }

  #inState(wanted: Guess['state']): readonly Guess[] {
    return [...this.#guesses.values()].filter(({ state }) => state === wanted)
  }

  /** Resolves when a peer has it, or none will. Never rejects. */
  async #send(guess: Guess): Promise<void> {
    const { like, args, output, calledOff } = guess
    const failed = (error: unknown) => {
      this.#components.log.debug('a speculative compile came to nothing', { output, why: messageOf(error) })
      this.#drop(guess)
      return undefined
    }
    const ready = () => {
      guess.state = 'ready'
      this.#startNext()
    }
    guess.compile = await compileSpeculatively(this.#components, like, args, calledOff.signal).catch(failed)
    if (guess.compile === undefined) this.#drop(guess)
    else void guess.compile.result.then(ready, failed)
  }

  /** Calls a guess off, unless a launcher has taken it over. `mistake` is remembered if a peer worked on it. */
  #drop(guess: Guess, mistake?: Mistake): void {
    if (this.#guesses.get(guess.output) !== guess) return
    this.#guesses.delete(guess.output)
    if (mistake !== undefined && guess.compile !== undefined) this.#misjudged.set(guess.output, mistake)
    guess.calledOff.abort(NOT_WANTED)
    this.#startNext()
  }
}

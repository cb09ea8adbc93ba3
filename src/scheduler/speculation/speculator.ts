import { isDeepStrictEqual } from 'node:util'
import { AgingMap } from '../../base/aging-map.ts'
import { SPECULATION_MEMORY_MAX, SPECULATION_SLOTS_SHARE, SPECULATIONS_MAX } from '../../base/ahead-limits.ts'
import { sha256 } from '../../base/digest.ts'
import { messageOf } from '../../base/errors.ts'
import { RunningTasks } from '../../base/running-tasks.ts'
import { momentOf } from '../../cache/cacheable.ts'
import type { QuietTimes } from '../../cache/store/quiet-times.ts'
import { inFolder } from '../../compiler/calls/file-name.ts'
import type { CompileInvocation } from '../../compiler/calls/invocation.ts'
import type { Action, Attempt, Executor, Job, Outcome, Policy } from '../execution/action.ts'
import { callOf } from '../execution/call.ts'
import type { Dispatcher } from '../placing/dispatcher.ts'
import { compilerTool } from '../tools/compiler-tool.ts'
import { hasOtherView } from '../tools/other-view.ts'
import type { Planned, ToolComponents } from '../tools/tool.ts'
import { type LongSourcesComponents, longSources } from './long-sources.ts'
import { applied, type PatternRule, patternRule } from './pattern-rule.ts'

export interface SpeculatorComponents extends ToolComponents, Pick<LongSourcesComponents, 'costs'> {
  readonly treeFiles: ToolComponents['treeFiles'] & LongSourcesComponents['files']
  readonly dispatcher: Pick<Dispatcher, 'slotsFor'>
  readonly quiet: Pick<QuietTimes, 'wait'>
}

/** A compile that a build will probably ask for. */
interface Guess {
  /** The job that it is derived from. */
  readonly like: Job
  readonly args: readonly string[]
  /** Absolute path. */
  readonly output: string
  readonly cancelled: AbortController
  state: 'waiting' | 'running' | 'ready'
  /** Set once a peer has it. */
  sent?: { readonly action: Action; readonly attempt: Attempt }
}

/** A guess runs only on a peer, and its result is stored only by the job that takes it over. */
const POLICY: Policy = { where: 'remote', priority: 'speculative', cache: { lookup: 'mesh', store: 'never' } }

type Mistake = 'unwanted' | 'made-otherwise'

/** A single call may be the whole build, but two of the same form come from a rule. */
const CALLS_OF_A_RULE = 2
/** A rule may have several guesses for each slot that runs them, because size predicts cost only roughly. */
const GUESSES_PER_SLOT = 4
const NOT_WANTED = new Error('no build waits for it')

/**
 * Starts the longest compiles of a build before `make` comes to them. A job with exactly the same action takes such a compile over
 * as its own first attempt, so that errors, lost peers and slow peers are handled as always. Guesses that
 * nobody has taken over are dropped once no build has called a compiler for half a second.
 */
export class Speculator implements Executor {
  readonly #components: SpeculatorComponents
  readonly #inner: Executor
  /** How often a build has used a rule, by the digest of both. */
  readonly #calls = new AgingMap<string, number>(SPECULATION_MEMORY_MAX / 2)
  /** The build that last asked for an output. */
  readonly #asked = new AgingMap<string, string>(SPECULATION_MEMORY_MAX / 2)
  /**
   * Outputs that were guessed wrongly. An `unwanted` one is forgiven once a build asks for it: the last may have been
   * interrupted.
   */
  readonly #misjudged = new AgingMap<string, Mistake>(SPECULATION_MEMORY_MAX / 2)
  /** The guesses that no launcher has taken over, by output, the oldest first. At most SPECULATIONS_MAX. */
  readonly #guesses = new Map<string, Guess>()
  readonly #tasks = new RunningTasks()
  #stopped = false

  constructor(components: SpeculatorComponents, inner: Executor) {
    this.#components = components
    this.#inner = inner
  }

  async execute(job: Job & Pick<Planned, 'invocation'>, signal: AbortSignal): Promise<Outcome> {
    const { invocation, call, policy } = job
    if (invocation === undefined) return this.#inner.execute(job, signal)
    const isEligible =
      policy.where === 'any' &&
      policy.cache !== undefined &&
      call.options.cache &&
      !call.options.peer &&
      !hasOtherView(this.#components, call)
    const guess = this.#guessFor(job, invocation)
    const started = guess && isEligible ? this.#takeOver(guess, job) : undefined
    if (guess !== undefined && started === undefined) this.#drop(guess, 'made-otherwise')
    if (!isEligible) return this.#inner.execute(job, signal)
    try {
      const onMiss = () => this.#guessMore(job, invocation)
      return await this.#inner.execute({ ...job, lease: started?.lease, started, onMiss }, signal)
    } finally {
      started?.lease.release()
    }
  }

  /** A build has to compile this source, so it will probably have to compile the others of its rule. */
  #guessMore(job: Job, invocation: CompileInvocation): void {
    const { treeFiles: files, costs, dispatcher } = this.#components
    const { command, size, identity } = job.action
    const { build } = job.call.options
    const rule = this.#newRule(job, invocation)
    const atOnce = rule === undefined ? 0 : this.#atOnce(job)
    if (rule === undefined || atOnce === 0) return
    const headerBytes = size.bytes - (identity?.description.tree.files[0]?.bytes ?? 0)
    const init = { cwd: command.cwd, headerBytes, slots: dispatcher.slotsFor(command.toolchain) }
    const open = longSources({ files, costs }, rule, init).filter(
      ({ output }) => this.#asked.get(output) !== build && !this.#guesses.has(output) && !this.#misjudged.get(output),
    )
    for (const { stem, output } of open.slice(0, GUESSES_PER_SLOT * atOnce)) {
      this.#add({
        like: job,
        args: applied(rule, stem).args,
        output,
        cancelled: new AbortController(),
        state: 'waiting',
      })
    }
    this.#startNext()
  }

  /** The attempt of a guess, if that is the job's very action. Releasing its lease cancels the compile. */
  #takeOver({ sent, output, cancelled }: Guess, { action, call }: Job): Attempt | undefined {
    if (sent === undefined || sent.action.identity?.key !== action.identity?.key) return undefined
    if (!isDeepStrictEqual(sent.action.command, action.command)) return undefined
    this.#guesses.delete(output)
    this.#startNext()
    call.times.hadHeadStart = true
    return { ...sent.attempt, lease: { ...sent.attempt.lease, release: () => cancelled.abort(NOT_WANTED) } }
  }

  /** Cancels all guesses that no launcher has taken over. Safe to repeat. */
  async stop(): Promise<void> {
    this.#stopped = true
    for (const guess of this.#guesses.values()) this.#drop(guess)
    await this.#tasks.ended()
  }

  /** Records that a build has asked for this output, and returns the guess for it. */
  #guessFor({ call }: Job, invocation: CompileInvocation): Guess | undefined {
    const { build } = call.options
    const output = inFolder(call.hello.cwd, invocation.output)
    if (build !== undefined) this.#asked.set(output, build)
    if (this.#misjudged.get(output) === 'unwanted') this.#misjudged.delete(output)
    return this.#guesses.get(output)
  }

  /** The pattern rule of a call, the first time that enough calls have matched it. */
  #newRule({ call }: Job, invocation: CompileInvocation): PatternRule | undefined {
    const { cwd } = call.hello
    const { build } = call.options
    if (build === undefined || invocation.mode !== 'object') return undefined
    // In an incremental build, a source without an object is most likely not part of the build.
    if (this.#components.treeFiles.stat(inFolder(cwd, invocation.output)) !== undefined) return undefined
    // A guess is planned like any call, so it has the arguments as the build wrote them.
    const { args } = call.hello
    const rule = patternRule(args.some((arg) => arg.startsWith('@')) ? invocation : { ...invocation, args })
    if (rule === undefined) return undefined
    const id = sha256(Buffer.from(JSON.stringify([build, cwd, rule.args])))
    const calls = (this.#calls.get(id) ?? 0) + 1
    this.#calls.set(id, calls)
    return calls === CALLS_OF_A_RULE ? rule : undefined
  }

  /** How many guesses may run at once. */
  #atOnce({ action }: Job): number {
    return this.#stopped
      ? 0
      : Math.floor(SPECULATION_SLOTS_SHARE * this.#components.dispatcher.slotsFor(action.command.toolchain))
  }

  /** Holds a guess until builds pause. If there are too many, it replaces the oldest unclaimed result. */
  #add(guess: Guess): void {
    if (this.#guesses.size >= SPECULATIONS_MAX) {
      const [oldest] = this.#inState('ready')
      if (oldest === undefined) return
      this.#drop(oldest, 'unwanted')
    }
    this.#guesses.set(guess.output, guess)
    const drop = () => this.#drop(guess, 'unwanted')
    void this.#components.quiet.wait(guess.cancelled.signal).then(drop, drop)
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

  /** Plans and executes a guess like a build's call. Never rejects. */
  async #send(guess: Guess): Promise<void> {
    const { clock, log } = this.#components
    const { like, args, output, cancelled } = guess
    try {
      const call = callOf({ ...like.call.hello, args }, momentOf(clock))
      const planned = await compilerTool(this.#components).plan(call)
      if (planned.kind === 'action' && planned.invocation !== undefined && planned.action.identity !== undefined) {
        const onAttempt = (attempt: Attempt) => {
          guess.sent = { action: planned.action, attempt }
        }
        const outcome = await this.#inner.execute({ ...planned, call, policy: POLICY, onAttempt }, cancelled.signal)
        // A compile error is an answer, too: the build then goes straight to the local compiler.
        if (guess.sent !== undefined && (outcome.kind !== 'declined' || outcome.answer !== undefined))
          guess.state = 'ready'
      }
    } catch (error) {
      log.debug('a speculative compile came to nothing', { output, why: messageOf(error) })
    }
    if (guess.state === 'ready') this.#startNext()
    else this.#drop(guess)
  }

  /** Cancels a guess, unless a launcher has taken it over. `mistake` is remembered if a peer worked on it. */
  #drop(guess: Guess, mistake?: Mistake): void {
    if (this.#guesses.get(guess.output) !== guess) return
    this.#guesses.delete(guess.output)
    if (mistake !== undefined && guess.sent !== undefined) this.#misjudged.set(guess.output, mistake)
    guess.cancelled.abort(NOT_WANTED)
    this.#startNext()
  }
}

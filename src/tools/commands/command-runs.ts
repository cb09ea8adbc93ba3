import { lruCache } from '../../base/collections/lru-cache.ts'
import { messageOf } from '../../base/errors.ts'
import type { Call } from '../../execution/calls/call.ts'
import type { CommandComponents } from './components.ts'
import { callOfCommand } from './destinations.ts'
import { type IdentifiedRun, identifyRun } from './identify-run.ts'
import { innerFacts } from './inner-calls.ts'
import { lookUpCommand } from './lookup.ts'
import { type AboutCommand, BUILD_TOOL, type CommandQuery, type Outcome, type ReportedRun } from './messages.ts'
import { OutputSearch } from './output-search.ts'
import { type Unobserved, unobservedName, writeUnobservedRecord } from './records.ts'
import { OutputFiles, type Refusal, readOutputs } from './run-outputs.ts'
import {
  findNewInputs,
  findRefusal,
  type SharedRefusal,
  shareNewInputs,
  shareRefusal,
  UNOBSERVED_MS,
} from './shared-refusals.ts'
import { storeRun, type Verdict } from './store-run.ts'

/** After these, the next run is always observed again. */
const HARMLESS: ReadonlySet<string> = new Set(['second-run', 'failed', 'trouble', 'test-or-install', 'cache-off'])
/** These may be due to what else was going on, or to an edit. */
const PASSING: ReadonlySet<string> = new Set(['first-run', 'changed', 'inner-call'])
/** A command that may be cacheable another time is observed until this many runs in a row were not. It then gets a pause. */
const REFUSALS_MAX = 8
const PAUSE_MS = 3600 * 1000
const COMMANDS_MAX = 20_000

/** Handles the commands that have run. */
export class CommandRuns {
  readonly #components: CommandComponents
  /** By the command's name. */
  readonly #refusals = lruCache<string, number>(COMMANDS_MAX)
  readonly #lookedUp = lruCache<string, true>(COMMANDS_MAX)

  constructor(components: CommandComponents) {
    this.#components = components
  }

  /** Writes the record that a lookup needs next. For a new command, it also follows what earlier nodes have learned. */
  lookUp(query: CommandQuery): Promise<boolean> {
    const components = this.#components
    const { name } = query
    const pause = async (refusal: SharedRefusal | undefined) => {
      const untilMs = components.clock.wallTime() + PAUSE_MS
      if (refusal !== undefined) await writeUnobservedRecord(components, name, { ...refusal, untilMs })
    }
    return lookUpCommand(components, query, {
      atName: async (sharing, hasList) => {
        if (this.#lookedUp.has(name)) return
        this.#lookedUp.set(name, true)
        const refusal = await findRefusal(components, name, sharing)
        // With a list of inputs, it has been cacheable since.
        if (refusal?.kind !== 'unobserved' || !(await hasList)) await pause(refusal)
      },
      afterMiss: async (sharing) => {
        if (!components.records.has(unobservedName(name))) await pause(await findNewInputs(components, query, sharing))
      },
    })
  }

  /** Takes a successful run. Resolves when the build may go on: its files have been read, and have their privacy. */
  async ended(outcome: Outcome): Promise<void> {
    const { clock, jobs, cache, log } = this.#components
    const endedMs = clock.wallTime()
    const call = callOfCommand(this.#components, outcome)
    const directories = this.#components.directories.of(outcome, call)
    const states = new Map<string, string>()
    for (let at = 0; at < outcome.inputs.length; at += 2)
      states.set(outcome.inputs[at] ?? '', outcome.inputs[at + 1] ?? '')
    const [files, search] = [new OutputFiles(), new OutputSearch(outcome, call.env, endedMs)]
    const outputs = await readOutputs(outcome, directories, { files, search })
    const inner = innerFacts(outcome.learned)
    const seen = { outcome, call, directories, states, inner, endedMs }
    const run = 'reason' in outputs ? outputs : await identifyRun(this.#components, { ...seen, outputs })
    const counted = jobs.expect(call.options.build)
    const finish = async () => {
      if (outcome.isQuick) return void this.#noteQuickRun(outcome, call, run)
      const verdict: Verdict = 'reason' in run ? run : await storeRun(this.#components, run)
      const { reason, cause = '', stored } = verdict
      const reported = { reason, cause, cpuMs: outcome.cpuMs }
      const looked = 'key' in run ? run.key : outcome.looked // Where the next lookup ends, if the inputs stay.
      this.noteRun({ ...outcome, looked }, call, reported, 'key' in run && run.sharing === undefined)
      const paused = { kind: 'paused', run: reported } as const
      if (verdict.isFutile) this.#leaveUntouched(outcome.name, PAUSE_MS, paused)
      if ('key' in run && isUselessElsewhere(run)) this.#share(shareRefusal(this.#components, call, outcome, paused))
      return { stored }
    }
    const failed = (error: unknown) => log.warn('a command could not be stored', { why: messageOf(error) })
    const finished = finish()
      .finally(counted)
      .then((result) => result?.stored)
    cache.expectStore(finished.catch(failed).finally(() => files.close()))
  }

  /** If it writes files, it goes on being observed, or nothing made from them could be shared. automake's many `mv` do not. */
  #noteQuickRun(outcome: Outcome, call: Call, identified: IdentifiedRun | Refusal): void {
    const run = { reason: 'too-quick', cause: '', cpuMs: outcome.cpuMs } as const
    const staysObserved = !('reason' in identified) && !outcome.hasSpecialOutput && outcome.lists.length === 0
    if (staysObserved) this.#count(outcome, call, run)
    else this.noteRun(outcome, call, run)
    if (staysObserved && !outcome.isKnownAsQuick)
      this.#leaveUntouched(outcome.name, UNOBSERVED_MS, { kind: 'quick', run })
  }

  /** Counts a command that has run, and stops observing it if that is in vain. With `staysHere`, its key is not shared. */
  noteRun(about: AboutCommand, call: Call, run: ReportedRun, staysHere = false): void {
    const { records } = this.#components
    const { reason, cpuMs, isEarlier } = run
    this.#count(about, call, run)
    const hasNewInputs = reason === 'changing-inputs' || (reason === 'first-run' && about.lists.length > 0)
    if (hasNewInputs) this.#waitForSameInputs(about, call, cpuMs, staysHere)
    else if (isEarlier) records.use('records', unobservedName(about.name))
    else if (HARMLESS.has(reason)) this.observeAgain(about, call.options.recache)
    else this.#refuse(about, call, run)
  }

  #count({ command, cwd }: AboutCommand, call: Call, { reason, cause, cpuMs }: ReportedRun): void {
    const { jobs, privacy } = this.#components
    if (reason === BUILD_TOOL) return
    const isPrivate = privacy.ofJob({ call }) !== undefined
    jobs.commands.add({ build: call.options.build, command, cwd, cpuMs, reason, cause: cause || undefined, isPrivate })
  }

  /** Ends a command's pause. With `isForced`, that is done for any reason that keeps it from being observed. */
  observeAgain({ name, isPaused }: AboutCommand, isForced = false): void {
    this.#refusals.delete(name)
    if (isPaused || (isForced && this.#components.records.read(unobservedName(name)) !== undefined))
      this.#leaveUntouched(name, 0, { kind: 'unobserved', run: { reason: 'cache-off', cause: '', cpuMs: 0 } })
  }

  /** A lookup shows whether the inputs have changed once more, and costs far less than observing. */
  #waitForSameInputs(about: AboutCommand, call: Call, cpuMs: number, staysHere: boolean): void {
    const run = { reason: 'changing-inputs', cause: '', cpuMs } as const
    this.#leaveUntouched(about.name, UNOBSERVED_MS, { kind: 'paused', run, observedAt: about.looked })
    if (!staysHere) this.#share(shareNewInputs(this.#components, call, about, run))
  }

  #refuse(about: AboutCommand, call: Call, run: ReportedRun): void {
    const { name, lists } = about
    // With a list of inputs, it has been cacheable before. A generator may just have had nothing to do.
    const mayPass = run.reason !== 'differs' && (lists.length > 0 || PASSING.has(run.reason))
    const refusals = (this.#refusals.get(name) ?? 0) + 1
    if (!mayPass) this.#leaveUntouched(name, UNOBSERVED_MS, { kind: 'unobserved', run })
    else if (refusals === REFUSALS_MAX) this.#leaveUntouched(name, PAUSE_MS, { kind: 'paused', run })
    this.#refusals.set(name, refusals % REFUSALS_MAX)
    if (mayPass && run.reason !== 'changed') return
    this.#share(shareRefusal(this.#components, call, about, { kind: mayPass ? 'paused' : 'unobserved', run }, mayPass))
  }

  #share(storing: Promise<void>): void {
    this.#components.cache.expectStore(storing.catch(() => undefined)) // Other nodes then find out for themselves.
  }

  #leaveUntouched(name: AboutCommand['name'], forMs: number, how: Omit<Unobserved, 'untilMs'>): void {
    const { clock, cache } = this.#components
    cache.expectStore(writeUnobservedRecord(this.#components, name, { ...how, untilMs: clock.wallTime() + forMs }))
  }
}

/** Whether a CI job would observe the command for nothing, because a later one could not use this run. */
function isUselessElsewhere({ key, outcome, isListKnown, sharing, staysHere, isMadePrivate }: IdentifiedRun): boolean {
  if (staysHere || isMadePrivate) return false // Not even that may leave this machine.
  const hasChangedSinceLookup = isListKnown && key !== outcome.looked
  return hasChangedSinceLookup || sharing === undefined
}

import assert from 'node:assert'
import type { TreeFile } from '../../action/input-tree.ts'
import { markedFiles } from '../../action/line-markers.ts'
import { sha256 } from '../../base/data/digest.ts'
import { messageOf } from '../../base/errors.ts'
import { type Moment, momentOf } from '../../cache/cacheable.ts'
import { UNPROVEN, type Uncached } from '../../cache/uncached.ts'
import type { Job, Policy, Produced, Result } from '../../contract/action.ts'
import type { Planned } from '../../contract/tool.ts'
import { type Call, callOf, type EarlyText, type GuessedCall } from '../../execution/calls/call.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import type { PlanningComponents } from '../../execution/planning/components.ts'
import { jobOf } from '../../execution/planning/job.ts'
import { type FileNames, fileFinder } from '../../execution/privacy/scanned-files.ts'
import type { TreeShipment } from '../../execution/remote/shipment.ts'
import type { ServingComponents } from '../../execution/serving/components.ts'
import type { Search } from '../../execution/serving/search.ts'
import { canStore, store } from '../../execution/serving/store.ts'

/** A call that no launcher has made yet, with its plan. */
export type GuessedJob = Job<Planned>

/** Whether a peer may run a job, or its steps. */
export function usesPeers({ policy }: { readonly policy: Policy }): boolean {
  return policy.where === 'any' || policy.sendsSteps === true
}

type Urgency = Pick<Policy, 'priority' | 'timeoutMs'>

/** Plans a predicted call like any other. Undefined if it could not be distributed or has no key. Never rejects. */
export async function planGuess(
  components: PlanningComponents,
  hello: LauncherHello,
  guess: Call['guess'],
  urgency: Urgency = { priority: 'speculative' },
): Promise<GuessedJob | undefined> {
  const call = { ...callOf(hello, momentOf(components.clock)), guess }
  try {
    const tool = components.toolFor(call)
    const planned = await (tool.planGuess?.(call) ?? tool.plan(call))
    const isUsable = planned.kind === 'action' && usesPeers(planned) && planned.action.identity
    if (!isUsable || !(planned.invocation ?? planned.series)) return undefined
    const { where, sendsSteps, localReason, localCause, cache } = planned.policy
    // The rules for --no-cache and --recache are for the call that takes it over.
    const policy = { where, localReason, localCause, cache: call.options.cache ? cache : undefined, ...urgency }
    return jobOf(call, planned, sendsSteps ? { ...policy, sendsSteps } : policy)
  } catch (error) {
    components.log.debug('a guess could not be planned', { args: hello.args, why: messageOf(error) })
    return undefined
  }
}

export type EarlyCompileComponents = PlanningComponents & ServingComponents

export interface EarlyCompileInit extends Omit<GuessedCall, 'onText'> {
  readonly hello: LauncherHello
  readonly urgency?: Urgency
  readonly realPath: (path: string) => string
  /** Returns a function that withdraws the job's cached results. That is kept for long, and must not hold the job. */
  readonly withdrawalOf?: (job: GuessedJob) => () => void
}

/**
 * Runs a compile before a build asks for it, for looking ahead and for compiling on save. Files may change meanwhile, so
 * its result counts only if both `isValid` and `confirmText` are true.
 */
export class EarlyCompile {
  readonly planned: Promise<GuessedJob | undefined>
  /** Set once it has been planned. */
  job: GuessedJob | undefined
  /** Set if it was preprocessed in a group. */
  group: { isRejected: boolean } | undefined
  readonly #components: EarlyCompileComponents
  readonly #init: EarlyCompileInit
  #objection: Promise<Uncached | undefined> | undefined
  #confirm: (() => Promise<boolean>) | undefined

  constructor(components: EarlyCompileComponents, init: EarlyCompileInit) {
    this.#components = components
    this.#init = init
    const guess = { ...init, onText: (text: EarlyText) => this.#noteText(text) }
    this.planned = planGuess(components, init.hello, guess, init.urgency).then((job) => (this.job = job))
  }

  /** Whether its preprocessed source may have come from other files than its key covers. */
  get hasDoubtfulText(): boolean {
    return this.#confirm !== undefined
  }

  /** Preprocesses doubtful source again, and compares. */
  async confirmText(): Promise<boolean> {
    if (this.group?.isRejected) return false
    return (await this.#confirm?.().catch(() => false)) ?? true // An error is no proof.
  }

  /** Whether its inputs were those of its key all the while. It has one result, so this is checked once. */
  async isValid(produced: Produced, ended: Moment): Promise<boolean> {
    this.#objection ??= this.job?.steps.caching?.objection(produced, ended) ?? Promise.resolve(UNPROVEN)
    return !(await this.#objection) && !this.group?.isRejected
  }

  /** Stores a new result if it belongs to its key, and resolves to whether it did. Its text must not be in doubt. */
  async store(search: Search, { produced, place }: Result): Promise<boolean> {
    const { cache, clock } = this.#components
    const { job } = this
    if (job === undefined || search.newResult !== 'stored' || produced.readFrom === undefined) return false
    if (!canStore(search, produced) || !(await this.isValid(produced, momentOf(clock)))) return false
    const result = produced.readFrom === 'copies' ? await cache.storeLarge(produced.result) : produced.result
    result.stored?.release()
    const storing = store(this.#components, job, search, { ...produced, result }, place)
    cache.expectStore?.(storing, search.key)
    await storing
    return true
  }

  #noteText(text: EarlyText): void {
    const inputs = this.job?.action.inputs
    assert(inputs?.kind === 'tree', 'a guess has a key, and so an input tree')
    this.#confirm = doubtsAbout(text, inputs, { cwd: this.#init.hello.cwd, realPath: this.#init.realPath })
    if (text.onGroupsRejected === undefined) return
    this.group ??= { isRejected: false }
    text.onGroupsRejected(rejection(this.group, this.job && this.#init.withdrawalOf?.(this.job)))
  }
}

function rejection(group: { isRejected: boolean }, withdraw: (() => void) | undefined): () => void {
  return () => {
    group.isRejected = true
    withdraw?.()
  }
}

/** Whether a file tests for headers. A file's object is replaced when it changes. */
const testsForHeaders = new WeakMap<TreeFile, boolean>()

/**
 * A guess is preprocessed while other recipes run. A header that they create and remove meanwhile is in neither the
 * scan before nor the scan after. Its name then shows in the text, unless it was only tested for with `__has_include`.
 * System headers test for other system headers, which no build creates.
 *
 * Returns a check for the moment when the build asks, or undefined if the text surely came from the tree's files.
 */
export function doubtsAbout(
  { text, again }: EarlyText,
  { tree, contents }: TreeShipment,
  names: FileNames,
): (() => Promise<boolean>) | undefined {
  const find = fileFinder(tree, names)
  const isCertain = ([name, { isSystem }]: readonly [string, { readonly isSystem: boolean }]) => {
    if (/^<.*>$|\/$/.test(name)) return true // `<built-in>`, or the working directory.
    const index = find(name) ?? -1
    const file = tree.files[index]
    if (file === undefined || isSystem) return file !== undefined
    const tests = testsForHeaders.getOrInsertComputed(file, () =>
      Buffer.from(contents(index) ?? HAS_INCLUDE).includes(HAS_INCLUDE),
    )
    return !tests
  }
  if ([...markedFiles(text)].every(isCertain)) return undefined
  const digest = sha256(text)
  return async () => sha256((await again()) ?? '') === digest
}

const HAS_INCLUDE = Buffer.from('__has_include')

import { basename, dirname } from 'node:path'
import { isInStore } from '../base/data/content.ts'
import { sha256 } from '../base/data/digest.ts'
import { momentOf } from '../cache/cacheable.ts'
import type { CallRecords } from '../cache/call-records.ts'
import { type ActionKey, asBlobDigest, type BlobDigest, blobDigest } from '../cache/digest.ts'
import { EVERY_RESULT, ruleName } from '../cache/result-rules.ts'
import { NOT_SHARED, WITH_REPLICAS } from '../cache/sharing.ts'
import type { Planned, Untouched } from '../contract/tool.ts'
import { type Call, callOf } from '../execution/calls/call.ts'
import type { JobPlace, JobTimes } from '../execution/calls/job-log.ts'
import type { LauncherHello } from '../execution/calls/launcher-connection.ts'
import type { PlanningComponents } from '../execution/planning/components.ts'
import type { ServingComponents } from '../execution/serving/components.ts'
import { deliver } from '../execution/serving/deliver.ts'
import { lookUp } from '../execution/serving/look-up.ts'
import { Dependencies } from '../inputs/dependencies.ts'
import type { NodeState } from '../inputs/node-state.ts'
import { type RecordedCommand, RecordingLauncher } from './recording-launcher.ts'

export type LocalAnswerComponents = ServingComponents &
  PlanningComponents & {
    readonly records: CallRecords
    readonly nodeState: NodeState
  }

/** Stands for all that the node was started or configured with. */
export const SETTINGS_STATE = 'settings'

/** A plan, and what it has read. */
export interface NotedPlan<Plan = Planned | Untouched> {
  readonly call: Call
  readonly planned: Plan
  readonly dependencies: Dependencies
}

/** What the node tells a launcher whose result is in the local store. */
export interface LocalAnswer {
  readonly place: JobPlace
  readonly commands: readonly (RecordedCommand & { readonly digest: BlobDigest })[]
  /** Equal for answers that write and print the same. */
  readonly digest: string
  readonly resultCpuMs: number | undefined
}

/** Plans a call that has ended, or that its launcher is about to repeat. Undefined if that takes a real launcher. */
export function planAgain(components: LocalAnswerComponents, hello: LauncherHello): Promise<NotedPlan | undefined> {
  return notedPlan(components, hello, (call) => components.toolFor(call).plan(call))
}

/** The same with any planner. Also undefined if that fails or has no plan. */
export async function notedPlan<Plan>(
  components: LocalAnswerComponents,
  hello: LauncherHello,
  plan: (call: Call, dependencies: Dependencies) => Promise<Plan | undefined>,
): Promise<NotedPlan<Plan> | undefined> {
  const launcher = new RecordingLauncher(hello)
  const call = callOf(hello, momentOf(components.clock), launcher)
  const dependencies = new Dependencies()
  components.nodeState.note(SETTINGS_STATE, dependencies)
  const planned = await dependencies.during(() => plan(call, dependencies)).catch(() => undefined)
  return planned === undefined || launcher.hasRefused ? undefined : { call, planned, dependencies }
}

/**
 * Serves a plan from the local store as a hit would be, without any effect, and adds what that reads to its dependencies.
 * `unrecordable` if the hit takes more than writing and printing.
 */
export async function localAnswer(
  components: LocalAnswerComponents,
  { call, planned, dependencies }: NotedPlan,
): Promise<LocalAnswer | 'miss' | 'unrecordable'> {
  if (planned.kind !== 'action' || planned.policy.cache === undefined) return 'miss'
  const { cache, records, nodeState } = components
  const launcher = new RecordingLauncher(call.hello)
  const { action, reader, policy } = planned
  const noted = <T>(work: () => Promise<T>) => dependencies.during(work)
  const look = async (...[key, names, , signal, sharing]: Parameters<typeof cache.look>) => {
    nodeState.note(ruleName(key), dependencies)
    const hit = await cache.look(key, names, 'here', signal, NOT_SHARED)
    const { paths, exists } = records.resultFiles(key)
    // A result that waits to be stored gets a check that fails until then.
    for (const path of paths) dependencies.add({ kind: 'type', path, found: exists || hit ? 'file' : 'absent' })
    if (hit === undefined) nodeState.note(missName(key), dependencies)
    else dependencies.results.set(key, sharing !== NOT_SHARED)
    return hit
  }
  const lookup = planned.policy.cache.lookup === 'local' ? 'local' : 'mesh'
  const to = { lookup, alternatives: action.alternatives, sharing: WITH_REPLICAS, isPrivate: true } as const
  const job = {
    call: { ...call, launcher, times: {} as JobTimes },
    action,
    policy: { ...policy, priority: 'idle', cache: { lookup, store: 'never' } },
    steps: {
      reader: {
        ...reader,
        isCommon: (stderr: Uint8Array) => noted(() => reader.isCommon(stderr)),
        show: (stderr: Uint8Array) => noted(() => reader.show(stderr)),
      },
      deliver: (...delivery: Parameters<Planned['deliver']>) => noted(() => planned.deliver(...delivery)),
    },
  } as const
  const serveHit = async () => {
    const { hit } = await lookUp({ ...components, cache: { ...STORES_NOTHING, look } }, job, { to }, launcher.closed)
    return hit ? deliver({ privacy: components.privacy }, job, {}, hit) : 'miss'
  }
  nodeState.note(EVERY_RESULT, dependencies)
  const outcome = await serveHit().catch(() => undefined)
  if (outcome === undefined || launcher.hasRefused) return 'unrecordable'
  if (outcome === 'miss' || outcome.kind !== 'finished') return 'miss'
  const commands = launcher.commands.map((command) => ({ ...command, digest: digestOf(command) }))
  const effects = commands.map((each) => [each.type === 'write' ? [each.path, each.mode] : each.stream, each.digest])
  const { resultCpuMs } = job.call.times
  return { place: outcome.place, commands, digest: sha256(JSON.stringify(effects)), resultCpuMs }
}

/** The state that changes when a key that has missed gets a result, which may take a while to reach the disk. */
export function missName(key: ActionKey): string {
  return `miss ${key}`
}

const refuse = () => Promise.reject(new Error('a record is made only from what is stored'))
const STORES_NOTHING = {
  lookUpAndClaim: refuse,
  storeLarge: refuse,
  store: refuse,
  storeLater: refuse,
  storeLocally: refuse,
}

function digestOf(command: RecordedCommand): BlobDigest {
  if (command.type === 'print') return blobDigest(command.bytes)
  const { content, from } = command
  if (isInStore(content)) return asBlobDigest(content.digest)
  return from === undefined ? blobDigest(content) : ((basename(dirname(from.path)) + basename(from.path)) as BlobDigest)
}

/** The keys of the results that an answer has used, each with whether the storage may learn of that. */
export function usedResults({ results }: Dependencies): readonly { key: ActionKey; isShared: boolean }[] {
  return Array.from(results, ([key, isShared]) => ({ key: key as ActionKey, isShared }))
}

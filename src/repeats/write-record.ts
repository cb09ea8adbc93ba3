import { hash } from 'node:crypto'
import { bytesOf } from '../base/data/content.ts'
import type { Sha256Hex } from '../base/data/digest.ts'
import { LAUNCHER_DATA_CHUNK_BYTES } from '../base/limits/limits.ts'
import type { BlobStore } from '../cache/store/blob-store.ts'
import type { Planned } from '../contract/tool.ts'
import type { Call } from '../execution/calls/call.ts'
import { sparedMs } from '../execution/planning/spared-time.ts'
import { HASHED_BYTES, headDigestOf } from '../execution/privacy/file-parts.ts'
import type { Dependencies } from '../inputs/dependencies.ts'
import { encodeToLauncher } from '../protocols/launcher-codec.ts'
import type { ToLauncher } from '../protocols/launcher-messages.ts'
import type { CallEnvironments } from './call-environments.ts'
import { type HitSummary, summarizedCall } from './hit-summary.ts'
import type { LocalAnswer } from './local-answer.ts'
import { type LocalAnswerComponents, localAnswer, type NotedPlan, SETTINGS_STATE, usedResults } from './local-answer.ts'
import { optionSetOf } from './packs/option-set.ts'
import type { PackExchange } from './packs/pack-exchange.ts'
import { type WritePartComponents, writePart } from './packs/write-part.ts'
import { encodeDetails } from './record-details.ts'
import { newVersion, versionsIn, withVersion } from './record-format.ts'
import type { RecordWriter } from './record-writer.ts'
import { pathsObstacle, recordedDevices, writePaths } from './recorded-paths.ts'
import { dependsOnTerminal, recordedStreams } from './recorded-streams.ts'

export type WriteRecordComponents = LocalAnswerComponents &
  WritePartComponents & {
    /** One buffer serves all records, because each new one of this size costs page faults. */
    readonly writer: RecordWriter
    readonly environments: Pick<CallEnvironments, 'of'>
    readonly version: string
    readonly exchange: Pick<PackExchange, 'notePart'>
  }

/** Only an obstacle rules out that a later plan succeeds. */
export type RecordOutcome = 'written' | 'waited' | 'changed' | 'miss' | 'unsettled' | { readonly obstacle: string }

/** Has another value after each start. */
export const START_STATE = 'start'

/**
 * Adds a part to the pack of the call's option set, or else a version to the call's own record. The result must be in the local
 * store, and a launcher must be able to check all that it depends on.
 */
export async function writeRecord(
  components: WriteRecordComponents,
  name: Sha256Hex,
  plan: NotedPlan,
): Promise<RecordOutcome> {
  const { privacy, records, nodeState } = components
  const { call, planned, dependencies } = plan
  if (dependencies.obstacle !== undefined) return { obstacle: dependencies.obstacle }
  if (dependencies.wasInterrupted) return 'waited'
  const identity = planned.kind === 'action' ? planned.action.identity : undefined
  if (planned.kind !== 'action' || identity === undefined) return { obstacle: 'it has no key' }
  if (identity.description.date !== undefined) return { obstacle: 'the date' }
  const answer = await localAnswer(components, plan)
  if (answer === 'miss') return answer
  if (answer === 'unrecordable' || answer.place.at !== 'cache') return { obstacle: 'its launcher has more to do' }
  const inputs = privacy.inputsOf({ call, action: planned.action })
  if (dependsOnTerminal(planned, answer))
    for (const variable of dependencies.terminalVariables) dependencies.variables.add(variable)
  const environment = await components.environments.of(call, dependencies)
  if (inputs === undefined || environment === undefined) return { obstacle: 'its environment or its destinations' }
  const { variables, destinations } = environment

  const times = { resultCpuMs: answer.resultCpuMs }
  const costMs = sparedMs(components.costs, { ...call, times }, planned, 'cache')
  const streams = recordedStreams({ ...plan, planned }, answer)
  const devices = recordedDevices(identity.description.toolchain, dependencies)
  const mark = () => [...variables.marks, ...(devices?.marks ?? [])].map((each) => nodeState.mark(each))

  // Nothing else may run between `outcomeIfUnfit` and the use of the dependencies: the table's entries change in place.
  const set = optionSetOf(call.hello, planned, components.version)
  if (set !== undefined && devices !== undefined) {
    const { installation } = devices
    const recordable = { ...plan, identity, answer, environment, installation, inputs, costMs }
    const unfit = outcomeIfUnfit(components, call, dependencies)
    if (unfit !== undefined) return unfit
    const writing = writePart(components, set, recordable)
    if (writing !== undefined) {
      mark()
      const outcome = await writing
      if (outcome === 'written') components.exchange.notePart(privacy.sharingOf(call), set.pack, identity.key)
      return outcome
    }
  }
  const commands = await recordCommands(components.blobs, answer)
  if (commands === undefined) return { obstacle: 'the cache has no room' }
  const unfit = outcomeIfUnfit(components, call, dependencies)
  if (unfit !== undefined) return unfit
  const { subject, isCompile, isLink } = planned
  const summary: HitSummary = {
    ...summaryOfPlan(call, planned),
    job: { subject, compile: isCompile, ...(isLink && { link: true }), place: answer.place },
    costMs,
    key: identity.key,
    results: usedResults(dependencies),
    blobs: commands.blobs,
    outputs: commands.outputs,
    inputs,
    destinations,
  }
  if (dependencies.endsWithNode) nodeState.note(START_STATE, dependencies)
  const { writer } = components
  writer.clear()
  let digested: ReturnType<typeof writePaths> = []
  writer
    .block(() => [...dependencies.states].map(([slot, value]) => writer.u32(slot).u32(value)))
    .block(() => writer.bytes(streams).bytes(variables.bytes))
    .block(() => (digested = writePaths(writer, dependencies, devices?.installation)))
    .block(() => commands.frames.map((frame) => writer.bytes(frame)))
    .text(JSON.stringify(summary))
  const versionId = hash('sha256', Buffer.concat([Buffer.from(identity.key), streams, variables.values]), 'buffer')
  const details = encodeDetails(answer.digest, identity.description, digested)
  const version = newVersion(name, writer.written, versionId, details)
  if (version === undefined) return { obstacle: 'its size' }
  mark()
  await records.replace(name, withVersion(versionsIn(name, records.read(name)), version))
  return 'written'
}

/** Why no record can rest on a plan's reads, if so. */
export function outcomeIfUnfit(
  { nodeState }: WriteRecordComponents,
  call: Call,
  dependencies: Dependencies,
): RecordOutcome | undefined {
  if (!dependencies.areComplete || !nodeState.isAsNoted(SETTINGS_STATE, dependencies))
    return dependencies.wasInterrupted ? 'waited' : 'changed'
  const obstacle = dependencies.obstacle ?? pathsObstacle(dependencies, call.began.wallTime)
  return obstacle === undefined || obstacle === 'unsettled' ? obstacle : { obstacle }
}

function summaryOfPlan(call: Call, { action, invocation, ahead, rememberedEnv }: Planned) {
  const { step, description } = action.identity ?? {}
  const { source = '', output = '' } = invocation ?? {}
  const digest = description?.tree.files[0]?.digest
  const compatible = ahead?.allowsAlternatives === true
  return {
    ...summarizedCall(call),
    toolchains: [action.command, ...(action.alternatives ?? [])].map(({ toolchain }) => toolchain),
    step: step && { cwd: step.cwd, source: step.source, output: step.output, digest },
    pastCompile: invocation && { source, output, env: rememberedEnv?.(), compatible },
  }
}

interface RecordCommands extends Pick<HitSummary, 'outputs' | 'blobs'> {
  readonly frames: readonly Uint8Array[]
}

/** Reading these with the record costs less than opening another file. */
const SMALL_BYTES = 4_096

/**
 * Encodes an answer for a launcher. A file that the cache has only in another form, such as a dependency file with other
 * paths, becomes part of the record, or a blob if it is large. Undefined if that cannot be stored.
 */
async function recordCommands(
  store: Pick<BlobStore, 'checkable' | 'write'>,
  { commands }: LocalAnswer,
): Promise<RecordCommands | undefined> {
  const messages: ToLauncher[] = []
  const outputs: HitSummary['outputs'][number][] = []
  const blobs: HitSummary['blobs'][number][] = []
  for (const command of commands) {
    if (command.type === 'print') {
      messages.push(command)
      continue
    }
    const { path, mode, content, digest } = command
    const size = content.length
    let from = size <= SMALL_BYTES ? undefined : (command.from ?? store.checkable(digest))
    if (from === undefined && size > LAUNCHER_DATA_CHUNK_BYTES) {
      from = (await store.write(digest, bytesOf(content))) ? store.checkable(digest) : undefined
      if (from === undefined) return undefined
    }
    messages.push({ type: 'write', path, mode, size })
    if (from === undefined) {
      const bytes = bytesOf(content)
      if (size > 0) messages.push({ type: 'data', bytes })
      outputs.push({ name: path, bytes: size, head: size <= HASHED_BYTES ? digest : headDigestOf(bytes) })
    } else {
      messages.push({ type: 'copy', ...from })
      outputs.push({ name: path, bytes: size, file: from.path })
    }
    blobs.push(digest)
  }
  return { frames: messages.map(encodeToLauncher), outputs, blobs }
}

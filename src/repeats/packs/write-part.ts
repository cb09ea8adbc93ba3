import { oncePerObject } from '../../base/collections/memoize.ts'
import { PATH_CHECKS, PATH_TYPES } from '../../base/launcher/record-constants.ts'
import { baseName } from '../../base/paths/file-name.ts'
import type { ActionResult } from '../../cache/action-result.ts'
import { asBlobDigest } from '../../cache/digest.ts'
import { EVERY_RESULT, ruleName } from '../../cache/result-rules.ts'
import type { BlobStore } from '../../cache/store/blob-store.ts'
import type { ActionIdentity } from '../../contract/action.ts'
import type { RecordedInputs } from '../../execution/privacy/call-inputs.ts'
import { Dependencies } from '../../inputs/dependencies.ts'
import { inside } from '../../inputs/routes.ts'
import { type LocalAnswer, type LocalAnswerComponents, SETTINGS_STATE } from '../local-answer.ts'
import { RecordWriter } from '../record-writer.ts'
import { checksOf } from './checks.ts'
import type { OptionSet } from './option-set.ts'
import type { PartDetails } from './pack.ts'
import type { Packs } from './packs.ts'
import type { PartSummary } from './part-summary.ts'
import type { PlanOfSet, SetRecords } from './set-records.ts'

export type WritePartComponents = LocalSectionComponents & {
  readonly blobs: Pick<BlobStore, 'checkable' | 'write'>
  readonly packs: Packs
  readonly sets: Pick<SetRecords, 'write'>
}

export interface PlanOfPart extends Omit<PlanOfSet, 'states'> {
  readonly identity: ActionIdentity
  readonly answer: LocalAnswer
  readonly inputs: RecordedInputs
  readonly costMs: number
}

/**
 * Splits what a compile depends on into the record of its option set, and a part for its source. Undefined if it needs a whole
 * record. It reads the plan's dependencies before it waits.
 */
export function writePart(
  components: WritePartComponents,
  set: OptionSet,
  plan: PlanOfPart,
): Promise<'written' | 'miss'> | undefined {
  const { records, packs, sets, nodeState } = components
  const { call, dependencies, identity, answer, inputs, costMs } = plan
  const { key, description } = identity
  const checks = isSeparable(components, set, plan) ? checksOf(dependencies) : undefined
  if (checks === undefined) return undefined
  const [{ digest, bytes } = { digest: key, bytes: 0 }] = description.tree.files
  const source = { name: baseName(set.shared.source), digest: asBlobDigest(digest), bytes }
  const ofPart = statesOfPart(components, key, inside(set.sourceFolder, source.name))
  const general = new Dependencies()
  for (const state of [SETTINGS_STATE, EVERY_RESULT]) nodeState.note(state, general)
  const states = [...dependencies.states].filter(([slot]) => !ofPart.has(slot) || general.states.has(slot))
  const result = records.peekResult(key)
  if (result === undefined) return sets.write(set, { ...plan, states }).then(() => 'miss')
  const outputs = storedOutputs(components, answer, result)
  if (outputs === undefined) return undefined
  // The result may have been withdrawn since the answer was made.
  if ([...ofPart].some(([slot, value]) => dependencies.states.get(slot) !== value)) return Promise.resolve('miss')

  const producer = answer.place.at === 'cache' ? answer.place.producer : undefined
  const details = { key, source, outputs }
  const local = localSection(components, details, ofPart, { costMs, producer, inputs })
  const pack = packs.open(set.pack)
  const add = () => pack.add({ name: set.part, state: 'ready', local, details }, checks)
  if (add() === undefined) {
    pack.makeRoom((part) => !records.hasResult(part.details.key))
    if (add() === undefined) return undefined
  }
  packs.save(pack, 'soon')
  packs.noteOrder(call.options.build, pack)
  return sets.write(set, { ...plan, states }).then(() => 'written')
}

/** Undefined unless the answer writes the result's blobs just as they are. */
function storedOutputs(
  { blobs }: WritePartComponents,
  { commands }: LocalAnswer,
  result: ActionResult,
): PartDetails['outputs'] | undefined {
  const outputs = commands.flatMap(({ digest }) => {
    const bytes = result.outputs.find((output) => output.digest === digest)?.bytes
    const file = bytes ? blobs.checkable(digest) : undefined
    return bytes && file ? { digest, bytes, crc32: file.crc32 } : []
  })
  return outputs.length === commands.length && outputs.length === result.outputs.length ? outputs : undefined
}

/** Whether the answer only writes the outputs of this key, and the source has added nothing but lookups in the path table. */
function isSeparable({ records }: WritePartComponents, { shared: { outputs } }: OptionSet, plan: PlanOfPart): boolean {
  const { dependencies, answer, inputs } = plan
  const { key } = plan.identity
  const isExpected = (command: LocalAnswer['commands'][number], at: number) =>
    command.type === 'write' && command.path === outputs[at]?.path && command.mode === outputs[at]?.mode
  if (answer.commands.length !== outputs.length || !answer.commands.every(isExpected)) return false
  if (dependencies.readsTimes || dependencies.endsWithNode || inputs.args !== undefined) return false
  if (dependencies.results.size !== 1 || !dependencies.results.has(key)) return false
  const blobs = answer.commands.map(({ digest }) => records.pathOf('blobs', digest))
  return dependencies.hasObservedForSourceOnly([records.pathOf('results', key), ...blobs])
}

export type LocalSectionComponents = Pick<LocalAnswerComponents, 'records' | 'nodeState'>

/** The imported parts of a pack have one list. */
const jsonOf = oncePerObject((folders: readonly string[]) => JSON.stringify(folders))
const writer = new RecordWriter()

/** The slots of the node's state on which the use of this result for this source depends. Take them before the result is read. */
export function statesOfPart(
  { nodeState }: LocalSectionComponents,
  key: PartDetails['key'],
  source: string,
): ReadonlyMap<number, number> {
  const noted = new Dependencies()
  for (const name of [EVERY_RESULT, ruleName(key), source]) nodeState.note(name, noted)
  return noted.states
}

/**
 * What a part has only on a machine that holds its result: blocks with the slots of the node's state, with checks that the cache
 * still has the files, and with the size, path and CRC-32 of each output's blob; then the time that a hit saves, and the summary.
 */
export function localSection(
  { records }: LocalSectionComponents,
  { key, source, outputs }: PartDetails,
  states: ReadonlyMap<number, number>,
  { inputs, ...about }: Pick<PartSummary, 'costMs' | 'producer'> & { readonly inputs: RecordedInputs },
): Uint8Array {
  const blobs = outputs.map((output) => ({ ...output, file: records.pathOf('blobs', output.digest) }))
  const summary: PartSummary = {
    ...about,
    key,
    source: source.digest,
    files: inputs.files,
    outputs: blobs.map(({ crc32: _, ...rest }) => rest),
  }
  const files = [records.pathOf('results', key), ...blobs.map(({ file }) => file)]
  writer.clear()
  writer
    .block(() => [...states].map(([slot, value]) => writer.u32(slot).u32(value)))
    .block(() => files.map((path) => writer.u8(PATH_CHECKS.type).text(path).u8(PATH_TYPES.file)))
    .block(() => blobs.map(({ bytes, file, crc32 }) => writer.u32(bytes).text(file).u32(crc32)))
    .u32(Math.min(Math.ceil(about.costMs), 2 ** 31))
  return new Uint8Array(writer.text(`${JSON.stringify(summary)}\t${jsonOf(inputs.folders)}`).written)
}

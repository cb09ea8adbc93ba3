import { oncePerObject } from '../../base/collections/memoize.ts'
import { PATH_CHECKS, PATH_TYPES } from '../../base/launcher/record-constants.ts'
import { EVERY_RESULT, ruleName } from '../../cache/result-rules.ts'
import type { RecordedInputs } from '../../execution/privacy/call-inputs.ts'
import { Dependencies } from '../../inputs/dependencies.ts'
import type { LocalAnswerComponents } from '../local-answer.ts'
import { RecordWriter } from '../record-writer.ts'
import type { PartDetails } from './pack.ts'
import type { PartSummary } from './part-summary.ts'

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

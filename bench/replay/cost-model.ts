import { drawn, type Source } from './sources.ts'

/** What it takes to compile one source. Times are CPU times. */
export interface Costs {
  readonly compileMs: number
  readonly objectBytes: number
  readonly preprocessMs: number
  readonly preprocessedBytes: number
}

type Sized = Pick<Source, 'name' | 'sourceBytes' | 'inputBytes'>
export type Recorded = Sized & Costs

const NEIGHBORS = 4
/** Keeps sources with the same neighbor from ending at the same moment. */
const SPREAD = 0.3

/**
 * A source's recorded costs or else, varied a little, those of a recorded source of similar size. A formula would
 * let a scheduler predict costs from sizes better than it can in a real build.
 */
export function costsOf(source: Sized, recorded: readonly Recorded[]): Costs {
  const own = recorded.find(({ name }) => name === source.name)
  const distance = ({ sourceBytes, inputBytes }: Sized) =>
    Math.hypot(Math.log(sourceBytes / source.sourceBytes), Math.log(inputBytes / source.inputBytes))
  const nearest = recorded.toSorted((one, other) => distance(one) - distance(other)).slice(0, NEIGHBORS)
  const model = own ?? nearest[Math.floor(drawn(`neighbor ${source.name}`) * nearest.length)]
  if (model === undefined) throw new Error('no compile has been recorded')
  const factor = own ? 1 : 1 + SPREAD * (drawn(`factor ${source.name}`) - 0.5)
  const inputRatio = source.inputBytes / model.inputBytes
  return {
    compileMs: model.compileMs * factor,
    objectBytes: model.objectBytes * factor,
    preprocessMs: model.preprocessMs * inputRatio,
    preprocessedBytes: model.preprocessedBytes * inputRatio,
  }
}

import { hash } from 'node:crypto'
import type { Dependencies } from '../inputs/dependencies.ts'
import { RecordWriter } from './record-writer.ts'

/** The launcher adds this to its environment in the hello. */
const TERMINAL_WIDTH = 'HG_TERMINAL_COLUMNS'
/** A build's ID only tells where a call is counted. */
const BUILD_ID = 'HG_BUILD'

/** What a call record says about the environment. It has names and digests, because values may be secret. */
export interface RecordedVariables {
  readonly bytes: Buffer
  /** The digest of the values that were read. */
  readonly values: Buffer
  /**
   * Digests of the environment together with what the plan has concluded from it. The first leaves out the values that the
   * conclusion does not cover. The second has them, and so it also serves records that leave out other values.
   */
  readonly marks: readonly Buffer[]
}

/**
 * Mirrored in src/launcher/records/recorded-variables.c. The bytes have the names that were read and `values`; then a digest
 * of the conclusion, the variables whose values that does not cover, and the first mark. Undefined if a variable is set twice.
 */
export function recordedVariables(
  entries: readonly string[],
  {
    variables,
    matchedNames,
    harmlessEnvironment,
  }: Pick<Dependencies, 'variables' | 'matchedNames' | 'harmlessEnvironment'>,
): RecordedVariables | undefined {
  const env = new Map(entries.toSorted().map((entry) => [entry.slice(0, entry.indexOf('=')), entry]))
  if (env.size !== entries.length) return undefined // `getenv` takes the first, and the node the last.
  const read = [...variables].filter((name) => name !== '' && name !== BUILD_ID).sort()
  const values = digestOf(read.map((name) => env.get(name)?.slice(name.length) ?? ''))
  env.delete(TERMINAL_WIDTH)
  const conclusion = digestOf([...new Set(harmlessEnvironment.queries), '', ...[...matchedNames].sort()])
  const markWithout = (names: ReadonlySet<string>) => {
    const counted = Array.from(env, ([name, entry]) => (names.has(name) ? `${name}=` : entry))
    return hash('sha256', Buffer.concat([conclusion, joined(counted)]), 'buffer')
  }
  const unread = [...env.keys()].filter((name) => !harmlessEnvironment.variables.has(name))
  const mark = markWithout(new Set(unread))
  const writer = new RecordWriter().texts(read).bytes(values).bytes(conclusion)
  writer.texts(unread.map((name) => `${name}=`)).bytes(mark)
  return { bytes: writer.written, values, marks: [mark, markWithout(new Set([BUILD_ID]))] }
}

function digestOf(texts: readonly string[]): Buffer {
  return hash('sha256', joined(texts), 'buffer')
}

function joined(texts: readonly string[]): Buffer {
  return Buffer.from(texts.length === 0 ? '' : `${texts.join('\0')}\0`)
}

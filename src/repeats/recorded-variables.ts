import { hash } from 'node:crypto'
import type { Dependencies } from '../inputs/dependencies.ts'
import { RecordWriter } from './record-writer.ts'

/** The launcher adds this to its environment in the hello. It is part of a record's name. */
const TERMINAL_WIDTH = 'HG_TERMINAL_COLUMNS'
/** A build's ID only tells where a call is counted. */
const UNRECORDED: ReadonlySet<string> = new Set(['HG_BUILD', TERMINAL_WIDTH])

/** What a call record says about the environment. It has names and digests, because values may be secret. */
export interface RecordedVariables {
  readonly bytes: Buffer
  /** The digest of the values that were read. */
  readonly values: Buffer
  /** The digest of the whole environment, together with what the plan has concluded from it. */
  readonly whole: Buffer
}

/**
 * Mirrored in src/launcher/records/recorded-variables.c. The bytes have the names that were read and `values`; then a digest
 * of the conclusion, the variables whose values that does not cover, and `whole`. Undefined if a variable is set twice.
 */
export function recordedVariables(
  entries: readonly string[],
  names: ReadonlySet<string>,
  { queries, variables: covered }: Dependencies['harmlessEnvironment'],
): RecordedVariables | undefined {
  const env = new Map(entries.toSorted().map((entry) => [entry.slice(0, entry.indexOf('=')), entry]))
  if (env.size !== entries.length) return undefined // `getenv` takes the first, and the node the last.
  env.delete(TERMINAL_WIDTH)
  const read = [...names].filter((name) => name !== '' && !UNRECORDED.has(name)).sort()
  const values = digestOf(read.map((name) => env.get(name)?.slice(name.length) ?? ''))
  const conclusion = digestOf([...new Set(queries), '', ...env.keys()])
  const unread = [...env.keys()].flatMap((name) => (covered.has(name) ? [] : `${name}=`))
  const counted = Array.from(env, ([name, entry]) => (covered.has(name) ? entry : `${name}=`))
  const whole = hash('sha256', Buffer.concat([conclusion, joined(counted)]), 'buffer')
  const { written } = new RecordWriter().texts(read).bytes(values).bytes(conclusion).texts(unread).bytes(whole)
  return { bytes: written, values, whole }
}

function digestOf(texts: readonly string[]): Buffer {
  return hash('sha256', joined(texts), 'buffer')
}

function joined(texts: readonly string[]): Buffer {
  return Buffer.from(texts.length === 0 ? '' : `${texts.join('\0')}\0`)
}

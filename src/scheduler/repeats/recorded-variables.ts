import { hash } from 'node:crypto'
import type { Dependencies } from '../../inputs/dependencies.ts'
import type { RecordWriter } from './record-writer.ts'

/** The launcher adds this to its environment in the hello. It is part of a record's name. */
const TERMINAL_WIDTH = 'HG_TERMINAL_COLUMNS'
/** A build's ID only tells where a call is counted. */
const UNRECORDED: ReadonlySet<string> = new Set(['HG_BUILD', TERMINAL_WIDTH])

/** What a call record says about the environment. It has names and digests, because values may be secret. */
export interface RecordedVariables {
  /** The variables that the plan has read, and the digest of their values. */
  readonly read: readonly string[]
  readonly values: Buffer
  /** Stands for what the plan has concluded from the environment as a whole. */
  readonly question: Buffer
  /** The variables whose values that conclusion does not cover, each with its `=`. */
  readonly unread: readonly string[]
  /** The digest of the question and the environment without those values. */
  readonly whole: Buffer
}

/** Mirrored in src/launcher/records/recorded-variables.c. Undefined if the launcher would find other values. */
export function recordedVariables(
  entries: readonly string[],
  { variables, harmlessEnvironment, readsVariableNames }: Dependencies,
): RecordedVariables | undefined {
  const env = new Map(entries.toSorted().map((entry) => [entry.slice(0, entry.indexOf('=')), entry]))
  if (env.size !== entries.length) return undefined // `getenv` takes the first of two, and the node the last.
  const read = [...variables].filter((name) => name !== '' && !UNRECORDED.has(name)).sort()
  const values = digestOf(read.map((name) => env.get(name)?.slice(name.length) ?? ''))
  const others = [...env].filter(([name]) => name !== TERMINAL_WIDTH)
  const isCovered = (name: string) => harmlessEnvironment.variables.has(name)
  const names = readsVariableNames || harmlessEnvironment.questions.length === 0 ? others.map(([name]) => name) : []
  const question = digestOf([...new Set(harmlessEnvironment.questions), '', ...names])
  const unread = others.flatMap(([name]) => (isCovered(name) ? [] : `${name}=`))
  const counted = others.map(([name, entry]) => (isCovered(name) ? entry : `${name}=`))
  return { read, values, question, unread, whole: hash('sha256', Buffer.concat([question, joined(counted)]), 'buffer') }
}

export function writeVariables(
  writer: RecordWriter,
  { read, values, question, unread, whole }: RecordedVariables,
): void {
  writer.texts(read).bytes(values).bytes(question).texts(unread).bytes(whole)
}

function digestOf(texts: readonly string[]): Buffer {
  return hash('sha256', joined(texts), 'buffer')
}

function joined(texts: readonly string[]): Buffer {
  return Buffer.from(texts.length === 0 ? '' : `${texts.join('\0')}\0`)
}

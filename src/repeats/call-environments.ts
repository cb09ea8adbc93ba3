import { hash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { lruCache } from '../base/collections/lru-cache.ts'
import { type Call, callOf } from '../execution/calls/call.ts'
import type { Privacy } from '../execution/privacy/privacy.ts'
import { Dependencies } from '../inputs/dependencies.ts'
import { reportedCall } from './hit-summary.ts'
import { RecordWriter } from './record-writer.ts'

export interface RecordedEnvironment {
  readonly variables: RecordedVariables
  /** The variables that name its mesh and storage. */
  readonly destinations: readonly string[]
}

/** A recursive make has one for each directory that it is in at the moment. */
const ENVIRONMENTS_MAX = 64

/** Works out what a record says about a call's environment. Most calls of a build have the same, and read it alike. */
export class CallEnvironments {
  readonly #privacy: Pick<Privacy, 'destinationVariables'>
  readonly #known = lruCache<string, RecordedEnvironment>(ENVIRONMENTS_MAX)

  constructor({ privacy }: { readonly privacy: Pick<Privacy, 'destinationVariables'> }) {
    this.#privacy = privacy
  }

  /** Undefined if a launcher could not check it, or the node could not account for the hit. */
  async of(call: Call, plan: Dependencies): Promise<RecordedEnvironment | undefined> {
    const { cwd, env } = call.hello
    const { queries, variables: covered } = plan.harmlessEnvironment
    const parts = [[cwd], env, [...plan.variables], [...plan.matchedNames], queries, [...covered]].map((list) =>
      list.join('\0'),
    )
    const key = parts.join('\0\0\0')
    const known = this.#known.get(key)
    if (known !== undefined) return known
    const own = new Dependencies()
    const destinations = await own.during(async () => this.#destinations(call))
    const variables = recordedVariables(env, {
      variables: new Set([...plan.variables, ...own.variables]),
      matchedNames: new Set([...plan.matchedNames, ...own.matchedNames]),
      harmlessEnvironment: plan.harmlessEnvironment,
    })
    if (destinations === undefined || variables === undefined || !own.areComplete) return undefined
    this.#known.set(key, { variables, destinations })
    return { variables, destinations }
  }

  /**
   * A report has no variables, so the same destinations must follow from its summary. Asking again also notes the variables
   * that choose them, and those of the call's options.
   */
  #destinations({ hello, began, launcher, options }: Call): readonly string[] | undefined {
    const destinations = this.#privacy.destinationVariables(callOf(hello, began, launcher))
    const reported = destinations && reportedCall({ hello, destinations }, options.build, began)
    return reported && isDeepStrictEqual(this.#privacy.destinationVariables(reported), destinations)
      ? destinations
      : undefined
  }
}

/** The launcher adds this to its environment in the hello. */
const TERMINAL_WIDTH = 'HG_TERMINAL_COLUMNS'
/** A build's ID only tells where a call is counted. */
const BUILD_ID = 'HG_BUILD'

/** What a call record says about the environment. It has names and digests, because values may be secret. */
interface RecordedVariables {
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
function recordedVariables(
  entries: readonly string[],
  reads: Pick<Dependencies, 'variables' | 'matchedNames' | 'harmlessEnvironment'>,
): RecordedVariables | undefined {
  const { variables, matchedNames, harmlessEnvironment } = reads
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

import { isDeepStrictEqual } from 'node:util'
import { lruCache } from '../base/collections/lru-cache.ts'
import { type Call, callOf } from '../execution/calls/call.ts'
import type { Privacy } from '../execution/privacy/privacy.ts'
import { Dependencies } from '../inputs/dependencies.ts'
import { type RecordedVariables, recordedVariables } from './recorded-variables.ts'
import { reportedCall } from './reported-call.ts'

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

import { isDeepStrictEqual } from 'node:util'
import type { Sha256Hex } from '../../base/data/digest.ts'
import type { Sharing } from '../../cache/sharing.ts'
import type { Call } from '../../execution/calls/call.ts'
import type { CommandComponents } from './components.ts'
import { stateInContext } from './context.ts'
import { callOfCommand, readsElsewhere, readsProtectedFile, readsUnobservedOutput, sharingOf } from './destinations.ts'
import type { ListEntry } from './entries.ts'
import type { InnerFacts } from './inner-calls.ts'
import { FACTS, keyOf, MAY_HOLD_DATE, OF_THIS_MACHINE } from './inputs.ts'
import type { Outcome } from './messages.ts'
import { CALENDAR, isOfContext, NATIVE_PROCESSOR, type NamedVariables, namedInText } from './named-variables.ts'
import { secretsIn } from './output-search.ts'
import { hasUsedCalendar } from './periods.ts'
import { readListRecord } from './records.ts'
import type { Refusal, RunOutputs } from './run-outputs.ts'

/** A run that the tracer has seen to its end, and whose outputs have been read. */
export interface ObservedRun {
  readonly outcome: Outcome
  readonly call: Call
  readonly directories: readonly string[]
  /** The states of its inputs that have paths. */
  readonly states: ReadonlyMap<string, string>
  readonly inner: InnerFacts
  readonly outputs: RunOutputs
  readonly endedMs: number
}

export interface IdentifiedRun extends ObservedRun, ListEntry {
  readonly key: Sha256Hex
  /** Whether its lookup has covered all its inputs. */
  readonly isListKnown: boolean
  /** Undefined if nothing about it may leave this machine. */
  readonly sharing: Sharing | undefined
  /** Whether a secret or an inner call has made it private, whatever its paths and its build are. */
  readonly isMadePrivate: boolean
  /** Whether it has read a file that an unobserved step may have written. */
  readonly hasUnknownOrigin: boolean
}

/** Compilers read these to colour and wrap their messages. */
const FOR_MESSAGES = ['t', 'w', 'vTERM', 'vCOLORTERM', 'vCOLUMNS']

/** Finds the key of a run and who may learn of it. Its outputs inherit its privacy. */
export async function identifyRun(components: CommandComponents, run: ObservedRun): Promise<IdentifiedRun | Refusal> {
  const { outcome, call, directories, inner, outputs } = run
  const listed = readListRecord(components, outcome.lists.at(-1))
  const identity = await findKey(components.variables, listed, run)
  if ('reason' in identity) return identity
  const written = [...outputs.files.byPath].map(([name, { size, head }]) => ({ name, bytes: size, digest: () => head }))
  const hasUnknownOrigin = readsUnobservedOutput(components, outcome, directories)
  const origins = { inputs: identity.inputs, hasUnknownOrigin }
  const allowed = sharingOf(components, call, origins, written)
  // Unlike a marker, a secret shows in no path, and so makes the result private for good.
  const isMadePrivate = identity.isSecret || (inner.isPrivate && components.privacy.ofJob({ call }) === undefined)
  if (isMadePrivate) sharingOf(components, callOfCommand(components, { ...outcome, isPrivate: true }), origins, written)
  const sharing = identity.staysHere || inner.isPrivate ? undefined : allowed
  const isListKnown = isDeepStrictEqual(listed?.inputs, identity.inputs)
  return { ...run, ...identity, isListKnown, isMadePrivate, hasUnknownOrigin, sharing }
}

/** Finds all inputs of a run, and a key that covers them. `looked` is the last list that its lookup has followed. */
async function findKey(
  variables: NamedVariables,
  looked: ListEntry | undefined,
  { outcome, call: { env }, directories, states: ofPaths, inner, outputs }: ObservedRun,
): Promise<(ListEntry & { readonly key: Sha256Hex; readonly isSecret: boolean }) | Refusal> {
  const values = [...env].flatMap(([name, value]) => (isOfContext(name) ? [] : value)) // One may be a script.
  const named = new Set(namedInText([...outcome.argv, ...values, ...outcome.edited].join(' ')))
  for (const path of outcome.read) {
    const names = await variables.inFile(path, ofPaths.get(`f${path}`) ?? path)
    if (names === undefined) return { reason: 'changed', cause: path }
    for (const name of names) named.add(name)
  }
  const counted = [...named].filter(isOfContext)
  const others = new Set([...inner.inputs, ...counted.map((name) => `v${name}`)])
  if (inner.keys.length > 0 && outcome.prints.length > 0) for (const input of FOR_MESSAGES) others.add(input)
  if (named.has(CALENDAR) || hasUsedCalendar([...ofPaths.keys()], env) || outputs.holdsYear) others.add(MAY_HOLD_DATE)
  if (named.has(NATIVE_PROCESSOR) || outputs.namesMachine) others.add(OF_THIS_MACHINE)
  if (named.has('HOSTNAME')) others.add('mhost') // bash sets it without exporting it.

  const states = new Map(ofPaths)
  for (const input of others) {
    const [fact, value] = [FACTS.find((each) => each === input), env.get(input.slice(1))]
    if (input.startsWith('v')) states.set(input, value === undefined ? '' : `=${value}`)
    else states.set(input, fact ? outcome.facts[fact] : (stateInContext(outcome.context, input) ?? ''))
  }
  const inputs = [...states.keys()].sort()
  const isSecret =
    outputs.holdsSecret ||
    [...secretsIn(env).keys()].some((name) => named.has(name)) ||
    readsProtectedFile(ofPaths, outcome.umask)
  const staysHere =
    isSecret || inner.staysHere || others.has(OF_THIS_MACHINE) || readsElsewhere(ofPaths, directories, env.get('HOME'))
  // The plan of a compile that misses looks at a few more paths than that of a hit, yet their runs have to get one key.
  if (outcome.isCovered && looked !== undefined && [...others].every((input) => looked.inputs.includes(input)))
    return { inputs: looked.inputs, staysHere: staysHere || looked.staysHere, key: outcome.looked, isSecret }
  return { inputs, staysHere, key: keyOf(outcome.name, inputs, states), isSecret }
}

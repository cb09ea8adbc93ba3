import { type Sha256Hex, sha256 } from '../../base/data/digest.ts'

// Every shell copies the whole environment and asks for the host's name, so nobody can see whether that matters. The variables
// of the session and such facts about the machine are the context of a run. native/context.c finds it. A result requires the
// same context, apart from the inputs in which two runs that agreed have differed.

/** Items of the form `INPUT=DIGEST`, sorted. A variable that is not set has none. */
export type Context = readonly string[]

/** What a result requires of the context. */
export interface ContextCondition {
  /** The inputs that are known not to matter. */
  readonly ignored: readonly string[]
  /** Covers all others. */
  readonly digest: Sha256Hex
}

/** Mirrored by `has_context` in native/context.c. */
export function conditionFor(context: Context, ignored: readonly string[]): ContextCondition {
  const required = context.filter((item) => !ignored.includes(inputOf(item)))
  return { ignored: [...new Set(ignored)].sort(), digest: sha256(required.map((item) => `${item}\0`).join('')) }
}

export function meetsCondition(context: Context, { ignored, digest }: ContextCondition): boolean {
  return conditionFor(context, ignored).digest === digest
}

export function differingInputs(one: Context, other: Context): readonly string[] {
  return [...one, ...other].filter((item) => !(one.includes(item) && other.includes(item))).map(inputOf)
}

export function stateInContext(context: Context, input: string): string | undefined {
  return context.find((item) => inputOf(item) === input)?.slice(input.length + 1)
}

function inputOf(item: string): string {
  return item.slice(0, item.lastIndexOf('='))
}

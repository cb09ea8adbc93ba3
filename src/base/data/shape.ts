/** A deep type guard for untrusted values. */
export type Shape<T> = (value: unknown) => value is T

/** The type that a shape checks for, so that it need not be declared twice. */
export type Shaped<S> = S extends Shape<infer T> ? T : never

export type JsonSchema = Readonly<Record<string, unknown>>

/** Makes a shape's JSON Schema from those of its parts. */
type Describe = (schemaOf: (part: Shape<unknown>) => JsonSchema) => JsonSchema

/** The shapes that HTTP responses consist of can describe themselves, for /openapi.json. */
export type DescribedShape<T> = Shape<T> & { describe?: Describe }

function described<T>(shape: DescribedShape<T>, describe: Describe): Shape<T> {
  shape.describe = describe
  return shape
}

export const text: Shape<string> = described(
  (value): value is string => typeof value === 'string',
  () => ({ type: 'string' }),
)

/** A string without NUL, which a system call would truncate. */
export const cleanText: Shape<string> = (value): value is string => text(value) && !value.includes('\0')

export const number: Shape<number> = described(
  (value): value is number => typeof value === 'number' && Number.isFinite(value),
  () => ({ type: 'number' }),
)

export const flag: Shape<boolean> = described(
  (value): value is boolean => typeof value === 'boolean',
  () => ({ type: 'boolean' }),
)

export const amount: Shape<number> = (value): value is number =>
  typeof value === 'number' && value >= 0 && value <= Number.MAX_SAFE_INTEGER

export function countUpTo(max: number): Shape<number> {
  return (value): value is number => amount(value) && Number.isInteger(value) && value <= max
}

export const count = countUpTo(Number.MAX_SAFE_INTEGER)

export function textUpTo(maxLength: number): Shape<string> {
  return (value): value is string => text(value) && value.length <= maxLength
}

export function bytesUpTo(max: number): Shape<Uint8Array> {
  return (value): value is Uint8Array => value instanceof Uint8Array && value.length <= max
}

export function word<const T extends string>(...words: readonly T[]): Shape<T> {
  return described(
    (value): value is T => words.some((each) => each === value),
    () => ({ type: 'string', enum: words }),
  )
}

export function nullable<T>(shape: Shape<T>): Shape<T | null> {
  return described(
    (value): value is T | null => value === null || shape(value),
    (schemaOf) => ({ anyOf: [schemaOf(shape), { type: 'null' }] }),
  )
}

/** An optional field. */
export function added<T>(shape: Shape<T>): Shape<T | undefined> {
  return described(
    (value): value is T | undefined => value === undefined || shape(value),
    (schemaOf) => schemaOf(shape),
  )
}

export function list<T>(item: Shape<T>, maxItems: number): Shape<readonly T[]> {
  return described(
    (value): value is readonly T[] => Array.isArray(value) && value.length <= maxItems && value.every(item),
    (schemaOf) => ({ type: 'array', items: schemaOf(item) }),
  )
}

/** A record of numbers. */
export const counts: Shape<Readonly<Record<string, number>>> = described(
  (value): value is Readonly<Record<string, number>> => isObject(value) && Object.values(value).every(number),
  (schemaOf) => ({ type: 'object', additionalProperties: schemaOf(number) }),
)

/** An object with at least these fields. Unknown fields are ignored. */
export function fields<T extends object>(shapes: { readonly [K in keyof T]: Shape<T[K]> }): Shape<Fields<T>> {
  const wanted: readonly [string, Shape<unknown>][] = Object.entries(shapes)
  return described(
    (value): value is Fields<T> => isObject(value) && wanted.every(([name, shape]) => shape(value[name])),
    (schemaOf) => ({
      type: 'object',
      properties: Object.fromEntries(wanted.map(([name, shape]) => [name, schemaOf(shape)])),
      required: wanted.flatMap(([name, shape]) => (shape(undefined) ? [] : name)),
    }),
  )
}

/** An object with the fields of two shapes. */
export function both<A, B>(first: Shape<A>, second: Shape<B>): Shape<A & B> {
  return described(
    (value): value is A & B => first(value) && second(value),
    (schemaOf) => ({ allOf: [schemaOf(first), schemaOf(second)] }),
  )
}

/** Makes optional every field that may be undefined. */
type Fields<T> = { readonly [K in keyof T as undefined extends T[K] ? never : K]: T[K] } & {
  readonly [K in keyof T as undefined extends T[K] ? K : never]?: T[K]
}

/** The same shape for parsed JSON, where a field is absent or has a value, but is never `undefined`. */
export function inJson<T>(shape: Shape<T>): Shape<Defined<T>> {
  return (value): value is Defined<T> => shape(value)
}

type Defined<T> = T extends string | number | boolean ? T : { [K in keyof T]: Defined<Exclude<T[K], undefined>> }

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

import * as v from 'valibot'

/** A deep type guard for untrusted values. Those of this file also carry their schema. */
export type Shape<T> = ((value: unknown) => value is T) & { readonly schema?: v.GenericSchema }

/** The type that a shape checks for, so that it need not be declared twice. */
export type Shaped<S> = S extends Shape<infer T> ? T : never

function guard<T>(schema: v.GenericSchema): Shape<T> {
  return Object.assign((value: unknown): value is T => v.is(schema, value), { schema })
}

export function schemaOf(shape: Shape<unknown>): v.GenericSchema {
  return shape.schema ?? v.custom(shape)
}

export const text = guard<string>(v.string())
/** A string without NUL, which a system call would truncate. */
export const cleanText = guard<string>(v.pipe(v.string(), v.excludes('\0')))
export const number = guard<number>(v.pipe(v.number(), v.finite()))
export const flag = guard<boolean>(v.boolean())
export const amount = guard<number>(v.pipe(v.number(), v.minValue(0), v.maxValue(Number.MAX_SAFE_INTEGER)))
export const count = countUpTo(Number.MAX_SAFE_INTEGER)
/** A record of numbers. `v.record` alone would pass over keys such as `constructor`. */
export const counts = guard<Readonly<Record<string, number>>>(
  v.pipe(
    v.unknown(),
    v.check((value) => Object.values(value ?? {}).every(number)),
    v.record(v.string(), v.number()),
  ),
)

export function countUpTo(max: number): Shape<number> {
  return guard(v.pipe(v.number(), v.safeInteger(), v.minValue(0), v.maxValue(max)))
}

export function textUpTo(maxLength: number): Shape<string> {
  return guard(v.pipe(v.string(), v.maxLength(maxLength)))
}

export function bytesUpTo(max: number): Shape<Uint8Array> {
  return guard(v.pipe(v.instance(Uint8Array), v.maxLength(max)))
}

export function word<const T extends string>(...words: readonly T[]): Shape<T> {
  return guard(v.picklist(words))
}

export function nullable<T>(shape: Shape<T>): Shape<T | null> {
  return guard(v.nullable(schemaOf(shape)))
}

/** An optional field. */
export function added<T>(shape: Shape<T>): Shape<T | undefined> {
  return guard(v.optional(schemaOf(shape)))
}

export function list<T>(item: Shape<T>, maxItems: number): Shape<readonly T[]> {
  return guard(v.pipe(v.array(schemaOf(item)), v.maxLength(maxItems)))
}

/** An object with at least these fields. Unknown fields are ignored. */
export function fields<T extends object>(shapes: { readonly [K in keyof T]: Shape<T[K]> }): Shape<Fields<T>> {
  const all: readonly [string, Shape<unknown>][] = Object.entries(shapes)
  const entry = (shape: Shape<unknown>) => schemaOf(!shape.schema && shape(undefined) ? added(shape) : shape)
  return guard(v.object(Object.fromEntries(all.map(([name, shape]) => [name, entry(shape)]))))
}

/** An object with the fields of two shapes. */
export function both<A, B>(first: Shape<A>, second: Shape<B>): Shape<A & B> {
  return guard(v.intersect([schemaOf(first), schemaOf(second)]))
}

/** Makes optional every field that may be undefined. */
type Fields<T> = { readonly [K in keyof T as undefined extends T[K] ? never : K]: T[K] } & {
  readonly [K in keyof T as undefined extends T[K] ? K : never]?: T[K]
}

/** The same shape for parsed JSON, where a field is absent or has a value, but is never `undefined`. */
export function inJson<T>(shape: Shape<T>): Shape<Defined<T>> {
  return guard(schemaOf(shape))
}

type Defined<T> = T extends string | number | boolean ? T : { [K in keyof T]: Defined<Exclude<T[K], undefined>> }

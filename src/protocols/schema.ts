import type { Shape } from '../base/data/shape.ts'

/** Describes a part of a message once. Its type, its bounds, and how it is read and written follow from that. */
export interface Schema<T> {
  /** Takes decoded data; CBOR maps are `Map`s. Throws `BadField` with the `name` of the innermost field at fault. */
  read(wire: unknown, name: string): T
  /** Gives the data to encode. */
  write(value: T): unknown
}

/** A shape is the schema of a value that is sent as it is. */
export type Field<T> = Schema<T> | Shape<T>

/** The type that a schema describes. */
export type Decoded<F> = F extends Shape<infer T> ? T : F extends { read(...args: never): infer T } ? T : never

/** A field that is missing or out of bounds. The message is its name. */
export class BadField extends Error {}

type Optional<T> = Schema<T | undefined> & { readonly isOptional: true }
type Fields = Readonly<Record<string, Field<unknown>>>
type Struct<F extends Fields> = Flat<
  { readonly [K in keyof F as F[K] extends Optional<unknown> ? never : K]: Decoded<F[K]> } & {
    readonly [K in keyof F as F[K] extends Optional<unknown> ? K : never]?: Decoded<F[K]>
  }
>

/** An intersection as one object type. */
export type Flat<T> = { [K in keyof T]: T[K] }

export interface MapSchema<T> extends Schema<T> {
  /** A key that the map lacks keeps its value from `before`. */
  read(wire: unknown, name: string, before?: T): T
  write(value: T): Record<string, unknown>
}

export interface TupleSchema<T> extends Schema<T> {
  write(value: T): readonly unknown[]
}

/** A map with these fields. Unknown ones are ignored, and undefined ones are left out. */
export function map<F extends Fields>(fields: F): MapSchema<Struct<F>> {
  const all = Object.entries(fields).map(([name, field]) => {
    const schema = schemaOf(field)
    return { name, schema, isOptional: 'isOptional' in schema }
  })
  return {
    read(wire, mapName, before?: Readonly<Record<string, unknown>>) {
      if (!(wire instanceof Map)) throw new BadField(mapName)
      const struct: Record<string, unknown> = {}
      for (const { name, schema, isOptional } of all) {
        const value = before === undefined || wire.has(name) ? schema.read(wire.get(name), name) : before[name]
        if (value !== undefined || !isOptional) struct[name] = value
      }
      return struct as Struct<F>
    },
    write(struct: Readonly<Record<string, unknown>>) {
      const wire: Record<string, unknown> = {}
      for (const { name, schema } of all) {
        if (!(name in struct)) continue
        const value = schema.write(struct[name])
        if (value !== undefined) wire[name] = value
      }
      return wire
    },
  }
}

/** An array with these fields in order, which is shorter than a map. Optional fields come last. */
export function tuple<F extends Fields>(fields: F, further: 'refused' | 'ignored'): TupleSchema<Struct<F>> {
  const all = Object.entries(fields).map(([name, field]) => ({ name, schema: schemaOf(field) }))
  return {
    read(wire, tupleName) {
      if (!Array.isArray(wire) || (further === 'refused' && wire.length > all.length)) throw new BadField(tupleName)
      const struct: Record<string, unknown> = {}
      for (const [at, { name, schema }] of all.entries()) {
        const value = schema.read(wire[at], tupleName)
        if (value !== undefined) struct[name] = value
      }
      return struct as Struct<F>
    },
    write: (struct: Readonly<Record<string, unknown>>) =>
      all.filter(({ name }) => struct[name] !== undefined).map(({ name, schema }) => schema.write(struct[name])),
  }
}

export function array<T>(item: Field<T>, maxItems: number): Schema<readonly T[]> {
  const schema = schemaOf(item)
  return {
    read(wire, name) {
      if (!Array.isArray(wire) || wire.length > maxItems) throw new BadField(name)
      return wire.map((each) => schema.read(each, name))
    },
    write: (values) => values.map((each) => schema.write(each)),
  }
}

type Union<Tag extends string, V> = { [K in keyof V]: Flat<{ readonly [T in Tag]: K } & Decoded<V[K]>> }[keyof V]

/** One of several maps, which the field `tag` tells apart. */
export function union<Tag extends string, V extends Readonly<Record<string, Schema<object>>>>(
  tag: Tag,
  variants: V,
): Schema<Union<Tag, V>> {
  const all = Object.entries(variants)
  return {
    read(wire, name) {
      if (!(wire instanceof Map)) throw new BadField(name)
      const [kind, variant] = all.find(([kind]) => wire.get(tag) === kind) ?? []
      if (variant === undefined) throw new BadField(tag)
      return { [tag]: kind, ...variant.read(wire, name) } as Union<Tag, V>
    },
    write: (value: Readonly<Record<Tag, PropertyKey>>) => ({
      [tag]: value[tag],
      ...(variants[String(value[tag])]?.write(value) as object),
    }),
  }
}

/** One of several tuples. The first item of the array tells them apart, and becomes the field `tag`. */
export function taggedTuple<Tag extends string, V extends Readonly<Record<string, TupleSchema<object>>>>(
  tag: Tag,
  variants: V,
): TupleSchema<Union<Tag, V>> {
  const byKind = new Map<unknown, TupleSchema<object>>(Object.entries(variants))
  return {
    read(wire, name) {
      if (!Array.isArray(wire)) throw new BadField(name)
      const [kind, ...items] = wire
      const variant = byKind.get(kind)
      if (variant === undefined) throw new BadField(tag)
      return { [tag]: kind, ...variant.read(items, name) } as Union<Tag, V>
    },
    write: (value: Readonly<Record<Tag, PropertyKey>>) => [value[tag], ...(byKind.get(value[tag])?.write(value) ?? [])],
  }
}

/** A field that may be left out. */
export function optional<T>(field: Field<T>): Optional<T> {
  const schema = schemaOf(field)
  return {
    isOptional: true,
    read: (wire, name) => (wire === undefined ? undefined : schema.read(wire, name)),
    write: (value) => (value === undefined ? undefined : schema.write(value)),
  }
}

/** An optional field that counts as left out if it is malformed. */
export function ifValid<T>(field: Field<T>): Optional<T> {
  const schema = optional(field)
  const read = (wire: unknown, name: string) => {
    try {
      return schema.read(wire, name)
    } catch (error) {
      if (error instanceof BadField) return undefined
      throw error
    }
  }
  return { ...schema, read }
}

/** Adds a condition, such as one between several fields. `name` is the field that is blamed. */
export function checked<T>(field: Field<T>, name: string, holds: (value: T) => boolean): Schema<T> {
  const check = (value: T) => {
    if (!holds(value)) throw new BadField(name)
    return value
  }
  return converted(field, { read: check, write: (value) => value })
}

/** A field whose sender first brings it within its bounds. */
export function clamped<T>(field: Field<T>, clamp: (value: T) => T): Schema<T> {
  return converted(field, { read: (value) => value, write: clamp })
}

/** A value that is sent in another form. `read` gives undefined for a form that stands for no value. */
export function converted<Sent, T>(
  field: Field<Sent>,
  conversion: { readonly read: (sent: Sent) => T | undefined; readonly write: (value: NoInfer<T>) => NoInfer<Sent> },
): Schema<T> {
  const schema = schemaOf(field)
  return {
    read(wire, name) {
      const sent = schema.read(wire, name)
      const value = conversion.read(sent)
      if (value === undefined && sent !== undefined) throw new BadField(name)
      return value as T
    },
    write: (value) => schema.write(conversion.write(value)),
  }
}

function schemaOf<T>(field: Field<T>): Schema<T> {
  if (typeof field !== 'function') return field
  return {
    read(wire, name) {
      if (!field(wire)) throw new BadField(name)
      return wire
    },
    write: (value) => value,
  }
}

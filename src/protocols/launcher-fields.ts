import { isUtf8 } from 'node:buffer'
import { ByteReader } from '../base/data/byte-reader.ts'
import { LauncherProtocolError } from './launcher-frames.ts'
import type { Flat } from './schema.ts'

/**
 * Field encodings for frames between launcher and agent. A frame has a length (u32, of what follows), a type (u8) and
 * the fields in the order that launcher-messages.ts lists them. Numbers are little-endian. A string is a length (u32) and
 * UTF-8, and a list is a string of NUL-terminated strings. Raw bytes take the rest of the frame.
 */

export function u8(value: number): Buffer {
  return Buffer.of(value)
}

export function u32(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4)
  bytes.writeUInt32LE(value)
  return bytes
}

/** How a value lies in a frame. Its type, and how it is read and written, follow from that. */
export interface Layout<T> {
  read(fields: FieldReader): T
  write(value: T, parts: Uint8Array[]): void
}

/** The type that a layout describes. */
export type ValueOf<L> = L extends { read(fields: FieldReader): infer T } ? T : never

export const U32 = single<number>((fields) => fields.u32(), u32)
export const U64 = single(readU64, u64)
export const STRING = single(readString, string)
export const LIST = single(readList, list)
/** The rest of the frame, without a copy. */
export const BYTES = single<Uint8Array>(
  (fields) => fields.take(fields.bytesLeft),
  (bytes) => bytes,
)

/** These fields in order. */
export function struct<F extends Readonly<Record<string, Layout<unknown>>>>(
  layouts: F,
): Layout<{ readonly [K in keyof F]: ValueOf<F[K]> }> {
  const all = Object.entries(layouts)
  return {
    read(fields) {
      const value: Record<string, unknown> = {}
      for (const [name, layout] of all) value[name] = layout.read(fields)
      return value as { [K in keyof F]: ValueOf<F[K]> }
    },
    write(value, parts) {
      for (const [name, layout] of all) layout.write(value[name], parts)
    },
  }
}

type Joined<L extends readonly unknown[]> = L extends readonly [infer First, ...infer Rest]
  ? ValueOf<First> & Joined<Rest>
  : unknown

/** Groups of fields in order, as one object. */
export function joined<const L extends readonly Layout<object>[]>(...layouts: L): Layout<Flat<Joined<L>>> {
  return {
    read: (fields) => Object.assign({}, ...layouts.map((layout) => layout.read(fields))),
    write(value, parts) {
      for (const layout of layouts) layout.write(value as object, parts)
    },
  }
}

type Flags<A extends string, B extends string> = Readonly<Record<A, boolean> & Partial<Record<B, boolean>>>

/** One byte with a bit for each flag. An `optional` flag is left out of the object unless it is set. */
export function flags<A extends string, B extends string = never>(
  always: Readonly<Record<A, number>>,
  optional?: Readonly<Record<B, number>>,
): Layout<Flags<A, B>> & { byteOf(set: Partial<Record<A | B, boolean>>): number } {
  const all = Object.entries<number>({ ...always, ...optional })
  const byteOf = (set: object) => all.reduce((byte, [name, bit]) => (Reflect.get(set, name) ? byte | bit : byte), 0)
  const read = (fields: FieldReader) => {
    const byte = fields.u8()
    const known = all.filter(([name, bit]) => name in always || byte & bit)
    return Object.fromEntries(known.map(([name, bit]) => [name, (byte & bit) !== 0])) as Flags<A, B>
  }
  return { ...single(read, (set) => u8(byteOf(set))), byteOf }
}

/** One byte that stands for a word. */
export function enumeration<W extends string>(codes: Readonly<Record<W, number>>): Layout<W> {
  const meanings = new Map(Object.entries<number>(codes).map(([word, code]) => [code, word as W]))
  return { read: (fields) => fields.oneOf(meanings), write: (word, parts) => void parts.push(u8(codes[word])) }
}

/** A value that lies in the frame in another form. */
export function converted<Sent, T>(
  layout: Layout<Sent>,
  { read, write }: { readonly read: (sent: Sent) => T; readonly write: (value: NoInfer<T>) => NoInfer<Sent> },
): Layout<T> {
  return { read: (fields) => read(layout.read(fields)), write: (value, parts) => layout.write(write(value), parts) }
}

/** Optional fields that fill the rest of a frame, each behind its code. One that reads as undefined is left out. */
export function tagged<F extends Readonly<Record<string, Layout<unknown>>>>(
  codes: Readonly<Record<keyof F, number>>,
  layouts: F,
): Layout<{ readonly [K in keyof F]?: ValueOf<F[K]> }> {
  const all = Object.entries(layouts).map(([name, layout]) => ({ name, layout, code: codes[name] as number }))
  const byCode = new Map(all.map((field) => [field.code, field]))
  return {
    read(fields) {
      const values: Record<string, unknown> = {}
      while (fields.bytesLeft > 0) {
        const { name, layout } = fields.oneOf(byCode)
        const value = layout.read(fields)
        if (value !== undefined) values[name] = value
      }
      return values as { [K in keyof F]?: ValueOf<F[K]> }
    },
    write(values, parts) {
      for (const { name, layout, code } of all) {
        if (values[name] === undefined) continue
        parts.push(u8(code))
        layout.write(values[name], parts)
      }
    },
  }
}

/** A string at the end of a frame, which may be missing. */
export function lastString<Name extends string>(name: Name): Layout<{ readonly [K in Name]?: string }> {
  return {
    read: (fields) => (fields.bytesLeft > 0 ? { [name]: readString(fields) } : {}) as { [K in Name]?: string },
    write({ [name]: value }, parts) {
      if (value !== undefined) parts.push(string(value))
    },
  }
}

function single<T>(read: (fields: FieldReader) => T, encode: (value: NoInfer<T>) => Uint8Array): Layout<T> {
  return { read, write: (value, parts) => void parts.push(encode(value)) }
}

function u64(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(8)
  bytes.writeBigUInt64LE(BigInt(value))
  return bytes
}

function readU64(fields: FieldReader): number {
  const value = Number(fields.take(8).readBigUInt64LE())
  if (!Number.isSafeInteger(value)) throw malformed('a number is too large')
  return value
}

function readString(fields: FieldReader): string {
  const bytes = fields.block()
  if (isUtf8(bytes)) return bytes.toString('utf8')
  fields.notUtf8 = true
  return ''
}

function readList(fields: FieldReader): readonly string[] {
  const block = readString(fields)
  if (block !== '' && !block.endsWith('\0')) throw malformed('a list does not end with a NUL')
  return block.split('\0').slice(0, -1)
}

function string(value: string): Buffer {
  const length = Buffer.byteLength(value)
  const bytes = Buffer.allocUnsafe(4 + length)
  bytes.writeUInt32LE(length)
  bytes.write(value, 4)
  return bytes
}

/** Encodes a list as one block of NUL-terminated strings, which is quick to join and split. */
function list(values: readonly string[]): Buffer {
  const block = values.length === 0 ? '' : `${values.join('\0')}\0`
  if (block.split('\0').length !== values.length + 1) throw malformed('a string in a list contains a NUL')
  return string(block)
}

export function malformed(what: string): LauncherProtocolError {
  return new LauncherProtocolError({ code: 'LAUNCHER_MALFORMED' }, what)
}

/** Reads the fields of one frame in order. Throws `LauncherProtocolError` if one is missing. */
export class FieldReader extends ByteReader {
  /** Set when a string is not valid UTF-8. Such strings read as empty. */
  notUtf8 = false

  /** Reads one byte and looks it up in `meanings`. */
  oneOf<T>(meanings: ReadonlyMap<number, T>): T {
    const meaning = meanings.get(this.u8())
    if (meaning === undefined) throw malformed('an enumeration field has an unknown value')
    return meaning
  }

  protected override tooShort(): Error {
    return malformed('a frame ends too early')
  }
}

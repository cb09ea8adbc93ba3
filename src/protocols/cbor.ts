import { decode, encode } from 'cborg'
import type { Shape } from '../base/data/shape.ts'
import { messageOf } from '../base/errors.ts'
import { BadField, type Schema } from './schema.ts'

/** The codes with which one protocol reports a malformed frame. */
type CodecCodes = Readonly<Record<'tooLong' | 'notCbor' | 'badField', string>>

export interface CodecFailure<Codes extends CodecCodes> {
  readonly code: Codes[keyof CodecCodes]
  readonly bytes?: number
  readonly field?: string
}

/** Encodes and decodes the frames of one protocol. Whatever the input, both throw only `CodecError`. */
export function frameCodec<Codes extends CodecCodes>(
  CodecError: new (reason: CodecFailure<Codes>, message: string, options?: ErrorOptions) => Error,
  codes: Codes,
  frameMaxBytes: number,
) {
  const bounded = (frame: Uint8Array): Uint8Array => {
    if (frame.length <= frameMaxBytes) return frame
    throw new CodecError({ code: codes.tooLong, bytes: frame.length }, `a frame of ${frame.length} bytes`)
  }
  const parse = (frame: Uint8Array): unknown => {
    try {
      return decodeCbor(frame)
    } catch (error) {
      throw new CodecError({ code: codes.notCbor }, `not CBOR: ${messageOf(error)}`, { cause: error })
    }
  }
  /** Throws if the frame is longer than its receiver accepts. */
  const encodeFrame = <T>(schema: Pick<Schema<T>, 'write'>, message: NoInfer<T>): Uint8Array =>
    bounded(encode(schema.write(message)))
  const decodeFrame = <T>(schema: Pick<Schema<T>, 'read'>, frame: Uint8Array, name: string): T => {
    try {
      return schema.read(parse(bounded(frame)), name)
    } catch (error) {
      if (!(error instanceof BadField)) throw error
      const field = error.message
      throw new CodecError({ code: codes.badField, field }, `missing or out of bounds: ${field}`)
    }
  }
  /** The encoder and the decoder of one kind of message. */
  const of = <T>(schema: Schema<T>, name: string) =>
    [(message: T) => encodeFrame(schema, message), (frame: Uint8Array) => decodeFrame(schema, frame, name)] as const
  return { encode: encodeFrame, decode: decodeFrame, of }
}

const STRICT = { rejectDuplicateMapKeys: true, allowIndefinite: false }

/**
 * Decodes one definite-length CBOR value, or throws. Maps become `Map`s, so that a key like `__proto__` is harmless.
 */
export function decodeCbor(bytes: Uint8Array): unknown {
  return decode(bytes, { ...STRICT, useMaps: true })
}

/** Decodes CBOR that needs no conversion, from a peer or from disk. Undefined unless it has the shape. */
export function decodeAs<T>(shape: Shape<T>, bytes: Uint8Array | undefined): T | undefined {
  try {
    const value: unknown = bytes && decode(bytes, STRICT)
    return shape(value) ? value : undefined
  } catch {
    return undefined
  }
}

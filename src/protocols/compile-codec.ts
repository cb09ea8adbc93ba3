import { HybridgridError } from '../base/errors.ts'
import { COMPILE_HEADER_MAX_BYTES } from '../base/limits/limits.ts'
import { type CodecFailure, frameCodec } from './cbor.ts'
import { COMPILE_REPLY, COMPILE_REQUEST, type CompileRequest, type ContentsHeader, contentsHeader } from './compile.ts'
import { checked, type Schema } from './schema.ts'

const CODES = {
  tooLong: 'COMPILE_HEADER_TOO_LONG',
  notCbor: 'COMPILE_HEADER_NOT_CBOR',
  badField: 'COMPILE_FIELD_BAD',
} as const

/** A malformed frame of the compile protocol. The functions below throw nothing else. */
export class CompileCodecError extends HybridgridError<CodecFailure<typeof CODES>> {}

const frames = frameCodec(CompileCodecError, CODES, COMPILE_HEADER_MAX_BYTES)

/**
 * With `calledAs`, a tree's `compiler` is not sent. The worker derives it, so that the program that it checks is the one
 * that it starts.
 */
const REQUEST: Schema<CompileRequest> = {
  read(wire, name) {
    const [cwd, calledAs, input] = ['cwd', 'calledAs', 'input'].map((key) =>
      wire instanceof Map ? wire.get(key) : undefined,
    )
    if (typeof cwd === 'string' && typeof calledAs === 'string' && input instanceof Map)
      input.set('compiler', `${cwd}/${calledAs}`)
    return COMPILE_REQUEST.read(wire, name)
  },
  write(request) {
    const wire = COMPILE_REQUEST.write(request)
    if (request.calledAs !== undefined) Reflect.deleteProperty(Object(wire['input']), 'compiler')
    return wire
  },
}
const CHECKED_REQUEST = checked(
  REQUEST,
  'calledAs',
  ({ calledAs, input }) => calledAs === undefined || input.kind === 'tree',
)

export const [encodeCompileRequest, decodeCompileRequest] = frames.of(CHECKED_REQUEST, 'request')
export const [encodeCompileReply, decodeCompileReply] = frames.of(COMPILE_REPLY, 'reply')

export function encodeContentsHeader(header: ContentsHeader): Uint8Array {
  return frames.encode(contentsHeader(header.bytes), header)
}

/** Decodes a contents header that announces at most `maxBytes`. */
export function decodeContentsHeader(frame: Uint8Array, maxBytes: number): ContentsHeader {
  return frames.decode(contentsHeader(maxBytes), frame, 'contents')
}

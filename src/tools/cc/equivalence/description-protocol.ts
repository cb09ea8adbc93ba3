import { encode } from 'cborg'
import { isSha256 } from '../../../base/digest.ts'
import { HybridgridError } from '../../../base/errors.ts'
import { TOOLCHAIN_DESCRIPTION_MAX_BYTES } from '../../../base/limits.ts'
import { added, type Shape, text } from '../../../base/shape.ts'
import { type CodecFailure, frameReader } from '../../../protocols/cbor-fields.ts'
import type { ToolchainId } from '../../../toolchain/toolchain.ts'
import type { ToolchainDescription } from './equivalence.ts'

/** Spec: docs/protocols/compiler.md. One request and one reply per session. */
export const COMPILER_PROTOCOL = '/hybridgrid/compiler/1.0.0'

const CODES = {
  tooLong: 'DESCRIPTION_MALFORMED',
  notCbor: 'DESCRIPTION_MALFORMED',
  badField: 'DESCRIPTION_MALFORMED',
} as const

/** A malformed frame of the compiler protocol. */
class DescriptionError extends HybridgridError<CodecFailure<typeof CODES>> {}

export function encodeDescriptionRequest(id: ToolchainId): Uint8Array {
  return encode({ id })
}

export function decodeDescriptionRequest(frame: Uint8Array): ToolchainId {
  return field(parse(frame, 'request'), 'id', isId)
}

/** Encodes a reply. Pass undefined if this node does not have the toolchain. */
export function encodeDescription(description: ToolchainDescription | undefined): Uint8Array {
  return encode(description === undefined ? {} : { identity: description.identity, behaviour: description.behaviour })
}

export function decodeDescription(frame: Uint8Array): ToolchainDescription | undefined {
  const fields = parse(frame, 'account')
  const identity = field(fields, 'identity', added(text))
  const behaviour = field(fields, 'behaviour', added(text))
  return identity === undefined || behaviour === undefined ? undefined : { identity, behaviour }
}

const { parse, field } = frameReader(DescriptionError, CODES, TOOLCHAIN_DESCRIPTION_MAX_BYTES)
const isId: Shape<ToolchainId> = (value): value is ToolchainId => isSha256(value)

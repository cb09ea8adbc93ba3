import { asBuffer } from '../base/data/bytes.ts'
import { isSha256, SHA256_BYTES } from '../base/data/digest.ts'
import { bytesUpTo, cleanText, countUpTo, list, type Shape, text } from '../base/data/shape.ts'
import { ARGUMENTS_MAX, ENVIRONMENT_MAX, PATH_MAX_BYTES, PEER_ID_MAX_LENGTH } from '../base/limits/limits.ts'
import type { PeerId } from './mesh.ts'
import { converted } from './schema.ts'

// The fields that the messages of several protocols have.

/** A SHA-256 digest that is sent as bytes. */
export const BINARY_DIGEST = converted(bytesUpTo(SHA256_BYTES), {
  read: (bytes) => [asBuffer(bytes).toString('hex')].find(isSha256),
  write: (hex) => Buffer.from(hex, 'hex'),
})

export const isPath: Shape<string> = (value): value is string =>
  cleanText(value) && value !== '' && Buffer.byteLength(value) <= PATH_MAX_BYTES
export const isAbsolutePath: Shape<string> = (value): value is string => isPath(value) && value.startsWith('/')
export const isArguments = list(cleanText, ARGUMENTS_MAX)
export const isEnvironment = list(cleanText, ENVIRONMENT_MAX)
export const isPort = countUpTo(65_535)
export const isPeerId: Shape<PeerId> = (value): value is PeerId =>
  text(value) && value.length <= PEER_ID_MAX_LENGTH && /^[A-Za-z0-9]+$/.test(value)

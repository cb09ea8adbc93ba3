import { asBuffer } from '../../../base/data/bytes.ts'
import { pragmaLines } from '../preprocessed/pragma-lines.ts'
import type { ShippableText } from '../preprocessed/shippable-text.ts'
import { withKnownPlatforms } from './availability.ts'

/** Checks the output of `preprocessArgs`, and prepares it for a compatible compiler that generates code for `triple`. */
export function compatibleText(output: Uint8Array, triple: string): ShippableText {
  const bytes = withAvailability(asBuffer(output), triple)
  if (bytes === undefined) return { kind: 'local', reason: 'text-unfit' }
  const pragmas = pragmaLines(output)
  if (pragmas.some((line) => line.startsWith('pragma clang module'))) return { kind: 'local', reason: 'modules' }
  if (!pragmas.some((line) => MACRO_PRAGMA.test(line))) return { kind: 'text', bytes }
  const text = bytes.toString('latin1').replaceAll(MINGW_PACKING, '#pragma pack(push,8)')
  return NAMES_MACRO.test(text)
    ? { kind: 'local', reason: 'text-unfit' }
    : { kind: 'text', bytes: Buffer.from(text, 'latin1') }
}

function withAvailability(bytes: Buffer, triple: string): Buffer | undefined {
  if (!bytes.includes('availability')) return bytes
  const text = bytes.toString('latin1')
  const known = withKnownPlatforms(text, triple)
  if (known === text) return bytes
  return known === undefined ? undefined : Buffer.from(known, 'latin1')
}

/** `-E` leaves the macros in these pragmas unexpanded, and the worker would silently take one for a label or a name. */
const MACRO_PRAGMA = /^pragma (?:pack|weak|redefine_extname)/
const NAMES_MACRO = /^[ \t]*#pragma (?:pack\b.*\b(?!(?:push|pop|show)\b)[A-Za-z_]|weak\b|redefine_extname\b)/m
/** Nearly every header of MinGW has this, and defines the macro as 8. */
const MINGW_PACKING = /#pragma pack\(push, ?_CRT_PACKING\)/g

import { encode } from 'cborg'
import { isSha256, type Sha256Hex } from '../base/digest.ts'
import { HybridgridError } from '../base/errors.ts'
import {
  ARGUMENTS_MAX,
  COMPILE_HEADER_MAX_BYTES,
  ENVIRONMENT_MAX,
  INPUT_MAX_BYTES,
  OUTPUTS_MAX,
  PROGRAM_FILES_MAX,
} from '../base/limits.ts'
import { added, cleanText, countUpTo, list, type Shape } from '../base/shape.ts'
import { type CodecFailure, frameReader } from './cbor-fields.ts'
import { isAbsolutePath, isPath } from './compile-codec.ts'
import { packedMaxBytes } from './compression.ts'

/**
 * Spec: docs/protocols/program.md. One request at a time per session; sessions are reused. Replies are those of the compile
 * protocol.
 */
export const PROGRAM_PROTOCOL = '/hybridgrid/program/1.0.0'

/** A complete compiler call, including the link, for a worker whose compilers target a different platform. */
export interface ProgramRequest {
  /** The target platform, in the form that `readTarget` parses. */
  readonly target: string
  /** The compiler's name on the client, without a directory: `g++` and `gcc` link different libraries. */
  readonly tool: string
  /** The worker checks these against its own allowlist. */
  readonly args: readonly string[]
  /** The client's working directory, absolute. */
  readonly cwd: string
  /** `NAME=value` pairs, limited to the names that the worker allows. */
  readonly env: readonly string[]
  /** Directories that must exist, absolute or relative to `cwd`. */
  readonly folders: readonly string[]
  /** The client's input files, absolute or relative to `cwd`. */
  readonly files: readonly { readonly path: string; readonly bytes: number; readonly digest?: Sha256Hex | undefined }[]
  /** The size of the zstd frame of file contents that follows. If 0, the worker requests missing files by digest. */
  readonly sentBytes: number
  /** The files to return: all that the call may write. */
  readonly outputs: readonly string[]
}

const CODES = {
  tooLong: 'PROGRAM_HEADER_TOO_LONG',
  notCbor: 'PROGRAM_HEADER_NOT_CBOR',
  badField: 'PROGRAM_FIELD_BAD',
} as const

/** A malformed frame of the program protocol. */
export class ProgramCodecError extends HybridgridError<CodecFailure<typeof CODES>> {}

/** Encodes the first frame of a request. Throws if it is longer than a worker accepts. */
export function encodeProgramRequest(request: ProgramRequest): Uint8Array {
  return bounded(encode(request))
}

/** Decodes a request, ignoring unknown fields. Throws only `ProgramCodecError`, whatever the input. */
export function decodeProgramRequest(frame: Uint8Array): ProgramRequest {
  const fields = parse(frame, 'request')
  const files = field(fields, 'files', isFileList).map((value) => {
    const each = asFields(value, 'files')
    const digest = field(each, 'digest', added(isSha256))
    return {
      path: field(each, 'path', isPath),
      bytes: field(each, 'bytes', countUpTo(INPUT_MAX_BYTES)),
      ...(digest && { digest }),
    }
  })
  const total = files.reduce((sum, { bytes }) => sum + bytes, 0)
  if (total > INPUT_MAX_BYTES) throw bad('files')
  return {
    target: field(fields, 'target', isName),
    tool: field(fields, 'tool', isName),
    args: field(fields, 'args', list(cleanText, ARGUMENTS_MAX)),
    cwd: field(fields, 'cwd', isAbsolutePath),
    env: field(fields, 'env', list(cleanText, ENVIRONMENT_MAX)),
    folders: field(fields, 'folders', list(isPath, PROGRAM_FILES_MAX)),
    files,
    sentBytes: field(fields, 'sentBytes', countUpTo(packedMaxBytes(total))),
    outputs: field(fields, 'outputs', list(isPath, OUTPUTS_MAX)),
  }
}

const { parse, asFields, field, bad, bounded } = frameReader(ProgramCodecError, CODES, COMPILE_HEADER_MAX_BYTES)

/** A plain name, which cannot be a path or an option. */
const isName: Shape<string> = (value): value is string => cleanText(value) && /^[A-Za-z0-9][\w.+-]{0,127}$/.test(value)
const isFileList = list((value: unknown): value is unknown => value !== undefined, PROGRAM_FILES_MAX)

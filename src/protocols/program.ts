import { isSha256 } from '../base/data/digest.ts'
import { cleanText, count, countUpTo, list, type Shape } from '../base/data/shape.ts'
import { HybridgridError } from '../base/errors.ts'
import { COMPILE_HEADER_MAX_BYTES, INPUT_MAX_BYTES, OUTPUTS_MAX, PROGRAM_FILES_MAX } from '../base/limits/limits.ts'
import { type CodecFailure, frameCodec } from './cbor.ts'
import { isAbsolutePath, isArguments, isEnvironment, isPath } from './common-fields.ts'
import { packedMaxBytes } from './compression.ts'
import { array, checked, type Decoded, map, optional } from './schema.ts'

/**
 * Spec: docs/protocols/program.md. One request at a time per session; sessions are reused. Replies are those of the compile
 * protocol.
 */
export const PROGRAM_PROTOCOL = '/hybridgrid/program/1.0.0'

/** A plain name, which cannot be a path or an option. */
const isName: Shape<string> = (value): value is string => cleanText(value) && /^[A-Za-z0-9][\w.+-]{0,127}$/.test(value)

const FILE = map({ path: isPath, bytes: countUpTo(INPUT_MAX_BYTES), digest: optional(isSha256) })

const PROGRAM_REQUEST = checked(
  map({
    /** The target platform, in the form that `readTarget` parses. */
    target: isName,
    /** The compiler's name on the client, without a directory: `g++` and `gcc` link different libraries. */
    tool: isName,
    /** The worker checks these against its own allowlist. */
    args: isArguments,
    /** The client's working directory. */
    cwd: isAbsolutePath,
    /** `NAME=value` pairs, limited to the names that the worker allows. */
    env: isEnvironment,
    /** Directories that must exist, absolute or relative to `cwd`. */
    folders: list(isPath, PROGRAM_FILES_MAX),
    /** The client's input files, absolute or relative to `cwd`. */
    files: checked(array(FILE, PROGRAM_FILES_MAX), 'files', (files) => totalBytes(files) <= INPUT_MAX_BYTES),
    /** The size of the zstd frame of file contents that follows. If 0, the worker requests missing files by digest. */
    sentBytes: count,
    /** The files to return: all that the call may write. */
    outputs: list(isPath, OUTPUTS_MAX),
  }),
  'sentBytes',
  ({ files, sentBytes }) => sentBytes <= packedMaxBytes(totalBytes(files)),
)

/** A complete compiler call, including the link, for a worker whose compilers target a different platform. */
export type ProgramRequest = Decoded<typeof PROGRAM_REQUEST>

const CODES = {
  tooLong: 'PROGRAM_HEADER_TOO_LONG',
  notCbor: 'PROGRAM_HEADER_NOT_CBOR',
  badField: 'PROGRAM_FIELD_BAD',
} as const

/** A malformed frame of the program protocol. The functions below throw nothing else. */
export class ProgramCodecError extends HybridgridError<CodecFailure<typeof CODES>> {}

const frames = frameCodec(ProgramCodecError, CODES, COMPILE_HEADER_MAX_BYTES)

export const [encodeProgramRequest, decodeProgramRequest] = frames.of(PROGRAM_REQUEST, 'request')

export function totalBytes(files: readonly Decoded<typeof FILE>[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0)
}

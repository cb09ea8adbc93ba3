import { encode } from 'cborg'
import type { DiagnosticsFormat } from '../action/diagnostic-format.ts'
import type { RunUsage } from '../action/runner.ts'
import { isSha256 } from '../base/digest.ts'
import { HybridgridError } from '../base/errors.ts'
import {
  ARGUMENTS_MAX,
  COMPILE_HEADER_MAX_BYTES,
  ENVIRONMENT_MAX,
  INPUT_MAX_BYTES,
  OUTPUT_MAX_BYTES,
  OUTPUTS_IN_HEADER_MAX_BYTES,
  OUTPUTS_MAX,
  PATH_MAX_BYTES,
  PRINTED_MAX_BYTES,
  SOURCE_IN_REQUEST_MAX_BYTES,
} from '../base/limits.ts'
import { added, amount, bytesUpTo, cleanText, countUpTo, flag, list, type Shape } from '../base/shape.ts'
import { isOnDrive } from '../base/windows-path.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'
import { type CodecFailure, type Fields, frameReader } from './cbor-fields.ts'
import {
  CACHE_MODES,
  type CacheMode,
  type CompileReply,
  type CompileRequest,
  type ContentsHeader,
  type ReplyOutput,
  type Sdk,
  WORKER_REFUSALS,
  type WorkerRefusal,
} from './compile.ts'
import { packedMaxBytes } from './compression.ts'
import { producerIn } from './producer.ts'
import { decodeEntries, decodeNumbers, encodeEntries, encodeNumbers } from './tree-codec.ts'

const CODES = {
  tooLong: 'COMPILE_HEADER_TOO_LONG',
  notCbor: 'COMPILE_HEADER_NOT_CBOR',
  badField: 'COMPILE_FIELD_BAD',
} as const

/** A malformed frame of the compile protocol. */
export class CompileCodecError extends HybridgridError<CodecFailure<typeof CODES>> {}

/** Encodes the first frame of a request. Throws if it is longer than a worker accepts. */
export function encodeCompileRequest(request: CompileRequest): Uint8Array {
  const { format, input, ...fields } = request
  const command = { ...fields, ...(format && { speech: format }) } // The field's name on the wire.
  if (input.kind === 'text') return bounded(encode({ ...command, input }))
  const { defined, used, source, ...rest } = input
  const named = { defined: encodeEntries(defined), used: encodeNumbers(used) }
  const { compiler: _, ...withoutCompiler } = rest
  const sent = request.calledAs === undefined ? rest : withoutCompiler
  return bounded(encode({ ...command, input: { ...sent, ...named, ...(source && { source }) } }))
}

/** Encodes the first frame of a reply. Throws if it is longer than a client accepts. */
export function encodeCompileReply(reply: CompileReply): Uint8Array {
  if (reply.status === 'lacking') return bounded(encode({ ...reply, files: encodeNumbers(reply.files) }))
  if (reply.status === 'refused' && reply.code === 'inexact')
    return encode({ ...reply, code: 'too-large', inexact: true })
  return bounded(encode(Object.fromEntries(Object.entries(reply).filter(([, value]) => value !== undefined))))
}

/** Decodes a request, ignoring unknown fields. Throws only `CompileCodecError`, whatever the input. */
export function decodeCompileRequest(frame: Uint8Array): CompileRequest {
  const fields = parse(frame, 'request')
  const cache = field(fields, 'cache', added(isCacheMode))
  const root = field(fields, 'root', added(isAbsolutePath))
  const ahead = field(fields, 'ahead', added(flag))
  const queues = field(fields, 'queues', added(flag))
  const lto1 = field(fields, 'lto1', added(isSha256))
  const decision = field(fields, 'decision', added(isSha256))
  const tool = field(fields, 'tool', added(cleanText))
  const earlyOutput = field(fields, 'earlyOutput', added(isAbsolutePath))
  const calledAs = field(fields, 'calledAs', added(isRelativeProgram))
  return {
    ...(calledAs && { calledAs }),
    ...(earlyOutput && { earlyOutput }),
    ...(tool && { tool }),
    toolchain: field(fields, 'toolchain', isToolchainId),
    args: field(fields, 'args', isArguments),
    cwd: field(fields, 'cwd', isFolder),
    env: field(fields, 'env', isEnvironment),
    input: decodeInput(asFields(fields.get('input'), 'input'), calledAs && `${fields.get('cwd')}/${calledAs}`),
    outputs: field(fields, 'outputs', isPathSet),
    ...(cache && { cache }),
    ...(fields.has('speech') && { format: decodeFormat(asFields(fields.get('speech'), 'speech')) }),
    ...(root && { root }),
    ...(ahead && { ahead }),
    ...(queues && { queues }),
    ...(lto1 && { lto1 }),
    ...(decision && { decision }),
    ...(fields.has('sdk') && { sdk: decodeSdk(asFields(fields.get('sdk'), 'sdk')) }),
  }
}

function decodeFormat(fields: Fields): DiagnosticsFormat {
  return { args: field(fields, 'args', isArguments), env: field(fields, 'env', isEnvironment) }
}

function decodeSdk(fields: Fields): Sdk {
  return { folder: field(fields, 'folder', isAbsolutePath), settings: field(fields, 'settings', isSha256) }
}

/** A name without a slash would be looked up in PATH. */
function isRelativeProgram(value: unknown): value is string {
  return isPath(value) && value.indexOf('/') > 0
}

/** `called` is the absolute form of `calledAs`, so that the program that a worker checks is the one that it starts. */
function decodeInput(fields: Fields, called: string | undefined): CompileRequest['input'] {
  if (called !== undefined && !isAbsolutePath(called)) throw bad('calledAs')
  if (fields.get('kind') === 'text' && called === undefined) {
    return { kind: 'text', path: field(fields, 'path', isPath), ...sizes(fields, INPUT_MAX_BYTES) }
  }
  const defined = decodeEntries(fields.get('defined'))
  const used = decodeNumbers(fields.get('used'))
  if (fields.get('kind') !== 'tree' || defined === undefined || used === undefined) throw bad('input')
  const source = field(fields, 'source', added(bytesUpTo(SOURCE_IN_REQUEST_MAX_BYTES)))
  const driver = field(fields, 'driver', added(isAbsolutePath))
  return {
    kind: 'tree',
    compiler: called ?? field(fields, 'compiler', isAbsolutePath),
    ...(driver && { driver }),
    restart: field(fields, 'restart', flag),
    defined,
    used,
    ...(source && { source }),
  }
}

/** Encodes the header that precedes the file contents that a worker requested. */
export function encodeContentsHeader(header: ContentsHeader): Uint8Array {
  return encode(header)
}

/** Decodes a contents header that announces at most `maxBytes`. Throws `CompileCodecError`. */
export function decodeContentsHeader(frame: Uint8Array, maxBytes: number): ContentsHeader {
  return sizes(parse(frame, 'contents'), maxBytes)
}

/** Decodes a reply, ignoring unknown fields. Throws only `CompileCodecError`, whatever the input. */
export function decodeCompileReply(frame: Uint8Array): CompileReply {
  const fields = parse(frame, 'reply')
  if (fields.get('status') === 'refused')
    return { status: 'refused', code: fields.get('inexact') === true ? 'inexact' : field(fields, 'code', isRefusal) }
  if (fields.get('status') === 'lacking') {
    const files = decodeNumbers(fields.get('files'))
    if (files === undefined || files.length === 0) throw bad('files')
    return { status: 'lacking', files }
  }
  if (fields.get('status') === 'early') return { status: 'early', ...sizes(fields, OUTPUT_MAX_BYTES) }
  if (fields.get('status') !== 'done') throw bad('status')
  const exitCode = field(fields, 'exitCode', added(isExitCode))
  const signal = field(fields, 'signal', added(isSignal))
  if ((exitCode === undefined) === (signal === undefined)) throw bad('exitCode') // Exactly one must be set.
  const outputs = field(fields, 'outputs', isOutputList).map(decodeOutput)
  if (outputs.reduce((total, { bytes }) => total + bytes, 0) > OUTPUT_MAX_BYTES) throw bad('outputs')
  const producer = producerIn(fields.get('producer'))
  return {
    status: 'done',
    exitCode,
    signal,
    stdout: field(fields, 'stdout', isPrinted),
    stderr: field(fields, 'stderr', isPrinted),
    outputs,
    usage: decodeUsage(fields.get('usage')),
    queuedMs: field(fields, 'queuedMs', amount),
    sandboxMs: field(fields, 'sandboxMs', added(amount)),
    // Workers of earlier versions have no cache.
    cached: field(fields, 'cached', added(flag)) ?? false,
    ...(producer && { producer }),
    kept: field(fields, 'kept', added(flag)) ?? false,
  }
}

function decodeOutput(value: unknown): ReplyOutput {
  const fields = asFields(value, 'outputs')
  const output = { path: field(fields, 'path', isPath), ...sizes(fields, OUTPUT_MAX_BYTES) }
  const content = field(fields, 'content', added(bytesUpTo(OUTPUTS_IN_HEADER_MAX_BYTES)))
  if (content === undefined) return output
  if (content.length !== output.bytes || output.sentBytes !== 0) throw bad('content')
  return { ...output, content }
}

function decodeUsage(value: unknown): RunUsage {
  const fields = asFields(value, 'usage')
  return {
    wallMs: field(fields, 'wallMs', amount),
    userMs: field(fields, 'userMs', amount),
    systemMs: field(fields, 'systemMs', amount),
    maxRssBytes: field(fields, 'maxRssBytes', amount),
  }
}

function sizes(fields: Fields, maxBytes: number): { readonly bytes: number; readonly sentBytes: number } {
  const bytes = field(fields, 'bytes', countUpTo(maxBytes))
  return { bytes, sentBytes: field(fields, 'sentBytes', countUpTo(packedMaxBytes(bytes))) }
}

const { parse, asFields, field, bad, bounded } = frameReader(CompileCodecError, CODES, COMPILE_HEADER_MAX_BYTES)

export const isPath: Shape<string> = (value): value is string =>
  cleanText(value) && value !== '' && Buffer.byteLength(value) <= PATH_MAX_BYTES
export const isAbsolutePath: Shape<string> = (value): value is string => isPath(value) && value.startsWith('/')
/** The client may run Windows even if this node does not. */
const isFolder: Shape<string> = (value): value is string => isAbsolutePath(value) || (isPath(value) && isOnDrive(value))
const isArguments = list(cleanText, ARGUMENTS_MAX)
const isEnvironment = list(cleanText, ENVIRONMENT_MAX)
const isPathSet: Shape<readonly string[]> = (value): value is readonly string[] =>
  list(isPath, OUTPUTS_MAX)(value) && new Set(value).size === value.length
const isOutputList = list((value: unknown): value is unknown => value !== undefined, OUTPUTS_MAX)
const isPrinted = bytesUpTo(PRINTED_MAX_BYTES)
const isExitCode = countUpTo(255)
const isSignal: Shape<number> = (value): value is number => countUpTo(64)(value) && value > 0
const isToolchainId: Shape<ToolchainId> = (value): value is ToolchainId => isSha256(value)
const isCacheMode: Shape<CacheMode> = (value): value is CacheMode => CACHE_MODES.some((mode) => mode === value)
const isRefusal: Shape<WorkerRefusal> = (value): value is WorkerRefusal =>
  WORKER_REFUSALS.some((refusal) => refusal === value)

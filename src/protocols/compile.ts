import { isSha256 } from '../base/data/digest.ts'
import { added, amount, bytesUpTo, cleanText, countUpTo, flag, list, type Shape, word } from '../base/data/shape.ts'
import { HybridgridError } from '../base/errors.ts'
import {
  COMPILE_HEADER_MAX_BYTES,
  INPUT_MAX_BYTES,
  OUTPUT_MAX_BYTES,
  OUTPUTS_IN_HEADER_MAX_BYTES,
  OUTPUTS_MAX,
  PRINTED_MAX_BYTES,
  SOURCE_IN_REQUEST_MAX_BYTES,
  TREE_ENTRIES_MAX,
} from '../base/limits/limits.ts'
import { isOnDrive } from '../base/paths/windows-path.ts'
import { isToolchainId } from '../toolchain/shipping/inventory.ts'
import { type CodecFailure, frameCodec } from './cbor.ts'
import { isAbsolutePath, isArguments, isEnvironment, isPath } from './common-fields.ts'
import { packedMaxBytes } from './compression.ts'
import { PRODUCER } from './producer.ts'
import { array, checked, type Decoded, map, optional, type Schema, union } from './schema.ts'
import { ENTRY_NUMBERS, TREE_ENTRY } from './tree-entries.ts'

/** Spec: docs/protocols/compile.md. One request at a time per session; sessions are reused. */
export const COMPILE_PROTOCOL = '/hybridgrid/compile/1.0.0'

/** A request that lists this among its outputs runs under the observer, and may have options beyond the allowlist. */
export const OBSERVER_LOG = '/.hybridgrid-observed'

/** The client may run Windows even if this node does not. */
const isFolder: Shape<string> = (value): value is string => isAbsolutePath(value) || (isPath(value) && isOnDrive(value))
/** A name without a slash would be looked up in PATH. */
const isRelativeProgram: Shape<string> = (value): value is string => isPath(value) && value.indexOf('/') > 0
const isSignal: Shape<number> = (value): value is number => countUpTo(64)(value) && value > 0

/** The size of some contents, and that of the zstd frame in which they follow. */
function sizes(maxBytes: number) {
  return { bytes: countUpTo(maxBytes), sentBytes: countUpTo(packedMaxBytes(maxBytes)) }
}

/** Compression adds little to contents that it cannot shrink. */
function compressed<T extends ContentsHeader>(schema: Schema<T>): Schema<T> {
  return checked(schema, 'sentBytes', ({ bytes, sentBytes }) => sentBytes <= packedMaxBytes(bytes))
}

/** Precedes the contents that a worker requested, which are concatenated in that order into one zstd frame. */
function contentsHeader(maxBytes: number): Schema<ContentsHeader> {
  return compressed(map(sizes(maxBytes)))
}
export type ContentsHeader = Readonly<Record<keyof ReturnType<typeof sizes>, number>>

const INPUT = union('kind', {
  /**
   * Preprocessed source, to be placed at `path` (relative to `cwd`). Its bytes follow, zstd-compressed, in frames of at
   * most TRANSFER_CHUNK_BYTES.
   */
  text: compressed(map({ path: isPath, ...sizes(INPUT_MAX_BYTES) })),
  /** An input tree of unprocessed source and headers, as references into the session's dictionary (tree-dictionary.ts). */
  tree: map({
    /** The compiler's absolute path on the client. The worker must have the same compiler at that path. */
    compiler: isAbsolutePath,
    /** The driver that `compiler` is a name of, if that is another path. It selects a shipped toolchain. */
    driver: optional(isAbsolutePath),
    /** Whether to clear the session's dictionary first. */
    restart: flag,
    /** New dictionary entries, numbered consecutively after the existing ones. */
    defined: array(TREE_ENTRY, TREE_ENTRIES_MAX),
    /** The numbers of all entries in this tree, including the new ones. */
    used: ENTRY_NUMBERS,
    /** The content of the source (the first file) if it is small and new to the session: the worker probably lacks it. */
    source: optional(bytesUpTo(SOURCE_IN_REQUEST_MAX_BYTES)),
  }),
})
export type TextInput = Extract<Decoded<typeof INPUT>, { kind: 'text' }>
export type TreeInput = Extract<Decoded<typeof INPUT>, { kind: 'tree' }>

/** `keep` stores the result. `find` first looks it up and waits for any compile in progress, like the cache protocol. */
const isCacheMode = word('keep', 'find')
export type CacheMode = Decoded<typeof isCacheMode>

const SDK = map({
  folder: isAbsolutePath,
  /** Digest of its `SDKSettings.json`. */
  settings: isSha256,
})

/**
 * The Apple SDK named by `-isysroot`. Even for preprocessed source, clang reads its version, records it in the object
 * and derives the default deployment target from it. See clang's DarwinSDKInfo.
 */
export type Sdk = Decoded<typeof SDK>

/** The first frame of a request. */
const COMPILE_REQUEST = map({
  /** The tool whose rules apply. If it is given, it must be the toolchain's. */
  tool: optional(cleanText),
  toolchain: isToolchainId,
  /** The arguments for the worker's compiler. The worker checks them against its own allowlist. */
  args: isArguments,
  /** The client's working directory, absolute; the worker compiles at the same path where it can. */
  cwd: isFolder,
  /** `NAME=value` pairs, limited to the names that the worker allows. */
  env: isEnvironment,
  /** The path from `cwd` to start a tree's compiler by. It is sent in place of `compiler`. */
  calledAs: optional(isRelativeProgram),
  input: INPUT,
  /** The files to return, as `args` name them. */
  outputs: checked(list(isPath, OUTPUTS_MAX), 'outputs', (paths) => new Set(paths).size === paths.length),
  /** One of `outputs` that the tool renames into place before it ends. It is also sent as soon as it exists. */
  earlyOutput: optional(isAbsolutePath),
  /** How a worker that is a replica for the action key should use its cache. Applies only to input trees. */
  cache: optional(isCacheMode),
  /** The diagnostics format, unless it is plain. */
  format: optional(map({ args: isArguments, env: isEnvironment })),
  /** No build is waiting for it yet: it can be preempted, and is refused if no slot is free. */
  ahead: optional(flag),
  /** With `ahead`: it may wait a moment for an idle slot. */
  queues: optional(flag),
  /** The client's project root (`cwd` or an ancestor), if the action key is independent of it. */
  root: optional(isAbsolutePath),
  /** In preprocessed mode, an SDK named in `args` that must be identical on the worker. */
  sdk: optional(SDK),
  /** Set if the input is one of gcc's LTO partitions: the digest of the client's lto1. */
  lto1: optional(isSha256),
  /** What the client's driver decides for these options, which the worker's must too. */
  decision: optional(isSha256),
  /** The compile must fail if it expands a time macro, because the client expects none. */
  checksTime: optional(flag),
})
export type CompileRequest = Decoded<typeof COMPILE_REQUEST>

/** Why a worker did not run a compile. The client then tries elsewhere. */
const WORKER_REFUSALS = [
  'busy',
  'toolchain-missing',
  'arguments-refused',
  /** The worker cannot recreate the tree: its compiler path or its own files differ. Preprocessed mode may work. */
  'tree-refused',
  'too-large',
  /** The worker's driver decides otherwise, or an equivalent toolchain would write other debug information. */
  'inexact',
  'malformed',
  'sandbox-failed',
  'time-limit',
  'stopping',
] as const

export type WorkerRefusal = (typeof WORKER_REFUSALS)[number]

const OUTPUT = checked(
  compressed(
    map({
      path: isPath,
      ...sizes(OUTPUT_MAX_BYTES),
      /** The inlined content, if all outputs together fit in OUTPUTS_IN_HEADER_MAX_BYTES. `sentBytes` is then 0. */
      content: optional(bytesUpTo(OUTPUTS_IN_HEADER_MAX_BYTES)),
    }),
  ),
  'content',
  ({ content, bytes, sentBytes }) => content === undefined || (content.length === bytes && sentBytes === 0),
)

const DONE = map({
  exitCode: added(countUpTo(255)),
  signal: added(isSignal),
  stdout: bytesUpTo(PRINTED_MAX_BYTES),
  stderr: bytesUpTo(PRINTED_MAX_BYTES),
  outputs: checked(
    array(OUTPUT, OUTPUTS_MAX),
    'outputs',
    (outputs) => outputs.reduce((total, { bytes }) => total + bytes, 0) <= OUTPUT_MAX_BYTES,
  ),
  usage: map({ wallMs: amount, userMs: amount, systemMs: amount, maxRssBytes: amount }),
  /** How long the job waited for a slot. */
  queuedMs: amount,
  /** Sandbox overhead, excluding the compiler's own time. */
  sandboxMs: amount,
  /** Whether the result was a cache hit. */
  cached: flag,
  /** Who compiled a cached result, if the worker knows. */
  producer: optional(PRODUCER),
  /** Whether the result is now in this worker's cache. */
  kept: flag,
})

/** The first frame of a reply. */
const COMPILE_REPLY = union('status', {
  /** The outputs that are not inlined follow in order, zstd-compressed. */
  done: checked(DONE, 'exitCode', ({ exitCode, signal }) => (exitCode === undefined) !== (signal === undefined)),
  refused: map({ code: word(...WORKER_REFUSALS) }),
  /** Requests files by their numbers in the session's dictionary. The client sends them, and another reply follows. */
  lacking: map({ files: checked(ENTRY_NUMBERS, 'files', ({ length }) => length > 0) }),
  /** Precedes the request's `earlyOutput`, zstd-compressed. Another reply follows. */
  early: contentsHeader(OUTPUT_MAX_BYTES),
})
export type CompileReply = Decoded<typeof COMPILE_REPLY>
export type CompileEnd = Extract<CompileReply, { status: 'done' | 'refused' }>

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

import type { DiagnosticsFormat } from '../action/diagnostic-format.ts'
import type { TreeFile, TreeLink } from '../action/input-tree.ts'
import type { RunUsage } from '../action/runner.ts'
import type { Sha256Hex } from '../base/digest.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'
import type { Producer } from './producer.ts'

/** Spec: docs/protocols/compile.md. One request at a time per session; sessions are reused. */
export const COMPILE_PROTOCOL = '/hybridgrid/compile/1.0.0'

/** First frame of a request. */
export interface CompileRequest {
  /** The tool whose rules apply. Left out for the default, and by versions before 0.5. */
  readonly tool?: string | undefined
  readonly toolchain: ToolchainId
  /** The arguments for the worker's compiler. The worker checks them against its own allowlist. */
  readonly args: readonly string[]
  /** The client's working directory, absolute; the worker compiles at the same path where it can. */
  readonly cwd: string
  /** `NAME=value` pairs, limited to the names that the worker allows. */
  readonly env: readonly string[]
  readonly input: TextInput | TreeInput
  /** The files to return, as `args` name them. */
  readonly outputs: readonly string[]
  /** One of `outputs` that the tool renames into place before it ends. It is also sent as soon as it exists. */
  readonly earlyOutput?: string | undefined
  /** How a worker that is a replica for the action key should use its cache. Applies only to input trees. */
  readonly cache?: CacheMode | undefined
  /** The diagnostics format, unless it is plain. The first release ignores it. */
  readonly format?: DiagnosticsFormat | undefined
  /**
   * No build is waiting for it yet: it can be preempted, and is refused if no slot is free. Older workers ignore it.
   */
  readonly ahead?: boolean | undefined
  /** With `ahead`: it may wait a moment for an idle slot. Workers before 0.4.0 ignore it. */
  readonly queues?: boolean | undefined
  /** The client's project root (`cwd` or an ancestor), if the action key is independent of it. */
  readonly root?: string | undefined
  /**
   * In preprocessed mode, an SDK named in `args` that must be identical on the worker. Older workers refuse such
   * arguments.
   */
  readonly sdk?: Sdk | undefined
  /** Set if the input is one of gcc's LTO partitions: the digest of the client's lto1. Older workers refuse the arguments. */
  readonly lto1?: Sha256Hex | undefined
  /** What the client's driver decides for these options, which the worker's must too. Workers before 0.6 ignore it. */
  readonly decision?: Sha256Hex | undefined
  /** The path from `cwd` to start a tree's compiler by. It is sent in place of `compiler`, so workers before 0.6 refuse. */
  readonly calledAs?: string | undefined
}

/**
 * `keep` stores the result. `find` first looks it up and waits for any compile in progress, like the cache protocol.
 */
export const CACHE_MODES = ['keep', 'find'] as const
export type CacheMode = (typeof CACHE_MODES)[number]

/**
 * Preprocessed source, to be placed at `path` (relative to `cwd`). Its bytes follow, zstd-compressed, in frames of at
 * most TRANSFER_CHUNK_BYTES.
 */
export interface TextInput {
  readonly kind: 'text'
  readonly path: string
  readonly bytes: number
  readonly sentBytes: number
}

/** One entry of an input tree. It is sent in full once per session, and by number after that. */
export type TreeEntry =
  | { readonly kind: 'file'; readonly file: TreeFile }
  | { readonly kind: 'link'; readonly link: TreeLink }
  | { readonly kind: 'folder'; readonly path: string }
  | { readonly kind: 'absent'; readonly path: string }

/**
 * An input tree of unprocessed source and headers, as references into the session's dictionary (tree-dictionary.ts).
 */
export interface TreeInput {
  readonly kind: 'tree'
  /** The compiler's absolute path on the client. The worker must have the same compiler at that path. */
  readonly compiler: string
  /** The driver that `compiler` is a name of, if that is another path. It selects a shipped toolchain. */
  readonly driver?: string | undefined
  /** Whether to clear the session's dictionary first. */
  readonly restart: boolean
  /** New dictionary entries, numbered consecutively after the existing ones. */
  readonly defined: readonly TreeEntry[]
  /** The numbers of all entries in this tree, including the new ones. */
  readonly used: readonly number[]
  /** The content of the source (the first file) if it is small and new to the session: the worker probably lacks it. */
  readonly source?: Uint8Array | undefined
}

/** Why a worker did not run a compile. The client then tries elsewhere. */
export const WORKER_REFUSALS = [
  'busy',
  'toolchain-missing',
  'arguments-refused',
  /** The worker cannot recreate the tree: its compiler path or its own files differ. Preprocessed mode may work. */
  'tree-refused',
  'too-large',
  /**
   * The worker's driver decides otherwise, or an equivalent toolchain would write other debug information. Sent as
   * `too-large`, which older clients do not hold against the worker.
   */
  'inexact',
  'malformed',
  'sandbox-failed',
  'time-limit',
  'stopping',
] as const

export type WorkerRefusal = (typeof WORKER_REFUSALS)[number]

/** The first frame of a reply. After `done`, outputs that are not inlined follow in order, zstd-compressed. */
export type CompileReply = CompileEnd | CompileLack | CompileEarly

/** Precedes the request's `earlyOutput`, zstd-compressed. Another reply follows. */
export interface CompileEarly extends ContentsHeader {
  readonly status: 'early'
}

/** Requests files that the worker lacks. The client sends their contents, and another reply follows. */
export interface CompileLack {
  readonly status: 'lacking'
  /** The files' numbers in the session's dictionary. */
  readonly files: readonly number[]
}

/** One file that the compiler wrote. */
export interface ReplyOutput {
  readonly path: string
  readonly bytes: number
  /** The compressed bytes that follow, or 0 if `content` is set. */
  readonly sentBytes: number
  /** The inlined content, if all outputs together fit in OUTPUTS_IN_HEADER_MAX_BYTES. */
  readonly content?: Uint8Array | undefined
}

/** Precedes the contents that a worker requested, which are concatenated in that order into one zstd frame. */
export interface ContentsHeader {
  readonly bytes: number
  readonly sentBytes: number
}

export type CompileEnd =
  | {
      readonly status: 'done'
      readonly exitCode: number | undefined
      readonly signal: number | undefined
      readonly stdout: Uint8Array
      readonly stderr: Uint8Array
      readonly outputs: readonly ReplyOutput[]
      readonly usage: RunUsage
      /** How long the job waited for a slot. */
      readonly queuedMs: number
      /** Sandbox overhead, excluding the compiler's own time. Earlier versions do not send it. */
      readonly sandboxMs?: number | undefined
      /** Whether the result was a cache hit. */
      readonly cached: boolean
      /** Who compiled a cached result, if the worker knows. */
      readonly producer?: Producer | undefined
      /** Whether the result is now in this worker's cache. */
      readonly kept: boolean
    }
  | { readonly status: 'refused'; readonly code: WorkerRefusal }

/**
 * The Apple SDK named by `-isysroot`. Even for preprocessed source, clang reads its version, records it in the object
 * and derives the default deployment target from it. See clang's DarwinSDKInfo.
 */
export interface Sdk {
  readonly folder: string
  /** Digest of its `SDKSettings.json`. */
  readonly settings: Sha256Hex
}

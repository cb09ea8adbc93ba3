import type { Content } from '../base/data/content.ts'
import { STDOUT_NAME } from '../base/paths/file-name.ts'
import type { Producer } from '../protocols/producer.ts'
import type { BlobDigest } from './digest.ts'
import type { CheckableFile } from './store/blob-store.ts'

/** The result of a successful compile. */
export interface CompileResult {
  /** Output contents, by their names on the command line. */
  readonly outputs: ReadonlyMap<string, Content>
  /** The outputs that may be executed. Undefined if their modes were not recorded. */
  readonly executables?: readonly string[] | undefined
  /** Local cache files that hold the large outputs. */
  readonly stored?: StoredOutputs
  /** The output digests computed so far. */
  readonly digests?: ReadonlyMap<string, BlobDigest>
  readonly stdout: Uint8Array
  readonly stderr: Uint8Array
  /** Diagnostics by format name (action/diagnostic-format.ts). Replaces `stderr`; see stored-diagnostics.ts. */
  readonly diagnostics?: ReadonlyMap<string, Uint8Array>
  /** Moves the messages of another stored result of its key to this one's paths, so that their formats can be merged. */
  readonly moveMessages?: (other: CompileResult) => CompileResult | undefined
  /** The compile's CPU time, if known. */
  readonly costMs?: number
  /** Whether it must stay on this machine. It is stored unsigned, and no version sends an unsigned result to a peer. */
  readonly isPrivate?: boolean
  /** The machine that ran the compiler. Undefined for a compile on this node, and for a cached result that names none. */
  readonly producer?: Producer | undefined
  /** Whether a worker answered from its cache, so that the result may be old. */
  readonly wasCached?: boolean
  /** Whether it is to replace all earlier results of its key. */
  readonly replaces?: boolean
}

/** Outputs in cache files, which are protected from eviction until `release` is called after delivery. */
export interface StoredOutputs {
  /** The files, by output name. */
  readonly files: ReadonlyMap<string, CheckableFile>
  /** Reports that copying failed, so that the files are verified and dropped if corrupt. */
  doubt(): void
  /** Allows the files to be evicted again. Idempotent. */
  release(): void
}

/** Where stdout is among a command's `outputs`, as with `-MM`, it is stored like a file. */
export function withStdoutAsOutput(outputs: readonly string[], result: CompileResult): CompileResult {
  if (!outputs.includes(STDOUT_NAME)) return result
  const files = [...result.outputs].filter(([name]) => name !== STDOUT_NAME && outputs.includes(name))
  return { ...result, outputs: new Map([[STDOUT_NAME, result.stdout], ...files]), stdout: new Uint8Array() }
}

/** The size of all its output files. */
export function outputBytes({ outputs }: Pick<CompileResult, 'outputs'>): number {
  return [...outputs.values()].reduce((sum, { length }) => sum + length, 0)
}

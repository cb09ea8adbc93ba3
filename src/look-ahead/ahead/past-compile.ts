import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import type { ToolchainId } from '../../toolchain/toolchain.ts'

/** A launcher's hello without its view of the file system, which is not valid later. */
export type RecalledHello = Omit<LauncherHello, 'fileView'>

/** How to repeat one compile of a build. */
export interface PastCompile {
  readonly id: number
  /** The absolute path of its output. */
  readonly step: string
  /** Absolute path of the source. */
  readonly source: string
  readonly toolchain: ToolchainId
  readonly hello: RecalledHello
  /** Whether it read the file at this absolute path. */
  reads(path: string): boolean
}

/** A compile whose result is out of date because a file was saved. */
export interface Affected {
  readonly id: number
  readonly source: string
  readonly toolchain: ToolchainId
  /** Its estimated CPU time. */
  readonly costMs: number
  /** The saved files that it reads. */
  readonly saved: readonly string[]
}

/** The files that past compiles have read, as ids. Each compile's source comes first. */
export interface PastReads {
  readonly paths: ReadonlyMap<number, string>
  readonly compiles: readonly { readonly source: string; readonly costMs: number; readonly files: Uint32Array }[]
}

import type { Clock } from '../base/clock.ts'
import type { StatTrust } from '../base/files/stat-trust.ts'
import type { Logger } from '../base/log.ts'
import type { PathTable } from '../inputs/path-table.ts'
import type { KindOf } from './toolchain-kind.ts'
import type { ToolchainProcesses } from './toolchain-process.ts'

export interface ToolchainRegistryComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly kindOf: KindOf
  readonly statTrust?: StatTrust
  readonly table?: PathTable
  readonly processes?: ToolchainProcesses
  /** Whether scans identify the compilers that no call has used. By default they do. */
  readonly wantsUnused?: () => boolean
  /** Resolves when the machine has time for background work. */
  readonly untilIdle?: (stopping: AbortSignal | undefined) => Promise<void>
}

export interface ToolchainRegistryInit {
  /** The file that stores identities across restarts. */
  readonly cacheFile: string
  /** The directories to search for compilers; PATH by default. */
  readonly pathFolders?: readonly string[]
  /** Returns further directories to search. Called on every scan. */
  readonly moreFolders?: () => readonly string[]
  /** The package stores; those of Nix and Guix by default. */
  readonly stores?: readonly string[]
}

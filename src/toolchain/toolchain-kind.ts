import type { PathTable } from '../inputs/path-table.ts'
import type { ConfigFolder } from './config-folders.ts'
import type { AnyToolchain, Toolchain } from './toolchain.ts'
import type { FileStamp } from './toolchain-files.ts'
import type { ProbeComponents, ToolchainProbe } from './toolchain-probe.ts'

/** How the toolchains of one tool are found, identified and tested. */
export interface ToolchainKind {
  /** Undefined for another program of that name, which must not be run to find that out. Rejects if it is unclear. */
  identify(components: ToolchainComponents, driver: string): Promise<IdentifiedToolchain<AnyToolchain> | undefined>
  /** Whether a driver behaves differently when it is invoked through `link`. */
  dependsOnName?(components: ToolchainComponents, toolchain: AnyToolchain, link: string): Promise<boolean>
  /** The directories to search besides PATH. */
  moreFolders?(): readonly string[]
  /** Lists the drivers of a tool that is too costly to identify before a build or a peer uses it. */
  findOnDemand?(pathFolders: readonly string[]): readonly string[]
  /** How long calls wait for an identification, if not TOOLCHAIN_PATIENCE_MS. */
  readonly patienceMs?: number
  /** Shows that an installed toolchain works the same in the sandbox. */
  readonly probe: ToolchainProbe
  /** Show that a shipped copy works like the original. Their messages are compared too. */
  readonly shippingProbes: readonly ToolchainProbe[]
  /** Set if its licence restricts copying: the setting without which a node sends none of its files. */
  readonly shippingOptIn?: 'shipCuda'
  /** Whether a worker's own copy serves all clients, in whatever directory they have theirs. */
  readonly isRelocatable?: boolean
  /** The files to ship besides those of its identity and their shared libraries. */
  shippedWith?(toolchain: AnyToolchain, parts: readonly string[]): readonly string[]
  /** The names of the programs or other files that a worker fetches only when a client needs them. */
  optionalPrograms?(toolchain: AnyToolchain): readonly string[]
}

/** The kind of the toolchain with this driver. */
export type KindOf = (driver: string) => ToolchainKind

export interface ToolchainComponents extends ProbeComponents {
  readonly table: PathTable
}

/** The file system state that an identity depends on. While it is unchanged, so is the toolchain. */
export interface ToolchainDependencies {
  /** The files that make up the toolchain. */
  readonly files: readonly FileStamp[]
  /** Missing paths that would become part of the toolchain if they were created. */
  readonly absent: readonly string[]
  /** The programs that the driver looks up in PATH; `file` is undefined for one that was not found. */
  readonly fromPath: readonly ProgramFromPath[]
  /** Where the compiler looks for configuration files or libraries. Undefined in entries saved before 0.3. */
  readonly configFolders?: readonly ConfigFolder[] | undefined
}

export interface ProgramFromPath {
  readonly name: string
  readonly file?: FileStamp | undefined
}

export interface IdentifiedToolchain<T extends AnyToolchain = Toolchain> extends ToolchainDependencies {
  readonly toolchain: T
  /** The text whose digest is the toolchain's ID. */
  readonly identity: string
}

import type { Sha256Hex } from '../base/data/digest.ts'

/** A compiler identified by its behaviour and content, not its name. */
export type ToolchainId = Sha256Hex & { readonly __toolchain: true }

/** The families that stored toolchains and inventories name. clang is first, as some builds of it also print a gcc version. */
export const FAMILY_NAMES = ['clang', 'gcc'] as const
export type CompilerFamily = (typeof FAMILY_NAMES)[number]

/** Whose version numbers a clang reports: those of LLVM, of Xcode, or of a Swift toolchain. */
export type VersionScheme = 'llvm' | 'apple' | 'swift'

/** An installation of any tool. The name of its driver tells which. */
export interface AnyToolchain {
  readonly id: ToolchainId
  readonly family?: CompilerFamily | undefined
  /** Display name and version, such as `gcc 12.2.0`. */
  readonly version: string
  /** For clang, whose numbers `version` has. */
  readonly versionScheme?: VersionScheme | undefined
  /** The target triple, such as `x86_64-linux-gnu`. */
  readonly target: string
  /** Absolute path of the driver on this machine, with symlinks resolved. */
  readonly driver: string
  /** The directory of its assembler, if only the PATH of a call names that (store-assemblers.ts). */
  readonly assemblerFolder?: string | undefined
  /** Whether the driver compiles a `.c` file as C++; undefined if that could not be determined. */
  readonly cxx?: boolean | undefined
  /** Whether a call of this clang may read default configuration files. */
  readonly configurable?: boolean | undefined
  /** Set when this is the equivalent of another platform's toolchain: arguments to put before all others. */
  readonly equivalenceArgs?: readonly string[] | undefined
}

/** A toolchain that parses C and C++. */
export interface Toolchain extends AnyToolchain {
  readonly family: CompilerFamily
}

export function hasFamily(toolchain: AnyToolchain | undefined): toolchain is Toolchain {
  return toolchain?.family !== undefined
}

/** The major version: `12` for `gcc 12.2.0`, or 0 if the version contains no number. */
export function majorVersion({ version }: Pick<Toolchain, 'version'>): number {
  return Number(/\d+/.exec(version)?.[0] ?? 0)
}

import type { FileEntry } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import type { Language } from '../calls/invocation.ts'
import type { IncludePurpose, OpaqueReason } from './directive-scan.ts'
import type { PrecompiledSources } from './precompiled-sources.ts'
import type { ReportedInclude } from './reported-includes.ts'
import type { SearchPath } from './search-path.ts'

/** The translation unit whose include closure is wanted. */
export interface ClosureRequest {
  /** gcc picks up precompiled headers automatically; clang does so only for forced includes. */
  readonly family: CompilerFamily
  /** As on the command line: absolute or relative to `cwd`. */
  readonly source: string
  readonly cwd: string
  readonly searchPath: SearchPath
  /** Whether the compile creates a precompiled header. If so, it uses no other unless the command line names one. */
  readonly precompiles: boolean
  /** Without it, only a precompiled header next to its source can be used. */
  readonly precompiledUse?: PrecompiledUse
  /** Whether the source is assembly. */
  readonly assembled: boolean
  /** The values of `-include` and `-imacros`, in order. */
  readonly forcedIncludes: readonly string[]
  /** Headers that the compiler opens by itself, without including them. */
  readonly probed?: readonly string[]
  /** Values of `-D`. */
  readonly defines: readonly string[]
  /** Whether the command line defines `NDEBUG`. */
  readonly skipsAssertions?: boolean
  /** Whether even `__func__` may hold a path. */
  readonly hasPathsInFunctionNames?: boolean
  /** Whether `"x"` is also looked for beside the files that lead to the including one, as clang does for MSVC targets. */
  readonly searchesIncluders?: boolean
  /** The directives that the compiler reported. If given, the macros of computed includes need not be resolved. */
  readonly reportedIncludes: readonly ReportedInclude[] | undefined
  /** An increasing number. Cached file state is checked against the disk once per pass. */
  readonly pass: number
}

/** What decides which precompiled headers a compile takes, apart from their paths. */
export interface PrecompiledUse {
  readonly sources: Pick<PrecompiledSources, 'get' | 'filesIn' | 'isProgram'>
  readonly language: Language
  /** Whether the call only preprocesses, and so reads the header itself. */
  readonly onlyPreprocesses: boolean
  /** Whether it warns about each precompiled header that it tries in vain. */
  readonly warns: boolean
}

/** Why a closure may be incomplete, in which case the action cannot be sent as an input tree. */
export type UnresolvedReason =
  | OpaqueReason
  /** A path exists but is unreadable or not a regular file. */
  | 'unreadable'
  /** A directory of precompiled headers, where the result may depend on the order in which they are tried. */
  | 'precompiled-folder'
  /** A precompiled header without its source: its inputs, which diagnostics may quote, are unknown. */
  | 'precompiled-alone'
  | 'too-many-files'
  | 'too-large'
  | 'unicode-space'
  /** The compiler does not report its search path, or an option changes it in an unsupported way. */
  | 'search-path'
  /** One file has several paths, and it may matter which of them clang takes for the real one. */
  | 'several-names'
  /** The compile uses modules, and the interfaces that it reads or writes cannot be listed. */
  | 'modules'

/** A traversal, as the search for one kind of lookup uses it. */
export interface SearchingWalk {
  readonly files: PathTable
  readonly request: ClosureRequest
  addFound(entry: FileEntry): void
  addMissing(entry: FileEntry): void
  takePath(path: string, purpose: IncludePurpose): void
  giveUp(reason: UnresolvedReason, cause: string): void
}

/** A superset of the files that compiling one translation unit reads. */
export interface IncludeClosure {
  /** The source comes first. Paths are as the compiler opens them, so callers must preserve symlinks and `..`. */
  readonly files: readonly FileEntry[]
  /** Failed lookups: paths that are absent or of the wrong kind. An absent directory stands for all paths in it. */
  readonly missing: readonly FileEntry[]
  /** Which of the headers that sources name by absolute paths exist. Such a name does not move with its directory. */
  readonly absoluteLookups: readonly string[]
  /** The computed includes among the request's `reportedIncludes`. They alone give the same closure. */
  readonly reported: readonly ReportedInclude[]
  /** Whether it took a kind of lookup that 0.6.0 and earlier left out. Their results for the same files may be stale. */
  readonly isRevised: boolean
  /** Whether a file has `#embed "x"`, for which clang looks beside that file's real path. */
  readonly embeds: boolean
  /** Whether the assembler may look for a file. */
  readonly assemblesFiles: boolean
  readonly unresolved: UnresolvedReason | undefined
  /** The file or option that left the closure unresolved. */
  readonly cause: string | undefined
  /** Precompiled headers that the compiler may use; they are also in `files`. */
  readonly precompiled: readonly FileEntry[]
  /** The first header that is unreadable or not a regular file. */
  readonly blocked?: FileEntry | undefined
  /** A precompiled header that left the closure unresolved because its source is not known. */
  readonly orphan?: FileEntry | undefined
  /** The scan of a large file, which left the closure unresolved. Ask again when it has ended. */
  readonly pending?: Promise<unknown> | undefined
  /** Whether the closure depends on the listing of a directory, which `files` and `missing` do not cover. */
  readonly listsFolder?: boolean
  readonly usesDate: boolean
  readonly usesTime: boolean
  readonly usesTimestamp: boolean
  /**
   * Whether the source has a C++20 `import` or `module`. Headers, such as Boost's, have them under conditions, and without
   * an option for modules no compiler looks for an interface.
   */
  readonly usesModules: boolean
  /** Whether `__FILE__` or similar occurs outside the standard library (see `isStandardHeader`). */
  readonly namesFiles: boolean
  readonly namesFunctions: boolean
  readonly computesLinePath: boolean
  /** Whether a file includes another by its absolute path. */
  readonly includesByPath: boolean
  /** The absolute paths in `#line` directives. */
  readonly linePaths: readonly string[]
  /** The longest relative name by which this or a similar compile has found a file. */
  readonly foundAs: Pick<WeakMap<FileEntry, string>, 'get'>
  /** Whether a file outside `/usr` has `#pragma GCC system_header`. */
  readonly marksSystem: boolean
}

export type FoundAndMissing = Pick<IncludeClosure, 'files' | 'missing'>

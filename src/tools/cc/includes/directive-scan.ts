/**
 * Increment this whenever a scan of the same bytes may give a different result or has different fields, that is, with
 * every change to the rules in `scan-*.ts`, `directive-lines.ts`, `header-name.ts` or `text-scanner.ts`. Scans are
 * saved across restarts (`saved-memory.ts`), and those of another version are discarded.
 */
export const SCAN_RULES_VERSION = 14

/** Where the search for a name begins. */
export type SearchStart =
  /** `"x"`: the directory of the including file, then the whole search path. */
  | 'quote'
  /** `<x>`: the search path after the quote directories. */
  | 'angle'
  /** `#include_next`: after the directory in which the including file was found. */
  | 'next'
  /** `#embed "x"`: the directory of the including file, then the `--embed-dir` directories. */
  | 'embed-quote'
  /** `#embed <x>`: the `--embed-dir` directories. */
  | 'embed-angle'
  /** `.include`, `.incbin`: the assembler searches the working directory, then the `-I` directories. */
  | 'assembler'
  /** `#line 1 "x"`: relative to the working directory. gcc quotes lines of that file in diagnostics. */
  | 'marker'

/** How the compiler uses a file once it is found. */
export type IncludePurpose =
  /** The file is read as source, so it may include other files. */
  | 'text'
  /** The file's bytes are used verbatim, or only its existence matters. */
  | 'presence'

/** A file that a source may refer to. */
export interface IncludeRequest {
  readonly start: SearchStart
  readonly purpose: IncludePurpose
  /** As written between the quotes. */
  readonly name: string
}

/** `#include NAME`, where the file depends on the macros of the whole translation unit. */
export interface ComputedRequest {
  readonly purpose: IncludePurpose
  readonly directive: 'include' | 'next' | 'embed'
  readonly macro: string
  readonly form: ComputedForm
}

/** How the macro of a computed include is written. */
export type ComputedForm =
  /** The macro name alone. */
  | 'name'
  /** `NAME(x)` or `NAME x`, which cannot be resolved if NAME is defined as a macro. */
  | 'more'
  /** `#define NAME(x) __has_include(x)`: each call of NAME tests for a header. */
  | 'probe'

/** Why the files that a source refers to cannot be determined without preprocessing it. */
export type OpaqueReason =
  /** `#include` with a name made by stringizing, pasting or the compiler (`__FILE__`), or with a macro in angle brackets. */
  | 'computed-include'
  /** `.incbin` or `.include` with a name that is not a plain literal. */
  | 'assembler-include'
  /**
   * `__has_include` with an argument that macros build, or through an alias such as `#define HAS __has_include`.
   * `#define HAS(x) __has_include(x)` works with literal names.
   */
  | 'computed-probe'
  /** `#pragma GCC dependency`: compares modification times. */
  | 'dependency-pragma'
  /** A pragma that substitutes one file for another: `include_alias`, `pch_preprocess`. `_Pragma` counts, too. */
  | 'file-pragma'
  /** A name that is not valid UTF-8 or contains a NUL. */
  | 'unspeakable-name'
  /** The file exceeds the scanner's limits on nesting or length. */
  | 'excessive'

/** A macro that expands to the date, the time or a file's modification time. */
export interface ClockMacro {
  readonly macro: string
  readonly tells: 'usesDate' | 'usesTime' | 'usesTimestamp'
}

/** All references from one file to other files. This is a superset, since no `#if` is evaluated. */
export interface DirectiveScan {
  readonly requests: readonly IncludeRequest[]
  readonly computed: readonly ComputedRequest[]
  readonly opaque: OpaqueReason | undefined
  readonly usesDate: boolean
  readonly usesTime: boolean
  readonly usesTimestamp: boolean
  /** Macros defined in terms of `__DATE__`, `__TIME__` or `__TIMESTAMP__`; they count only if they are used. */
  readonly clockMacros: readonly ClockMacro[]
  /** C++20 `import`, `module` or `export module`. */
  readonly usesModules: boolean
  /** Uses `__FILE__` or similar, which exposes the paths by which the compiler opened files. */
  readonly namesFiles: boolean
  /** Whether one of those ways is a function's full name, which may hold the path of a lambda or an unnamed type. */
  readonly namesFunctions: boolean
  /** Whether a `#line` may take its path from a macro. */
  readonly computesLinePath: boolean
  /** `#pragma GCC system_header`. */
  readonly marksSystem: boolean
}

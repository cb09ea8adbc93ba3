/**
 * Increment this whenever a scan of the same bytes may give a different result or has different fields, that is, with
 * every change to the rules in `scan-*.ts`, `header-name.ts` or `text-scanner.ts`. Scans are
 * saved across restarts (`saved-memory.ts`), and those of another version are discarded.
 */
export const SCAN_RULES_VERSION = 17

/** Where the search for a name begins. */
export type SearchStart =
  /** `"x"`: the directory of the including file, then the whole search path. */
  | 'quote'
  /** `<x>`: the search path after the quote directories. */
  | 'angle'
  /** `#include_next`: after the directory in which the including file was found. */
  | 'next'
  /** `#embed "x"`: the directory of the including file, the working directory, then the `--embed-dir` directories. */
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
  /** `other` is `#include_next`, `__has_include_next` or `__has_embed`. Their macros are not followed. */
  readonly directive: 'include' | 'other'
  readonly macro: string
  readonly form: ComputedForm
}

/** How the macro of a computed include is written. */
export type ComputedForm =
  /** The macro name alone. */
  | 'name'
  /** `NAME(x)` or `NAME x`, which cannot be resolved if NAME is defined as a macro. */
  | 'more'
  /** `#define NAME(x) __has_include(x)` or `#define NAME __has_include`: each call of NAME tests for a header. */
  | 'probe'
  /** `#define HAS_X __has_include(<x.h>)`: any word of that name may be a macro. The name stands in place of the macro. */
  | 'words'

/** Why the files that a source refers to cannot be determined without preprocessing it. */
export type OpaqueReason =
  /** `#include` with a name made by stringizing, pasting or the compiler (`__FILE__`), or with a macro in angle brackets. */
  | 'computed-include'
  /** `.incbin` or `.include` with a name that is not a plain literal. */
  | 'assembler-include'
  /** `__has_include` or `#embed` where a macro decides the name, or the directory in which the search begins. */
  | 'computed-probe'
  /** `#pragma GCC dependency`: compares modification times. */
  | 'dependency-pragma'
  /** A pragma that substitutes one file for another: `include_alias`, `pch_preprocess`. `_Pragma` counts, too. */
  | 'file-pragma'
  /** A name that is not valid UTF-8 or contains a NUL, or a backslash that clang may take for a slash. */
  | 'unspeakable-name'
  /** The file exceeds the scanner's limits on nesting or length. */
  | 'excessive'

/** A macro whose definition matters only if the macro is used. */
export interface WatchedMacro {
  readonly macro: string
  /** It expands to the date, the time, a file's modification time, or an `.incbin` or `.include` of an unknown file. */
  readonly tells: 'usesDate' | 'usesTime' | 'usesTimestamp' | 'hidesInclusion'
}

/** All references from one file to other files. This is a superset, since no `#if` is evaluated. */
export interface DirectiveScan {
  readonly requests: readonly IncludeRequest[]
  readonly computed: readonly ComputedRequest[]
  readonly opaque: OpaqueReason | undefined
  readonly usesDate: boolean
  readonly usesTime: boolean
  readonly usesTimestamp: boolean
  readonly watchedMacros: readonly WatchedMacro[]
  /** C++20 `import`, `module` or `export module`. */
  readonly usesModules: boolean
  /** Uses `__FILE__` or similar, which exposes the paths by which the compiler opened files. */
  readonly namesFiles: boolean
  /** Whether one of those ways is a function's full name, which may hold the path of a lambda or an unnamed type. */
  readonly namesFunctions: boolean
  /** Uses `assert`. A macro can turn its expansion, and so a path, into a string that the compiler measures. */
  readonly asserts: boolean
  /** Uses `__func__`, which for clang may hold the path of a lambda if the function converts to its type. */
  readonly namesOwnFunction: boolean
  /** Has an identifier with which a pasted `__FILE__` or `__has_include` could begin. */
  readonly mayPasteBuiltin: boolean
  /** Has a character outside comments and literals that clang may take for a space. */
  readonly hasUnicodeSpace: boolean
  /** Whether a `#line` may take its path from a macro. */
  readonly computesLinePath: boolean
  /** `#pragma GCC system_header`. */
  readonly marksSystem: boolean
}

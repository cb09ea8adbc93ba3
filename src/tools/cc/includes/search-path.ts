/** A directory in a compiler's search path. */
export interface SearchFolder {
  /** Absolute, without a trailing slash. Symlinks and `..` are not resolved. */
  readonly path: string
  /** Whether `<Name/x.h>` means `Name.framework/Headers/x.h` in it. */
  readonly framework: boolean
}

/** The ordered include search path of a compile. Search paths with equal keys are identical. */
export interface SearchPath {
  readonly key: string
  /** `"x"` searches the including file's directory and then all of these; `<x>` starts at `bracketStart`. */
  readonly folders: readonly SearchFolder[]
  readonly bracketStart: number
  /** Set by `-I-`: `"x"` does not search the including file's directory. */
  readonly skipsIncluder: boolean
  /** `--embed-dir`. */
  readonly embedFolders: readonly string[]
  /** Command-line or default directories that do not exist. Creating one would change the search. */
  readonly absent: readonly string[]
}

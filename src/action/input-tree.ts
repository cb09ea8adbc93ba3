import type { Sha256Hex } from '../base/data/digest.ts'

// Besides what the source includes, a driver reads some inputs by itself. They are accounted for as follows, and the
// answers are remembered, so a compile costs a few `stat` calls and no process.
//
// - The name that clang is called by, such as `aarch64-linux-gnu-cc`: the driver is asked once per name (`-###`).
//   Another target or language is another toolchain.
// - clang's default configuration files are all part of the toolchain's identity. The options of those that a call reads
//   join its command line, after `--no-default-config`.
// - gcc's `-specs=` files are replaced by the options that they add, or the call stays local.
// - The specs files that other options select, such as `-mmcu=`, are files of the tree. The driver names them (`-###`).
// - `SDKROOT` becomes `-isysroot` for clang with an Apple target, and is ignored for other targets.
// - Sanitizers' default ignore lists, `SDKSettings.json` and `multilib.yaml` are files of the tree.
// - The gcc installation that clang selects is a directory of the tree if it affects the code. Workers confirm the effect.
// - The driver is asked for its search path again when a directory that it probes changes.

/** An input file as it is on the client's disk. Immutable, so derived values may be cached by object identity. */
export interface TreeFile {
  /** Absolute, normalized and free of symlinks, which the tree lists in `links`. */
  readonly path: string
  readonly digest: Sha256Hex
  readonly bytes: number
  /** Modification time in Unix seconds. `#pragma once`, precompiled headers and `__TIMESTAMP__` depend on it. */
  readonly mtimeSeconds: number
  /**
   * For a precompiled header built locally, the action key of that compile. Equivalent precompiled headers can differ
   * in their bytes.
   */
  readonly madeBy?: Sha256Hex
}

/** A symlink in the path to an input. */
export interface TreeLink {
  /** Absolute and normalized, with no symlinks in its directory part. */
  readonly path: string
  /** The target as stored in the symlink. */
  readonly target: string
}

/**
 * Everything that a compile may access, at the client's own paths. Paths not listed here may or may not exist on the
 * worker, depending on other compiles of the same client.
 */
export interface InputTree {
  /** The source file comes first. */
  readonly files: readonly TreeFile[]
  readonly links: readonly TreeLink[]
  /**
   * Directories that must exist even without inputs: search path entries, output directories and the working directory.
   */
  readonly folders: readonly string[]
  /** Absolute paths that the compile may look up and must not find, but where a worker may have a file of its own. */
  readonly absent: readonly string[]
}

/** The part of a tree that the worker has to create in the sandbox. */
export type PlacedPart = Pick<InputTree, 'files' | 'links' | 'folders'>

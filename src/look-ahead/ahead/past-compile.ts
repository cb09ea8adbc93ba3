import { FORMAT_VERSIONS } from '../../base/state/format-versions.ts'
import type { TablesKind } from '../../base/state/tables-file.ts'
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
export interface Affected extends Pick<PastCompile, 'id' | 'source' | 'toolchain'> {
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

export const PAST_COMPILE_TABLES: TablesKind = {
  name: 'memory of compiles',
  format: FORMAT_VERSIONS['recipes.sqlite'],
  migrations: [
    // `callers` holds what the calls of one build share. `reads` holds file ids of four bytes each.
    `CREATE TABLE files (id INTEGER PRIMARY KEY, path TEXT NOT NULL UNIQUE) STRICT;
  CREATE TABLE callers (id INTEGER PRIMARY KEY, facts TEXT NOT NULL UNIQUE) STRICT;
  CREATE TABLE recipes (
    id INTEGER PRIMARY KEY, place TEXT NOT NULL UNIQUE, source TEXT NOT NULL, toolchain TEXT NOT NULL,
    caller INTEGER NOT NULL, cwd TEXT NOT NULL, words TEXT NOT NULL, reads BLOB NOT NULL, cost_ms REAL NOT NULL,
    built_at REAL NOT NULL, vain INTEGER NOT NULL) STRICT;
  CREATE INDEX recipes_by_time ON recipes (built_at);`,
    'ALTER TABLE recipes ADD COLUMN key TEXT;',
  ],
}

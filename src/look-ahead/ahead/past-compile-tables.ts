import { FORMAT_VERSIONS } from '../../base/state/format-versions.ts'
import type { TablesKind } from '../../base/state/tables-file.ts'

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

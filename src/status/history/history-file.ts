import { FORMAT_VERSIONS } from '../../base/state/format-versions.ts'
import type { TablesKind } from '../../base/state/tables-file.ts'

export const HISTORY_TABLES: TablesKind = {
  name: 'history of builds',
  format: FORMAT_VERSIONS['history.sqlite'],
  migrations: [
    `CREATE TABLE jobs (
    id INTEGER PRIMARY KEY, build TEXT, started_at REAL NOT NULL, ended_at REAL NOT NULL, subject TEXT NOT NULL,
    source TEXT NOT NULL, compile INTEGER NOT NULL, at TEXT NOT NULL, name TEXT, way TEXT, reason TEXT, miss TEXT,
    exit_code INTEGER, cost_ms REAL NOT NULL, phases TEXT NOT NULL) STRICT;
  CREATE INDEX jobs_by_end ON jobs (ended_at);
  CREATE INDEX jobs_by_build ON jobs (build);
  CREATE INDEX jobs_by_source ON jobs (source);
  CREATE TABLE commands (job INTEGER PRIMARY KEY, cwd TEXT NOT NULL, words TEXT NOT NULL) STRICT;
  CREATE TABLE builds (
    id TEXT PRIMARY KEY, command TEXT NOT NULL, cwd TEXT NOT NULL, started_at REAL NOT NULL, ended_at REAL,
    exit_code INTEGER) STRICT;
  CREATE INDEX builds_by_start ON builds (started_at);
  CREATE TABLE days (
    day TEXT NOT NULL, kind TEXT NOT NULL, name TEXT NOT NULL, count INTEGER NOT NULL,
    PRIMARY KEY (day, kind, name)) STRICT, WITHOUT ROWID;`,
    // Earlier versions leave the file alone after this step, so they cannot show private jobs to their peers.
    `ALTER TABLE jobs ADD COLUMN private INTEGER NOT NULL DEFAULT 0;
  ALTER TABLE jobs ADD COLUMN producer_id TEXT;
  ALTER TABLE jobs ADD COLUMN producer_name TEXT;
  ALTER TABLE jobs ADD COLUMN output TEXT;
  ALTER TABLE jobs ADD COLUMN compatible TEXT;
  ALTER TABLE jobs ADD COLUMN link INTEGER NOT NULL DEFAULT 0;
  DROP INDEX jobs_by_build;
  CREATE INDEX jobs_by_build ON jobs (build, private);`,
    `ALTER TABLE jobs ADD COLUMN on_save INTEGER NOT NULL DEFAULT 0;
  ALTER TABLE jobs ADD COLUMN asked_at REAL;
  ALTER TABLE jobs ADD COLUMN ran_at REAL;
  ALTER TABLE jobs ADD COLUMN cure TEXT;
  ALTER TABLE builds ADD COLUMN peers TEXT;`,
    `ALTER TABLE jobs ADD COLUMN no_tree TEXT;
  ALTER TABLE jobs ADD COLUMN uncached TEXT;
  ALTER TABLE builds ADD COLUMN look_ahead TEXT;`,
  ],
}

import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { HISTORY_JOBS_MAX } from '../../src/base/limits/limits.ts'
import { silentLog } from '../../src/base/log.ts'
import { openTables } from '../../src/base/state/tables-file.ts'
import type { JobRecord } from '../../src/execution/calls/job-log.ts'
import { HISTORY_TABLES } from '../../src/status/history/history-file.ts'
import { insertJob } from '../../src/status/history/insert-job.ts'
import { type CommandOptions, mustRun, runCommand } from '../../test/lab/command.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import { plain } from '../contenders/plain.ts'
import type { Table } from '../results.ts'
import { type Entrant, inRounds } from '../rounds.ts'
import type { Suite } from '../suite.ts'
import { SYSTEM_PATH } from '../workloads/command-projects.ts'

const REPOSITORY = join(import.meta.dirname, '../..')
const HEADERS = 500
const COMPILES_PER_BUILD = 50

/** What a user waits for apart from builds. */
export const dailyUseSuite: Suite = {
  name: 'daily-use',
  title: 'The shell and `hg headers`',
  question: `bash starts with and without \`eval "$(hg shell-init)"\`. The history is generated: each of its builds has ${COMPILES_PER_BUILD} compiles, after a change to one of ${HEADERS} headers.`,
  rounds: { full: 15, quick: 3 },
  contenders: [plain, hybridgrid],
  packages: {},
  async *run({ rounds }) {
    const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-daily-use-')))
    const PATH = `${REPOSITORY}/bin:${REPOSITORY}/node_modules/.bin:${SYSTEM_PATH}`
    const options = { cwd, env: { PATH, HOME: cwd, HG_HOME: join(cwd, 'state'), HG_MDNS: 'off' } }
    try {
      yield await tableOf('a shell’s start', rounds, [
        timed(plain.name, ['bash', '-c', 'type -t cd'], options, /builtin/),
        timed(hybridgrid.name, ['bash', '-c', 'eval "$(hg shell-init)"; type -t make'], options, /function/),
      ])
      writeHistory(options.env.HG_HOME, cwd)
      await mustRun(['hg', 'node', 'start', '--detach', '--port', '0', '--http-port', '0'], options)
      yield await tableOf(`\`hg headers\` with ${HISTORY_JOBS_MAX.toLocaleString('en')} compiles`, rounds, [
        timed(hybridgrid.name, ['hg', 'headers'], options, /include\/\d+\.h/),
      ])
    } finally {
      await runCommand(['hg', 'node', 'stop'], options)
      rmSync(cwd, { recursive: true, force: true })
    }
  },
}

async function tableOf(title: string, rounds: number, entrants: readonly Entrant<'ms'>[]): Promise<Table> {
  return { title, unit: 'ms', rows: (await inRounds(rounds, ['ms'], entrants)).ms, notes: [] }
}

/** A run counts only if the command prints what is `expected`. */
function timed(name: string, argv: readonly string[], options: CommandOptions, expected: RegExp): Entrant<'ms'> {
  return {
    name,
    async measure() {
      const { ms, stdout } = await runCommand(argv, options)
      return { ms: { value: ms, fault: expected.test(stdout) ? null : 'it printed something else', remote: null } }
    },
  }
}

/** As many compiles as a node keeps. */
function writeHistory(stateDirectory: string, cwd: string): void {
  mkdirSync(stateDirectory, { mode: 0o700 })
  const tables = openTables(join(stateDirectory, 'history.sqlite'), HISTORY_TABLES, silentLog)
  const insertAll = () => {
    for (let index = 0; index < HISTORY_JOBS_MAX; index++) {
      const build = Math.floor(index / COMPILES_PER_BUILD)
      const record: JobRecord = {
        build: String(build),
        startedAt: Date.now(),
        subject: `src/${index % 5_000}.c`,
        compile: true,
        place: { at: 'local', reason: 'no-peers' },
        miss: { code: 'header-changed', path: join(cwd, `include/${build % HEADERS}.h`), count: 1 },
        phases: { totalMs: 900 },
      }
      insertJob(tables, Date.now(), record, { cwd, command: ['gcc', '-c', record.subject], costMs: 900 })
    }
  }
  tables.transaction(insertAll, (error) => console.error(error))
  tables.close()
}

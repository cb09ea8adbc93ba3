import { join } from 'node:path'
import type { Running } from '../../test/lab/command.ts'
import { eventually } from '../../test/lab/eventually.ts'
import type { Contender, Deployed, Field } from './contender.ts'
import { DAEMON_MAX_MS, endAll } from './daemons.ts'
import { distccComplaints, distccHomeJobs, distccJobs } from './distcc-log.ts'
import { ownFolder, textOf } from './own-folder.ts'

/** distccd's default is two more than the machine has processors; ours have a part of one. */
export const SPARE_JOBS = 2
const PORT = '3632'
const LOG_SETTING =
  'with `localhost` it says in a verbose log what it did locally, which costs nothing that could be measured (1.32 s of CPU for 100 compiles of hello.c with and without)'

/** Preprocesses locally, compiles elsewhere. */
export const distcc: Contender = {
  name: 'distcc',
  packages: { distcc: 'distcc', distccd: 'distcc' },
  version: ['distcc', '--version'],
  settings: [
    '`distccd --daemon` on each worker (the recommended standalone server), `--jobs` as many as the client sends it and two to spare, its log in a file',
    '`DISTCC_HOSTS` names every worker with `/LIMIT` (2); without `lzo`, which the manual recommends below 100 Mbit/s only',
    'in the main suites with `-j`, its client compiles along: `localhost/1` stands first, where the manual wants it',
    LOG_SETTING,
    'wraps the compilers through `/usr/lib/distcc` in `PATH`',
  ],
  quietWhenIdle: true,
  start: (field) => startDistcc(field, { env: {} }),
}

/**
 * For builds with `-flto=auto`. With a log, or called as `cc`, distcc leaves file descriptors 3 and 4 open. gcc takes
 * them for make's jobserver, and the link fails.
 */
export const distccForLto: Contender = {
  ...distcc,
  settings: [...distcc.settings.filter((setting) => setting !== LOG_SETTING), '`CC=gcc`'],
  start: (field) => startDistcc(field, { env: { CC: 'gcc' }, withoutLog: true }),
}

interface Mode {
  readonly env: Readonly<Record<string, string>>
  /** The client's own compiles are then not counted, and its fallbacks show only as complaints. */
  readonly withoutLog?: boolean
}

/** distcc with servers of its own on all workers. */
async function startDistcc(field: Field, { env: added, withoutLog }: Mode): Promise<Deployed> {
  const { client, workers, jobs, clientJobs } = field
  const logs: string[] = []
  const daemons: Running[] = []
  for (const [index, worker] of workers.entries()) {
    const log = join(await ownFolder(worker, 'distcc'), 'distccd.log')
    const limits = ['--jobs', String((jobs[index] ?? 0) + SPARE_JOBS), '--allow', `${client.address}/32`]
    const places = ['--listen', worker.address, '--port', PORT, '--log-file', log, '--log-level', 'info']
    daemons.push(
      worker.spawn(['distccd', '--daemon', '--no-detach', ...limits, ...places], { timeoutMs: DAEMON_MAX_MS }),
    )
    logs.push(log)
  }
  const said = () => Promise.all(logs.map(textOf))
  await eventually('every distccd listens', 20_000, async () =>
    (await said()).every((log) => log.includes('started (')),
  )
  // Only then are local compiles intended, and must be told from those that are not.
  const clientLog =
    clientJobs > 0 && !withoutLog ? join(await ownFolder(client, 'distcc-client'), 'distcc.log') : undefined
  const local = clientJobs > 0 ? [`localhost/${clientJobs}`] : []
  const env = {
    ...added,
    ...(clientLog === undefined ? {} : { DISTCC_VERBOSE: '1', DISTCC_LOG: clientLog }),
    PATH: `/usr/lib/distcc:${client.env['PATH']}`,
    DISTCC_DIR: await ownFolder(client, 'distcc-client'),
    DISTCC_HOSTS: [...local, ...workers.map(({ address }, index) => `${address}:${PORT}/${jobs[index]}`)].join(' '),
  }
  return {
    inside: (command) => ({ argv: command, env }),
    cc: ['gcc'],
    counts: async () => {
      const remote = (await said()).reduce((sum, log) => sum + distccJobs(log), 0)
      const told = clientLog === undefined ? '' : await textOf(clientLog)
      const strays = distccComplaints(told).length
      return { remote, hits: 0, strays, alongside: Math.max(0, distccHomeJobs(told) - strays) }
    },
    complaints: ({ stderr }) => distccComplaints(stderr),
    stop: () => endAll(daemons),
  }
}

/** Runs single scenarios, for tuning, and prints their figures. It stores no results. */
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { describeBuild } from './measured.ts'
import { replay, replayObstacle, type Session } from './replay.ts'
import { SCENARIOS } from './scenarios.ts'

const USAGE = `node bench/replay/run.ts SCENARIO... [--only CONTENDER,...] [--builds NAME,...] [--sources N] [--no-headers]
  [--time-scale FACTOR] [--workers N] [--limit SECONDS] [--checkout DIR] [--profile DIR] [--keep DIR]
  scenarios: ${Object.keys(SCENARIOS).join(', ')}`

const TEXT = { type: 'string' } as const
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: TEXT,
    builds: TEXT,
    sources: TEXT,
    'no-headers': { type: 'boolean' },
    'time-scale': TEXT,
    workers: TEXT,
    limit: TEXT,
    checkout: TEXT,
    profile: TEXT,
    keep: TEXT,
  },
})

const scenarios = new Map(Object.entries(SCENARIOS))
const chosen = positionals.flatMap((name) =>
  Object.entries<Session>(scenarios.get(name) ?? refuse(`no scenario is called ${name}`))
    .map(([contender, session]) => ({ name, contender, session: adjusted(session) }))
    .filter(({ contender, session }) => isListed(contender, values.only) && session.builds.length > 0),
)
const obstacle = chosen.length === 0 ? 'nothing was selected' : replayObstacle()
if (obstacle) refuse(obstacle)

for (const { name, contender, session } of chosen) {
  const below = (folder: string | undefined) => folder && join(resolve(folder), `${name}-${contender}`)
  const limit = positive('limit')
  const results = await replay(session, {
    checkout: values.checkout && resolve(values.checkout),
    keep: below(values.keep),
    profile: below(values.profile),
    buildMaxMs: limit && 1000 * limit,
  })
  for (const result of results) console.log(`${name}, ${contender}, ${describeBuild(result)}`)
  if (results.some(({ failure }) => failure !== undefined)) process.exitCode = 1
}

function adjusted({ workload, workers, builds, ...session }: Session): Session {
  return {
    ...session,
    workers: workers.slice(0, positive('workers')),
    builds: builds.filter(
      ({ name, after }) => isListed(name, values.builds) && !(values['no-headers'] && after === 'clone'),
    ),
    workload: {
      ...workload,
      ...(values['no-headers'] && { project: 'generated', isCloned: false }),
      sources: positive('sources') ?? workload.sources,
      timeScale: (positive('time-scale') ?? 1) * (workload.timeScale ?? 1),
    },
  }
}

function isListed(name: string, list: string | undefined): boolean {
  return list?.split(',').includes(name) ?? true
}

function positive(option: 'sources' | 'time-scale' | 'workers' | 'limit'): number | undefined {
  if (values[option] === undefined) return undefined
  return Number(values[option]) > 0 ? Number(values[option]) : refuse(`--${option} takes a positive number`)
}

function refuse(why: string): never {
  console.error(`error: ${why}\n  hint: ${USAGE}`)
  process.exit(2)
}

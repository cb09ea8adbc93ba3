import { wholeNumber } from '../../node/settings/setting-kinds.ts'
import { BUILDS_LISTED_MAX, isNumberedBuildList, type NumberedBuild, resultOf } from '../../status/history/builds.ts'
import { type Command, JSON_FLAG } from '../command.ts'
import { EXIT, noNode } from '../exit-codes.ts'
import { numberFlag } from '../number-flag.ts'
import { type Paint, paintFor } from '../terminal/paint.ts'
import { textTable } from '../terminal/text-table.ts'
import { cut, dayAndTime, elapsed } from '../terminal/wording.ts'

const BUILDS_SHOWN = 20
const COMMAND_COLUMNS = 40

export const builds: Command = {
  words: ['builds'],
  verbatim: true,
  summary: 'list recent builds with their numbers, times and cache hits',
  notes: '`hg why NUMBER` explains one of them.',
  flags: [
    { name: 'last', shape: 'value', usage: '--last N', help: `the last N (default: ${BUILDS_SHOWN})` },
    JSON_FLAG,
  ],
  run: async ({ flags }, { ask, clock, env, terminal }) => {
    const last = numberFlag('last', flags.last, wholeNumber(1, BUILDS_LISTED_MAX)) ?? BUILDS_SHOWN
    const listed = await ask('builds', isNumberedBuildList, { last })
    if (listed === undefined) throw noNode()
    const table = () => buildsTable(listed, clock.wallTime(), paintFor(terminal.columns, env))
    terminal.out(flags.json === true ? `${JSON.stringify({ builds: listed })}\n` : table())
    return EXIT.ok
  },
}

function buildsTable(listed: readonly NumberedBuild[], now: number, paint: Paint): string {
  const rows = listed.map((build) => {
    const { number, startedAt, endedAt, compiles, cached, remote, command, cwd } = build
    const result = resultOf(build)
    return [
      String(number),
      dayAndTime(startedAt, now),
      elapsed((endedAt ?? now) - startedAt),
      result === 'running' || result === 'ok' ? result : { text: result, paint: paint.bad },
      ...[compiles, cached, remote].map(String),
      cut(command, COMMAND_COLUMNS),
      cwd,
    ]
  })
  const head = ['BUILD', 'AT', 'TIME', 'RESULT', 'COMPILES', 'CACHED', 'REMOTE', 'COMMAND', 'DIRECTORY']
  return textTable([head.map((text) => ({ text, paint: paint.muted })), ...rows])
}

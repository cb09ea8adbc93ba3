import { pause } from '../../base/async/repeat.ts'
import { ACTIVITY_SPAN_MS } from '../../base/limits/limits.ts'
import { isMeshActivity } from '../../status/activity.ts'
import { isWorkerList } from '../../status/snapshot.ts'
import type { Command } from '../command.ts'
import { answered, usageError } from '../exit-codes.ts'
import { paintFor } from '../terminal/paint.ts'
import { lastBuild, type TopView, topScreen } from '../terminal/top-screen.ts'

const EVERY_MS = 1_000
/** Switches to the alternate screen and hides the cursor. */
const ENTER = '\u001b[?1049h\u001b[?25l'
const LEAVE = '\u001b[?25h\u001b[?1049l'
const HOME = '\u001b[H'
const REST_OF_LINE = '\u001b[K'
const REST_OF_SCREEN = '\u001b[J'

export const top: Command = {
  words: ['top'],
  summary: 'watch machines, compiles and builds live',
  flags: [],
  run: async (_call, { ask, clock, env, interrupted, terminal }) => {
    if (terminal.columns === undefined) {
      throw usageError('`hg top` needs a terminal', 'use `hg peers --json` in scripts')
    }
    const look = async (before?: TopView): Promise<TopView> => {
      const now = clock.wallTime()
      const nodes = answered(await ask('peers', isWorkerList))
      const activity = answered(await ask('activity', isMeshActivity, { since: before?.now ?? now - ACTIVITY_SPAN_MS }))
      return { now, nodes, activity, last: lastBuild(activity, before?.last) }
    }
    const first = await look() // Before switching screens, so that an error stays visible.
    const leaving = new AbortController()
    const over = AbortSignal.any([interrupted, leaving.signal])
    const stopListening = terminal.onKey?.((key) => {
      if (key === 'q' || key === '\u0003' || key === '\u001b') leaving.abort()
    })
    terminal.raw?.(ENTER)
    try {
      for (let view = first; !over.aborted; view = await look(view)) {
        const { columns = 80, rows = 24 } = terminal
        const lines = topScreen(view, { columns, rows }, paintFor(columns, env)).replaceAll('\n', `${REST_OF_LINE}\n`)
        terminal.raw?.(`${HOME}${lines}${REST_OF_LINE}${REST_OF_SCREEN}`)
        await pause(clock, EVERY_MS, over)
      }
    } finally {
      stopListening?.()
      terminal.raw?.(LEAVE)
    }
  },
}

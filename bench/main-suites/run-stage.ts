import { messageOf } from '../../src/base/errors.ts'
import { type Run, unusedPercent } from '../results.ts'
import { MACHINES, type SessionPlan } from './main-suite.ts'
import type { Stage } from './plan.ts'
import type { Recorder } from './recorder.ts'
import { Session, type SessionOptions } from './session.ts'

/**
 * Sets up all sessions of a stage, then runs as many at once as there are machines, so that no setup disturbs a timed
 * build. A session that fails does not stop the others. Returns whether all runs count.
 */
export async function runStage(stage: Stage, recorder: Recorder, options: SessionOptions): Promise<boolean> {
  let succeeded = true
  const attempt = async (plan: SessionPlan, work: () => Promise<void>) => {
    try {
      await work()
    } catch (error) {
      succeeded = false
      options.say(`${labelOf(plan)} FAILED: ${messageOf(error)}`)
    }
  }
  const opened: Session[] = []
  const ready: Session[] = []
  const runAll = async (session: Session) => {
    for (const step of session.plan.entry.steps) {
      const run = await session.measure(step)
      const cpu = run.cpu?.map((seconds) => seconds.toFixed(0)).join(' + ')
      const figures = `${run.value.toFixed(1)} s, CPU ${cpu} s, ${run.remote ?? 0} remote${guessesOf(run)}, programs ${run.digest?.slice(0, 8)}`
      options.say(`${labelOf(session.plan)} ${step}: ${figures}${run.fault ? `; NOT COUNTED: ${run.fault}` : ''}`)
      succeeded &&= run.fault === null
      await recorder.record(session.plan, step, run)
    }
  }
  const machine = async () => {
    for (let session = ready.shift(); session !== undefined; session = ready.shift()) {
      const next = session
      await attempt(next.plan, () => runAll(next))
    }
  }
  try {
    for (const plan of stage) {
      options.say(`${labelOf(plan)} setting up`)
      await attempt(plan, async () => {
        const session = new Session(plan, await plan.suite.setting.open(plan.entry), options)
        opened.push(session)
        await session.setUp()
        ready.push(session)
      })
    }
    options.say('building')
    await Promise.all(Array.from({ length: MACHINES }, machine))
  } finally {
    for (const session of opened) await attempt(session.plan, () => session.close())
  }
  return succeeded
}

function guessesOf(run: Run): string {
  if (run.lookAhead === undefined) return ''
  const { started, grouped, used, usedMs, unusedMs } = run.lookAhead
  const [usedSeconds, unusedSeconds] = [usedMs, unusedMs].map((ms) => (ms / 1000).toFixed(1))
  const inGroups = grouped
    ? `, ${grouped} sources preprocessed in groups (${Math.round((100 * grouped) / started)} % of the guesses)`
    : ''
  return `${inGroups}, ${used} of ${started} guesses used (${usedSeconds} s; unused ${unusedSeconds} s, ${unusedPercent(run)?.toFixed(1)} % of the CPU)`
}

function labelOf({ suite, entry }: SessionPlan): string {
  return `[${suite.name}, ${entry.contender.name}]`
}

import { messageOf } from '../../src/base/errors.ts'
import { type Run, unusedPercent } from '../results.ts'
import type { SessionPlan } from './main-suite.ts'
import type { Recorder } from './recorder.ts'
import { Session, type SessionOptions } from './session.ts'

/** Sets a session up and measures its builds. A failure is reported, not thrown. Returns whether all runs count. */
export async function runSession(plan: SessionPlan, recorder: Recorder, options: SessionOptions): Promise<boolean> {
  const say = (what: string) => options.say(`[${plan.suite.name}, ${plan.entry.contender.name}] ${what}`)
  let succeeded = true
  const fail = (error: unknown) => {
    succeeded = false
    say(`FAILED: ${messageOf(error)}`)
  }
  let session: Session | undefined
  try {
    say('setting up')
    session = new Session(plan, await plan.suite.setting.open(plan.entry), options)
    await session.setUp()
    say('building')
    for (const step of plan.entry.steps) {
      const run = await session.measure(step)
      say(`${step}: ${describeRun(run)}`)
      succeeded &&= run.fault === null
      await recorder.record(plan, step, run)
    }
  } catch (error) {
    fail(error)
  }
  await session?.close().catch(fail)
  return succeeded
}

function describeRun(run: Run): string {
  const cpu = run.cpu?.map((seconds) => seconds.toFixed(0)).join(' + ')
  const figures = `${run.value.toFixed(1)} s, CPU ${cpu} s, ${run.remote ?? 0} remote${guessesOf(run)}, programs ${run.digest?.slice(0, 8)}`
  return run.fault ? `${figures}; NOT COUNTED: ${run.fault}` : figures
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

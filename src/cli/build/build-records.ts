import { writeFileSync } from 'node:fs'
import { fields, list, text } from '../../base/data/shape.ts'
import { messageOf } from '../../base/errors.ts'
import { isJobList, JOBS_LISTED_MAX } from '../../status/job-listing.ts'
import type { AskAgent } from '../agent-client.ts'

const isCommandList = list(
  fields({ cwd: text, source: text, words: list(text, Number.POSITIVE_INFINITY) }),
  Number.POSITIVE_INFINITY,
)

/** Writes the trace and the compilation database, if requested. A failure is reported but does not fail the build. */
export async function writeRecords(
  ask: AskAgent,
  build: string,
  { HG_TRACE: trace, HG_COMPILE_COMMANDS: compileCommands }: NodeJS.ProcessEnv,
  report: (line: string) => void,
): Promise<void> {
  const write = async (file: string | undefined, what: string, content: (file: string) => Promise<unknown>) => {
    if (file === undefined) return
    try {
      writeFileSync(file, `${JSON.stringify(await content(file), undefined, 1)}\n`)
    } catch (error) {
      report(`${what} could not be written: ${messageOf(error)}`)
    }
  }
  await write(trace, 'the trace', async () => {
    const jobs = (await ask('build-jobs', isJobList, { build, last: JOBS_LISTED_MAX })) ?? []
    const { chromeTrace } = await import('./trace.ts')
    return chromeTrace(jobs)
  })
  await write(compileCommands, 'the compile commands', async (file) => {
    const commands = (await ask('build-commands', isCommandList, { build })) ?? []
    const { updatedDatabase } = await import('../cc/compilation-database.ts')
    return updatedDatabase(file, commands)
  })
}

import { parseJson } from '../../base/data/json.ts'
import { COMMAND_LOOKUP_QUERY } from '../../base/launcher/record-constants.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { Planned, Untouched } from '../../contract/tool.ts'
import type { Call } from '../../execution/calls/call.ts'
import type { RepeatedBatch } from '../../execution/privacy/privacy.ts'
import { COMMAND_REPORT } from './command-constants.ts'
import { CommandRuns } from './command-runs.ts'
import type { CommandComponents, CommandHost } from './components.ts'
import { BuildDirectories, callOfCommand } from './destinations.ts'
import { listAt } from './entries.ts'
import { InnerCompiles } from './inner-calls.ts'
import { pathsAmong } from './inputs.ts'
import { type AboutCommand, isLookup, isOutcome, isReport, type ReportedHit } from './messages.ts'
import { NamedVariables } from './named-variables.ts'
import { readListRecord } from './records.ts'
import { SlowAnswers } from './slow-answers.ts'
import { asCommand } from './untouched-compiles.ts'

/** The node's half of `--cache-commands`. It has no compiler and no worker. Spec: docs/development/commands.md */
export function commandCache(host: CommandHost) {
  const components = { ...host, directories: new BuildDirectories(), variables: new NamedVariables() }
  const runs = new CommandRuns(components)
  const inner = new InnerCompiles(components)
  const slow = new SlowAnswers(components)
  return {
    /** Handlers for the queries of the command runner, by name. */
    answers: [
      [COMMAND_LOOKUP_QUERY, (query: unknown) => isLookup(query) && slow.answer(runs.lookUp(query))],
      ['command-inner-call', (question: unknown) => inner.describe(question)],
      ['command-ended', (outcome: unknown) => isOutcome(outcome) && slow.answer(runs.ended(outcome))],
      ['command-answer', (question: unknown) => slow.resume(question)],
    ] as const,
    /** Lets a compile that would run untouched be cached as a command. */
    revise: (call: Call, planned: Planned | Untouched) => asCommand(components.launcherPath, call, planned),
    /** Call this for every launcher, as soon as it is being served. */
    noteCall: inner.note.bind(inner),
    /** Returns whether a line among the launchers' reports was that of a command. */
    readReport(line: string, batch: RepeatedBatch): boolean {
      if (!line.startsWith(COMMAND_REPORT)) return false
      const report = parseJson(line.slice(COMMAND_REPORT.length))
      if (!isReport(report)) return true
      if (report.hit) {
        runs.observeAgain(report)
        noteHit(components, report, report.hit, batch)
        return true
      }
      const call = callOfCommand(components, report)
      components.privacy.stepBegins(call.options.build ?? '', report.writesFromMs)
      if (report.ran) runs.noteRun(report, call, report.ran)
      return true
    },
  }
}

/** Does for a hit that the command runner has served what the node does for any hit: privacy, eviction and the summary. */
function noteHit(components: CommandComponents, about: AboutCommand, hit: ReportedHit, batch: RepeatedBatch): void {
  const { privacy, records, jobs } = components
  const { lists, looked, command, cwd } = about
  const { folders, files, cpuMs } = hit
  const call = callOfCommand(components, { ...about, isPrivate: hit.isPrivate })
  const outputs = hit.outputs.map(({ name, bytes, head }) => ({ name, bytes, digest: () => head }))
  const headers = () => {
    const list = readListRecord(components, lists.at(-1))
    return list && pathsAmong(list.inputs, 'file')
  }
  const allowed = privacy.noteRepeated(call, { folders, files, headers }, outputs, batch)
  const entries = [...lists.map(listAt), ...hit.entries.map((key) => key as string as ActionKey)]
  for (const name of [...lists, looked]) records.use('records', name)
  for (const blob of hit.blobs) records.use('blobs', blob)
  for (const key of [...entries, ...hit.innerKeys]) records.useResult(key as ActionKey)
  const isPrivate = typeof allowed === 'string'
  if (!isPrivate) privacy.noteResults(entries, { call })
  if (!isPrivate) for (const key of entries) allowed.storage?.noteLocalHit(key, cpuMs)
  jobs.commands.add({ build: call.options.build, command, cwd, cpuMs, reason: undefined, isPrivate })
}

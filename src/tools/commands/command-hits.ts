import type { ActionKey } from '../../cache/digest.ts'
import type { RepeatedBatch } from '../../execution/privacy/privacy.ts'
import type { CommandComponents } from './components.ts'
import { callOfCommand } from './destinations.ts'
import { listAt } from './entries.ts'
import { pathsAmong } from './inputs.ts'
import type { AboutCommand, ReportedHit } from './messages.ts'
import { readListRecord } from './records.ts'

/** Does for a hit that the command runner has served what the node does for any hit: privacy, eviction and the summary. */
export function noteHit(
  components: CommandComponents,
  about: AboutCommand,
  hit: ReportedHit,
  batch: RepeatedBatch,
): void {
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

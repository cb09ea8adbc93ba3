import { EVERY_RESULT } from '../../cache/result-rules.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import { type NotedPlan, notedPlan } from '../local-answer.ts'
import { recordedDevices } from '../recorded-paths.ts'
import { outcomeIfUnfit, type WriteRecordComponents } from '../write-record.ts'
import type { ImportedParts } from './imported-parts.ts'
import { describeSet, type OptionSet } from './option-set.ts'

export type OpenSetComponents = WriteRecordComponents & { readonly imported: ImportedParts }

/** A plan that had to wait has filled the caches for the next one. */
const PLANS_MAX = 3

/**
 * Writes the record of a call's option set without reading its source, if the set has a pack. Resolves to whether that has
 * a part for this call too, when launchers can use it. Never rejects.
 */
export async function openSet(components: OpenSetComponents, hello: LauncherHello): Promise<boolean> {
  const { environments, sets, packs, imported, nodeState, privacy } = components
  for (let attempt = 0; attempt < PLANS_MAX; attempt += 1) {
    const plan = await planOptions(components, hello)
    if (plan === undefined) return false // The whole plan then meets any error.
    const { call, dependencies, planned: set } = plan
    if (packs.find(set.pack) === undefined || privacy.ofJob({ call }) !== undefined) return false
    const environment = await environments.of(call, dependencies)
    const unfit = outcomeIfUnfit(components, call, dependencies)
    if (unfit === 'waited' || unfit === 'changed') continue
    const devices = recordedDevices(set.shared.command.toolchain, dependencies)
    if (unfit !== undefined || environment === undefined || devices === undefined || dependencies.endsWithNode)
      return false
    const { installation, marks } = devices
    for (const mark of [...environment.variables.marks, ...marks]) nodeState.mark(mark)
    const writing = sets.write(set, { call, dependencies, states: [...dependencies.states], environment, installation })
    imported.open(set, call)
    await Promise.all([writing, packs.saved(set.pack)])
    return (packs.find(set.pack)?.versionsOf(set.part).length ?? 0) > 0
  }
  return false
}

function planOptions(components: OpenSetComponents, hello: LauncherHello): Promise<NotedPlan<OptionSet> | undefined> {
  const { nodeState, table, toolFor, version } = components
  return notedPlan(components, hello, async (call, dependencies) => {
    nodeState.note(EVERY_RESULT, dependencies)
    const set = describeSet(hello, await toolFor(call).planOptions?.(call), version)
    // Launchers hash files only on the devices of the directories that a plan has seen.
    if (set !== undefined) table.refreshFolder(table.folder(set.sourceFolder), table.passes.after(call.began.now))
    return set
  })
}

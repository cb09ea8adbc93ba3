import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { parseSwitch } from '../../base/data/switches.ts'
import { CACHE_COMMANDS_VARIABLE, PRELOAD_VARIABLE } from '../../base/launcher/launcher-constants.ts'
import type { Planned, Untouched } from '../../contract/tool.ts'
import type { Call } from '../../execution/calls/call.ts'

/** A call that its own tool would run untouched, such as a compile of HIP or a quick link, is cached like any other command. */
export function asCommand(
  launcherPath: string | undefined,
  { hello, env }: Call,
  planned: Planned | Untouched,
): Planned | Untouched {
  if (planned.kind !== 'untouched' || planned.split || planned.runLocally) return planned
  if (planned.isProbe || !(planned.isCompile || planned.isLink)) return planned
  if (hello.commandTracer !== undefined || parseSwitch(env.get(CACHE_COMMANDS_VARIABLE)) !== true) return planned
  const [runner, library] = [join(dirname(launcherPath ?? '/'), 'run-command'), env.get(PRELOAD_VARIABLE)]
  if (library === undefined || !existsSync(runner)) return planned
  const prefix = [runner, library, hello.compiler, hello.calledAs ?? hello.compiler]
  return {
    ...planned,
    ...(planned.isCompile && { uncached: { reason: 'other-command' } }),
    runLocally: (local) => local.run({ command: ([, ...args]) => [...prefix, ...args] }),
  }
}

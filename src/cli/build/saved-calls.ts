import { realpathSync } from 'node:fs'
import { sha256 } from '../../base/data/digest.ts'
import { added, cleanText, count, fields, list, type Shaped, text } from '../../base/data/shape.ts'
import { allowsRemote, isOff } from '../../base/data/switches.ts'
import { environmentOf } from '../../execution/calls/call.ts'
import { settingsOfRecords } from '../../repeats/published-state.ts'
import { LIKELY_COMPILER } from '../../status/node-fit.ts'
import { automaticNodeVariables } from '../nodes/ensure-node.ts'
import { nodeSettings } from '../nodes/node-settings.ts'
import { cmakeCaches } from '../wrappers/cmake-launcher.ts'
import { likelyCompiler } from './build-beginning.ts'
import { cachesCommands } from './cache-commands.ts'
import { parseHgbuild } from './hgbuild-options.ts'
import { assignments, stableVariables, type TypedBuild } from './known-build.ts'

/** One command line of a known build, with what a launcher needs to start it while no node runs. */
export const isSavedCall = fields({
  /** Covers the command line, the directory and the environment. */
  name: text,
  /** The index of the build's program among the arguments of `hgbuild`. */
  commandAt: count,
  /** An option that was inserted into the command. */
  jobs: added(fields({ at: count, option: cleanText })),
  /** Changes to the environment for the node that it starts. */
  nodeChanges: list(cleanText, 64),
  /** The `settingsOfRecords` of that node. Undefined if every compile must go through the node. */
  settings: added(text),
  cmakeCaches: list(cleanText, 10_000),
})
export type SavedCall = Shaped<typeof isSavedCall>

export interface SavedCallInit {
  readonly program: string
  readonly fileView: string
  readonly stateDirectory: string
}

/** Undefined if such a build needs a node from its start. Rejects if no node would start with its settings. */
export async function savedCall(
  { args, cwd, env: given, started }: TypedBuild,
  { program, fileView, stateDirectory }: SavedCallInit,
): Promise<SavedCall | undefined> {
  const parsed = parseHgbuild(args, cwd)
  if (parsed.kind !== 'run') return undefined
  const { command, variables } = parsed
  const env: Record<string, string | undefined> = {
    ...Object.fromEntries(environmentOf({ hello: { env: given } })),
    ...variables,
  }
  // A node must hear of `--no-remote` even if nothing is compiled, and must not inherit fakeroot's library.
  if (!allowsRemote(Object.entries(env)) || cachesCommands(env) || isOff(env['HG_FALLBACK']) || env['LD_PRELOAD'])
    return undefined
  if (env['CI'] && !isOff(env['CI'])) return undefined // The job's next step may need the node.
  const forNode = {
    ...variables,
    ...automaticNodeVariables(),
    [LIKELY_COMPILER]: likelyCompiler(command, env),
    HG_HOME: stateDirectory,
  }
  const settings = await nodeSettings({}, { stateDirectory, cwd, env: { ...env, ...forNode } })
  const needsNode =
    settings.cacheRemote !== undefined ||
    ['HG_CACHE_REMOTE', 'HG_CACHE', 'HG_VERIFY', 'HG_PEER'].some((name) => env[name])
  const at = started.findIndex((word, index) => word !== command[index])
  // Mirrors `name_call` in saved-build.c.
  const named = [program, realpathSync.native(cwd), fileView, `${args.length}`, ...args, ...stableVariables(given)]
  return {
    name: sha256(`${named.join('\0')}\0`),
    commandAt: args.length - command.length,
    ...(at >= 0 && { jobs: { at, option: started[at] ?? '' } }),
    nodeChanges: assignments(forNode),
    ...(!needsNode && { settings: settingsOfRecords(settings) }),
    cmakeCaches: cmakeCaches(command, cwd),
  }
}

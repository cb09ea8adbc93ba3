import { nearest } from '../../base/data/nearest.ts'
import { messageOf } from '../../base/errors.ts'
import { isPresent, misnamedFile } from '../../node/settings/misnamed-file.ts'
import type { NodeStatus } from '../../status/snapshot.ts'
import type { Context } from '../command.ts'
import { configFile, meshKeyFile } from '../nodes/settings-files.ts'

/** Why a build must stay local: the running node would send it further than the user allows. */
export async function unsafeNode(
  node: Pick<NodeStatus, 'meshOpen' | 'unsafe'>,
  init: Pick<Context, 'stateDirectory' | 'env' | 'cwd'> & { readonly unfit?: string | undefined },
): Promise<string | undefined> {
  return node.unsafe ?? (node.meshOpen ? await whyNotOpen(init) : undefined) ?? init.unfit
}

const LACKS_KEY = 'the node was started without your mesh key; restart it: `hg node stop`, then `hg node start`'

/** Why a node that started now would not be open: it would look for a mesh key, or refuse settings that may name one. */
async function whyNotOpen(context: Pick<Context, 'stateDirectory' | 'env' | 'cwd'>): Promise<string | undefined> {
  const { stateDirectory, env } = context
  if (env.HG_MESH_KEY || isPresent(meshKeyFile(stateDirectory))) return LACKS_KEY
  const mistyped = Object.keys(env).find((name) => env[name] && nearest(name.toUpperCase(), ['HG_MESH_KEY']))
  if (mistyped !== undefined) return `${mistyped} is not a known variable; did you mean HG_MESH_KEY?`
  const config = configFile(stateDirectory)
  if (!isPresent(config) && misnamedFile(config) === undefined) return undefined
  const { nodeSettings } = await import('../nodes/node-settings.ts') // Most builds need not load the parser.
  return nodeSettings({}, context).then(
    ({ meshKey }) => (meshKey === undefined ? undefined : LACKS_KEY),
    (error: unknown) => `the settings, which may name a mesh key, cannot be read: ${messageOf(error).split('\n')[0]}`,
  )
}

import { nearest } from '../../base/data/nearest.ts'
import { messageOf } from '../../base/errors.ts'
import { markersOver, systemMarkerFiles } from '../../execution/privacy/marker.ts'
import { isPresent, misnamedFile } from '../../node/settings/misnamed-file.ts'
import type { NodeStatus } from '../../status/snapshot.ts'
import type { Context } from '../command.ts'
import { isOlder } from '../nodes/older-node.ts'
import { configFile, meshKeyFile } from '../nodes/settings-files.ts'

/** Why a build must stay local, and the variables that make this node keep it so. */
export interface UnsafeNode {
  readonly why: string
  readonly variables: Readonly<Record<string, string>>
}

/** The first version that knows the local-only marker, and stores nothing on peers under `--no-remote`. */
const KEEPS_PRIVATE_SINCE = '0.3.0'

/** Finds out whether the running node would send a build further than the user allows. */
export async function unsafeNode(
  node: Pick<NodeStatus, 'meshOpen' | 'version' | 'unsafe'>,
  init: Pick<Context, 'stateDirectory' | 'env' | 'cwd'> & {
    readonly version: string
    readonly unfit?: string | undefined
  },
): Promise<UnsafeNode | undefined> {
  const isOld = isOlder(node.version, init.version) && isOlder(node.version, KEEPS_PRIVATE_SINCE)
  const variables = { HG_REMOTE: 'off', ...(isOld && { HG_CACHE: 'off' }) }
  if (node.unsafe) return { why: node.unsafe, variables }
  const why = (node.meshOpen ? await whyNotOpen(init) : undefined) ?? init.unfit
  if (why !== undefined) return { why, variables }
  if (isOld && (init.env.HG_REMOTE === 'off' || markersOver(systemMarkerFiles, init.cwd).length > 0)) {
    return { why: 'this build is private, and the node is too old to cache it privately', variables }
  }
  return undefined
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

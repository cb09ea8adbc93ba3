import { nearest } from '../../base/data/nearest.ts'
import type { NodeStatus } from '../../status/snapshot.ts'
import type { Context } from '../command.ts'

/** Why a build must stay local: the running node would send it further than the user allows. */
export function unsafeNode(
  node: Pick<NodeStatus, 'unsafe'>,
  { env, unfit }: Pick<Context, 'env'> & { readonly unfit?: string | undefined },
): string | undefined {
  const isMistyped = (name: string) => env[name] && nearest(name.toUpperCase(), ['HG_MESH_KEY'])
  const mistyped = env.HG_MESH_KEY ? undefined : Object.keys(env).find(isMistyped)
  return node.unsafe ?? unfit ?? (mistyped && `${mistyped} is not a known variable; did you mean HG_MESH_KEY?`)
}

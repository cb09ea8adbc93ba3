import { type NamedDestinations, namedDestinations, namedKey } from '../../execution/privacy/named-destinations.ts'
import { isNodeFit } from '../../status/node-fit.ts'
import { isAnything } from '../agent-client.ts'
import type { DetachComponents } from '../nodes/detach.ts'
import { type EnsuredNode, type EnsureNodeInit, ensureNode } from '../nodes/ensure-node.ts'
import { hasEnded } from '../nodes/processes.ts'

/** `unfit` says why the build must stay local: the node would send it elsewhere than it says. */
export type BuildNode = EnsuredNode & { readonly unfit?: string | undefined }

type BuildInit = EnsureNodeInit & { readonly cwd: string }

/** Ensures a node in the build's mesh, replacing an idle one that another build has started. Never rejects. */
export async function nodeForBuild(components: DetachComponents, init: BuildInit): Promise<BuildNode> {
  const { ask, clock } = components
  const named = namedDestinations(init.env, init.cwd)
  // An inner `hgbuild` may run in another directory, and the node checks its calls against the outer build.
  if (init.env.HG_BUILD !== undefined) return ensureNode(components, init)
  for (let mayReplace = true; ; mayReplace = false) {
    const node = await ensureNode(components, init)
    if (node.kind === 'none') return node
    const fit = await ask('fit', isNodeFit, named).catch(() => undefined) // The node checks each call too.
    if (fit === undefined || (fit.hasKey && fit.hasPeers)) return node
    const { pid, running, queued } = node.status
    const isIdle = fit.isReplaceable && !node.startedByUs && running + queued === 0
    if (!mayReplace || !isIdle || !(await wouldStart(init)))
      return { ...node, unfit: fit.hasKey ? undefined : whyOtherMesh(named) }
    await ask('stop', isAnything, { pid }).catch(() => undefined) // The next round finds out.
    await hasEnded(clock, pid)
  }
}

function whyOtherMesh({ meshKey }: NamedDestinations): string {
  if (meshKey === undefined)
    return 'the node has the mesh key of another build, or not the one that config.toml names; set HG_MESH_KEY, or run `hg node stop`, then `hg node start`'
  if (meshKey.digest === undefined) return `the mesh key ${meshKey.file} cannot be read`
  return `the node runs with another mesh key than ${meshKey.file}; run \`hg node stop\`, or give this build its own HG_HOME`
}

/** Whether a node would start with this build's settings. */
async function wouldStart(init: BuildInit): Promise<boolean> {
  const { nodeSettings } = await import('../nodes/node-settings.ts') // Most builds need not load the parser.
  const { readMeshKey } = await import('../../node/settings/mesh-key.ts')
  try {
    const { meshKey } = await nodeSettings({}, init)
    if (meshKey === undefined) return true
    return namedKey(meshKey, init.cwd).digest !== undefined && (await readMeshKey(meshKey)).length > 0
  } catch {
    return false // The build stays local, and says so.
  }
}

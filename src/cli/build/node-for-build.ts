import { nearest } from '../../base/data/nearest.ts'
import { fields, list, text } from '../../base/data/shape.ts'
import { type NamedDestinations, namedDestinations, namedKey } from '../../execution/privacy/named-destinations.ts'
import { isNodeFit } from '../../status/node-fit.ts'
import type { NodeStatus } from '../../status/snapshot.ts'
import { isForWindows, type Target } from '../../toolchain/targets.ts'
import { isAnything, type NodeClient } from '../agent-client.ts'
import type { Context } from '../command.ts'
import { CommandError, commandFailed, EXIT } from '../exit-codes.ts'
import { type EnsuredNode, type EnsureNodeInit, ensureNode } from '../nodes/ensure-node.ts'
import { hasEnded } from '../nodes/processes.ts'

/** `unfit` says why the build must stay local: the node would send it elsewhere than it says. */
export type BuildNode = EnsuredNode & { readonly unfit?: string | undefined }

type BuildInit = EnsureNodeInit & { readonly cwd: string }

/** Ensures a node in the build's mesh, replacing an idle one that another build has started. Never rejects. */
export async function nodeForBuild(components: NodeClient, init: BuildInit): Promise<BuildNode> {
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

/** Why a build must stay local: the running node would send it further than the user allows. */
export function unsafeNode(
  node: Pick<NodeStatus, 'unsafe'>,
  { env, unfit }: Pick<Context, 'env'> & { readonly unfit?: string | undefined },
): string | undefined {
  const isMistyped = (name: string) => env[name] && nearest(name.toUpperCase(), ['HG_MESH_KEY'])
  const mistyped = env.HG_MESH_KEY ? undefined : Object.keys(env).find(isMistyped)
  return node.unsafe ?? unfit ?? (mistyped && `${mistyped} is not a known variable; did you mean HG_MESH_KEY?`)
}

const isMakers = fields({ makers: list(text, Number.POSITIVE_INFINITY) })

/** How long a newly started node may take to discover its peers. */
const DISCOVERY_MS = 5_000
const POLL_MS = 100

/** Checks that some peer can build for the target. Otherwise rejects with a `CommandError` on what to install. */
export async function requirePeerForTarget(
  { ask, clock }: NodeClient,
  { name, triple }: Target,
  node: EnsuredNode,
): Promise<void> {
  const cross = packageName(triple)
  const hint =
    (cross === undefined
      ? ''
      : `install a cross compiler locally (Debian: \`apt install gcc-${cross} g++-${cross}\`), or `) +
    `run \`hg node start\` on a machine of that platform that has a compiler`
  if (node.kind === 'none') {
    const why = `no local compiler can build for ${name}, and no node could be started: ${node.why}`
    throw new CommandError(EXIT.noNode, why, hint)
  }
  const until = clock.now() + (node.startedByUs ? DISCOVERY_MS : 0)
  for (;;) {
    const found = await ask('program-makers', isMakers, { target: name })
    if (found !== undefined && found.makers.length > 0) return
    if (clock.now() >= until) break
    await clock.sleep(POLL_MS)
  }
  const why = `--target=${name} is not possible: neither this machine nor any peer can build for ${name}`
  throw commandFailed(why, hint)
}

/** The suffix of Debian's cross compiler packages for a triple; undefined if there are none. */
function packageName(triple: string): string | undefined {
  if (isForWindows(triple)) return 'mingw-w64'
  return triple.includes('linux') ? triple.replaceAll('_', '-') : undefined
}

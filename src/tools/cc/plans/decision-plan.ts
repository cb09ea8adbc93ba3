import type { PeerId } from '../../../protocols/mesh.ts'
import type { RemotePlan } from '../../../scheduler/execution/action.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES } from '../families/families.ts'
import type { Decision } from '../toolchain/driver-decisions.ts'
import type { PackedTree, TreeJob } from './tree-packer.ts'

/**
 * Sends the driver's decision with a compile, for the worker to confirm. Workers before 0.6 cannot, so they get no
 * compile that depends on a gcc installation. Nor can they start a compiler by a relative path.
 */
export function withDecision(
  { driverDecisions, peers }: Pick<CcComponents, 'driverDecisions' | 'peers'>,
  { hello, invocation, toolchain, env }: Pick<TreeJob, 'hello' | 'invocation' | 'toolchain' | 'env'>,
  tree: Pick<PackedTree, 'decision'> | undefined,
  remote: RemotePlan,
): RemotePlan {
  const { inspectsMachine } = FAMILIES[toolchain.family].driver
  const isRelative = hello.calledAs !== undefined
  if (!inspectsMachine && !isRelative) return remote
  const target = tree?.decision
  let decision: Decision | undefined
  const unablePeers = (): readonly PeerId[] =>
    (isRelative || target?.gcc || decision?.dependsOnGcc ? peers() : []).flatMap(({ id, announcement }) =>
      !announcement.confirmsDecisions && announcement.toolchains.some((each) => each.id === toolchain.id) ? id : [],
    )

  return {
    ...remote,

    placement(job, tried) {
      const placed = remote.placement?.(job, tried) ?? job
      const unable = unablePeers()
      return unable.length === 0 ? placed : { ...placed, refusedBy: new Set(unable) }
    },

    async prepare(peer) {
      if (inspectsMachine) decision ??= await driverDecisions.of({ ...hello, toolchain, invocation, env, target })
      if (inspectsMachine && decision === undefined) return 'host-specific'
      return peer !== undefined && unablePeers().includes(peer) ? 'peers-unable' : remote.prepare?.(peer)
    },

    actionFor(action, peer) {
      if (unablePeers().includes(peer)) return undefined
      const sent = remote.actionFor(action, peer)
      return sent && { ...sent, command: { ...sent.command, ...(decision && { decision: decision.digest }) } }
    },
  }
}

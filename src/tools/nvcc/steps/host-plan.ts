import type { Planned } from '../../../contract/tool.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { PendingOutputs } from '../../../execution/serving/pending-outputs.ts'
import type { CcComponents } from '../../cc/components.ts'
import { compilerTool } from '../../cc/plans/compiler-tool.ts'
import type { Refusal } from '../nvcc-command.ts'

/**
 * Plans the compile of the generated host code like any C++ compile, except that it is neither cached nor repeated. Its
 * object becomes the result of the whole call, so only an exact one will do.
 */
export async function planHostStep(components: CcComponents, call: Call, subject: string): Promise<Planned | Refusal> {
  if (!components.peers().some(({ announcement }) => announcement.takesTrees))
    return { reason: components.peers().length === 0 ? 'no-peers' : 'peers-unable' }
  const options = { ...call.options, compatible: false }
  // The call of nvcc has registered the object. A second writer would keep its result out of the cache.
  const pendingOutputs = new PendingOutputs({ files: components.table })
  const planned = await compilerTool({ ...components, pendingOutputs }).plan({ ...call, options })
  if (planned.kind !== 'action') return planned
  if (planned.remote === undefined || planned.action.inputs?.kind !== 'tree')
    return {
      reason: planned.policy.localReason ?? 'cuda-inputs-unknown',
      cause: planned.policy.localCause ?? planned.noTree?.cause,
    }
  const { action, policy, reader, remote, deliver } = planned
  const toolchain = await components.toolchains.byDriver(call.hello.compiler)
  if (toolchain === undefined) return { reason: 'unknown-compiler' }
  const takingTrees = () => components.peers().filter(({ id }) => components.treePacker.mayGoTo(id, toolchain))
  return {
    kind: 'action',
    subject,
    isCompile: true,
    action: { ...action, identity: undefined, localOutputs: [] },
    policy: { ...policy, cache: undefined },
    reader,
    remote: {
      ...remote,
      constraints: (costMs, tried) => {
        const placed = remote.constraints?.(costMs, tried) ?? {}
        const able = takingTrees().filter(({ id }) => placed.only?.has(id) ?? true)
        return { ...placed, only: new Set(able.map(({ id }) => id)) }
      },
      actionFor(given, peer) {
        const sent = remote.actionFor(given, peer)
        return sent?.inputs?.kind === 'tree' ? sent : undefined
      },
    },
    deliver,
  }
}

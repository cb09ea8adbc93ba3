import { isOfMachine } from '../../../action/shown-paths.ts'
import { STDOUT_NAME } from '../../../base/file-name.ts'
import { withStdoutAsOutput } from '../../../cache/compile-result.ts'
import type { RemotePlan } from '../../../scheduler/execution/action.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import type { CcComponents } from '../components.ts'
import { programsFor } from '../toolchain/needed-programs.ts'
import type { Look } from '../trees/tree-builder.ts'
import type { PackedTree } from './tree-packer.ts'

/** What the lists of one call share: their check of the file system, and how peers have fared with them. */
export interface Siblings {
  readonly look: Look
  /** The lists that peers failed, less those that they made. */
  netFailures: number
}

/** How long a peer may take before the list is made locally. */
export const LIST_TIMEOUT_MS = 2_000
/** Listing what a source includes takes about this share of compiling it. */
const LIST_COST_SHARE = 0.1
/**
 * Once peers have failed this many more lists than they made, the rest stay local. A header that the build has yet to
 * generate makes most lists fail, and each is then made locally as well.
 */
const LIST_FAILURES_MAX = 4
const NEWLINE = 10

/**
 * How a peer lists a source's dependencies. That pays only where a build waits for many lists before it starts: for the
 * parts of `-MM *.c`, and for gcc's module scans. Undefined for all other calls.
 */
export function remoteList(
  { treePacker, peers, toolchainsInUse }: CcComponents,
  tree: PackedTree,
  toolchain: Toolchain,
  invocation: CompileInvocation,
  siblings: Siblings | undefined,
): RemotePlan | undefined {
  const isScan = invocation.modules?.kind === 'scan'
  if (siblings === undefined ? !isScan : siblings.netFailures >= LIST_FAILURES_MAX) return undefined
  if (!tree.distributable || tree.shipment.tree.files.some(({ path }) => isOfMachine(path))) return undefined
  const files = tree.request.outputs.filter((name) => name !== STDOUT_NAME)
  return {
    placement: (job) => {
      toolchainsInUse?.note(toolchain, programsFor(invocation))
      const able = peers().filter(
        ({ id, announcement }) =>
          (isScan ? announcement.scansModules : announcement.listsIncludes) && treePacker.mayGoTo(id, toolchain),
      )
      return { ...job, costMs: LIST_COST_SHARE * job.costMs, brief: !isScan, only: new Set(able.map(({ id }) => id)) }
    },
    actionFor: (action) => ({
      ...action,
      command: { ...action.command, outputs: files },
      outputs: action.outputs.filter(({ path }) => path !== STDOUT_NAME),
    }),
    accept: ({ exitCode, outputs, stdout, stderr }) => {
      // Every list has a rule, and a rule that lacks its end would hide headers from make.
      const isCut = files.length === 0 && stdout.at(-1) !== NEWLINE
      const hasFailed = exitCode !== 0 || isCut || !files.every((name) => outputs.has(name))
      const objection = hasFailed ? 'remote-failed' : stderr.length > 0 ? 'remote-printed' : undefined
      if (siblings !== undefined) siblings.netFailures += objection === undefined ? -1 : 1
      if (objection !== undefined) return objection
      return { result: withStdoutAsOutput(tree.request.outputs, { outputs, stdout, stderr }), readFrom: 'copies' }
    },
  }
}

import { isBelow } from '../../base/paths/is-below.ts'
import { INCLUDE_VARIABLES } from '../cc/calls/environment.ts'
import type { ActionDescription } from '../cc/keys/action-key.ts'
import { mayBeRedirected } from '../cc/plans/comparison.ts'
import type { HostRun } from './host-compiler.ts'
import type { NvccCommand } from './nvcc-command.ts'

/** Options that may record the directory. Relocatable device code needs a module ID that differs between builds. */
const MAY_RECORD = /^-(?:g(?!0$)|flto|fsanitize|Wa,|Wp,|X|D__CUDACC_RDC__|-?frandom-seed)/

/** Whether a call only writes to its working directory, so that its result is the same in any other. */
export function ignoresDirectory(command: NvccCommand, runs: readonly HostRun[], target: string): boolean {
  const { source, recordsTimes, options } = command
  if (!source.startsWith('/') || recordsTimes || options.some((arg) => arg.includes('frandom-seed'))) return false
  return runs.every(({ invocation, tree: { request, shipment } }) => {
    const { files, links } = shipment.tree
    // nvcc's own `-include` options have plain names, which are found in the search path.
    const isRelative = invocation.options.some(
      ({ args: [name], path = '/' }) => !path.startsWith('/') && (name !== '-include' || path.includes('..')),
    )
    const searchesRelative = request.env.some((variable) => {
      const [name = '', value = ''] = variable.split(/=(.*)/s)
      return INCLUDE_VARIABLES.has(name) && value.split(':').some((path) => !path.startsWith('/'))
    })
    const readsThere = [...files, ...links].some(({ path }) => isBelow(path, request.cwd))
    const mayRecord = invocation.args.some((arg) => MAY_RECORD.test(arg)) || !mayBeRedirected(invocation, target)
    return !(isRelative || searchesRelative || readsThere || mayRecord)
  })
}

/** What the key of such a call covers. Arguments that name the directory still count. */
export function withoutDirectory(description: ActionDescription): ActionDescription {
  const { cwd, tree } = description
  const folders = tree.folders.filter((path) => !isBelow(path, cwd) && !isBelow(cwd, path))
  return { ...description, cwd: '', tree: { files: tree.files, links: tree.links, folders } }
}

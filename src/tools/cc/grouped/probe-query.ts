import { resolve } from 'node:path'
import { fields, list, nullable, type Shaped, text } from '../../../base/data/shape.ts'
import { ARGUMENTS_MAX } from '../../../base/limits/limits.ts'
import { environmentOf } from '../../../execution/calls/call.ts'
import { findBehindWrappers, findInPath, pathFolders } from '../../../toolchain/toolchain-driver.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES } from '../families/families.ts'

const isQuery = fields({ command: text, cwd: text, env: list(text, ARGUMENTS_MAX) })

/** Why a compiler preprocesses each source alone for either kind of peer. Null if it has no groups to probe. */
export const isGroupProbes = nullable(fields({ compatible: nullable(text), identical: nullable(text) }))

/** Answers the query `group-probes` of `hg selftest`, and runs the probes that have no verdict yet. */
export async function groupProbes(
  { groups, toolchains }: Pick<CcComponents, 'groups' | 'toolchains'>,
  query: unknown,
): Promise<Shaped<typeof isGroupProbes>> {
  if (groups === undefined || !isQuery(query)) return null
  const { command, cwd } = query
  const env = environmentOf({ hello: query })
  const folders = pathFolders(env.get('PATH') ?? '', cwd)
  const path = command.includes('/') ? resolve(cwd, command) : findInPath(command, folders)
  const compiler = path && findBehindWrappers(path, folders)?.called
  const toolchain = compiler && (await toolchains.byDriver(compiler, { cwd, env }))
  if (!toolchain) return null
  const { takesSeveralSources, args } = FAMILIES[toolchain.family].preprocessed
  const whyNot = async (mode: readonly string[]) =>
    (await groups.verdicts.whyNot({ toolchain, compiler, mode, env: query.env })) ?? null
  return takesSeveralSources ? { compatible: await whyNot([]), identical: await whyNot(args) } : null
}

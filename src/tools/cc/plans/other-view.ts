import { seenFolder, seenNothing } from '../../../base/files/path-states.ts'
import type { Call } from '../../../execution/calls/call.ts'
import type { Invocation } from '../calls/invocation.ts'
import type { CcComponents } from '../components.ts'
import type { PackedTree } from './tree-packer.ts'

/** Whether the launcher finds the very files that the node found: its compiler, and all that `tree` was built from. */
export async function seesTheSame(
  { toolchains, table }: CcComponents,
  { hello, env, launcher }: Call,
  tree: PackedTree,
): Promise<boolean> {
  const compilers = toolchains.pathStatesOf({ compiler: hello.compiler, cwd: hello.cwd, env })
  if (compilers === undefined || launcher === undefined) return false
  const languages = CATALOGUES.map((path) => {
    const found = table.stat(path)
    return typeof found === 'object' ? seenFolder(path, found) : seenNothing(path)
  })
  return launcher.sees([...compilers, ...languages, ...tree.pathStates()])
}

/**
 * Restricts a call whose launcher sees other files: its linker is unknown, and its `@file`s were read in the node's
 * view.
 */
export function seenFromElsewhere(invocation: Invocation, given: readonly string[]): Invocation {
  if (given.some((word) => word.startsWith('@'))) return { kind: 'local', reason: 'other-files', light: false }
  if (invocation.kind === 'compile') return invocation
  const { reason, light, separate, localOnly } = invocation
  const isLink = localOnly === undefined || localOnly.mode === 'link'
  const allowed = { ...(separate && !separate.link && { separate }), ...(!isLink && { localOnly }) }
  return { kind: 'local', reason, light, ...allowed }
}

/** The directories of translations and locales, which decide how diagnostics look. */
const CATALOGUES = ['/usr/share/locale', '/usr/lib/locale']

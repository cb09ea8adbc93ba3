import { PRINTED_MAX_BYTES } from '../../../base/limits/limits.ts'
import type { RunInNode, RunInNodeInit } from '../../../execution/serving/run-in-node.ts'
import type { CompileInvocation, DependencyOutput } from '../calls/invocation.ts'
import { clangCommands } from '../toolchain/driver-commands.ts'

/** What the preprocessor commands of a group's sources have in common. */
export interface SharedCommand extends Pick<RunInNodeInit, 'cwd' | 'env'> {
  /** The driver and its arguments, without the source and the options for its dependency file. */
  readonly argv: readonly string[]
  readonly listsSystemHeaders: boolean
}

/** `argsFor` gives the arguments of a single command, which end with the source. */
export function sharedCommand(
  { compiler, cwd, env }: { readonly compiler: string } & Pick<SharedCommand, 'cwd' | 'env'>,
  invocation: CompileInvocation,
  argsFor: (invocation: CompileInvocation) => readonly string[],
): SharedCommand {
  const argv = [compiler, ...argsFor({ ...invocation, dependency: undefined }).slice(0, -1)]
  return { argv, cwd, env, listsSystemHeaders: invocation.dependency?.args[0] === '-MD' }
}

export interface GroupSource {
  readonly source: string
  readonly dependency: Pick<DependencyOutput, 'args'> | undefined
}

/** The command of clang's frontend, to which any number of sources can be appended. */
export interface GroupCommand extends Omit<SharedCommand, 'listsSystemHeaders'> {
  /** The target of its dependency rules, which ends each source's text. */
  readonly target: string
  /** The prefix that clang removes from the names in its include graph. */
  readonly sysroot: string
}

/**
 * The include graph lacks forced includes, and does not describe modules or overlays. Microsoft's extensions have further
 * pragmas for warnings.
 */
const UNCHECKED = /^--?(?:include|imacros|i?vfsoverlay|fmodules?\b|fms-|load$|traditional)/

/** Asks the driver what it would run for a source. Undefined if that command cannot be shared. No source may contain `target`. */
export async function groupCommand(
  runInNode: RunInNode,
  { argv, cwd, env, listsSystemHeaders, source, target }: SharedCommand & { source: string; target: string },
  signal: AbortSignal,
): Promise<GroupCommand | undefined> {
  const rules = [listsSystemHeaders ? '-MD' : '-MMD', '-MF', '-', '-MT', target]
  const child = await runInNode([...argv, ...rules, '-###', source], { cwd, env, maxBytes: PRINTED_MAX_BYTES }, signal)
  if (child?.exitCode !== 0) return undefined
  const printed = Buffer.from(child.stderr).toString()
  const [[...words] = [], other] = clangCommands(printed)
  // The driver's own warnings belong to every source.
  if (other !== undefined || /^(?! ").*(?:warning|error)/m.test(printed)) return undefined
  if (words[1] !== '-cc1' || words.pop() !== source || words.some((word) => UNCHECKED.test(word))) return undefined
  const sysroot = words.findLast((_, at) => words[at - 1] === '-isysroot') ?? '/'
  // On stderr, each graph follows its source's diagnostics, so it also proves that there were none.
  return { argv: [...words, '-dependency-dot', '/dev/stderr'], cwd, env, target, sysroot }
}

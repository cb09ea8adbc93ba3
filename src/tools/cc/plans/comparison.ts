import type { Comparison } from '../../../scheduler/execution/action.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { isReproducible, mayBeRedirected, redirected } from '../calls/reproducibility.ts'
import type { PackedTree } from './tree-packer.ts'

/**
 * How to compare a compile's result with the local compiler's. This is the one place that decides whether equal bytes are
 * promised: where it returns undefined, results are not sampled, and no difference accuses a worker. It speaks of identical
 * compilers only: the sampler passes over results of compatible ones, and `--verify` uses none.
 */
export function comparisonOf(
  invocation: CompileInvocation,
  { target }: Pick<Toolchain, 'target'>,
  tree: PackedTree | undefined,
): Comparison | undefined {
  if (tree === undefined || tree.clocks.usesTime || tree.clocks.usesTimestamp || !isReproducible(invocation))
    return undefined
  const links = invocation.mode === 'link'
  const redirects = mayBeRedirected(invocation, target)
  if (links && !redirects) return undefined
  return {
    outputs: tree.request.outputs.filter((name) => !invocation.extraOutputs.includes(name) || EXACT_EXTRA.test(name)),
    links,
    redirectedTo: redirects ? (prefix) => redirected(invocation, prefix) : undefined,
  }
}

/** Other extra outputs, such as time traces and listings, contain times or temporary names. */
const EXACT_EXTRA = /\.(?:dwo|gcno|su)$/

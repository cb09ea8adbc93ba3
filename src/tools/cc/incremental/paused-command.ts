import { readFileSync } from 'node:fs'
import { sha256 } from '../../../base/data/digest.ts'
import { ifThere } from '../../../base/files/if-there.ts'
import { type Call, hasOtherView } from '../../../execution/calls/call.ts'
import { unnoted } from '../../../inputs/dependencies.ts'
import { disk } from '../../../inputs/reads.ts'
import { relevantEnvironment } from '../calls/environment.ts'
import type { CcComponents } from '../components.ts'
import { isReproducible, mayBeRedirected } from '../plans/comparison.ts'
import type { ParsedCompile } from '../plans/parsed-compile.ts'
import { type RedirectedCall, redirectedCompile } from './redirected-compile.ts'

/** Options whose output holds offsets into the source, its text, or its checksum in a form that cannot be replaced. */
const SHOWS_PADDING =
  /^-(?:flto|ffat-lto|emit-|gembed-source|gz|gsrc-hash|-embed-dir|fno-integrated-|ftime-|Xclang$|.*-?compress-debug)/

export interface PausedCommand extends RedirectedCall {
  /** A digest of all that a paused compiler takes from its call, besides the files that it reads. */
  readonly id: string
}

/** Undefined if the result of a paused compiler could differ from the call's own. */
export function pausedCommandOf(
  components: CcComponents,
  call: Call,
  { job, tree, check }: ParsedCompile,
): PausedCommand | undefined {
  const { invocation, toolchain, format } = job
  const { compiler, calledAs, cwd, env } = call.hello
  if (tree === undefined || format === undefined || tree.assemblesFiles || tree.embeds) return undefined
  const isPlainCall =
    tree.shipment.compiler === compiler && !calledAs && !call.env.get('LD_PRELOAD') && !hasOtherView(components, call)
  const hasPlainOutput =
    invocation.mode === 'object' &&
    /^(?:objective-)?c(?:\+\+)?$/.test(invocation.language) &&
    invocation.modules === undefined &&
    isReproducible(invocation) &&
    mayBeRedirected(invocation, toolchain.target) &&
    !invocation.args.some((arg) => SHOWS_PADDING.test(arg))
  const limits = isPlainCall && hasPlainOutput && check.report.mayCheckTime ? limitsOf(call) : undefined
  if (limits === undefined) return undefined
  const redirectedCall = { compiler, cwd, invocation, format }
  const facts = [
    toolchain.id,
    redirectedCompile(redirectedCall, '').argv,
    [cwd, unnoted(() => disk.identify(cwd, 'input'))?.id],
    relevantEnvironment(env).toSorted(),
    [tree.facts, tree.decision?.digest, tree.searched?.searchPath.key],
    [call.launcher?.constraints, limits],
  ]
  return { ...redirectedCall, id: sha256(JSON.stringify(facts)) }
}

/** A launcher's resource limits and umask. Undefined with a limit on CPU time, which two processes would each have anew. */
function limitsOf({ launcher }: Call): string | undefined {
  if (launcher === undefined) return ''
  const read = (name: string) => ifThere(() => readFileSync(`/proc/${launcher.pid}/${name}`, 'latin1')) ?? ''
  const limits = read('limits')
  return /^Max cpu time +unlimited/m.test(limits) ? `${limits}${/^Umask:.*/m.exec(read('status'))}` : undefined
}

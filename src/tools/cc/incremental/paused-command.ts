import { readFileSync, rmSync } from 'node:fs'
import type { DiagnosticsFormat } from '../../../action/diagnostic-format.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { ifThere } from '../../../base/files/if-there.ts'
import { type Call, hasOtherView } from '../../../execution/calls/call.ts'
import { unnoted } from '../../../inputs/dependencies.ts'
import { disk } from '../../../inputs/reads.ts'
import { relevantEnvironment } from '../calls/environment.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { TIME_ERROR } from '../calls/time-macros.ts'
import type { CcComponents } from '../components.ts'
import { isReproducible, mayBeRedirected, redirected } from '../plans/comparison.ts'
import type { ParsedCompile } from '../plans/parsed-compile.ts'

/** A compile that writes to temporary files, so that nothing reaches the build before it has been checked. */
export interface RedirectedCompile {
  readonly argv: readonly string[]
  readonly cwd: string
  readonly source: string
  /** How the paths of its files begin. */
  readonly prefix: string
}

export interface CompileRun {
  readonly exitCode: number
  readonly stderr: Buffer
  readonly cpuMs: number
  readonly object: Buffer | undefined
  /** The dependency file, which is written even if the call asks for none. */
  readonly rule: Buffer | undefined
}

interface RedirectedCall {
  readonly compiler: string
  readonly cwd: string
  readonly invocation: CompileInvocation
  readonly format: DiagnosticsFormat
}

/** It fails if it expands a time macro, and a crash leaves no report behind. */
export function redirectedCompile(
  { compiler, cwd, invocation, format }: RedirectedCall,
  prefix: string,
): RedirectedCompile {
  const inputList = invocation.dependency === undefined ? `${prefix}.d` : undefined
  const { args } = redirected(invocation, prefix, inputList, { args: [TIME_ERROR], variables: [] })
  const argv = [compiler, ...format.args, ...args, '-fno-crash-diagnostics']
  return { argv, cwd, source: invocation.source, prefix }
}

/** Reads and removes what a run has written. */
export function takeOutputs({ prefix }: RedirectedCompile): Pick<CompileRun, 'object' | 'rule'> {
  const take = (path: string) => {
    const bytes = ifThere(() => readFileSync(path))
    ifThere(() => rmSync(path))
    return bytes
  }
  return { object: take(`${prefix}.o`), rule: take(`${prefix}.d`) }
}

/** Whether a run has ended with an object or with errors in the source, and not by a crash or for lack of memory or space. */
export function isComplete({ exitCode, stderr, object, rule }: CompileRun, { prefix }: RedirectedCompile): boolean {
  if (rule === undefined || stderr.includes(prefix)) return false
  return exitCode === 0 ? object !== undefined : exitCode === 1 && ERROR_COUNT.test(stderr.toString('latin1'))
}

const ERROR_COUNT = /\d+ errors? generated\.\n$/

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

import { inFolder } from '../../base/paths/file-name.ts'
import { isProcessPath } from '../../base/paths/process-path.ts'
import type { Job } from '../../contract/action.ts'
import type { Planned } from '../../contract/tool.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import type { ServingComponents } from '../../execution/serving/components.ts'
import type { DispatchJob } from '../../scheduler/placing/dispatcher.ts'
import type { CompileSize } from '../../scheduler/placing/job-costs.ts'
import type { Prediction } from './forecast.ts'
import type { SeenCall } from './listings.ts'

export type Seen = SeenCall & { readonly job: Job<Planned> }

/** A predicted call that may become a guess. */
export interface Candidate extends Prediction<Seen> {
  readonly size: CompileSize
  /** Updated as compiles end, because libtool and others compile a source several times. */
  costMs: number
  /** Whether the build only needs it if one of its headers has changed. */
  readonly isMaybe: boolean
  /** Whether no peer may get it, which leaves the idle cores of `--all-cores`. */
  readonly staysLocal?: boolean
  tries: number
}

/** Its cost is estimated without a scan, as if it had the headers of the call that it is derived from. */
export function candidateOf(
  { treeFiles, costs }: Pick<ServingComponents, 'treeFiles' | 'costs'>,
  prediction: Prediction<Seen>,
  due: 'yes' | 'maybe',
): Candidate {
  const { cwd, like } = prediction
  const source = inFolder(cwd, prediction.source)
  const { size, identity } = like.job.action
  const headerBytes = size.bytes - (identity?.description.tree.files[0]?.bytes ?? 0)
  const file = treeFiles.stat(source)
  const bytes = (typeof file === 'object' ? file.size : 0) + headerBytes
  const own = { ...size, source: like.series ? prediction.output : source, bytes }
  return { ...prediction, size: own, costMs: costs.estimate(own), isMaybe: due === 'maybe', tries: 0 }
}

/** What the queue is told of a compile like `call` before it is planned. Without a cost, it stands for any of them. */
export function asGuess(call: DispatchJob, costMs = 0): DispatchJob {
  const terms = call.compatible
  const compatible = terms && { ...terms, clientMs: costMs === 0 ? 0 : (terms.batchedMs ?? terms.clientMs) }
  return { ...call, kind: 'guess', costMs, compatible }
}

/** What the launcher of a predicted call will say. */
export function helloOf({ like, cwd, words }: Prediction<Seen>): LauncherHello {
  const { hello } = like.job.call
  const isElsewhere = cwd !== hello.cwd
  const keepsPwd = !isElsewhere || hello.env.some((each) => each.startsWith('PWD=') && isProcessPath(each.slice(4)))
  const env = keepsPwd ? hello.env : [...hello.env.filter((variable) => !variable.startsWith('PWD=')), `PWD=${cwd}`]
  const compiler = isElsewhere && hello.calledAs !== undefined ? `${cwd}/${hello.calledAs}` : hello.compiler
  return { ...hello, compiler, cwd, ...(isElsewhere && { realCwd: undefined }), env, args: words.slice(1) }
}

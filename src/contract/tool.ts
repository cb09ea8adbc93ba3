import type { LocalReason } from '../action/local-reason.ts'
import type { ActionFacts } from '../cache/miss-reason.ts'
import type { ReasonWithCause, Uncached } from '../cache/uncached.ts'
import type { Call, LauncherCall } from '../execution/calls/call.ts'
import type { ChildResult, LauncherConnection } from '../execution/calls/launcher-connection.ts'
import type { Job, Outcome, Plan } from './action.ts'
import type { RunLocally } from './local-run.ts'

/** Understands the calls of one kind of program. On a worker, its `WorkerRules` validate the actions. */
export interface Tool {
  /** Plans a call only as far as `Planned.shared`. Undefined if it cannot belong to an option set. */
  planOptions?(call: Call): Promise<SharedByOptions | undefined>
  /**
   * Returns an action and a policy, or a reason to run the call untouched. The plan also has the steps that only the tool
   * knows: `deliver` writes a result, `remote` adapts the action to a peer and judges the answer, and `caching` checks
   * that the inputs did not change.
   */
  plan(call: Call): Promise<Planned | Untouched>
  /** Plans a call that no launcher has made, if `plan` would split it first. */
  planGuess?(call: Call): Promise<Planned | Untouched>
  /** Ends a call after an error, be it ours or the user's. */
  giveUp(launcher: LauncherConnection, error: unknown): Promise<void>
}

/** How a call appears in the job log. */
export interface Described {
  /** The source, or the program's name where there is none. */
  readonly subject: string
  /** Whether summaries count it as a compile. */
  readonly isCompile: boolean
  /** Whether it is a configure test, which summaries count separately. By default, the reason of an untouched call decides. */
  readonly isProbe?: boolean
  /** Whether it only links. Its subject is then its output. */
  readonly isLink?: boolean
  /** Whether it links with clang's full LTO. */
  readonly hasSerialLto?: boolean
  /** Whether `--incremental`, which it does not use, could shorten it after an edit. */
  readonly suitsIncremental?: boolean
  /** Why its inputs could not be listed without running a preprocessor, as one of its tool's codes. */
  readonly noTree?: ReasonWithCause | undefined
  /** Why it has no cache key. */
  readonly uncached?: Uncached | undefined
  /** Called with the outcome. It may throw, to end the call by `giveUp`. */
  onOutcome?(outcome: Outcome): void
}

export interface Planned extends Plan, Described {
  readonly kind: 'action'
  /** Set for the compile of one translation unit, which may be repeated ahead of the next build. */
  readonly invocation?: CallFiles | undefined
  /** Whether the compiler's dependency file names every file that it finds, so that a guess may run on the user's files. */
  readonly listsAllInputs?: boolean
  /** Whether it lacks at most system headers, and those that were only tested for. */
  readonly listsIncludes?: boolean
  /** The variables with which to repeat it when a file is saved. Undefined if only its build may run it. */
  readonly rememberedEnv?: () => readonly string[] | undefined
  /** Set with `invocation`. */
  readonly ahead?: AheadPlan | undefined
  /** Set if the build probably repeats this call for other sources, so that those calls can be guessed. */
  readonly series?: Series | undefined
  /** Whether running it leaves it unchanged, so that it can then deliver the stored result as a hit. */
  readonly isStateless?: boolean
  /** Whether all that its streams decide is the format of its messages, by whether stderr is a terminal. */
  readonly terminalAffectsOnlyMessages?: boolean
  /** What it shares with the compiles of other sources. Undefined unless its source adds only the files of its input tree. */
  readonly shared?: () => SharedByOptions | undefined
}

/** A job that a launcher waits for. */
export type CallJob = Job<Planned> & { readonly call: LauncherCall }

/** What a compiler makes of a call's options and environment on this machine, before it reads the source. */
export interface SharedByOptions {
  /** As its key has them. */
  readonly command: Pick<ActionFacts, 'toolchain' | 'compiler' | 'cwd' | 'args' | 'env'>
  /** JSON data. Calls with equal commands and facts find the same inputs among the same files, and give them the same key. */
  readonly facts: unknown
  /** The search path. */
  readonly directories: readonly string[]
  readonly source: string
  readonly outputs: readonly { readonly path: string; readonly mode: number }[]
  /** The arguments that name the targets in its dependency file. */
  readonly targets: readonly string[]
  readonly rememberedEnv: readonly string[] | undefined
}

/** As the command line names them. */
export interface CallFiles {
  readonly source: string
  readonly output: string
}

/** What it takes to repeat a compile when one of its files is saved. */
export interface AheadPlan {
  readonly allowsAlternatives: boolean
  /** Whether a toolchain of this version gives the exact result from preprocessed source. */
  isExactAsText(version: string): boolean
  /** Asks the local compiler for the diagnostics alone. Undefined if it would have to write files. */
  checkSyntax(): Promise<ChildResult | undefined>
}

/** Calls that differ only in their source, which is their last argument. Each is known by its `output`. */
export interface Series extends CallFiles {
  all(): readonly CallFiles[]
}

/** A call that runs locally just as it is, and is not cached. */
export interface Untouched extends Described {
  readonly kind: 'untouched'
  readonly reason: LocalReason
  /** The option or the environment variable behind `reason`. */
  readonly cause?: string | undefined
  readonly light: boolean
  /** The files to claim while it runs, if not those that its command line names. */
  readonly outputs?: readonly string[]
  readonly runLocally?: RunLocally | undefined
  /** It is tried first. The call runs as one only if that fails. */
  readonly split?: Split | undefined
}

/** A way to serve a call as several parts, each with a plan of its own. `splitInto` makes the usual kind. */
export interface Split {
  /**
   * Whether the parts are jobs in the log, in place of the call. Each then begins when its turn comes, so its `plan` must
   * not rely on files that were read earlier. Otherwise the parts begin with the call, which counts as one local job.
   */
  readonly logsParts: boolean
  /** Whether it has one part, and the tool plans the whole call as that action if its launcher is recording. */
  readonly isOneAction?: boolean
  /** Runs the parts and ends the launcher. False if the call has to run as one after all; nothing was printed then. */
  serve(call: LauncherCall, run: RunPart): Promise<boolean>
}

/** Plans and runs the command line of `part.launcher`, and ends that launcher. Without `plan`, it is planned like any call. */
export type RunPart = (part: LauncherCall, plan?: Tool['plan']) => Promise<void>

import type { DiagnosticsFormat } from '../action/diagnostic-format.ts'
import type { LocalReason } from '../action/local-reason.ts'
import type { OnEarlyOutput } from '../action/runner.ts'
import type { Moment } from '../cache/cacheable.ts'
import type { CompileResult } from '../cache/compile-result.ts'
import type { ActionKey } from '../cache/digest.ts'
import type { Lookup } from '../cache/lookup.ts'
import type { Manifest, Manifests, RecentManifests, SecondKeys } from '../cache/manifests.ts'
import type { ActionFacts, MissReason } from '../cache/miss-reason.ts'
import type { BuildStep } from '../cache/previous-actions.ts'
import type { Uncached } from '../cache/uncached.ts'
import type { Call } from '../execution/calls/call.ts'
import type { JobPlace, MadeBy } from '../execution/calls/job-log.ts'
import type { ChildRequest, ChildResult, LauncherConnection } from '../execution/calls/launcher-connection.ts'
import type { RemoteResult, ReserveMemory } from '../execution/remote/remote-result.ts'
import type { RemoteRequest, Shipment } from '../execution/remote/shipment.ts'
import type { WorkerRefusal } from '../protocols/compile.ts'
import type { PeerId } from '../protocols/mesh.ts'
import type { DispatchJob, Lease } from '../scheduler/placing/dispatcher.ts'
import type { CompileSize } from '../scheduler/placing/job-costs.ts'
import type { ExpectedOutput } from '../toolchain/formats/outputs.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'
import type { RunLocally } from './local-run.ts'

/** A command with its inputs, outputs and toolchain. Nothing in it refers to a launcher. */
export interface Action {
  /** Toolchain, arguments, working directory and environment. */
  readonly command: RemoteRequest
  /** Undefined when the files that it reads are not known. */
  readonly inputs: Shipment | undefined
  readonly outputs: readonly ExpectedOutput[]
  /** Where a local run writes `command.outputs`, if that is under other names. */
  readonly localOutputs?: readonly string[] | undefined
  /** Arguments that a local run gets in addition if its result may be stored. They change no output. */
  readonly localArgs?: readonly string[] | undefined
  /** Files that its inputs were derived from. It is private if one of them is. */
  readonly origins?: readonly string[] | undefined
  readonly size: CompileSize
  /** Undefined when the result depends on more than is known. */
  readonly identity?: ActionIdentity | undefined
  /** Their results will do if the action's own is not cached. */
  readonly alternatives?: readonly Alternative[] | undefined
  /** Set if this is the command of one of another action's alternatives. */
  readonly alternative?: Alternative | undefined
}

/** Another toolchain, whose outputs are valid for an action although their bytes may differ. */
export interface Alternative {
  readonly toolchain: ToolchainId
  /** Where its result is stored. Undefined if the action has no identity. */
  readonly lookup: Lookup | undefined
  /** How the job log marks its results. */
  readonly madeBy: MadeBy
}

/** How the cache knows an action. A new result is stored under its own key. */
export interface ActionIdentity extends Lookup {
  readonly description: ActionFacts
  /** Where to look, in order; by default, under its own key. Each lookup is computed only when those before it have missed. */
  readonly lookups?: (manifests: Manifests) => AsyncIterable<Lookup>
  /** Tried after all of those have missed. */
  readonly secondKeys?: () => SecondKeys | undefined
  /** Takes this one's place if its key leaves out a directory, and has a result that cannot move. */
  readonly inDirectory?: (() => ActionIdentity) | undefined
  /** Where a failure is stored, if that is a result too. It stays on this machine. */
  readonly failure?: () => Lookup
  /** Called before the action runs, to lead later lookups on this machine to its key. */
  readonly onRun?: (recent: RecentManifests) => void
  /** Stored and shared with a new result, to lead later lookups to its key. */
  readonly manifest?: ((result: CompileResult) => Manifest | undefined) | undefined
  /** Whether a worker derives the same key from the request. */
  readonly isKnownToWorkers?: boolean
  /** Whether the user accepts a cached result that differs from a run's. */
  readonly isInexact?: boolean
  /** Its step in the build, by which a miss is explained. */
  readonly step?: BuildStep | undefined
}

/** How an action may be executed. */
export interface Policy {
  /** `remote`: it cannot run locally, and waits for a peer. */
  readonly where: 'local' | 'any' | 'remote'
  /** `speculative`: a running build will probably ask for it. `idle`: a later one may. Workers preempt both. */
  readonly priority: 'build' | 'speculative' | 'idle'
  /** The reason to report if it runs locally. Without one, the reason is whatever kept it from peers. */
  readonly localReason?: LocalReason | undefined
  readonly localCause?: string | undefined
  /** Whether it is much cheaper than a compile, and runs locally beside compiles. */
  readonly light?: boolean
  /** Whether it runs locally but sends its steps to peers, so that a guess at it is worth running too. */
  readonly sendsSteps?: boolean
  /** Whether another peer is tried when one fails. */
  readonly retries?: boolean
  /** Whether a second attempt may start beside a slow one. */
  readonly hedges?: boolean
  /** How long one peer is waited for. */
  readonly timeoutMs?: number
  readonly cache?: CachePolicy | undefined
}

export interface CachePolicy {
  /**
   * `storage`: ask the build's storage, but no peer. `exclusive`: look in the mesh, wait for whoever runs the same action, and
   * make others wait after a miss.
   */
  readonly lookup: 'local' | 'storage' | 'mesh' | 'exclusive'
  /** Set if no peer has the toolchain. Then none runs the same action, and only one that has left can have stored it. */
  readonly isUnshared?: boolean
  /** `later`: when the build pauses. */
  readonly store: 'now' | 'later' | 'never'
  /** A configure test: its inputs vanish when the launcher exits, and its failure is a result, too. */
  readonly isProbe?: boolean
  /** Whether its inputs are checked before the launcher exits, because the build may remove them next. */
  readonly checksFirst?: boolean
  /** Larger outputs are neither read nor stored. */
  readonly outputMaxBytes?: number
  /** Whether a local run does more than the action (it links, too), so that only a peer's result is stored. */
  readonly remoteOnly?: boolean
  /** Whether peers must learn neither the key nor the result, even if the job is not private. */
  readonly isPrivate?: boolean
}

/** What a tool makes of a call. */
export interface Plan extends ToolSteps {
  readonly action: Action
  readonly policy: Policy
}

/** The steps that only the tool knows how to do. */
export interface ToolSteps {
  readonly reader: DiagnosticsReader
  /** Required unless `policy.where` is `local`. */
  readonly remote?: RemotePlan | undefined
  /** Required with a cache policy. */
  readonly caching?: CachingPlan | undefined
  /** Undefined if a right result may differ from the local compiler's, so that results cannot be compared. */
  readonly comparison?: Comparison | undefined
  readonly runLocally?: RunLocally | undefined
  readonly incremental?: IncrementalPlan | undefined
  /** How to run it without a launcher, if `comparison` does not tell. Returns undefined for a prefix that will not do. */
  readonly redirectedTo?: ((prefix: string, inputList?: string) => Redirected | undefined) | undefined
  /** Called when inputs of the job go to a peer. */
  readonly onSent?: ((peer: PeerId) => void) | undefined
  /** Called after a cache miss. */
  readonly onMiss?: () => void
  /** What the tool can add to the scheduler's reasons to run it locally. */
  readonly causes?: Readonly<Partial<Record<LocalReason, string>>>
  /** The hint to allow alternatives, if that would remove this reason to run it locally. */
  readonly hintFor?: ((reason: LocalReason) => string | undefined) | undefined
  /** Ends the launcher with a result, and prints `note`. False if the outputs could not be written: nothing was printed then. */
  deliver(
    launcher: LauncherConnection,
    produced: Pick<Produced, 'result' | 'exitCode'>,
    note?: string,
  ): Promise<boolean>
}

/** For `--incremental`: a compiler may have been paused after the part of the source that is not being edited. */
export interface IncrementalPlan {
  /** Called when the job has to run, with the reason of its miss if that is known. It may prepare for the next edit. */
  missed(reason: MissReason | undefined): void
  readonly paused?:
    | {
        /** The CPU time that it has spent already. */
        readonly savedMs: number
        /** Undefined if the job has to run in the usual way after all. */
        resume(signal: AbortSignal): Promise<Produced | undefined>
      }
    | undefined
}

export interface RemotePlan {
  /** Does what `peer` needs done first, such as preprocessing; without a peer, what all need. Resolves to a reason if it cannot. */
  prepare?(peer?: PeerId): Promise<LocalReason | undefined>
  /** Whether preparing several actions like this one for `peer` at the same moment costs less. */
  prefersBatches?(peer: PeerId): boolean
  /** The action in the form that a peer takes; undefined if that form has not been prepared. */
  actionFor(action: Action, peer: PeerId): Action | undefined
  /** Receives the request's `earlyOutput`, at most once for each attempt. */
  readonly onEarlyOutput?: OnEarlyOutput
  /** What a peer's answer is worth, or why the local compiler has to run after all. */
  accept(answer: RemoteResult, action: Action, peer: PeerId): Accepted | Promise<Accepted>
  /** Reports that the local compiler has succeeded where this one's answer was of no use. */
  blame?(alternative: Alternative): void
  /** What the queue must know of the action, besides its estimated cost. */
  constraints?(costMs: number, tried: ReadonlySet<PeerId>): Partial<DispatchJob>
}

export type Accepted = Pick<Produced, 'result' | 'readFrom' | 'readUntil' | 'identity'> | LocalReason

export interface CachingPlan {
  /** Starts the plan's `InputCheck`. Called before a program reads the user's files. */
  watchInputs(): void
  /** Runs a call's command in place of `launcher.run`, to learn what `objection` needs from the same run. */
  runLocally?(request: ChildRequest, launcher: LauncherConnection): Promise<ChildResult | undefined>
  /** Why a result may not belong to the action's key, such as an input that changed while it ran. Never rejects. */
  objection(produced: Produced, ended: Moment): Promise<Uncached | undefined>
  /** Stores a result, in place of the compile cache. */
  store?(result: CompileResult, costMs: number): Promise<void>
}

/** How to check a result against the local compiler. */
export interface Comparison {
  /** The outputs whose bytes are the same on every machine, the object first. */
  readonly outputs: readonly string[]
  /** Whether the call links the object, and so never writes these outputs itself. */
  readonly links: boolean
  /**
   * The compile with other output paths, which begin with `prefix`. It also writes a dependency file to `inputList`, if
   * given. Undefined if the paths affect the bytes.
   */
  readonly redirectedTo: ((prefix: string, inputList?: string) => Redirected) | undefined
  /** For a tool that learns a result's inputs, and so its key, from the compile. The call then runs with no added arguments. */
  readonly learnsInputs?: {
    /** A local result, whose outputs are named by their paths, in the form of those from peers and the cache. */
    storedForm(result: CompileResult): CompileResult
    /** Whether the inputs of such a result have not changed since the call began. */
    isValid(result: CompileResult): Promise<boolean>
  }
}

/** A command line that writes a compile's outputs to other paths. */
export interface Redirected {
  /** Without the compiler. */
  readonly args: readonly string[]
  /** The path of the object, then that of the dependency file if there is one. */
  readonly paths: readonly string[]
  /** Changes to the environment: `NAME=value` sets, `NAME` alone unsets. */
  readonly variables?: readonly string[]
}

/** Whoever reads a call's diagnostics: a terminal or a pipe, in some locale. */
export interface DiagnosticsReader {
  /** The format to ask any compiler for; undefined when only the compiler itself can tell, at the real stderr. */
  readonly format: DiagnosticsFormat | undefined
  /** The same for a local compiler, without options that would be recorded in the object. */
  readonly ownFormat: DiagnosticsFormat | undefined
  /** Whether these diagnostics are the same on every machine, whatever translations are installed. */
  isCommon(stderr: Uint8Array): Promise<boolean>
  /** Diagnostics in `format` as the reader would have got them; undefined when only the compiler itself can print them. */
  show(stderr: Uint8Array): Promise<Uint8Array | undefined>
  /** The same for diagnostics in `ownFormat`. */
  showOwn(stderr: Uint8Array): Promise<Uint8Array | undefined>
}

/** A call with its plan. */
export interface Job<Steps extends ToolSteps = ToolSteps> {
  readonly call: Call
  readonly action: Action
  readonly policy: Policy
  readonly steps: Steps
}

/** Work on a job that has begun: a request to a peer, or a guess that runs on this machine. */
export interface Run {
  readonly result: Promise<Result | Declined>
  /** Set for a request to a peer. Releasing it cancels a guess. */
  readonly lease?: Lease
  /** When it began, on the monotonic clock. */
  readonly since: number
  /** Whether a guess has looked the job up for it. Another lookup would only wait for that guess. */
  readonly isLookedUp?: boolean
}

export type PeerRun = Run & { readonly lease: Lease }

/** What one run of an action produced. */
export interface Produced {
  readonly result: CompileResult
  readonly exitCode: number
  /** The format of its diagnostics. */
  readonly format: DiagnosticsFormat | undefined
  /** Whether the compiler read verified copies or the user's files; undefined if the result must not be stored. */
  readonly readFrom: 'copies' | 'files' | undefined
  /** When the user's files were last read, on the monotonic clock, if that was well before the run ended. */
  readonly readUntil?: number | undefined
  /** A make rule with every file that the compiler found, if the run was asked for one. The plan's `objection` checks it. */
  readonly inputList?: Uint8Array | undefined
  /** Replaces the action's identity, if only the run has shown all inputs. */
  readonly identity?: ActionIdentity | undefined
  /** A replica of the key that has stored it already. */
  readonly replica?: PeerId | undefined
  /** The alternative that made it, if any. */
  readonly alternative?: Alternative | undefined
}

/** A usable result from the cache, a peer or a guess. It has not been delivered yet. */
export interface Result {
  readonly kind: 'result'
  readonly place: JobPlace
  readonly produced: Produced
  readonly answer?: RemoteResult
  /** Whether the guess that made it sees to storing it. */
  readonly isStored?: boolean
}

/** The call's own command has run, and has written its outputs itself. */
export interface LocalResult extends Pick<Finished, 'place' | 'exitCode' | 'uncached'> {
  readonly kind: 'ran'
  /** Undefined unless it was captured and may be stored. */
  readonly produced?: Produced | undefined
  /** What the launcher has yet to print, and its exit status. Undefined if it has ended, because it became the compiler. */
  readonly ending?: (Pick<ChildResult, 'stdout' | 'stderr'> & { readonly status: number }) | undefined
}

/** Why a peer gave no result. `message` is that of our own error. */
export type PeerFault =
  { readonly code: WorkerRefusal | 'timed-out' } | { readonly code: 'lost'; readonly message: string }

export type Outcome = Declined | Finished

/** There is no usable result, and the launcher has written and printed nothing. */
export interface Declined {
  readonly kind: 'declined'
  /** What users are told. It decides nothing about where the job runs next. */
  readonly reason: LocalReason
  readonly cause?: string | undefined
  /** Set if the job may still succeed on another peer. */
  readonly next?: 'peer' | undefined
  readonly failures?: ReadonlyMap<PeerId, PeerFault>
  /** What a peer answered, if that was not good enough. */
  readonly answer?: RemoteResult
  /** The name of the peer that gave this answer. */
  readonly from?: string
  /** The alternative that gave this answer, if any. */
  readonly alternative?: Alternative | undefined
}

/** The job is over, and its launcher has ended. */
export interface Finished {
  readonly kind: 'finished'
  readonly place: JobPlace
  /** Undefined when it is not known, because the launcher became the compiler. */
  readonly exitCode?: number | undefined
  /** The key that was looked up, and whether the cache had it. */
  readonly lookup?: { readonly key: ActionKey; readonly found: boolean } | undefined
  readonly miss?: MissReason | undefined
  /** Why its result is not stored, if that is known already. */
  readonly uncached?: Uncached | undefined
  /** Resolves when the result is in the cache, or to the reason why it will not be. Never rejects. */
  readonly stored?: Promise<Uncached | undefined> | undefined
}

/** A call's claim on its outputs, from before it writes them until it has ended. */
export interface Writing {
  /** Reads the outputs. Undefined if another call may have written one of them, so that the file may not be this call's. */
  unlessShared<T>(read: () => T): T | undefined
  end(): void
}

/** A job's access to the node's memory for results. */
export interface OutputMemory {
  fits(bytes: number): boolean
  readonly reserve: ReserveMemory
  /** Safe to repeat. */
  release(): void
}

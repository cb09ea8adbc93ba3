import type { Random } from '../../base/random.ts'
import type { LinkResults } from '../../cache/link-results.ts'
import type { PrecompiledHeaders } from '../../cache/precompiled-headers.ts'
import type { CompileInvocation } from '../../compiler/calls/invocation.ts'
import type { FileReader } from '../../compiler/calls/local-files.ts'
import type { LocalReason } from '../../compiler/calls/local-reason.ts'
import type { TidyQueries } from '../../compiler/clang-tidy/tidy-queries.ts'
import type { DriverQueries } from '../../compiler/compatible/driver-queries.ts'
import type { DiagnosticsProbe } from '../../compiler/diagnostics/diagnostics-probe.ts'
import type { LinkInputs } from '../../compiler/links/link-inputs.ts'
import type { LinkerVerdicts } from '../../compiler/links/mach-o/linker-verdicts.ts'
import type { LtoCompilers } from '../../compiler/lto/lto-compilers.ts'
import type { ProgramFiles } from '../../compiler/programs/program-inputs.ts'
import type { ImplicitOptions } from '../../compiler/toolchain/implicit-options.ts'
import type { LinkedCompiles } from '../../compiler/toolchain/linked-compiles.ts'
import type { NativeTuning } from '../../compiler/toolchain/native-tuning.ts'
import type { ToolchainRegistry } from '../../compiler/toolchain/toolchain-registry.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { Call, LauncherCall } from '../calls/call.ts'
import type { LauncherConnection } from '../calls/launcher-connection.ts'
import type { QualifiedCompilers } from '../compatible/qualified-compilers.ts'
import type { Outcome, Plan, PrepareLocalRun } from '../execution/action.ts'
import type { ExecutorComponents } from '../execution/components.ts'
import type { LookupThrottle } from '../execution/lookup-throttle.ts'
import type { KnownPeer } from '../peers/peer-table.ts'
import type { ToolchainsInUse } from '../shipping/toolchains-in-use.ts'
import type { CompatibleLedger } from './compatible-ledger.ts'
import type { LinkCosts } from './link-costs.ts'
import type { RunInNode } from './run-in-node.ts'
import type { TreePacker } from './tree-packer.ts'

/** Understands the calls of one kind of program. Its other half, which validates actions on a worker, is a `WorkerTool`. */
export interface Tool {
  /**
   * Returns an action and a policy, or a reason to run the call untouched. The plan also has the steps that only the tool
   * knows: `deliver` writes a result, `remote` adapts the action to a peer and judges the answer, and `caching` checks
   * that the inputs did not change.
   */
  plan(call: Call): Promise<Planned | Untouched>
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
  /** Called with the outcome. It may throw, to end the call by `giveUp`. */
  onOutcome?(outcome: Outcome): void
}

export interface Planned extends Plan, Described {
  readonly kind: 'action'
  /** Set for the compile of one translation unit, which may be repeated ahead of the next build. */
  readonly invocation?: CompileInvocation | undefined
  /** Set if the build probably repeats this call for other sources, so that those calls can be guessed. */
  readonly series?: Series | undefined
  /** Called after a cache miss. */
  readonly onMiss?: () => void
}

/** Calls that differ only in their source, which is their last argument. Each is known by its `output`. */
export interface Series extends Pick<CompileInvocation, 'source' | 'output'> {
  all(): readonly Pick<CompileInvocation, 'source' | 'output'>[]
}

/** A call that runs locally just as it is, and is not cached. */
export interface Untouched extends Described {
  readonly kind: 'untouched'
  readonly reason: LocalReason
  /** The option or the environment variable behind `reason`. */
  readonly cause?: string | undefined
  readonly light: boolean
  readonly prepareLocalRun?: PrepareLocalRun | undefined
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
  /** Runs the parts and ends the launcher. False if the call has to run as one after all; nothing was printed then. */
  serve(call: LauncherCall, run: RunPart): Promise<boolean>
}

/** Plans and runs the command line of `part.launcher`, and ends that launcher. Without `plan`, it is planned like any call. */
export type RunPart = (part: LauncherCall, plan?: Tool['plan']) => Promise<void>

/** What a node needs to use compatible compilers. */
export interface CompatibleComponents {
  /** Whether builds use them unless they say otherwise. */
  readonly byDefault: boolean
  readonly compilers: QualifiedCompilers
  readonly drivers: Pick<DriverQueries, 'defaults'>
  readonly ledger: CompatibleLedger
}

/** What a node needs to cache links. */
export interface LinkComponents {
  readonly inputs: LinkInputs
  readonly results: LinkResults
  readonly costs: LinkCosts
  readonly verdicts: Pick<LinkerVerdicts, 'of'>
}

/** What the tools use of a node. */
export interface ToolComponents
  extends Pick<
    ExecutorComponents,
    'clock' | 'log' | 'localSlots' | 'lightSlots' | 'pendingOutputs' | 'treeFiles' | 'nameOf' | 'privacy'
  > {
  readonly random: Random
  readonly files: FileReader
  /** The node's view of the file system. A launcher in a container or a sandbox has another. */
  readonly fileView: string
  readonly temporaryFolder: string
  readonly runInNode: RunInNode

  readonly toolchains: Pick<ToolchainRegistry, 'byDriver' | 'runsOtherPrograms' | 'pathStatesOf'>
  readonly ltoCompilers?: Pick<LtoCompilers, 'prepare'>
  /** Undefined unless this node ships its compilers to workers. */
  readonly toolchainsInUse?: Pick<ToolchainsInUse, 'note'> | undefined
  readonly compatible?: CompatibleComponents | undefined
  readonly linkedCompiles: Pick<LinkedCompiles, 'addedFlags'>
  readonly nativeTuning: Pick<NativeTuning, 'concrete'>
  readonly implicitOptions: Pick<ImplicitOptions, 'plain' | 'withInputs'>
  readonly diagnosticsProbe: Pick<DiagnosticsProbe, 'messageLocale' | 'hear' | 'colours' | 'askColours'>
  readonly treePacker: Pick<TreePacker, 'pack' | 'packLocalOnly' | 'mayGoTo'>
  readonly precompiled: Pick<PrecompiledHeaders, 'store' | 'expect'>
  /** Undefined where links are not cached. */
  readonly links?: LinkComponents | undefined
  /** Undefined where clang-tidy always runs untouched. */
  readonly tidyQueries?: TidyQueries | undefined
  readonly programFiles: Pick<ProgramFiles, 'gather'>

  /** The peers in the mesh, including those that are silent for the moment. */
  readonly peers: () => readonly KnownPeer[]
  /** Whether a peer's compilers print diagnostics in the format that they are asked for. Version 0.1.0 does not. */
  readonly honoursFormat: (peer: PeerId) => boolean
  /** Whether it pays to ask the mesh for the results of local-only actions. */
  readonly localOnlyLookups: LookupThrottle
}

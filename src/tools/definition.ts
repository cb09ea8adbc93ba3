import type { LocalReason, ReasonText } from '../action/local-reason.ts'
import type { WrapperFollower } from '../agent/agent.ts'
import type { ActionKey } from '../cache/digest.ts'
import type { MissReason } from '../cache/miss-reason.ts'
import type { Described, Tool } from '../contract/tool.ts'
import type { WorkerRules } from '../contract/worker-rules.ts'
import type { Call } from '../execution/calls/call.ts'
import type { LauncherHello } from '../execution/calls/launcher-connection.ts'
import type { NamedPaths } from '../execution/calls/named-paths.ts'
import type { PathTable } from '../inputs/path-table.ts'
import type { NodeDescription } from '../protocols/announcement.ts'
import type { PeerId } from '../protocols/mesh.ts'
import type { ToolchainInventory } from '../toolchain/shipping/inventory.ts'
import type { AnyToolchain, ToolchainId } from '../toolchain/toolchain.ts'
import type { ToolchainKind } from '../toolchain/toolchain-kind.ts'
import type { WorkerHealth } from '../worker/worker-health.ts'
import type { RequestHandler } from '../worker/worker-tool.ts'
import type { ClientHost, WorkerHost } from './host.ts'

/** All that is special about one tool. */
export interface ToolDefinition<Client = Pick<ToolClient, 'toolFor'>> {
  readonly programs: {
    readonly names: readonly string[]
    /** A compiler is also caught outside PATH, and `hgbuild NAME …` is a single call instead of a build. */
    readonly isCompiler: boolean
    /** The programs that start it during builds, besides shells, make and the like. A final `*` matches any ending. */
    readonly startedBy: readonly string[]
  }
  /** The extensions of the sources whose compiles are guessed from build files. */
  readonly guessedExtensions?: readonly string[]
  readonly toolchains: ToolchainKind
  readonly check?: ToolCheck
  /** Each half is created once for a node, and builds its own components. */
  client(host: ClientHost): Client
  worker(host: WorkerHost): ToolWorker
  /** Describes a call that ran without a plan, by its command line alone. */
  describe(call: Call): Described
  /** Must cope with any command line, also one that the tool would leave untouched. */
  namedPaths(args: readonly string[]): NamedPaths
  /** The sources that a command line names, if they can be others than its subject. For reports only. */
  sourcesIn?(args: readonly string[]): readonly string[]
  /** The names of the headers that a file includes, in any branch. For reports only. */
  includesIn?(path: string): readonly string[]
  /** For a call of any tool that this tool's build has started. */
  readonly readsSecret?: ReadsSecret
  /** What `hg cache share` prints. Undefined if the directory has no project for this tool. */
  sharingSetup?(request: SharingRequest): SharingSetup | undefined
}

/** Whether a call's arguments or inputs may hold a secret. */
export type ReadsSecret = (table: PathTable, call: Call, inputs: () => readonly string[]) => boolean

export interface SharingRequest {
  readonly cwd: string
  readonly home: string | undefined
  /** Further directories whose paths differ between colleagues. */
  readonly dependencies: readonly string[]
}

/** The change to a project after which all its checkouts give equal results. */
export interface SharingSetup {
  /** The file, and the place in it. */
  readonly where: string
  /** Empty if the file has them already. */
  readonly lines: readonly string[]
  /** The names that this user's directories then have in debug information. */
  readonly mapped: readonly { readonly directory: string; readonly name: string }[]
  readonly notes: readonly string[]
}

/** A check for `hg doctor`. */
export interface ToolCheck {
  readonly name: string
  /** Undefined if it does not apply to this system. With `todo`, it is a warning. */
  run(launcherPath: string): { readonly found: string; readonly todo?: string } | undefined
}

/** The half that serves this machine's builds. All but the default tool have only `toolFor`. */
export interface ToolClient {
  toolFor(call: Call): Tool
  /** Handlers for the requests of `hg` and `hgbuild`, by request name. */
  readonly answers: readonly (readonly [string, (args: unknown) => unknown])[]
  /** For the calls of unknown programs. */
  readonly wrappers: WrapperFollower
  /** Called with what `hgbuild` says about a build. */
  buildBegins(beginning: unknown): void
  /** Called for the calls of every tool. */
  noteCall(hello: LauncherHello): void
  /** Called when a launcher has repeated a link from the result with this key. */
  noteRepeatedLink(key: ActionKey): void
  treeRefused(peer: PeerId, toolchain: ToolchainId): void
  /** Drops the cached information about local files. */
  forget(): void
  start(): Promise<void>
}

/** The half that serves peers. */
export interface ToolWorker {
  readonly rules: WorkerRules
  /** A protocol of its own. */
  readonly requests?: RequestHandler
  /** The default tool's toolchain that stands in for one that is not installed. */
  equivalentOf?(id: ToolchainId): Promise<AnyToolchain | undefined>
  /** The default tool describes its toolchains to peers. The others are announced by their ids. */
  announce?(usable: UsableToolchains): Pick<NodeDescription, 'toolchains' | 'withdrawn'>
  /** Not called on a node without slots. */
  start?(): Promise<void>
}

export interface UsableToolchains {
  readonly installed: readonly AnyToolchain[]
  readonly shipped: readonly ToolchainInventory[]
  readonly withdrawn: ReturnType<WorkerHealth['withdrawn']>
}

/** A tool's explanations. Labels are the same for all tools, because a summary counts them together. */
export interface ToolReasons {
  /** The reasons for a local run that only this tool has. */
  readonly own: Readonly<Record<string, ReasonText>>
  /** The words for one cause of a reason, if the general ones do not fit it. */
  readonly forCause?: (reason: LocalReason, cause: string) => Partial<Pick<ReasonText, 'why' | 'remedy'>> | undefined
  /** Its own words for common reasons, and for cache misses. */
  readonly reworded: Rewording<LocalReason>
  readonly misses: Rewording<MissReason['code']>
  /** Why a call has no input tree, by its own codes. */
  readonly noTree?: Readonly<Record<string, string>>
}

type Rewording<Code extends string> = { readonly [Each in Code]?: Partial<Pick<ReasonText, 'why' | 'remedy'>> }

import { allowsRemote, isOff, NAMED_LIKE_REMOTE, parseSwitch } from '../../base/data/switches.ts'
import type { Moment } from '../../cache/cacheable.ts'
import { namesMatching, Variables } from '../../inputs/variables.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { JobTimes } from './job-log.ts'
import type { ChildRequest, ChildResult, LauncherConnection, LauncherHello } from './launcher-connection.ts'

/** One call of a compiler: by a build, or by the node itself ahead of a build. */
export interface Call {
  readonly hello: LauncherHello
  readonly env: ReadonlyMap<string, string>
  readonly options: CallOptions
  /** From before any of its inputs was looked at. */
  readonly began: Moment
  readonly times: JobTimes
  /** Undefined when no build waits for it. Nothing is then written, printed or run locally. */
  readonly launcher: LauncherConnection | undefined
  /** Waits for this call's turn on the main thread. It precedes long work that many calls may reach at once. */
  readonly timeSlice?: (() => Promise<void>) | undefined
  /** Set for a guess at a call of this build or a later one, for which the node itself may run the preprocessor. */
  readonly guess?: GuessedCall | undefined
  /** Set for a part of a split call. */
  readonly localLimit?: LocalLimit | undefined
}

export type LauncherCall = Call & { readonly launcher: LauncherConnection }

export interface GuessedCall {
  readonly cancelled: AbortSignal
  /** Set during a build. Resolves when that asks for it. */
  readonly asked?: Promise<void>
  /** Runs a local program under the constraints of its build. Without it, the program is the node's own child. */
  readonly run?: RunForGuess | undefined
  /** Called when its inputs go to a peer. */
  readonly onSent?: ((peer: PeerId) => void) | undefined
  readonly onText?: (text: EarlyText) => void
  /** Its scan may reuse what another one has seen since then. A change in between only makes the guess useless. */
  readonly scannedAfter?: number
}

export type RunForGuess = (
  argv: readonly string[],
  init: Pick<ChildRequest, 'maxBytes' | 'onOutput'> & { readonly cwd: string; readonly env: readonly string[] },
  signal: AbortSignal,
) => Promise<ChildResult | undefined>

/** Source that was preprocessed for a guess. */
export interface EarlyText {
  readonly text: Uint8Array
  /** Preprocesses it once more. Undefined if that fails. */
  again(): Promise<Uint8Array | undefined>
  /** Set if it was made in a group with others. Calls `withdraw` if such texts turn out to be unreliable. */
  readonly onGroupsRejected?: ((withdraw: () => void) => void) | undefined
}

/** Limits how many jobs of one call run on this machine at once, to what the plain call would run. */
export interface LocalLimit {
  /** Runs local work within the limit. Take local slots inside `work`: a slot that waits here can deadlock. */
  hold<T>(work: () => Promise<T>, signal: AbortSignal): Promise<T>
  /** How many more jobs may run locally now. */
  room(idleCores: number): number
}

/** What the user asked for beside the command line; `hgbuild` sets it in the environment. */
export interface CallOptions {
  /** The `hgbuild` that the call belongs to. */
  readonly build: string | undefined
  readonly remote: boolean
  /** Whether cached results may be used. */
  readonly cache: boolean
  /** Whether its result replaces the cached one. */
  readonly recache: boolean
  readonly fallback: boolean
  /** Whether every result from a peer or the cache is compared with a local compile. */
  readonly verify: boolean
  /** Whether compatible compilers may be used. Undefined leaves that to the node's setting. */
  readonly compatible?: boolean | undefined
  /** Whether its build's guesses may use this machine's idle cores. */
  readonly allCores?: boolean | undefined
  /** Whether edits may continue in a paused compiler. Undefined leaves that to the node's setting. */
  readonly incremental?: boolean | undefined
  /** The only peer that may compile it: `hg selftest` tries each in turn. */
  readonly peer: PeerId | undefined
  /** Whether to print where it was compiled. */
  readonly announces: boolean
}

/** A call that begins now. */
export function callOf(hello: LauncherHello, began: Moment, launcher?: LauncherConnection): Call {
  const env = new Variables(environmentOf({ hello }))
  const options = {
    build: env.get('HG_BUILD'),
    remote: allowsRemote(namesMatching(env, NAMED_LIKE_REMOTE).map((name) => [name, env.get(name)])),
    cache: !isOff(env.get('HG_CACHE')) && env.get('HG_CACHE') !== 'replace',
    recache: env.get('HG_CACHE') === 'replace',
    fallback: !isOff(env.get('HG_FALLBACK')),
    verify: parseSwitch(env.get('HG_VERIFY')) === true,
    compatible: parseSwitch(env.get('HG_COMPATIBLE')),
    allCores: parseSwitch(env.get('HG_ALL_CORES')),
    incremental: parseSwitch(env.get('HG_INCREMENTAL')),
    peer: (env.get('HG_PEER') || undefined) as PeerId | undefined,
    announces: hello.announcesPlace && env.get('HG_QUIET') === undefined,
  }
  return { hello, env, options, began, times: {}, launcher }
}

/** The launcher's variables by name. On Windows `Path` means PATH. */
export function environmentOf(
  { hello }: { readonly hello: Pick<LauncherHello, 'env'> },
  platform: NodeJS.Platform = process.platform,
): ReadonlyMap<string, string> {
  const env = new Map<string, string>()
  for (const variable of hello.env) {
    const equals = variable.indexOf('=')
    const name = variable.slice(0, equals)
    if (equals > 0) env.set(platform === 'win32' ? name.toUpperCase() : name, variable.slice(equals + 1))
  }
  return env
}

/** Whether a launcher may see other files than the node: services, containers and sandboxes have their own mounts. */
export function hasOtherView({ fileView }: { readonly fileView: string }, { hello }: Call): boolean {
  return hello.fileView !== fileView
}

/** Whether a user has typed it as `hgbuild cc`, outside any build. */
export function isTypedByUser({ hello, options, env }: Call): boolean {
  return hello.announcesPlace && options.build === undefined && !env.has('MAKELEVEL')
}

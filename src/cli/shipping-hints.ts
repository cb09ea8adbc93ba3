import type { GapState } from '../shipping/toolchain-gaps.ts'
import { isGapList, type ToolchainGap } from '../status/toolchain-listing.ts'
import { type AskAgent, askList } from './agent-client.ts'
import { counted, listed, type Notice } from './terminal/wording.ts'

/** Why some peers cannot use this machine's compiler, and what would change that. */
export interface ShippingHint extends Notice {
  readonly state: GapState
}

/** Peers in the same state, as the texts name them. */
interface Group {
  /** `pi and nas lack gcc 14.2.0`. */
  readonly lack: string
  readonly compilers: string
  readonly gaps: readonly ToolchainGap[]
}

/** The words for each state. */
export const SHIPPING_TEXTS: {
  readonly [State in GapState]: (group: Group) => readonly [problem: string, hint: string]
} = {
  fetching: ({ compilers, gaps }) => [
    `${compilers} ${compilers.includes(' and ') ? 'are' : 'is'} being sent to ${transferProgress(gaps)}`,
    '`hg peers` shows the progress',
  ],
  'no-sandbox': ({ lack }) => [
    `${lack}, and a peer’s compiler runs only in a sandbox`,
    '`hg doctor` there shows how to enable the sandbox',
  ],
  unshippable: ({ lack }) => [`${lack}, which cannot be sent`, '`hg toolchains` shows why'],
  pending: ({ lack }) => [`${lack} so far`, 'if that lasts, `hg toolchains` there shows why'],
  'does-not-fetch': ({ lack }) => [lack, 'to fetch it, a node needs a `--toolchain-size` above 0'],
  'not-offered': ({ lack }) => [lack, 'it is not sent because of `--no-ship-toolchains`'],
  'needs-opt-in': ({ lack }) => [lack, 'NVIDIA’s programs are sent only with `--ship-cuda`'],
}

/** The other states follow from somebody's settings, so no build repeats them. */
const AFTER_BUILDS: readonly GapState[] = ['fetching', 'no-sandbox', 'unshippable', 'pending']
const STATES: readonly GapState[] = [...AFTER_BUILDS, 'does-not-fetch', 'not-offered', 'needs-opt-in']

/** The local reasons that more workers would have avoided. */
const WANTED_WORKERS = ['no-toolchain', 'toolchain-in-transit', 'peers-busy']

/** The peers that lack a compiler of this machine's builds. */
export function toolchainGapsOf(ask: AskAgent): Promise<readonly ToolchainGap[]> {
  return askList(ask, 'toolchain-gaps', isGapList)
}

/** One hint for each state that peers are in. */
export function shippingHints(all: readonly ToolchainGap[]): readonly ShippingHint[] {
  return STATES.flatMap((state) => {
    const gaps = all.filter((gap) => gap.state === state)
    if (gaps.length === 0) return []
    const peers = listed(gaps.map(({ peer }) => peer))
    const compilers = listed([...new Set(gaps.map(({ compiler }) => compiler))])
    const lack = `${peers} ${gaps.length === 1 ? 'lacks' : 'lack'} ${compilers}`
    const [problem, hint] = SHIPPING_TEXTS[state]({ lack, compilers, gaps })
    return { state, problem, hint }
  })
}

/** The lines that follow the summary of a build which more workers would have helped. */
export async function shippingLines(
  ask: AskAgent,
  localReasons: Readonly<Record<string, number>>,
): Promise<readonly string[]> {
  if (!WANTED_WORKERS.some((reason) => (localReasons[reason] ?? 0) > 0)) return []
  return shippingHints(await toolchainGapsOf(ask))
    .filter(({ state }) => AFTER_BUILDS.includes(state))
    .map(({ problem, hint }) => `${problem}; ${hint}`)
}

/** `2 peers (40%)`. */
export function transferProgress(gaps: readonly ToolchainGap[]): string {
  const total = gaps.reduce((sum, { percent }) => sum + (percent ?? 0), 0)
  return `${counted(gaps.length, 'peer')} (${Math.floor(total / gaps.length)}%)`
}

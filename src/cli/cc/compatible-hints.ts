import type { UnfitReason } from '../../sandbox/sandbox-proof.ts'
import type { WorkerStatus } from '../../status/snapshot.ts'
import { COMPATIBLE_TERMS, OPT_IN } from '../../tools/cc/compatible/opt-in.ts'
import {
  isProbeListing,
  type OwnClang,
  type ProbeListing,
  type ProbeStatus,
} from '../../tools/cc/compatible/probe-listing.ts'
import { isClang } from '../../tools/cc/toolchain/llvm-version.ts'
import type { AskAgent } from '../agent-client.ts'
import { listed, type Notice } from '../terminal/wording.ts'
import { installClang } from './install-clang.ts'

type Machine = Pick<WorkerStatus, 'name' | 'os' | 'toolchains' | 'withdrawn'>

export interface CompatibleView {
  readonly self: Machine
  /** Peers that lack this machine's compiler. */
  readonly peers: readonly Machine[]
  readonly probes: readonly ProbeStatus[]
  /** The clang that was used. Without it, the hints are for the first that this machine has. */
  readonly clang?: OwnClang | undefined
  readonly isOptedIn: boolean
}

/** The probes for a build's compilers, or all. They are null if the build did not ask for any. */
export async function probesOf(ask: AskAgent, build?: string): Promise<ProbeListing> {
  return (await ask('compatible-probes', isProbeListing, { build }).catch(() => undefined)) ?? { probes: null }
}

/** Whether a machine has a clang that may qualify for clients with that major version of LLVM. */
export function hasClang({ toolchains }: Pick<Machine, 'toolchains'>, major: number | undefined): boolean {
  return major !== undefined && toolchains.some(({ llvmMajor }) => llvmMajor === major)
}

/** Why no compiler is compatible with a clang whose version of LLVM is not known. */
export function unknownVersionHint(version: string): Notice {
  return {
    problem: `no compatible compiler qualifies: hybridgrid does not know which version of LLVM this machine’s ${version} is based on`,
    hint: COMPATIBLE_ADVICE['known-clang'],
  }
}

/** What the user has to install and to switch on, so that the peers can help. */
function setupHint(view: CompatibleView): Notice | undefined {
  const { self, peers, probes, isOptedIn, clang = firstClang(self) } = view
  // A node lists no compilers before it has identified them.
  if (peers.length === 0 || (clang === undefined && self.toolchains.length === 0)) return undefined
  // A machine without a clang can adopt a peer's version.
  const major = clang ? clang.llvmMajor : peers.map((peer) => firstClang(peer)?.llvmMajor).find(Boolean)
  if (clang !== undefined && major === undefined) return unknownVersionHint(clang.version)
  const lacking = peers.filter((peer) => !hasClang(peer, major))
  const concerned = peers.filter((peer) => lacking.includes(peer) || (!isOptedIn && !hasFailedAll(peer, probes)))
  if (concerned.length === 0) return undefined
  // On a Mac, cc and gcc are clang.
  const optIn = self.os === 'darwin' ? OPT_IN : `build with clang, and ${OPT_IN}`
  const steps = [...installSteps(lacking, clang ? undefined : self, major), ...(isOptedIn ? [] : [optIn])]
  const lack = concerned.length === 1 ? 'lacks' : 'lack'
  return {
    problem: `${namesOf(concerned)} ${lack} this machine’s compiler, but could help with clang${major ? ` ${major}` : ''}`,
    hint: steps.join(', then '),
  }
}

/** `self` is set if this machine needs clang too. */
function installSteps(peers: readonly Machine[], self: Machine | undefined, major?: number): readonly string[] {
  if (major === undefined) return [COMPATIBLE_ADVICE['same-clang'](namesOf(peers))]
  const byCommand = Map.groupBy(peers, (peer) => installClang(peer, major))
  const installs = [...byCommand].map(([command, at]) => `\`${command}\` on ${namesOf(at)}`)
  if (self !== undefined) installs.push(`\`${installClang(self, major)}\` here`)
  return installs.length === 0 ? [] : [COMPATIBLE_ADVICE['install-clang'](installs.join(' and '))]
}

function firstClang({ toolchains }: Machine): OwnClang | undefined {
  return toolchains.find(({ llvmMajor }) => llvmMajor !== undefined) ?? toolchains.find(isClang)
}

/** Why the peer's compilers have not qualified: one hint for each kind of compile that none of them may do. */
export function failureHints(peer: Machine, probes: readonly ProbeStatus[]): readonly Notice[] {
  const own = probesAt(peer, probes)
  const kinds = Map.groupBy(own, ({ language, lto }) => `${language.toUpperCase()}${lto === 'none' ? '' : ' with LTO'}`)
  return [...kinds].flatMap(([kind, ofKind]) => {
    const [probe] = ofKind
    if (probe === undefined || ofKind.some(({ why }) => why === null)) return []
    const { name, toolchains } = peer
    const compiler = `${toolchains.find(({ id }) => id === probe.toolchain)?.version} on ${name}`
    if (probe.state === 'unanswered')
      return {
        problem: `${compiler} could not be tested: ${probe.why}`,
        hint: COMPATIBLE_ADVICE['doctor-on-peer'](name),
      }
    if (probe.fault === 'client') {
      return {
        problem: `no compatible compiler qualifies for ${kind}: even without a peer, the test program ${probe.why}`,
        hint: COMPATIBLE_ADVICE['runnable-target'],
      }
    }
    return {
      problem: `${compiler} does not qualify for ${kind}: the test program ${probe.why}`,
      hint: probe.lto === 'none' ? COMPATIBLE_ADVICE['other-build'](name) : COMPATIBLE_ADVICE['no-lto'](name),
    }
  })
}

/** Why a peer does not offer a compiler that it has, and that could help this machine. */
export function withdrawalHint(peer: Machine, self: Machine, major = firstClang(self)?.llvmMajor): Notice | undefined {
  const withdrawn = peer.withdrawn?.find(
    ({ id, llvmMajor }) =>
      self.toolchains.some((own) => own.id === id) || (major && llvmMajor === major && !hasClang(peer, major)),
  )
  if (withdrawn === undefined) return undefined
  const why = WITHDRAWALS.get(withdrawn.reason) ?? 'it fails the health check'
  return {
    problem: `${peer.name} has ${withdrawn.version}, but does not offer it: ${why}`,
    hint: COMPATIBLE_ADVICE['withdrawn'](peer.name),
  }
}

const WITHDRAWALS: ReadonlyMap<string, string> = new Map<UnfitReason, string>([
  ['hidden-file', 'it reads a file that the sandbox hides'],
  ['fails', 'it cannot compile a test file'],
  ['differs', 'two compiles of a test file gave different objects'],
])

/** How to let a peer's clang help, apart from `OPT_IN`. The tests follow each piece by its name. */
export const COMPATIBLE_ADVICE = {
  'known-clang': 'update hybridgrid, or build with a clang that has LLVM’s own version numbers, such as Homebrew’s',
  'same-clang': (peers: string) => `install the same major version of clang here and on ${peers}`,
  'install-clang': (commands: string) => `run ${commands}`,
  'doctor-on-peer': (peer: string) => `run \`hg doctor\` and \`hg peers\` on ${peer}`,
  'runnable-target': 'this machine must be able to link and run programs for the build’s target',
  'other-build': (peer: string) => `install another build of that version of clang on ${peer}`,
  'no-lto': (peer: string) =>
    `build without \`-flto\`, or install a clang on ${peer} whose bitcode this machine’s linker reads`,
  withdrawn: (peer: string) => `see \`hg node logs\` on ${peer}, which tests it again every minute`,
} as const

/** All kinds of hints, each once. */
export function compatibleHints(view: CompatibleView): readonly Notice[] {
  const withdrawal = (peer: Machine) => withdrawalHint(peer, view.self, view.clang?.llvmMajor)
  const setup = setupHint({ ...view, peers: view.peers.filter((peer) => withdrawal(peer) === undefined) })
  const all = [
    setup ?? [],
    view.peers.flatMap((peer) => withdrawal(peer) ?? []),
    ...view.peers.map((peer) => failureHints(peer, view.probes)),
  ].flat()
  return [...new Map(all.map((hint) => [hint.problem, hint])).values()]
}

export function probesAt({ toolchains }: Machine, probes: readonly ProbeStatus[]): readonly ProbeStatus[] {
  return probes.filter(({ toolchain }) => toolchains.some(({ id }) => id === toolchain))
}

function hasFailedAll(peer: Machine, probes: readonly ProbeStatus[]): boolean {
  const own = probesAt(peer, probes)
  return own.length > 0 && own.every(({ state }) => state === 'failed')
}

function namesOf(machines: readonly Machine[]): string {
  return listed(machines.map(({ name }) => name))
}

/** What `hg config set compatible true` prints. */
export const OPTED_IN = `from now on, ${COMPATIBLE_TERMS}\n`

/** A platform to compile for, as the user named it. */
export interface Target {
  readonly name: string
  /** The prefix of the platform's GNU compilers, such as `aarch64-linux-gnu`. */
  readonly triple: string
  /** What the name specifies. An omitted field matches anything. */
  readonly kind: MachineKind
}

interface MachineKind {
  readonly arch: string
  readonly os?: string
  readonly abi?: string
}

/** Debian's architecture names, which are familiar from downloads, and their compiler triples. */
const ARCHITECTURES: Readonly<Record<string, string>> = {
  amd64: 'x86_64-linux-gnu',
  arm64: 'aarch64-linux-gnu',
  armel: 'arm-linux-gnueabi',
  armhf: 'arm-linux-gnueabihf',
  i386: 'i686-linux-gnu',
  loong64: 'loongarch64-linux-gnu',
  mips64el: 'mips64el-linux-gnuabi64',
  ppc64el: 'powerpc64le-linux-gnu',
  riscv64: 'riscv64-linux-gnu',
  s390x: 's390x-linux-gnu',
}

/** Operating systems that can be named as a target, and the triple that each most likely means. */
const OTHER_SYSTEMS: Readonly<Record<string, string>> = {
  macos: 'arm64-apple-darwin',
  windows: 'x86_64-w64-mingw32',
}

/** The variable that names a target with no local compiler, so that each compile need not check again. */
export const MADE_BY_PEERS = 'HG_MADE_BY_PEERS'

/** The target names as shown in help texts. */
export const TARGET_NAMES = 'amd64|arm64|windows|...|TRIPLE'

/** Parses `arm64`, `windows` or a triple such as `aarch64-linux-gnu`; undefined for anything else. */
export function readTarget(word: string | undefined): Target | undefined {
  if (word === undefined) return undefined
  const triple = Object.hasOwn(ARCHITECTURES, word) ? ARCHITECTURES[word] : undefined
  if (triple !== undefined) {
    const { arch, abi } = kindOf(triple)
    // 32-bit ARM has incompatible soft-float and hard-float ABIs. Elsewhere the architecture is enough.
    return { name: word, triple, kind: arch === 'arm' && abi !== undefined ? { arch, abi } : { arch } }
  }
  const system = Object.hasOwn(OTHER_SYSTEMS, word) ? OTHER_SYSTEMS[word] : undefined
  if (system !== undefined) {
    const { arch, os } = kindOf(system)
    return { name: word, triple: system, kind: { arch, os } }
  }
  return TRIPLE.test(word) ? { name: word, triple: word, kind: kindOf(word) } : undefined
}

const TRIPLE = /^[a-z][a-z0-9_]*(?:-[a-z0-9_.]+){1,3}$/

/** Whether a compiler with the triple `made` builds for a target. macOS must be named: `arm64` never matches it. */
export function makesFor(made: string, { kind }: Target): boolean {
  const { arch, os, abi } = kindOf(made)
  const isSystem = kind.os === undefined ? os !== 'darwin' : kind.os === os
  return arch === kind.arch && isSystem && (kind.abi ?? abi) === abi
}

/** Like `makesFor`, but a bare architecture means Linux, so an arm64 Mac's own compiler does not match `arm64`. */
export function makesForExactly(made: string, target: Target): boolean {
  return makesFor(made, target) && kindOf(made).os === kindOf(target.triple).os
}

/** Whether programs for a target run on a platform, given by Node.js's names for architecture and OS. */
export function runsOn({ arch, os }: { readonly arch: string; readonly os: string }, { kind }: Target): boolean {
  return (SPELLINGS.get(arch) ?? arch) === kind.arch && (kind.os ?? os) === os
}

/** Whether a compiler with the triple `made` builds for Windows. */
export function isForWindows(made: string): boolean {
  return kindOf(made).os === 'win32'
}

/** Parses a triple, ignoring the vendor: `x86_64-pc-linux-gnu` equals `x86_64-linux-gnu`. */
function kindOf(triple: string): Required<MachineKind> {
  const [first = '', ...rest] = triple.split('-')
  const system = rest.join('-')
  const os = SYSTEMS.find(([pattern]) => pattern.test(system))?.[1] ?? system
  return { arch: SPELLINGS.get(first) ?? first, os, abi: ABI.exec(system)?.[0] ?? '' }
}

/** Maps the architecture names of Node.js, Apple, Debian and other distributions to GNU's. */
const SPELLINGS: ReadonlyMap<string, string> = new Map([
  ['x64', 'x86_64'],
  ['amd64', 'x86_64'],
  ['arm64', 'aarch64'],
  ['ia32', 'i686'],
  ['i386', 'i686'],
  ['i486', 'i686'],
  ['i586', 'i686'],
  ['armv6l', 'arm'],
  ['armv7l', 'arm'],
  ['armv7', 'arm'],
  ['ppc64le', 'powerpc64le'],
])

const SYSTEMS: readonly (readonly [pattern: RegExp, os: string])[] = [
  [/android/, 'android'],
  [/linux/, 'linux'],
  [/darwin|macos/, 'darwin'],
  [/mingw|windows|w64/, 'win32'],
]

/** The ABIs other than the default `gnu`. */
const ABI = /musl\w*|gnueabihf|gnueabi|gnuabi64|gnux32|msvc/

/** Whether a compiler's default target, or one that its arguments name, has Microsoft's ABI. */
export function mayTargetMsvc(defaultTarget: string, args: readonly string[]): boolean {
  const named = args.filter((arg, at) => arg.startsWith('--target=') || args[at - 1] === '-target')
  return [defaultTarget, ...named].some((triple) => /-(?:msvc[\d.]*|windows|win32)$/.test(triple))
}

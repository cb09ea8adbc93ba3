export type Turn = 1 | 2

/** Tests that CI runs only in their turn, or when their own code has changed. */
export interface SlowSuite {
  readonly name: string
  readonly turn: Turn
  /** The starts of its commands' names, which are `LEVEL: FILE`. */
  readonly tests: readonly string[]
  /** Matches the paths of its own code. Its test files count too. */
  readonly code: RegExp
}

/** These guard against wrong results and leaks, so they run even if their suite does not. */
export const ALWAYS_RUN =
  /^integration: .*\/(oracle\/|random-projects\/|repeats\/|privacy\/|unchecked-paths|implicit-inputs|traced-inputs)/

const integration = (...names: readonly string[]) => names.map((name) => `integration: test/integration/${name}`)
const lan = (...names: readonly string[]) => names.map((name) => `lan: test/lan/${name}`)

/** Keep the turns about equally long; the runner's `--plan` prints their times. Tests that are in no suite always run. */
export const SLOW_SUITES: readonly SlowSuite[] = [
  // The first two have different turns, because the sanitizers repeat most of the other's files.
  { name: 'sanitizers', turn: 1, tests: integration('sanitizers/'), code: /^src\/.*\.[ch]$/ },
  {
    name: 'launcher and sandbox',
    turn: 2,
    tests: integration('launcher.', 'launcher-slots', 'known-builds', 'sandbox'),
    code: /^src\/(launcher|sandbox)\//,
  },
  { name: 'Wine', turn: 1, tests: integration('windows/'), code: /windows/ },
  { name: 'CUDA', turn: 1, tests: integration('nvcc/'), code: /nvcc|cuda/ },
  { name: 'Rust', turn: 2, tests: integration('rust/'), code: /\b(rustc?|cargo)\b/ },
  { name: 'clang-tidy', turn: 1, tests: integration('clang-tidy/'), code: /clang-tidy/ },
  {
    name: 'storage',
    turn: 2,
    tests: integration('storage/', 'gateway/'),
    code: /^src\/cache\/(remote|archive)|storage|gateway/,
  },
  {
    name: 'packages and services',
    turn: 2,
    tests: integration('packages/', 'installed/', 'service', 'invite-service'),
    code: /^(bin|scripts|src\/cli\/service)\/|^package/,
  },
  {
    name: 'old releases',
    turn: 1,
    tests: [...integration('versions/'), ...lan('released-')],
    code: /^src\/protocols\/|format-versions/,
  },
  {
    name: 'newest compilers',
    turn: 2,
    tests: ['compilers: '],
    code: /^src\/tools\/cc\/(option-allowlist|families|lto|thin-lto)\/|newest-compilers/,
  },
  {
    name: 'large LAN builds',
    turn: 2,
    tests: lan('cmake-build', 'clang-build', 'configure-build', 'terminal-build'),
    code: /^src\/scheduler\/placing\/|^test\/lan\/builds\//,
  },
  {
    name: 'simulated Mac and PC',
    turn: 1,
    tests: lan('mac-', 'simulated-', 'checklist'),
    code: /\b(mac|macos|mach-o|darwin|apple|simulated|desk)\b/,
  },
  {
    name: 'other compilers on peers',
    turn: 2,
    tests: [...integration('compatible', 'equivalent-', 'shipping/'), ...lan('shipped-')],
    code: /\/(compatible|equivalence|shipping)\//,
  },
  {
    name: 'networks',
    turn: 1,
    tests: lan('trouble', 'without-multicast', 'invite', 'key-rotation'),
    code: /^src\/node\/(libp2p|networks|invite|rotation)\//,
  },
  {
    name: 'status pages',
    turn: 1,
    tests: [...integration('page', 'prometheus'), ...lan('status-pages')],
    code: /^src\/page\/|^src\/status\/(http|metrics)|^examples\/monitoring/,
  },
  {
    name: 'self-test and manual',
    turn: 2,
    tests: lan('selftest', 'manual'),
    code: /selftest|^docs\/(tutorial|recipes)/,
  },
  {
    name: 'compiling ahead',
    turn: 1,
    tests: integration('ahead/', 'replay'),
    code: /^src\/scheduler\/(ahead|speculation)\/|^bench\/replay\//,
  },
  {
    name: 'CMake and teams',
    turn: 2,
    tests: integration('cmake-trees', 'team/'),
    code: /cmake|^src\/tools\/cc\/sharing\//,
  },
]

/** Tests that CI runs only in their turn, or when their own code has changed. */
export interface SlowSuite {
  readonly name: string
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

/** Tests that are in no suite always run. */
export const SLOW_SUITES: readonly SlowSuite[] = [
  { name: 'sanitizers', tests: integration('sanitizers/'), code: /^src\/.*\.[ch]$/ },
  {
    name: 'launcher and sandbox',
    tests: integration('launcher.', 'launcher-slots', 'known-builds', 'sandbox'),
    code: /^src\/(launcher|sandbox)\//,
  },
  { name: 'Wine', tests: integration('windows/'), code: /windows/ },
  { name: 'CUDA', tests: integration('nvcc/'), code: /nvcc|cuda/ },
  { name: 'Rust', tests: integration('rust/'), code: /\b(rustc?|cargo|observer)\b/ },
  { name: 'clang-tidy', tests: integration('clang-tidy/'), code: /clang-tidy/ },
  {
    name: 'storage',
    tests: integration('storage/', 'gateway/'),
    code: /^src\/cache\/(remote|archive)|storage|gateway/,
  },
  {
    name: 'packages and services',
    tests: integration('packages/', 'installed/', 'service', 'invite-service'),
    code: /^(bin|scripts|src\/cli\/service)\/|^package/,
  },
  {
    name: 'old releases',
    tests: [...integration('versions/'), ...lan('released-')],
    code: /^src\/protocols\/|format-versions/,
  },
  {
    name: 'newest compilers',
    tests: ['compilers: '],
    code: /^src\/tools\/cc\/(option-allowlist|families|lto|thin-lto)\/|newest-compilers/,
  },
  {
    name: 'large LAN builds',
    tests: lan('main-build', 'cmake-build', 'clang-build', 'configure-build', 'terminal-build', 'single-compile'),
    code: /^src\/scheduler\/placing\/|^test\/lan\/builds\//,
  },
  {
    name: 'simulated Mac and PC',
    tests: lan('mac-', 'simulated-', 'checklist'),
    code: /\b(mac|macos|mach-o|darwin|apple|simulated|desk)\b/,
  },
  {
    name: 'other compilers on peers',
    tests: [...integration('compatible', 'equivalent-', 'shipping/'), ...lan('shipped-')],
    code: /\/(compatible|equivalence|shipping)\//,
  },
  {
    name: 'networks',
    tests: lan('trouble', 'without-multicast', 'invite', 'key-rotation', 'lab.', 'untrusted-', 'container-worker'),
    code: /^src\/node\/(libp2p|networks|invite|rotation)\//,
  },
  {
    name: 'status pages',
    tests: [...integration('page', 'prometheus'), ...lan('status-pages')],
    code: /^src\/page\/|^src\/status\/(http|metrics)|^examples\/monitoring/,
  },
  {
    name: 'self-test and manual',
    tests: lan('selftest', 'manual'),
    code: /selftest|^docs\/(tutorial|recipes)/,
  },
  {
    name: 'compiling ahead',
    tests: integration('ahead/', 'replay'),
    code: /^src\/look-ahead\/|^bench\/replay\//,
  },
  {
    name: 'CMake and teams',
    tests: integration('cmake-trees', 'team/', 'colleagues', 'two-worktrees'),
    code: /cmake|^src\/tools\/cc\/sharing\//,
  },
  {
    name: 'disturbances',
    tests: integration('disturbances/', 'peer-failures', 'small-worker', 'stopped-compiler'),
    code: /^src\/(agent|execution|worker)\//,
  },
  {
    name: 'wrappers and shells',
    tests: integration(
      'compilers-by-path',
      'invisible-wrappers',
      'job-control',
      'linked-tools',
      'ways-of-helping/',
      'mercurial',
      'spawners',
    ),
    code: /^src\/cli\/(build|wrappers)\//,
  },
  {
    name: 'starting nodes',
    tests: integration(
      'odd-',
      'slow-start',
      'started-node',
      'shared-state',
      'two-users',
      'other-identities',
      'unreadable-',
      'pause',
    ),
    code: /^src\/(cli\/nodes|node\/settings)\//,
  },
  {
    name: 'architectures and LTO',
    tests: integration('architectures', 'lto-', 'module-scans'),
    code: /architectures|\blto\b/,
  },
  {
    name: 'observed projects and plugins',
    tests: integration('observed/real-'),
    code: /\/observe[dr]\b/,
  },
  { name: 'explanations', tests: integration('why'), code: /^src\/status\/(explanation|history)\/|\/why/ },
]

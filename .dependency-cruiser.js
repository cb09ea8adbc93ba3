/** The directories of `src`. Each imports only from itself and from those before it. */
const LAYERS = [
  ...['base', 'inputs', 'action', 'observer', 'toolchain', 'sandbox', 'protocols', 'cache'],
  ...['scheduler/peers', 'scheduler/placing', 'shipping'],
  ...['execution/calls', 'execution/remote', 'contract', 'worker'],
  ...['privacy', 'serving', 'planning', 'verification'].map((name) => `execution/${name}`),
  ...['agent', 'look-ahead/speculation', 'look-ahead/ahead', 'repeats', 'tools', 'status', 'node'],
]

/** What each directory may import. The page is a separate program, which only `cli` may use. */
const IMPORTS = {
  ...Object.fromEntries(LAYERS.map((layer, at) => [layer, LAYERS.slice(0, at)])),
  page: ['base', 'status'],
  cli: [...LAYERS, 'page'],
}

const within = (...directories) => `^src/(${directories.join('|')})/`
const forbid = (name, from, to) => ({ name, severity: 'error', from, to })

const TOOL = '^src/tools/(?!shared/)[^/]+/'
/** A tool's own directory, or that of its commands. */
const OF_A_TOOL = '^src/(?:tools|cli)/([^/]+)/'
/** clang-tidy parses C, nvcc runs a C++ compiler, and the self-test compiles C. */
const USERS_OF_CC = within('tools/clang-tidy', 'tools/nvcc', 'cli/selftest')
const REGISTRY = '^src/tools/registry[.]ts$'
const REASONS = '^src/tools/reasons[.]ts$'

export default {
  forbidden: [
    ...Object.entries(IMPORTS).map(([directory, allowed]) =>
      forbid('layers', { path: within(directory) }, { path: '^src/', pathNot: within(directory, ...allowed) }),
    ),
    forbid('unlisted-directory', { pathNot: within(...Object.keys(IMPORTS)) }, {}),
    // The contract has only types, and they are recursive: a plan's steps have plans.
    forbid('circular-import', { pathNot: within('contract') }, { circular: true }),
    // A machine's client and its worker serve different people, and meet only over the network.
    forbid('client-imports-worker', { path: within('execution', 'agent') }, { path: within('worker') }),
    forbid('worker-imports-client', { path: within('worker') }, { path: within('execution') }),
    forbid('libp2p-outside-node', { pathNot: within('node') }, { path: '(^|node_modules/)(@?libp2p|@chainsafe|@multiformats)(/|$)' }),
    // All other code reaches a tool through the lists of definitions and of reasons.
    forbid('private-tool', { pathNot: [OF_A_TOOL, REGISTRY, REASONS] }, { path: TOOL }),
    forbid('private-tool', { path: OF_A_TOOL }, { path: TOOL, pathNot: within('tools/$1', 'tools/cc') }),
    forbid('private-tool', { path: OF_A_TOOL, pathNot: [USERS_OF_CC, within('tools/cc', 'cli/cc')] }, { path: within('tools/cc') }),
    forbid('private-tool', { path: REGISTRY }, { path: TOOL, pathNot: `${TOOL}definition[.]ts$` }),
    forbid('private-tool', { path: REASONS }, { path: TOOL, pathNot: `${TOOL}reasons[.]ts$` }),
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    parser: 'tsc',
    tsPreCompilationDeps: true,
    skipAnalysisNotInRules: true,
  },
}

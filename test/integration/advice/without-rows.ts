/** Texts that ask nothing of the user, or only say where to read more. */
export const ASKS_NOTHING =
  /^(?:No action needed(?:[.:]|, unless that happens in every build\.$)|nothing is needed|The next build will|The same call will|they are replaced|this node will|until that changes|the node accepts none|See (?:docs\/|“|what it printed)|Only slow links)/

/** Advice that only another operating system, or another kind of container or kernel, can show. */
export const NEEDS_ANOTHER_PLATFORM: readonly string[] = [
  'discovery/local-network-denied',
  'discovery/wsl-nat',
  'doctor/allow-folders',
  'doctor/close-watchers',
  'doctor/install-mingw',
  'doctor/peer-of-container',
  'nvcc/cuda-module-id', // It needs CUDA 11, whose nvcc conda-forge does not have.
  'sandbox/apparmor',
  'sandbox/container',
  'sandbox/kubernetes',
  'sandbox/selinux',
  'sandbox/service',
  'sandbox/user-namespaces',
  'unreached/local-network-denied',
]

/** team/advice.test.ts follows these. */
export const FOLLOWED_BY_COLLEAGUES: readonly string[] = [
  'sharing/drop-option',
  'sharing/newer-compiler',
  'sharing/no-precompiled-header',
  'sharing/no-sanitizer',
  'sharing/prefix-maps',
  'sharing/real-path',
  'sharing/relative-macro',
  'sharing/unset-variable',
]

/** This advice needs a LAN. trouble.test.ts and invite.test.ts in test/lan follow it. */
export const FOLLOWED_IN_A_LAN: readonly string[] = [
  'firewall/allow-mdns',
  'firewall/open-port',
  'join/enter-code',
  'join/invite',
  'unreached/no-connection',
  'unreached/other-key',
  'unreached/other-version',
]

/** Only a bug in hybridgrid leads to this advice, which is to report it. */
export const ASKS_FOR_A_REPORT: readonly string[] = [
  'doctor/report-peer-failure',
  'doctor/report-scanner',
  'local/internal',
  'rustc/unknown-layout',
  'uncached/unlisted-input',
]

import { CACHE_TRANSFER_MAX_MS } from '../../base/limits/cache-limits.ts'
import { COMPILE_WALL_MAX_MS, NAME_MAX_LENGTH, OVERDUE_MARGIN_MS, SLOTS_MAX } from '../../base/limits/limits.ts'
import { type Setting, setting, toggle } from './setting.ts'
import {
  bucketUrl,
  compilerOptions,
  file,
  hostName,
  nodeName,
  oneOf,
  PORT_MAX,
  peerAddresses,
  size,
  wholeNumber,
} from './setting-kinds.ts'

const GIB = 1024 ** 3
/** One day; a longer idle timeout is as good as none. */
const IDLE_EXIT_MAX_MS = 86_400_000

/** Every option of `hg node start`. After a change, run `node scripts/write-settings.ts`. */
export const SETTINGS = {
  name: setting('--name NAME', {
    kind: nodeName,
    fallback: ({ hostname }) => nameFrom(hostname),
    help: 'The name under which this machine appears in `hg peers` and in build summaries.',
    defaultText: 'the host name',
  }),
  slots: setting('--slots N', {
    kind: wholeNumber(0, SLOTS_MAX),
    fallback: ({ cores }) => Math.min(cores, SLOTS_MAX),
    help: 'How many compiles this machine runs at once for other machines. It offers fewer while memory is short, and none with 0. Your own builds are limited by their `-j`, not by this setting.',
    defaultText: "the number of cores, or the container's CPU quota",
  }),
  workOnBattery: toggle('--work-on-battery', {
    help: 'Compile for other machines, and preprocess on idle cores, even while this one runs on battery.',
  }),
  idlePreprocessing: toggle('--no-idle-preprocessing', {
    help: 'Do not preprocess compiled sources on idle cores. Some [changes without effect](cache.md#changes-that-cost-no-compile) then cost a compile.',
  }),
  port: setting('--port PORT', {
    kind: wholeNumber(0, PORT_MAX),
    fallback: () => 9000,
    help: 'The TCP port on which other nodes connect to this one. With 0, or if the default port is taken, the node picks a free one.',
  }),
  httpPort: setting('--http-port PORT', {
    kind: wholeNumber(0, PORT_MAX),
    fallback: () => 8080,
    help: 'The port of the [status page and the metrics](watching.md). With 0, or if the default port is taken, the node picks a free one.',
  }),
  httpHost: setting('--http-host ADDRESS', {
    kind: hostName,
    fallback: () => '127.0.0.1',
    help: 'The address on which the status page listens. The default admits only this machine; with `0.0.0.0`, other machines see the list of machines and the metrics, and [with your token](access.md#the-http-port) also the builds.',
  }),
  peers: setting('--peer ADDRESS', {
    shape: 'repeated',
    key: 'peers',
    kind: peerAddresses,
    fallback: () => [],
    help: 'The address of another node, as `HOST:PORT` or a multiaddr, for networks [without multicast](usage.md#without-multicast). One is enough to find the whole mesh. To give several, repeat the flag, separate them with commas in the variable, or write a list in the file.',
    defaultText: 'none',
  }),
  mdns: toggle('--no-mdns', {
    help: 'Do not look for other nodes on the local network by multicast DNS. Name another node with `--peer` instead.',
  }),
  meshKey: setting('--mesh-key FILE', {
    kind: file,
    fallback: () => undefined,
    help: 'The file that holds the [mesh key](usage.md#supplying-a-key). A node works only with nodes that have the same key.',
    defaultText: '`mesh.key` in the state directory if it exists, or else an automatic key',
  }),
  cacheSize: setting('--cache-size SIZE', {
    kind: size,
    fallback: ({ stateInTmp }) => (stateInTmp ? GIB / 4 : 5 * GIB),
    help: 'How much disk space the [cache](cache.md) of compile results may use. Write a size such as `500M` or `20G`; a plain number means bytes, and less than `1M` gets a warning.',
  }),
  cacheRemote: setting('--cache-remote URL', {
    kind: bucketUrl,
    fallback: () => undefined,
    help: 'A bucket in [S3-compatible storage](storage.md), as `s3://BUCKET` or `s3://BUCKET/PREFIX`, where the node also keeps results. They then outlive the machines, which is useful in CI.',
    defaultText: 'none',
  }),
  cacheRemoteMode: setting('--cache-remote-mode MODE', {
    kind: oneOf('read-write', 'read-only'),
    fallback: () => 'read-write' as const,
    help: 'Whether the node also uploads its results to that bucket (`read-write`) or only downloads from it (`read-only`).',
  }),
  toolchainSize: setting('--toolchain-size SIZE', {
    kind: size,
    fallback: ({ stateInTmp }) => (stateInTmp ? GIB / 2 : 2 * GIB),
    help: 'How much disk space this machine may use for [compilers that it fetches](usage.md#peers-without-your-compiler) from other machines. With 0 it fetches none.',
  }),
  shipToolchains: toggle('--no-ship-toolchains', {
    help: 'Do not let machines with your mesh key fetch a copy of your compiler. Its licence may forbid that.',
  }),
  shipCuda: toggle('--ship-cuda', {
    help: 'Let machines with your mesh key fetch the programs of your [CUDA toolkit](cuda.md#peers-without-the-toolkit). Check first that NVIDIA’s licence allows you that.',
  }),
  sharedDebugInfo: toggle('--shared-debug-info', {
    help: 'Reuse an object with debug information in [another directory](cache.md#other-directories-and-machines) than the one where it was compiled. You get more cache hits, but a debugger looks for the sources in the original directory.',
  }),
  compatible: toggle('--compatible', {
    // Not HG_COMPATIBLE: a node that `hgbuild --compatible` starts inherits that, and later builds have not opted in.
    variable: 'HG_ALWAYS_COMPATIBLE',
    help: 'Run every build on this machine as if you had typed `hgbuild --compatible`. Such builds also use [other builds of your clang](compatible.md), so their objects may differ from local ones.',
  }),
  incremental: toggle('--incremental', {
    // Not HG_INCREMENTAL, for the same reason.
    variable: 'HG_ALWAYS_INCREMENTAL',
    help: 'Run every build on this machine as if you had typed `hgbuild --incremental`. An edited source is then compiled [without parsing its headers again](incremental.md).',
  }),
  incrementalMemory: setting('--incremental-memory SIZE', {
    kind: size,
    fallback: ({ memoryBytes = 10 * GIB }) => Math.floor(memoryBytes / 10 / 1024 ** 2) * 1024 ** 2,
    help: 'How much memory the [paused compilers](incremental.md) of `--incremental` may take together.',
    defaultText: "a tenth of the machine's memory",
  }),
  safeOptions: setting('--safe-options=LIST', {
    kind: compilerOptions,
    fallback: () => [],
    help: 'Options of gcc and clang that hybridgrid does not know, and [for which you vouch](compiler-support.md#vouching-for-an-option). Separate them with semicolons.',
    defaultText: 'none',
  }),
  runUnlistedOptions: toggle('--no-run-unlisted-options', {
    help: 'Do not run compiles with options that hybridgrid does not know for machines with your mesh key. The options in your own `safe-options` are still accepted.',
  }),
  cacheHttp: setting('--cache-http WHO', {
    kind: oneOf('user', 'loopback', 'any', 'off'),
    fallback: () => 'user' as const,
    help: "Who may use the mesh as a [remote cache for ccache, sccache or Bazel](gateway.md): `user` means the node's user and whoever has its token, `loopback` means every user of this machine, `any` means everyone who can reach the status page's port, and `off` means nobody.",
  }),
  ahead: setting('--ahead WHERE', {
    kind: oneOf('peers', 'all', 'off'),
    fallback: () => 'peers' as const,
    help: "Where files are [compiled on save](look-ahead.md#compiling-on-save): `peers` compiles saved files only on other machines, and `all` also on this machine's idle cores. `off` also stops [compiling ahead](look-ahead.md) during a build.",
  }),
  sampling: toggle('--no-sampling', {
    help: "Do not [repeat a few of the other machines' compiles](cache.md#checking-results) between builds. By default the node does so, to find a machine that returns wrong objects.",
  }),
  coordinatorRole: toggle('--coordinator-role', {
    help: 'Prefer this node as the coordinator, the node that serves the status of the whole mesh. No compile depends on the coordinator.',
  }),
  logLevel: setting('--log-level LEVEL', {
    kind: oneOf('debug', 'info', 'warn'),
    fallback: () => 'info' as const,
    help: 'How much goes into the log that `hg node logs` shows: `debug`, `info` or `warn`.',
  }),
  trees: toggle('--no-trees', {
    help: 'accept only preprocessed source from peers, not input trees',
    hidden: true,
  }),
  launcherHits: setting('--launcher-hits WHEN', {
    kind: oneOf('on', 'off', 'check'),
    fallback: () => 'on' as const,
    help: 'Whether [repeated cache hits](cache.md#repeated-hits) are served without waiting for the node. With `check`, the node confirms each of them first, and a call fails if the two answers differ.',
  }),
  overdueMarginMs: setting('--overdue-margin-ms MS', {
    kind: wholeNumber(1, COMPILE_WALL_MAX_MS),
    fallback: () => OVERDUE_MARGIN_MS,
    help: 'extra time that a peer gets for a compile before it is also started elsewhere',
    hidden: true,
  }),
  lookupGraceMs: setting('--lookup-grace-ms MS', {
    kind: wholeNumber(0, CACHE_TRANSFER_MAX_MS),
    fallback: () => 0,
    help: 'extra time that a peer or the storage gets to answer a cache lookup',
    hidden: true,
  }),
  fixedLoad: setting('--fixed-load CORES', {
    kind: wholeNumber(0, SLOTS_MAX),
    fallback: (): number | undefined => undefined,
    help: 'assume that other programs use this many cores, and that no compile is slowed down, instead of measuring',
    hidden: true,
  }),
  idleExitMs: setting('--idle-exit-ms MS', {
    kind: wholeNumber(0, IDLE_EXIT_MAX_MS),
    fallback: () => 0,
    help: 'stop after this long without work; 0 never stops (nodes that `hgbuild` starts stop after 15 minutes)',
    hidden: true,
  }),
}

export type SettingName = keyof typeof SETTINGS

export type NamedSetting = readonly [SettingName, Setting<unknown>]

export const NAMED_SETTINGS: readonly NamedSetting[] = (Object.keys(SETTINGS) as SettingName[]).map((name) => [
  name,
  SETTINGS[name],
])

/** The resolved value of every setting. */
export type Settings = {
  readonly [Name in SettingName]: (typeof SETTINGS)[Name] extends Setting<infer T> ? T : never
}

/** Derives a valid node name from a host name, without its domain. */
function nameFrom(hostname: string): string {
  const [label = ''] = hostname.split('.')
  const clean = label.replace(/[^\p{L}\p{N}_-]/gu, '-').replace(/^[-_]+/, '')
  return clean.slice(0, NAME_MAX_LENGTH) || 'node'
}

/** A setting's default, in Markdown. */
export function defaultOf({ fallback, kind, defaultText }: Setting<unknown>): string {
  const value = fallback({ hostname: '', cores: 1 })
  return defaultText ?? `\`${kind === size ? `${Number(value) / GIB}G` : value}\``
}

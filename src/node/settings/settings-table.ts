import { CACHE_TRANSFER_MAX_MS } from '../../base/cache-limits.ts'
import { COMPILE_WALL_MAX_MS, NAME_MAX_LENGTH, OVERDUE_MARGIN_MS, SLOTS_MAX } from '../../base/limits.ts'
import {
  bucketUrl,
  file,
  hostName,
  nodeName,
  oneOf,
  onOff,
  peerAddresses,
  type SettingKind,
  size,
  wholeNumber,
} from './setting-kinds.ts'

/** The facts about the machine that defaults depend on. */
export interface Machine {
  readonly hostname: string
  readonly cores: number
  /** Whether the state directory had to fall back to /tmp. */
  readonly stateInTmp?: boolean
}

/** One option of `hg node start`, which can be set by flag, environment variable or config.toml. */
export interface Setting<T> {
  /** `--flag VALUE`; a switch has no value, and `--no-flag` turns it off. */
  readonly flag: string
  /** The flag as shown in the help. */
  readonly usage: string
  readonly shape: 'value' | 'switch' | 'repeated'
  /** Name in the environment. */
  readonly variable: string
  /** Name in config.toml. */
  readonly key: string
  readonly kind: SettingKind<T>
  readonly fallback: (machine: Machine) => T
  readonly help: string
  /** For internal use; left out of the help. */
  readonly hidden?: true
}

const GIB = 1024 ** 3
const PORT_MAX = 65_535
/** One day; a longer idle timeout is as good as none. */
const IDLE_EXIT_MAX_MS = 86_400_000

/** Every option of `hg node start`. The only place where a name or a default is written. */
export const SETTINGS = {
  name: setting({
    flag: 'name',
    usage: '--name NAME',
    shape: 'value',
    variable: 'HG_NAME',
    key: 'name',
    kind: nodeName,
    fallback: ({ hostname }) => nameFrom(hostname),
    help: 'node name shown to peers (default: the host name)',
  }),
  slots: setting({
    flag: 'slots',
    usage: '--slots N',
    shape: 'value',
    variable: 'HG_SLOTS',
    key: 'slots',
    kind: wholeNumber(0, SLOTS_MAX),
    fallback: ({ cores }) => Math.min(cores, SLOTS_MAX),
    help: 'compiles to run at once (default: one per core, or what the CPU quota allows)',
  }),
  port: setting({
    flag: 'port',
    usage: '--port PORT',
    shape: 'value',
    variable: 'HG_PORT',
    key: 'port',
    kind: wholeNumber(0, PORT_MAX),
    fallback: () => 9000,
    help: 'TCP port for peers; 0 picks a free one (default: 9000)',
  }),
  httpPort: setting({
    flag: 'http-port',
    usage: '--http-port PORT',
    shape: 'value',
    variable: 'HG_HTTP_PORT',
    key: 'http-port',
    kind: wholeNumber(0, PORT_MAX),
    fallback: () => 8080,
    help: 'port of the web page; 0 picks a free one (default: 8080)',
  }),
  httpHost: setting({
    flag: 'http-host',
    usage: '--http-host ADDRESS',
    shape: 'value',
    variable: 'HG_HTTP_HOST',
    key: 'http-host',
    kind: hostName,
    fallback: () => '127.0.0.1',
    help: 'address of the web page (default: 127.0.0.1, this machine only)',
  }),
  peers: setting({
    flag: 'peer',
    usage: '--peer ADDRESS',
    shape: 'repeated',
    variable: 'HG_PEERS',
    key: 'peers',
    kind: peerAddresses,
    fallback: () => [],
    help: 'connect to this peer, given as HOST:PORT or a multiaddr; may be repeated',
  }),
  mdns: setting({
    flag: 'mdns',
    usage: '--no-mdns',
    shape: 'switch',
    variable: 'HG_MDNS',
    key: 'mdns',
    kind: onOff,
    fallback: () => true,
    help: 'do not discover peers on the local network',
  }),
  meshKey: setting({
    flag: 'mesh-key',
    usage: '--mesh-key FILE',
    shape: 'value',
    variable: 'HG_MESH_KEY',
    key: 'mesh-key',
    kind: file,
    fallback: () => undefined,
    help: 'admit only nodes that have the key in FILE (default: mesh.key in the state directory, if it exists)',
  }),
  cacheSize: setting({
    flag: 'cache-size',
    usage: '--cache-size SIZE',
    shape: 'value',
    variable: 'HG_CACHE_SIZE',
    key: 'cache-size',
    kind: size,
    fallback: ({ stateInTmp }) => (stateInTmp ? GIB / 4 : 5 * GIB),
    help: 'disk space for cached results (default: 5G)',
  }),
  cacheRemote: setting({
    flag: 'cache-remote',
    usage: '--cache-remote URL',
    shape: 'value',
    variable: 'HG_CACHE_REMOTE',
    key: 'cache-remote',
    kind: bucketUrl,
    fallback: () => undefined,
    help: 'also keep results in S3-compatible storage, given as s3://BUCKET/PREFIX',
  }),
  cacheRemoteMode: setting({
    flag: 'cache-remote-mode',
    usage: '--cache-remote-mode MODE',
    shape: 'value',
    variable: 'HG_CACHE_REMOTE_MODE',
    key: 'cache-remote-mode',
    kind: oneOf('read-write', 'read-only'),
    fallback: () => 'read-write' as const,
    help: 'how to use that storage: read-write or read-only (default: read-write)',
  }),
  toolchainSize: setting({
    flag: 'toolchain-size',
    usage: '--toolchain-size SIZE',
    shape: 'value',
    variable: 'HG_TOOLCHAIN_SIZE',
    key: 'toolchain-size',
    kind: size,
    fallback: ({ stateInTmp }) => (stateInTmp ? GIB / 2 : 2 * GIB),
    help: 'disk space for compilers fetched from peers in a mesh with a key; 0 fetches none (default: 2G)',
  }),
  shipToolchains: setting({
    flag: 'ship-toolchains',
    usage: '--no-ship-toolchains',
    shape: 'switch',
    variable: 'HG_SHIP_TOOLCHAINS',
    key: 'ship-toolchains',
    kind: onOff,
    fallback: () => true,
    help: "do not let peers fetch this machine's compilers",
  }),
  sharedDebugInfo: setting({
    flag: 'shared-debug-info',
    usage: '--shared-debug-info',
    shape: 'switch',
    variable: 'HG_SHARED_DEBUG_INFO',
    key: 'shared-debug-info',
    kind: onOff,
    fallback: () => false,
    help: 'reuse objects compiled in another directory even if their debug information contains its path',
  }),
  compatible: setting({
    flag: 'compatible',
    usage: '--compatible',
    shape: 'switch',
    // Not HG_COMPATIBLE: a node that `hgbuild --compatible` starts inherits that, and later builds have not opted in.
    variable: 'HG_ALWAYS_COMPATIBLE',
    key: 'compatible',
    kind: onOff,
    fallback: () => false,
    help: 'run every build as with `hgbuild --compatible`',
  }),
  cacheHttp: setting({
    flag: 'cache-http',
    usage: '--cache-http WHO',
    shape: 'value',
    variable: 'HG_CACHE_HTTP',
    key: 'cache-http',
    kind: oneOf('loopback', 'any', 'off'),
    fallback: () => 'loopback' as const,
    help: 'who may use the HTTP cache for ccache, sccache and Bazel: loopback (this machine only), any or off (default: loopback)',
  }),
  ahead: setting({
    flag: 'ahead',
    usage: '--ahead WHERE',
    shape: 'value',
    variable: 'HG_AHEAD',
    key: 'ahead',
    kind: oneOf('peers', 'all', 'off'),
    fallback: () => 'peers' as const,
    help: 'where to compile what a build will ask for: peers, all (saved files also locally) or off (default: peers)',
  }),
  sampling: setting({
    flag: 'sampling',
    usage: '--no-sampling',
    shape: 'switch',
    variable: 'HG_SAMPLING',
    key: 'sampling',
    kind: onOff,
    fallback: () => true,
    help: "do not repeat a sample of the peers' compiles to check them",
  }),
  coordinatorRole: setting({
    flag: 'coordinator-role',
    usage: '--coordinator-role',
    shape: 'switch',
    variable: 'HG_COORDINATOR_ROLE',
    key: 'coordinator-role',
    kind: onOff,
    fallback: () => false,
    help: 'prefer this node as the coordinator',
  }),
  logLevel: setting({
    flag: 'log-level',
    usage: '--log-level LEVEL',
    shape: 'value',
    variable: 'HG_LOG_LEVEL',
    key: 'log-level',
    kind: oneOf('debug', 'info', 'warn'),
    fallback: () => 'info' as const,
    help: 'minimum level to log: debug, info or warn (default: info)',
  }),
  trees: setting({
    flag: 'trees',
    usage: '--no-trees',
    shape: 'switch',
    variable: 'HG_TREES',
    key: 'trees',
    kind: onOff,
    fallback: () => true,
    help: 'accept only preprocessed source from peers, not input trees',
    hidden: true,
  }),
  overdueMarginMs: setting({
    flag: 'overdue-margin-ms',
    usage: '--overdue-margin-ms MS',
    shape: 'value',
    variable: 'HG_OVERDUE_MARGIN_MS',
    key: 'overdue-margin-ms',
    kind: wholeNumber(1, COMPILE_WALL_MAX_MS),
    fallback: () => OVERDUE_MARGIN_MS,
    help: 'extra time that a peer gets for a compile before it is also started elsewhere',
    hidden: true,
  }),
  lookupGraceMs: setting({
    flag: 'lookup-grace-ms',
    usage: '--lookup-grace-ms MS',
    shape: 'value',
    variable: 'HG_LOOKUP_GRACE_MS',
    key: 'lookup-grace-ms',
    kind: wholeNumber(0, CACHE_TRANSFER_MAX_MS),
    fallback: () => 0,
    help: 'extra time that a peer gets to answer a cache lookup',
    hidden: true,
  }),
  idleExitMs: setting({
    flag: 'idle-exit-ms',
    usage: '--idle-exit-ms MS',
    shape: 'value',
    variable: 'HG_IDLE_EXIT_MS',
    key: 'idle-exit-ms',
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

function setting<T>(described: Setting<T>): Setting<T> {
  return described
}

/** Derives a valid node name from a host name, without its domain. */
function nameFrom(hostname: string): string {
  const [label = ''] = hostname.split('.')
  const clean = label.replace(/[^\p{L}\p{N}_-]/gu, '-').replace(/^[-_]+/, '')
  return clean.slice(0, NAME_MAX_LENGTH) || 'node'
}

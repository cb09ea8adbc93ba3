import type { SettingName } from '../../src/node/settings/settings-table.ts'

// What the settings mean, in Markdown. After a change here or to a setting, run `node scripts/write-settings.ts`.

export interface Meaning {
  readonly text: string
  /** Describes a default that is not one fixed value. */
  readonly default?: string
}

/** The meaning of every option of `hg node start`; undefined for those that the help hides. */
export const NODE_MEANINGS: { readonly [Name in SettingName]: Meaning | undefined } = {
  name: {
    text: 'The name under which this machine appears in `hg peers` and in build summaries.',
    default: 'the host name',
  },
  slots: {
    text: 'How many compiles this machine runs at once for other machines. It offers fewer while memory is short, and none with 0. Your own builds are limited by their `-j`, not by this setting.',
    default: "the number of cores, or the container's CPU quota",
  },
  port: {
    text: 'The TCP port on which other nodes connect to this one. With 0, or if the default port is taken, the node picks a free one.',
  },
  httpPort: {
    text: 'The port of the [status page and the metrics](watching.md). With 0, or if the default port is taken, the node picks a free one.',
  },
  httpHost: {
    text: 'The address on which the status page listens. The default admits only this machine; with `0.0.0.0`, other machines can open the page too.',
  },
  peers: {
    text: 'The address of another node, as `HOST:PORT`, for networks [without multicast](usage.md#without-multicast). One is enough to find the whole mesh. To give several, repeat the flag, separate them with commas in the variable, or write a list in the file.',
    default: 'none',
  },
  mdns: {
    text: 'Whether the node finds other nodes on the local network by itself, using multicast DNS. The flag turns this off; then name a node with `--peer`.',
  },
  meshKey: {
    text: 'The file that holds the [mesh key](usage.md#who-may-compile-here). A node with a key works only with nodes that have the same key.',
    default: '`mesh.key` in the state directory, if it exists',
  },
  cacheSize: {
    text: 'How much disk space the [cache](cache.md) of compile results may use. Write a size such as `500M` or `20G`; a plain number means bytes, and less than `1M` gets a warning.',
  },
  cacheRemote: {
    text: 'A bucket in [S3-compatible storage](storage.md), as `s3://BUCKET` or `s3://BUCKET/PREFIX`, where the node also keeps results. They then outlive the machines, which is useful in CI.',
    default: 'none',
  },
  cacheRemoteMode: {
    text: 'Whether the node also uploads its results to that bucket (`read-write`) or only downloads from it (`read-only`).',
  },
  toolchainSize: {
    text: 'How much disk space this machine may use for [compilers that it fetches](usage.md#peers-without-your-compiler) from other machines. With 0 it fetches none.',
  },
  shipToolchains: {
    text: "Whether machines that have your mesh key but lack your compiler may fetch a copy of it from this machine. The flag forbids that, which a compiler's licence may require.",
  },
  sharedDebugInfo: {
    text: 'Whether an object with debug information may be reused in [another directory](cache.md#other-directories-and-machines) than the one where it was compiled. You get more cache hits, but a debugger looks for the sources in the original directory.',
  },
  compatible: {
    text: 'Whether every build on this machine runs as if you had typed `hgbuild --compatible`. Such builds also use [other builds of your clang](compatible.md), so their objects may differ from local ones.',
  },
  cacheHttp: {
    text: "Who may use the mesh as a [remote cache for ccache, sccache or Bazel](gateway.md): `loopback` means programs on this machine, `any` means everyone who can reach the status page's port, and `off` means nobody.",
  },
  ahead: {
    text: "Where files are [compiled before a build asks for them](ahead.md): `peers` uses only other machines, `all` also compiles saved files on this machine's idle cores, and `off` compiles nothing in advance.",
  },
  sampling: {
    text: "Whether the node [repeats a few of the other machines' compiles](cache.md#checking-results) between builds, to find a machine that returns wrong objects. The flag turns this off.",
  },
  coordinatorRole: {
    text: 'Whether this node is preferred as the coordinator, the node that serves the status of the whole mesh. No compile depends on the coordinator.',
  },
  logLevel: { text: 'How much goes into the log that `hg node logs` shows: `debug`, `info` or `warn`.' },
  trees: undefined,
  overdueMarginMs: undefined,
  lookupGraceMs: undefined,
  idleExitMs: undefined,
}

/** The meaning of every option of `hgbuild`, by its long name. */
export const BUILD_MEANINGS: Readonly<Record<string, string>> = {
  '--no-remote':
    'Compiles on this machine only, and [sends nothing](usage.md#local-only-projects) to other machines. The local cache still works.',
  '--no-cache': 'Compiles every file, even if the cache has its result.',
  '--recache':
    'Compiles every file, and [replaces its cached result](cache.md#removing-a-wrong-result) in the whole mesh. Use it if you suspect that a cached result is wrong.',
  '--verify':
    'Also compiles each file locally, and [reports any difference](cache.md#checking-results) from the result of the other machine or the cache.',
  '--compatible':
    'Also uses machines that have [another build of the same major version of clang](compatible.md), for example Linux machines for a Mac. Their objects are valid, but not byte for byte the same as local ones.',
  '--no-compatible': 'Uses only compilers that are identical to yours, even if the node has the setting `compatible`.',
  '--no-fallback':
    'Fails with exit code 111 if no other machine can compile a file, instead of compiling it locally. This is meant for tests.',
  '--strict-jobs':
    'Leaves the number of jobs to ninja. Normally, ninja without `-j` [is given one](usage.md#jobs) that fits the mesh.',
  '--trace':
    'Writes a timeline of the build to FILE, which shows what each machine compiled when. Open it in Perfetto or `chrome://tracing`.',
  '--compile-commands':
    "Records the build's compiles in FILE, a `compile_commands.json` for clangd and other tools. Entries from earlier builds stay as long as their source exists.",
  '--no-progress': 'Hides the progress line that `hgbuild` shows on a terminal.',
  '--quiet': "Hides the messages of `hgbuild` itself, including the summary. The build's own output stays.",
  '--verbose': 'Prints more about the node and about where a single compile ran.',
  '--target':
    'Builds [for another platform](usage.md#programs-for-other-machines), such as `arm64` or `windows`, with a local cross compiler or on a machine of that platform.',
}

/** Variables that have no flag. */
export const VARIABLE_MEANINGS: Readonly<Record<string, string>> = {
  HG_HOME:
    'The state directory, which holds `config.toml`, the mesh key, the cache and the log. With a directory each, several nodes can run on one machine.',
  HG_PEER:
    'The id of a machine, from `hg peers --json`. A build then uses no other machine than this one, and waits while it is busy.',
}

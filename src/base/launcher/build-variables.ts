/**
 * The variables that limit where a build's data may go. A node that has started in mid-build knows these limits only from
 * each call's environment, so the preload library restores them all after a tool has cleared it.
 */
export const DESTINATION_VARIABLES = {
  remote: 'HG_REMOTE',
  /** Names the marked directory in which a build has started. */
  markedBuild: 'HG_MARKED_BUILD',
  meshKey: 'HG_MESH_KEY',
  peer: 'HG_PEER',
  storageMode: 'HG_CACHE_REMOTE_MODE',
} as const

/** All that the preload library restores: those, what leads a compile to its node and build, and the options of hgbuild. */
export const BUILD_VARIABLES: readonly string[] = [
  ...Object.values(DESTINATION_VARIABLES),
  ...['HG_HOME', 'HG_SOCKET_DIR', 'HG_BUILD', 'HG_NODE_STARTED', 'HG_LAUNCHER_ACTIVE'],
  ...[
    'HG_CACHE',
    'HG_VERIFY',
    'HG_FALLBACK',
    'HG_COMPATIBLE',
    'HG_DEBUG_INFO',
    'HG_ALL_CORES',
    'HG_INCREMENTAL',
    'HG_IGNORE_TRACER',
    'HG_VERBOSE',
    'HG_QUIET',
  ],
]

/**
 * Set for a call whose variables were restored. Its bucket is not among them: the name means nothing without the server and
 * the credentials, which a cleared environment is meant to hide.
 */
export const RESTORED_VARIABLE = 'HG_VARIABLES_RESTORED'

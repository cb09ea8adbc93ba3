import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { parse } from 'smol-toml'
import { statStamp } from '../base/files/file-stamp.ts'
import { ifThere } from '../base/files/if-there.ts'
import { statWithExactInode } from '../base/files/inodes.ts'
import { storageEnvironment } from '../cache/remote/storage-environment.ts'
import { isUploading, type Storages } from '../cache/remote/storages.ts'
import { BuildDestinations } from '../execution/privacy/destinations.ts'
import { isNamedDestinations, keyDigest } from '../execution/privacy/named-destinations.ts'
import { type NodeFit, STARTED_BY_BUILD } from '../status/node-fit.ts'
import type { NodeBasics } from './node-basics.ts'
import { SETTINGS } from './settings/settings-table.ts'
import { decodeTextFile } from './settings/text-file.ts'

/** Tells the owner's settings from those of a build that has started this node, and connects to the owner's storage. */
export function makeDestinations(
  { clock, settings, settingsDirectory }: NodeBasics,
  storages: Storages,
  meshKey: Uint8Array | undefined,
): { readonly destinations: BuildDestinations; readonly fitFor: (named: unknown) => NodeFit | null } {
  const { env } = process
  const isAutomatic = env[STARTED_BY_BUILD] !== undefined
  const configuredKey = watchConfiguredKey(join(settingsDirectory, 'config.toml'))
  const configuredAtStart = configuredKey()
  const ownersKeyFile = () => {
    const configured = configuredKey()
    if (isAutomatic && env.HG_MESH_KEY) return configured ?? join(settingsDirectory, 'mesh.key')
    // An option or variable of `hg node start` overrides only what the file said then.
    return configured === configuredAtStart ? undefined : configured
  }
  const destinations = new BuildDestinations(
    { clock, storages },
    {
      meshKey: meshKey && { file: settings.meshKey ?? '', digest: digestOfKey(meshKey) },
      ownersKeyFile,
      ownersStorage: {
        url: settings.cacheRemote,
        mode: settings.cacheRemoteMode,
        env: isAutomatic ? undefined : storageEnvironment(env, '.'),
      },
    },
  )
  if (!isAutomatic) destinations.storageOf({ storage: { env: {} } })?.prepare()

  function fitFor(named: unknown): NodeFit | null {
    if (!isNamedDestinations(named)) return null
    const hasKey = destinations.isInMesh(named)
    const hasPeers = named.staticPeers === undefined || named.staticPeers === env.HG_PEERS
    const isIdle = destinations.isIdle && !storages.connections().some(isUploading)
    if (hasKey) destinations.expectBuild()
    return { hasKey, hasPeers, isReplaceable: isAutomatic && isIdle }
  }

  return { destinations, fitFor }
}

export function digestOfKey(meshKey: Uint8Array): string {
  return keyDigest(Buffer.from(meshKey).toString('hex'))
}

/** Returns a function for the key file that a settings file names now. It is cheap enough for every call. */
function watchConfiguredKey(config: string): () => string | undefined {
  let last: { readonly stamp: string; readonly keyFile: string | undefined } | undefined
  return () => {
    const stat = ifThere(() => statWithExactInode(config))
    if (!stat?.isFile()) return undefined
    if (statStamp(stat) !== last?.stamp) last = { stamp: statStamp(stat), keyFile: configuredKey(config) }
    return last.keyFile
  }
}

/** A faulty file that may name a key stands for that key, which no node has. */
function configuredKey(config: string): string | undefined {
  const { key, kind } = SETTINGS.meshKey
  const text = ifThere(() => decodeTextFile(config, readFileSync(config)))
  if (text !== undefined && !/^[^#\n]*mesh.?key/im.test(text)) return undefined
  return ifThere(() => kind.parse(parse(text ?? '')[key], { folder: dirname(config) })) ?? config
}

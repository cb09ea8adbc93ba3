import { readFileSync, statSync } from 'node:fs'
import { sha256 } from '../../base/data/digest.ts'
import { added, fields, type Shaped, text } from '../../base/data/shape.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { DESTINATION_VARIABLES } from '../../base/launcher/build-variables.ts'
import { resolveUserPath } from '../../base/launcher/user-path.ts'
import { storageWithinBuild } from '../../cache/remote/storage-choice.ts'
import {
  STORAGE_VARIABLES,
  type StorageEnvironment,
  storageEnvironment,
} from '../../cache/remote/storage-environment.ts'
import type { Call } from '../calls/call.ts'

const isEnvironment = (value: unknown): value is StorageEnvironment =>
  typeof value === 'object' && value !== null && Object.values(value).every(text)

/** What an environment says about where data may go. It holds credentials, so it is never logged or saved. */
export const isNamedDestinations = fields({
  /** The variable's value, its absolute path, and the digest of the key if that can be read. */
  meshKey: added(fields({ name: text, file: text, digest: added(text) })),
  peer: added(text),
  staticPeers: added(text),
  storage: fields({ url: added(text), mode: added(text), env: isEnvironment }),
})
export type NamedDestinations = Shaped<typeof isNamedDestinations>

type Environment = Readonly<Record<string, string | undefined>>

/** Reads the variables of a command that runs in `cwd`. Empty ones count as unset. */
export function namedDestinations(env: Environment, cwd: string): NamedDestinations {
  const key = env[DESTINATION_VARIABLES.meshKey]
  return {
    meshKey: key ? namedKey(key, cwd) : undefined,
    peer: env[DESTINATION_VARIABLES.peer] || undefined,
    staticPeers: env.HG_PEERS || undefined,
    storage: {
      url: env.HG_CACHE_REMOTE || undefined,
      mode: env[DESTINATION_VARIABLES.storageMode] || undefined,
      env: storageEnvironment(env, cwd),
    },
  }
}

/** The same for a call, of which only these variables may be read. */
export function namedByCall(env: ReadonlyMap<string, string>, cwd: string): NamedDestinations {
  const names = [...Object.values(DESTINATION_VARIABLES), 'HG_PEERS', 'HG_CACHE_REMOTE', ...STORAGE_VARIABLES]
  return namedDestinations(Object.fromEntries(names.map((name) => [name, env.get(name)])), cwd)
}

/** A call may name another key, peer or storage than its build, or be read-only. Clearing a variable changes nothing. */
export function withinBuild(build: NamedDestinations, env: Call['env'], cwd: string): NamedDestinations {
  const [key, mode] = [DESTINATION_VARIABLES.meshKey, DESTINATION_VARIABLES.storageMode].map((name) => env.get(name))
  const storage = storageWithinBuild(build.storage, env, cwd)
  return {
    meshKey: key && key !== build.meshKey?.name ? namedKey(key, cwd) : build.meshKey,
    peer: env.get(DESTINATION_VARIABLES.peer) || build.peer,
    storage: { ...storage, mode: mode && mode !== 'read-write' ? mode : build.storage.mode },
  }
}

/** Far more than a key takes in any encoding. */
const KEY_FILE_MAX_BYTES = 4_096

export function namedKey(name: string, cwd: string): NonNullable<NamedDestinations['meshKey']> {
  const file = resolveUserPath(cwd, name)
  const stat = ifThere(() => statSync(file))
  // Reading a pipe would wait for its writer, or take the key from the node.
  const content = stat?.isFile() && stat.size <= KEY_FILE_MAX_BYTES && ifThere(() => readFileSync(file, 'latin1'))
  // This drops white space, a byte order mark, and the zero bytes of UTF-16.
  return { name, file, digest: content ? keyDigest(content.replace(/[^!-~]/g, '').toLowerCase()) : undefined }
}

/** Identifies a mesh key, given in hex, without revealing it. */
export function keyDigest(hex: string): string {
  return sha256(`hybridgrid mesh key digest ${hex}`)
}

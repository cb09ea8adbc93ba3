import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import { isWritable } from '../../base/files/temporary-folder.ts'

/** The machine that owns a state directory: the first to run a node in it. Undefined if an older version created it. */
export function ownerOf(folder: string): string | undefined {
  return ifThere(() => readFileSync(join(folder, OWNER), 'latin1').trim())
}

/**
 * Returns the path of this machine's identity key. Disks get shared, copied and restored, and two nodes with the same
 * identity cannot connect, so only the directory's owner uses `identity.key`. An unowned directory is claimed.
 * `stateDirectory` may be a fallback for the configured directory, `known`.
 */
export function identityFile(
  { stateDirectory, known }: { readonly stateDirectory: string; readonly known: string },
  machine: string | undefined,
): string {
  if (machine === undefined) return join(stateDirectory, 'identity.key')
  // This fails if another machine owns it, or if the disk is full. The next start then tries again.
  if (stateDirectory === known)
    ifThere(() => writeFileSync(join(known, OWNER), `${machine}\n`, { flag: 'wx', mode: 0o600 }))
  return ownerOf(known) === machine || !isWritable(known)
    ? join(stateDirectory, 'identity.key')
    : join(known, `identity-${machine}.key`)
}

const OWNER = 'machine'

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { HybridgridError } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { ifNewer, type StoredName } from '../../base/state/format-versions.ts'

/** Returns a message if `text` is marked with a newer format than this version can read. */
export function newerFormat(what: StoredName, path: string, text: string | undefined): string | undefined {
  const format = Number(/^format *= *(\d{1,9})\s*$/m.exec(text ?? '')?.[1] ?? 1)
  return ifNewer(what, `the ${what} ${path}`, format)
}

/** Like `newerFormat`, for a state directory and the cache in it. */
export function newerDirectoryFormat(stateDirectory: string): string | undefined {
  const cache = join(stateDirectory, 'cache')
  return (
    newerFormat('state directory', stateDirectory, markOf(stateDirectory)) ?? newerFormat('cache', cache, markOf(cache))
  )
}

function markOf(folder: string): string | undefined {
  // An unusable directory is reported by the code that needs it.
  return ifThere(() => readFileSync(join(folder, 'format'), 'utf8'))
}

/** Throws the message from `newerFormat` or `newerDirectoryFormat`, if there is one. */
export function refuseNewerFormat(later: string | undefined): void {
  if (later === undefined) return
  const hint = 'use the newer version, or set HG_HOME to another state directory'
  throw new HybridgridError({ code: 'FORMAT_LATER' }, `${later}\n  hint: ${hint}`)
}

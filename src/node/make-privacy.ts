import { join } from 'node:path'
import { systemMarkerFiles } from '../scheduler/privacy/marker.ts'
import { Privacy } from '../scheduler/privacy/privacy.ts'
import type { SharedCache } from './make-cache.ts'
import type { Inviter } from './make-inviter.ts'
import type { NodeBasics } from './node-basics.ts'
import { nodeSafety } from './node-safety.ts'

/** Creates the part that decides what may leave this machine. `whyUnsafe` tells why nothing may. */
export function makePrivacy(
  { settings, stateDirectory, known }: NodeBasics,
  { provenance, destinations, resultFolders }: Pick<SharedCache, 'provenance' | 'destinations' | 'resultFolders'>,
  { meshKey }: Pick<Inviter, 'meshKey'>,
): { readonly privacy: Privacy; readonly whyUnsafe: () => string | undefined } {
  const keyFile = settings.meshKey ?? join(known, 'mesh.key')
  const whyUnsafe = nodeSafety(provenance.distrusted, { stateDirectory, keyFile, meshKey })
  return {
    whyUnsafe,
    privacy: new Privacy({
      files: systemMarkerFiles,
      destinations,
      resultFolders,
      isNodeUnsafe: () => whyUnsafe() !== undefined,
    }),
  }
}

import { join } from 'node:path'
import { openTables } from '../base/tables-file.ts'
import { systemMarkerFiles } from '../scheduler/privacy/marker.ts'
import { OUTPUT_TABLES, OutputRecords } from '../scheduler/privacy/output-records.ts'
import { Privacy } from '../scheduler/privacy/privacy.ts'
import type { SharedCache } from './make-cache.ts'
import type { Inviter } from './make-inviter.ts'
import type { NodeBasics } from './node-basics.ts'
import { nodeSafety } from './node-safety.ts'

/** Creates the part that decides what may leave this machine. `whyUnsafe` tells why nothing may. */
export function makePrivacy(
  { clock, log, settings, stateDirectory, settingsDirectory, stops }: NodeBasics,
  { provenance, destinations, resultFolders }: Pick<SharedCache, 'provenance' | 'destinations' | 'resultFolders'>,
  { meshKey }: Pick<Inviter, 'meshKey'>,
): { readonly privacy: Privacy; readonly whyUnsafe: () => string | undefined } {
  const keyFile = settings.meshKey ?? join(settingsDirectory, 'mesh.key')
  const whyUnsafe = nodeSafety(provenance.distrusted, { stateDirectory, keyFile, meshKey })
  const database = openTables(join(stateDirectory, 'outputs.sqlite'), OUTPUT_TABLES, log)
  const outputs = new OutputRecords({ clock, log, database })
  stops.add(() => outputs.stop())
  return {
    whyUnsafe,
    privacy: new Privacy({
      files: systemMarkerFiles,
      destinations,
      resultFolders,
      outputs,
      isNodeUnsafe: () => whyUnsafe() !== undefined,
    }),
  }
}

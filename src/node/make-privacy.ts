import { stateFile } from '../base/state/state-files.ts'
import { listedMarkerFiles, systemMarkerFiles } from '../execution/privacy/marker.ts'
import { namedMarkers } from '../execution/privacy/named-markers.ts'
import { OutputRecords } from '../execution/privacy/output-records.ts'
import { Privacy } from '../execution/privacy/privacy.ts'
import { recordsIn } from '../execution/privacy/record-file.ts'
import { UnobservedSteps } from '../execution/privacy/unobserved-steps.ts'
import type { History } from '../status/history/history.ts'
import { namedPaths, readsSecret } from '../tools/registry.ts'
import type { SharedCache } from './make-cache.ts'
import type { Membership } from './make-membership.ts'
import type { NodeBasics } from './node-basics.ts'
import { nodeSafety } from './node-safety.ts'

/** Creates the part that decides what may leave this machine. `whyUnsafe` tells why nothing may. */
export function makePrivacy(
  { clock, log, stateDirectory, reports, stops, table }: NodeBasics,
  { provenance, destinations, resultFolders }: Pick<SharedCache, 'provenance' | 'destinations' | 'resultFolders'>,
  { meshKey, location }: Pick<Membership, 'meshKey' | 'location'>,
  history: Pick<History, 'build'>,
): { readonly privacy: Privacy; readonly whyUnsafe: () => string | undefined } {
  const whyUnsafe = nodeSafety(provenance.distrusted, { stateDirectory, meshKey, location })
  const open = recordsIn(stateDirectory, log)
  const outputs = new OutputRecords({ clock, log, reports, open, files: systemMarkerFiles })
  stops.add(() => outputs.stop())
  const unobserved = new UnobservedSteps({ clock, log, file: stateFile(log, stateDirectory, 'unobserved-steps.cbor') })
  stops.add(() => unobserved.flush())
  return {
    whyUnsafe,
    privacy: new Privacy({
      files: listedMarkerFiles(table),
      namedPaths,
      destinations,
      resultFolders,
      outputs,
      unobserved,
      readsSecret: (call, inputs) => readsSecret(table, call, inputs),
      namedMarkers: namedMarkers({ clock, log }),
      commandOfBuild(id) {
        const build = history.build(id)
        // Its quotes may enclose a path with blanks, or a whole script.
        return build && { cwd: build.cwd, words: [build.command, build.command.replaceAll("'", '')] }
      },
      isNodeUnsafe: () => whyUnsafe() !== undefined,
    }),
  }
}

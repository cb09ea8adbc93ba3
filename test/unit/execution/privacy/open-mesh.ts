import assert from 'node:assert/strict'
import { silentLog } from '../../../../src/base/log.ts'
import { tablesInMemory } from '../../../../src/base/state/tables-file.ts'
import { BuildDestinations } from '../../../../src/execution/privacy/destinations.ts'
import { systemMarkerFiles as files } from '../../../../src/execution/privacy/marker.ts'
import { OutputRecords } from '../../../../src/execution/privacy/output-records.ts'
import type { PrivacyComponents } from '../../../../src/execution/privacy/privacy.ts'
import { namedPaths } from '../../../../src/tools/registry.ts'
import { SimClock } from '../../../sim/clock.ts'

/** What `Privacy` needs on a node without a mesh key and without storage. */
export function openMesh(): Pick<PrivacyComponents, 'namedPaths' | 'destinations' | 'resultFolders' | 'outputs'> {
  const storages = { of: () => assert.fail('no call names a bucket'), recall: () => undefined }
  const destinations = new BuildDestinations(
    { clock: { now: () => 0 }, storages },
    {
      meshKey: undefined,
      ownersKeyFile: () => undefined,
      ownersStorage: { url: undefined, mode: 'read-write', env: {} },
    },
  )
  const outputs = new OutputRecords({ clock: new SimClock(), log: silentLog, files, open: tablesInMemory })
  return {
    namedPaths,
    destinations,
    outputs,
    resultFolders: { note: () => undefined, isAvailable: true, check: () => undefined },
  }
}

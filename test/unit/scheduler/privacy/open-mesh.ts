import assert from 'node:assert/strict'
import { BuildDestinations } from '../../../../src/scheduler/privacy/destinations.ts'
import type { PrivacyComponents } from '../../../../src/scheduler/privacy/privacy.ts'

/** What `Privacy` needs on a node without a mesh key and without storage. */
export function openMesh(): Pick<PrivacyComponents, 'destinations' | 'resultFolders'> {
  const storages = { of: () => assert.fail('no call names a bucket'), recall: () => undefined }
  const destinations = new BuildDestinations(
    { clock: { now: () => 0 }, storages },
    { meshKey: undefined, ownersKeyFile: undefined, ownersStorage: { url: undefined, mode: 'read-write', env: {} } },
  )
  return { destinations, resultFolders: { note: () => undefined } }
}

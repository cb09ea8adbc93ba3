import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decode } from 'cborg'
import { systemClock } from '../../../src/base/clock.ts'
import { sha256 } from '../../../src/base/data/digest.ts'
import { silentLog } from '../../../src/base/log.ts'
import type { ActionKey } from '../../../src/cache/digest.ts'
import { RecentManifests } from '../../../src/cache/manifests.ts'

test('the latest layout survives a restart, and replaces a damaged file', async () => {
  let saved: Uint8Array = Buffer.from('damaged')
  const write = async (bytes: Uint8Array) => {
    saved = bytes
  }
  const open = () => new RecentManifests({ clock: systemClock, log: silentLog, file: { read: () => saved, write } })
  const layout = { digest: 'd', key: sha256('') as ActionKey, site: undefined, directories: ['/é'], outputs: ['a.o'] }
  const recentManifests = open()
  assert.equal(recentManifests.get('d'), undefined)
  recentManifests.remember({ ...layout, directories: ['/earlier'] })
  recentManifests.remember(layout)
  await recentManifests.flush()
  assert.deepEqual(decode(open().get('d') ?? new Uint8Array()), layout)
})

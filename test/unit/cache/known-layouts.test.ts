import assert from 'node:assert/strict'
import { test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { sha256 } from '../../../src/base/digest.ts'
import { silentLog } from '../../../src/base/log.ts'
import type { ActionKey } from '../../../src/cache/digest.ts'
import { KnownLayouts } from '../../../src/cache/known-layouts.ts'

test('the latest layout survives a restart, and replaces a damaged file', async () => {
  let saved: Uint8Array = Buffer.from('damaged')
  const write = async (bytes: Uint8Array) => {
    saved = bytes
  }
  const open = () => new KnownLayouts({ clock: systemClock, log: silentLog, file: { read: () => saved, write } })
  const layout = { digest: 'd', key: sha256('') as ActionKey, site: undefined, directories: ['/é'], outputs: ['a.o'] }
  const layouts = open()
  assert.equal(layouts.find('d'), undefined)
  layouts.remember({ ...layout, directories: ['/earlier'] })
  layouts.remember(layout)
  await layouts.flush()
  assert.deepEqual(open().find('d'), layout)
})

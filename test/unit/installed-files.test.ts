import assert from 'node:assert/strict'
import { linkSync, mkdirSync, mkdtempSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { eventually } from '../lab/eventually.ts'
import { watchInstalledFiles } from '../runner/installed-files.ts'

test('a hard link to an installed file is noticed after its removal, but an upgrade is not', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'hg-installed-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const path = (name: string) => join(folder, 'bin', name)
  mkdirSync(path(''))
  for (const name of ['linked', 'untouched', 'upgraded', 'removed']) writeFileSync(path(name), name)
  const touched = watchInstalledFiles([folder, join(folder, 'missing')])

  writeFileSync(path('new'), 'new')
  renameSync(path('new'), path('upgraded'))
  rmSync(path('removed'))
  const { ctimeMs } = statSync(path('linked'))
  await eventually('the ctime changes', 2_000, () => {
    linkSync(path('linked'), path('link'))
    rmSync(path('link'))
    return statSync(path('linked')).ctimeMs !== ctimeMs
  })
  assert.deepEqual(touched(), [path('linked')])
})

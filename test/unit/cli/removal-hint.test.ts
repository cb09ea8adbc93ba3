import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { test } from 'node:test'
import { removalHint } from '../../../src/cli/commands/uninstall.ts'

test('each kind of installation is removed in its own way', {
  skip: process.platform === 'win32' && 'links need a privilege',
}, (t) => {
  const root = realpathSync(mkdtempSync(`${tmpdir()}/hg-removal-`))
  t.after(() => rmSync(root, { recursive: true }))
  for (const folder of [
    'checkout/bin',
    'my prefix/bin',
    'my prefix/lib/node_modules',
    'app/node_modules/.bin',
    'app/node_modules/hybridgrid/bin',
  ])
    mkdirSync(`${root}/${folder}`, { recursive: true })
  symlinkSync(`${root}/checkout`, `${root}/my prefix/lib/node_modules/hybridgrid`)
  writeFileSync(`${root}/app/package.json`, '{}')
  // The paths are spelled as bin/hg finds them.
  assert.equal(removalHint(`${root}/checkout/bin/..`), `delete the directory ${root}/checkout`)
  assert.equal(
    removalHint(`${root}/my prefix/bin/../lib/node_modules/hybridgrid`),
    `run \`npm uninstall -g --prefix '${root}/my prefix' hybridgrid\``,
  )
  for (const path of ['.bin/../hybridgrid', 'hybridgrid/bin/..'])
    assert.equal(
      removalHint(`${root}/app/node_modules/${path}`),
      `run \`npm uninstall --prefix ${root}/app hybridgrid\``,
    )
  assert.match(removalHint('/usr/lib/hybridgrid'), /apt remove/)
})

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { unsafeNode } from '../../../../src/cli/build/unsafe-node.ts'
import { MARKER_NAME } from '../../../../src/execution/privacy/marker.ts'

test('a private build bypasses the peers and cache of a node from before the upgrade', async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'hg-unsafe-'))
  t.after(() => rmSync(cwd, { recursive: true }))
  const variables = async (version: string, env = {}) =>
    (await unsafeNode({ version, meshOpen: true }, { version: '0.4.0', stateDirectory: cwd, cwd, env }))?.variables
  const bypassed = { HG_REMOTE: 'off', HG_CACHE: 'off' }
  assert.equal(await variables('0.2.0'), undefined)
  assert.deepEqual(await variables('0.2.0', { HG_REMOTE: 'off' }), bypassed)
  writeFileSync(join(cwd, MARKER_NAME), '')
  assert.deepEqual([await variables('0.2.0'), await variables('0.3.0')], [bypassed, undefined])
})

for (const [what, files, env, why] of [
  ['nothing', { 'config.toml': 'slots = 2', 'mesh2.key': '' }, { HG_MESH_KEY: '' }, /^$/],
  ['a misspelt setting', { 'config.toml': 'mesh_key = "a.key"' }, {}, /mesh_key is not a setting/],
  ['damaged settings', { 'config.toml': 'mesh-key = C:\\a.key' }, {}, /config\.toml line 1/],
  ['misnamed settings', { 'config.tml': 'mesh-key = "a.key"' }, {}, /must be named config\.toml/],
  ['a misspelt variable', {}, { HG_MESHKEY: 'a.key' }, /HG_MESHKEY .* did you mean HG_MESH_KEY/],
] as const) {
  test(`an open node is checked against a key that is hidden by ${what}`, async (t) => {
    const cwd = mkdtempSync(join(tmpdir(), 'hg-unsafe-'))
    t.after(() => rmSync(cwd, { recursive: true }))
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text)
    const version = '0.4.0'
    const unsafe = await unsafeNode({ version, meshOpen: true }, { version, stateDirectory: cwd, cwd, env })
    assert.match(unsafe?.why ?? '', why)
  })
}

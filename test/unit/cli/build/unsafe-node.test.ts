import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { unsafeNode } from '../../../../src/cli/build/unsafe-node.ts'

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
    const unsafe = await unsafeNode({ meshOpen: true, unsafe: null }, { stateDirectory: cwd, cwd, env })
    assert.match(unsafe ?? '', why)
  })
}

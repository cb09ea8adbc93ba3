import assert from 'node:assert/strict'
import { test } from 'node:test'
import { unsafeNode } from '../../../../src/cli/build/node-for-build.ts'

test('a build stays local if its only variable for the mesh key is misspelt', () => {
  const why = (env: Record<string, string>) => unsafeNode({ unsafe: null }, { env })
  assert.match(why({ HG_MESHKEY: 'a.key' }) ?? '', /HG_MESHKEY .* did you mean HG_MESH_KEY/)
  assert.equal(why({ HG_MESH_KEY: '' }), undefined)
  assert.equal(why({ HG_MESH_KEY: 'a.key', HG_MESHKEY: 'a.key' }), undefined)
})

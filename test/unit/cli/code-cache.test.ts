import assert from 'node:assert/strict'
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { suite, type TestContext, test } from 'node:test'
import { prepareCodeCache, pruneCodeCache, trustedCodeCache } from '../../../src/cli/code-cache.ts'

function newHome(t: TestContext) {
  const HOME = realpathSync(mkdtempSync(join(tmpdir(), 'hg-code-')))
  t.after(() => rmSync(HOME, { recursive: true }))
  return { HOME, cache: join(HOME, '.cache/hybridgrid/code') }
}

suite('the cache of bytecode', { skip: process.platform === 'win32' && 'not used on Windows' }, () => {
  test('is used once a node has created it, and loses its old entries', (t) => {
    const { HOME, cache } = newHome(t)
    assert.equal(trustedCodeCache({ HOME }), undefined)
    prepareCodeCache({ HOME })
    assert.equal(trustedCodeCache({ HOME }), cache)
    mkdirSync(join(cache, 'v24'))
    for (const name of ['old', 'new']) writeFileSync(join(cache, 'v24', name), '')
    utimesSync(join(cache, 'v24/old'), 0, 0)
    pruneCodeCache({ HOME }, Date.now())
    assert.deepEqual(readdirSync(join(cache, 'v24')), ['new'])
  })

  test('is not used if others may write to it or to a directory above it', (t) => {
    const { HOME, cache } = newHome(t)
    prepareCodeCache({ HOME })
    for (const directory of [cache, dirname(cache), HOME]) {
      chmodSync(directory, 0o770)
      assert.equal(trustedCodeCache({ HOME }), undefined, directory)
      chmodSync(directory, 0o700)
    }
  })

  test('is neither created nor used in the home of another user', {
    skip: process.getuid?.() !== 0 && 'needs root',
  }, (t) => {
    const { HOME, cache } = newHome(t)
    chownSync(HOME, 12345, 12345)
    prepareCodeCache({ HOME })
    assert.deepEqual(readdirSync(HOME), [])
    mkdirSync(cache, { recursive: true, mode: 0o700 })
    assert.equal(trustedCodeCache({ HOME }), undefined)
  })
})

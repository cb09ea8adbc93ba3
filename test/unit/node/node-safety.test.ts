import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { nodeSafety } from '../../../src/node/node-safety.ts'

const KEY = Buffer.alloc(32, 0xab)

function nodeWith(t: TestContext, name: 'mesh.key' | 'auto-mesh.key') {
  const stateDirectory = mkdtempSync(join(tmpdir(), 'hg-safety-'))
  t.after(() => rmSync(stateDirectory, { recursive: true }))
  const keyFile = join(stateDirectory, 'mesh.key')
  const location = { file: join(stateDirectory, name), isAutomatic: name !== 'mesh.key', hasMembers: true }
  return { keyFile, whyUnsafe: nodeSafety({ isUnreadable: false }, { stateDirectory, meshKey: KEY, location }) }
}

test('a node is unsafe while its key file holds anything but the key that it runs with', (t) => {
  const { keyFile, whyUnsafe } = nodeWith(t, 'mesh.key')
  writeFileSync(keyFile, `${KEY.toString('hex').toUpperCase()}\r\n`)
  assert.equal(whyUnsafe(), undefined)
  rmSync(keyFile)
  assert.equal(whyUnsafe(), undefined, 'the key may have been on a removable disk')
  for (const other of ['cd'.repeat(32), '']) {
    writeFileSync(keyFile, other)
    assert.match(whyUnsafe() ?? '', /mesh key in .* has changed.*restart/)
  }
  writeFileSync(keyFile, KEY.toString('hex'))
  assert.equal(whyUnsafe(), undefined)
})

test('a node with an automatic key is unsafe once the user supplies one', (t) => {
  const { keyFile, whyUnsafe } = nodeWith(t, 'auto-mesh.key')
  assert.equal(whyUnsafe(), undefined)
  writeFileSync(keyFile, KEY.toString('hex'))
  assert.match(whyUnsafe() ?? '', /started without your mesh key/)
})

test('a node with an automatic key is unsafe while a key has a wrong name', (t) => {
  const { keyFile, whyUnsafe } = nodeWith(t, 'auto-mesh.key')
  writeFileSync(`${keyFile}.txt`, KEY.toString('hex'))
  assert.match(whyUnsafe() ?? '', /mesh\.key\.txt looks like a mesh key/)
})

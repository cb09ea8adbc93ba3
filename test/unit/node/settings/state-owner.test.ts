import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { machineId } from '../../../../src/base/system/machine-id.ts'
import { identityFile } from '../../../../src/node/settings/state-owner.ts'

const scratch = mkdtempSync(join(tmpdir(), 'hg-owner-'))
after(() => rmSync(scratch, { recursive: true }))

function folder(name: string): string {
  mkdirSync(join(scratch, name))
  return join(scratch, name)
}

test('the first machine owns the identity, and others get their own in a copied state directory', () => {
  const home = folder('copied')
  const of = (machine: string | undefined) => identityFile({ stateDirectory: home, known: home }, machine)
  const [first, second] = [join(home, 'identity.key'), join(home, 'identity-b.key')]
  assert.deepEqual([of('a'), of('b'), of('a'), of(undefined)], [first, second, first, first])
})

test('a machine with a fallback state directory stores its identity in the shared one', () => {
  const [home, known] = [folder('own'), folder('shared')]
  identityFile({ stateDirectory: known, known }, 'a')
  assert.equal(identityFile({ stateDirectory: home, known }, 'b'), join(known, 'identity-b.key'))
  assert.equal(
    identityFile({ stateDirectory: home, known }, 'a'),
    join(home, 'identity.key'),
    'a container of the same machine',
  )
  assert.equal(identityFile({ stateDirectory: home, known: '/nowhere' }, 'b'), join(home, 'identity.key'))
})

test('a machine goes by the digest of its id, if it has one', () => {
  const [none, empty, full] = ['none', 'empty', 'full'].map((name) => join(scratch, name)) as [string, string, string]
  writeFileSync(empty, 'uninitialized\n')
  writeFileSync(full, `${'0'.repeat(32)}\n`)
  assert.equal(machineId([none, empty]), undefined)
  assert.match(machineId([none, empty, full]) ?? '', /^[1-9a-f][0-9a-f]{15}$/)
})

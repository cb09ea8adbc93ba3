import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { HEAP_FLAGS, packageFolder, programCommand } from '../../../src/cli/package-folder.ts'

test('a node gets the same heap flags however it is started', () => {
  const flags = HEAP_FLAGS.join(' ')
  for (const file of ['bin/hg', 'bin/windows-names.js', 'src/launcher/windows/call.c'])
    assert.ok(readFileSync(join(packageFolder, file), 'utf8').includes(flags), file)
  assert.ok(programCommand('hg').join(' ').includes(flags))
})

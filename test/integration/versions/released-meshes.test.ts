import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { SLOW } from '../../lab/slow-tests.ts'
import { undo } from '../undo.ts'
import { buildReleased, RELEASES, releasedMissing } from './released-program.ts'
import { bothOffer, compilesAt, PRESENT, startVersion } from './version-node.ts'

for (const [version, commit] of Object.entries(RELEASES)) {
  test(`a node of ${version} and one of this version compile for each other`, {
    skip: SLOW || releasedMissing(commit),
  }, async (t) => {
    const released = await buildReleased(commit)
    const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-versions-')))
    for (const each of [released, folder]) undo(t, () => rmSync(each, { recursive: true, force: true, maxRetries: 3 }))
    const old = await startVersion(t, released, {
      home: join(folder, 'old'),
      options: ['--name', 'old', '--slots', '16'],
    })
    assert.equal(old.status.version, version)
    const options = ['--name', 'present', '--peer', `127.0.0.1:${old.status.port}`]
    const present = await startVersion(t, PRESENT, { home: join(folder, 'present'), options })
    for (const compiler of ['gcc', 'g++', 'clang']) {
      await bothOffer(compiler, present.home, old.home)
      await compilesAt('present', { program: released, node: old, folder, compiler })
      await compilesAt('old', { program: PRESENT, node: present, folder, compiler })
    }
  })
}

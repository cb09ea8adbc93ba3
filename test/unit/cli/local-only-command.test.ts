import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import type { Command, Context } from '../../../src/cli/command.ts'
import { localOnlyOff, localOnlyOn, localOnlyStatus } from '../../../src/cli/commands/local-only.ts'
import { MARKER_NAME, projectRoot, systemMarkerFiles } from '../../../src/execution/privacy/marker.ts'

/** Runs commands in a subdirectory of a repository. */
function repository(t: TestContext) {
  const above = realpathSync.native(mkdtempSync(join(tmpdir(), 'hg-marker-')))
  t.after(() => rmSync(above, { recursive: true }))
  const root = join(above, 'project')
  for (const name of ['.git', 'src']) mkdirSync(join(root, name), { recursive: true })
  const run = async (command: Command, argument?: string) => {
    const printed: string[] = []
    const terminal = { out: (text: string) => printed.push(text), err: () => undefined }
    const context = { cwd: join(root, 'src'), terminal } as unknown as Context
    await command.run({ flags: { json: true }, words: [], argument }, context)
    return printed.join('')
  }
  const found = async () => JSON.parse(await run(localOnlyStatus)).marker
  return { above, marker: join(root, MARKER_NAME), run, found }
}

test('without a repository, a project reaches up as far as its build files do', (t) => {
  const top = realpathSync.native(mkdtempSync(join(tmpdir(), 'hg-marker-')))
  t.after(() => rmSync(top, { recursive: true }))
  const root = join(top, 'code', 'project')
  mkdirSync(join(root, 'src', 'lib'), { recursive: true })
  for (const folder of [top, root, join(root, 'src')]) writeFileSync(join(folder, 'Makefile'), '')
  assert.equal(projectRoot(systemMarkerFiles, join(root, 'src', 'lib')), root)
  assert.equal(projectRoot(systemMarkerFiles, root), root)
})

test('the marker goes to the root of the repository, and both commands may be repeated', async (t) => {
  const { marker, run, found } = repository(t)
  for (const command of [localOnlyOn, localOnlyOn]) assert.equal(await run(command), `${marker}\n`)
  assert.equal(await found(), marker)
  for (const command of [localOnlyOff, localOnlyOff]) await run(command)
  assert.equal(await found(), null)
  await assert.rejects(run(localOnlyOn, 'missing'), /'missing' is not a directory/)
})

test('a marker above the repository covers it, and is not removed from inside', async (t) => {
  const { above, run } = repository(t)
  await run(localOnlyOn, above)
  await assert.rejects(run(localOnlyOff), /is still local-only because of/)
  assert.ok(existsSync(join(above, MARKER_NAME)))
})

for (const [kind, make] of [
  ['an empty file', (path: string) => writeFileSync(path, '')],
  ['an unreadable file', (path: string) => writeFileSync(path, 'off', { mode: 0 })],
  ['a directory', (path: string) => mkdirSync(path)],
  ['a dangling link', (path: string) => symlinkSync(`${path}-missing`, path, 'junction')],
] as const) {
  test(`${kind} is a marker, which can be removed`, async (t) => {
    const { marker, run, found } = repository(t)
    make(marker)
    await run(localOnlyOn)
    assert.equal(await found(), marker)
    await run(localOnlyOff)
    assert.equal(await found(), null)
  })
}

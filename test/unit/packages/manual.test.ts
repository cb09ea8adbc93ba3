import assert from 'node:assert/strict'
import { globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, sep } from 'node:path'
import { test } from 'node:test'
import { MANUAL_FILES } from '../../../scripts/contents.ts'
import { writeManPages } from '../../../scripts/manual/man-pages.ts'
import { settingsDocument } from '../../../scripts/manual/settings-reference.ts'
import { BUILD_OPTION_NAMES } from '../../../src/cli/build/hgbuild-options.ts'
import { COMMANDS } from '../../../src/cli/commands.ts'

const ROOT = join(import.meta.dirname, '../../..')
const read = (name: string) => readFileSync(join(ROOT, name), 'utf8')

test('the packages have every file that their manual links to', () => {
  const packed = ['LICENSE', ...globSync(MANUAL_FILES, { cwd: ROOT })]
  const linked = packed
    .filter((file) => file.endsWith('.md'))
    .flatMap((page) =>
      [...read(page).matchAll(/\]\(([\w./-]+?)\/?[#)]/g)].map(([, to = '']) => join(dirname(page), to)),
    )
  assert.ok(linked.includes(join('docs', 'page.png')))
  assert.deepEqual(
    linked.filter((path) => !packed.some((file) => `${file}${sep}`.startsWith(`${path}${sep}`))),
    [],
  )
  const { files } = JSON.parse(read('package.json'))
  assert.deepEqual(
    MANUAL_FILES.filter((pattern) => !files.includes(pattern)),
    [],
  )
})

test('docs/settings.md describes the settings that the code has', () => {
  assert.equal(read('docs/settings.md'), settingsDocument(), 'run `node scripts/write-settings.ts`')
})

test('the man pages that npm installs name every command and option', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'hg-man-'))
  t.after(() => rmSync(folder, { recursive: true }))
  writeManPages(folder)
  const written = readdirSync(folder).map((name) => `dist/man/${name}`)
  assert.deepEqual(written.sort(), JSON.parse(read('package.json')).man)
  const assertNames = (page: string, names: readonly string[]) => {
    const text = readFileSync(join(folder, page), 'utf8').replaceAll('\\-', '-')
    assert.doesNotMatch(text, /`|\.md\b/, 'no Markdown is left')
    for (const name of names) assert.ok(text.includes(name), `${page} lacks ${name}`)
  }
  const flags = COMMANDS.flatMap((command) => command.flags).filter(({ hidden }) => !hidden)
  assertNames('hybridgrid.1', [...COMMANDS.map(({ words }) => words.join(' ')), ...flags.map(({ usage }) => usage)])
  assertNames('hgbuild.1', BUILD_OPTION_NAMES)
})

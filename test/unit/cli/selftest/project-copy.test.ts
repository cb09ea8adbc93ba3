import assert from 'node:assert/strict'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { copyProject, projectDirectory } from '../../../../src/cli/selftest/time-project.ts'

const NEVER = new AbortController().signal

function projectWith(t: TestContext, ...files: readonly string[]): { readonly project: string; readonly copy: string } {
  const root = realpathSync.native(mkdtempSync(join(tmpdir(), 'hg-project-copy-')))
  t.after(() => rmSync(root, { recursive: true }))
  const project = join(root, 'project')
  for (const file of files) {
    mkdirSync(dirname(join(project, file)), { recursive: true })
    writeFileSync(join(project, file), '')
  }
  return { project, copy: join(root, 'copy') }
}

test('a copy has the sources with their times, but no objects and no CMake build directory', async (t) => {
  const { project, copy } = projectWith(t, 'a.c', 'a.o', 'teapot.obj', 'build/CMakeCache.txt')
  utimesSync(join(project, 'a.c'), 1_000_000_000, 1_000_000_000)
  await copyProject(project, copy, NEVER)
  assert.deepEqual(readdirSync(copy).sort(), ['a.c', 'teapot.obj'])
  assert.equal(statSync(join(copy, 'a.c')).mtimeMs, 1_000_000_000_000)
})

test('no link in a copy leads into the original', {
  skip: process.platform === 'win32' && 'links need a privilege',
}, async (t) => {
  const { project, copy } = projectWith(t, 'out/keep')
  symlinkSync(join(project, 'out'), join(project, 'absolute'))
  symlinkSync('out', join(project, 'relative'))
  await copyProject(project, copy, NEVER)
  for (const link of ['absolute', 'relative']) {
    writeFileSync(join(copy, link, link), '')
    assert.deepEqual(
      [copy, project].map((root) => existsSync(join(root, 'out', link))),
      [true, false],
      link,
    )
  }
})

test('a build directory of CMake is refused, and so is what is not a directory', (t) => {
  const { project } = projectWith(t, 'a.c', 'build/CMakeCache.txt')
  assert.equal(projectDirectory('.', project), project)
  assert.throws(() => projectDirectory('build', project), /build directory of CMake/)
  for (const given of ['a.c', 'missing', ''])
    assert.throws(() => projectDirectory(given, project), /is not a directory/)
})

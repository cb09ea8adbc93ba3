import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, suite, test } from 'node:test'
import { PRELOAD_VARIABLE } from '../../../../src/base/launcher/launcher-constants.ts'
import { missedCompiles } from '../../../../src/cli/build/missed-compiles.ts'
import { unseenLibraryLine } from '../../../../src/cli/cc/preloaded-library.ts'

const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'hg-missed-')))
after(() => rmSync(scratch, { recursive: true }))
for (const program of ['gcc', 'ccache']) writeFileSync(join(scratch, program), '')
mkdirSync(join(scratch, 'masked'))
symlinkSync(join(scratch, 'ccache'), join(scratch, 'masked/gcc'))
const gcc = join(scratch, 'gcc')

/** The hint for `make -C tree` after a build that began at second 100, and made its object then or before. */
function said(file: string, text: string, objectMadeAt = 101, state = 'state'): string | undefined {
  const tree = mkdtempSync(join(scratch, 'tree-'))
  mkdirSync(join(tree, 'sub'))
  symlinkSync('sub', join(tree, 'link'))
  mkdirSync(dirname(join(tree, file)), { recursive: true })
  writeFileSync(join(tree, file), text)
  writeFileSync(join(tree, 'sub/one.o'), '')
  utimesSync(join(tree, 'sub/one.o'), objectMadeAt, objectMadeAt)
  return missedCompiles({
    words: ['make', '-C', tree],
    cwd: join(scratch, 'masked'),
    stateDirectory: join(tree, state),
    env: { HOME: tree },
    catchesPaths: false,
    begunAt: 100_000,
    durationMs: 2000,
  })
}

suite('a build that made objects past the mesh', () => {
  const cause = `this build calls ${gcc} by absolute path, so no compiles went to the mesh;`

  test('gets an explanation and a remedy', () => {
    assert.equal(
      said('Makefile', `all:\nCC = ${gcc} -m32\n`),
      `${cause} put hgbuild before the compiler, as in \`CC="hgbuild ${gcc}"\``,
    )
    assert.equal(
      said('CMakeCache.txt', `CMAKE_C_COMPILER:FILEPATH=${gcc}\n`),
      `${cause} reconfigure it with \`-DCMAKE_C_COMPILER_LAUNCHER=hgbuild -DCMAKE_CXX_COMPILER_LAUNCHER=hgbuild\``,
    )
  })

  test('gets no hint for the objects in a state directory below it', () => {
    for (const state of ['sub', 'link']) assert.equal(said('build.sh', '', 101, state), undefined, state)
  })

  test('gets a remedy even if no build file names the compiler', () => {
    assert.match(said('build.sh', '') ?? '', /wrote ".*one\.o" without the mesh; .*CC="hgbuild /)
    assert.match(said('CMakeCache.txt', '') ?? '', /without the mesh; .*-DCMAKE_C_COMPILER_LAUNCHER=hgbuild/)
  })

  for (const [why, file, text] of [
    ['ccache in PyTorch’s build file', 'sub/build.ninja', 'cxx = ccache c++\n'],
    ['a call that ccache has counted', '.ccache/a/b/stats', '1\n'],
    ['ccache in the makefile', 'Makefile', 'CC = ccache gcc\n'],
    [
      'ccache before it',
      'CMakeCache.txt',
      `CMAKE_C_COMPILER:FILEPATH=${gcc}\nCMAKE_C_COMPILER_LAUNCHER:STRING=ccache\n`,
    ],
    ['ccache by its name', 'Makefile', `CC = ${join(scratch, 'masked/gcc')}\n`],
  ] as const) {
    test(`gets no hint if there may be another reason: ${why}`, () => assert.equal(said(file, text), undefined))
  }

  test('gets no hint when there was nothing to do', () => {
    assert.equal(said('Makefile', `CC = ${gcc}\n`, 99), undefined)
  })
})

test('a library that another program preloads is named, but not ours or a harmless one', () => {
  const line = (command: string, LD_PRELOAD?: string) => {
    const env = { LD_PRELOAD, [PRELOAD_VARIABLE]: '/x/ours.so' }
    return unseenLibraryLine({ words: command.split(' '), env, cwd: import.meta.dirname, begunAt: 1 }, 'linux')
  }
  assert.match(line('/usr/bin/bear -- make') ?? '', /^Bear preloads libexec\.so, .*--compile-commands/)
  assert.match(line('make', '/usr/lib/libsandbox.so:/x/ours.so') ?? '', /^this build preloads libsandbox\.so, [^;]+$/)
  assert.equal(line('make bear', 'libfakeroot.so:/x/ours.so'), undefined)
  assert.equal(line('bear --force-wrapper -- make'), undefined)
})

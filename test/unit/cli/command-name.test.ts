import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { hgPrograms } from '../../../src/cli/command-name.ts'

const skip = process.platform === 'win32' && 'these layouts need symbolic links'

/** Each entry is a file, or `LINK>TARGET`. PATH has only `bin`. */
const prebuilt = (root: string) =>
  `${root}/package.json ${root}/bin/hg ${root}/dist/launcher ${root}/bin/hgbuild>${root}/dist/launcher`
const LAYOUTS: readonly (readonly [name: string, entries: string, isOurs: boolean])[] = [
  ['a checkout', 'package.json bin/hg bin/hgbuild', true],
  ['an installation by npm', 'p/package.json p/bin/hg p/bin/hgbuild bin/hg>p/bin/hg bin/hgbuild>p/bin/hgbuild', true],
  ['an unpacked archive', prebuilt('.'), true],
  ['a single link to an unpacked archive', `${prebuilt('p')} bin/hg>p/bin/hg`, true],
  ['the Debian package', `${prebuilt('p')} bin/hg>p/bin/hg bin/hgbuild>p/dist/launcher`, true],
  ['scripts that a package manager wrote', 'bin/hg bin/hgbuild', true],
  ['a version manager’s shim', 'p/shim bin/hg>p/shim bin/hgbuild>p/shim', true],
  ['Mercurial', 'bin/hg', false],
  ['Mercurial beside the Debian package', `${prebuilt('p')} bin/hg bin/hgbuild>p/dist/launcher`, false],
]

for (const [name, entries, isOurs] of LAYOUTS) {
  test(`the hg of ${name} is ${isOurs ? 'ours' : 'another program'}`, { skip }, (t) => {
    const root = mkdtempSync(join(tmpdir(), 'hg-layout-'))
    t.after(() => rmSync(root, { recursive: true }))
    for (const entry of entries.split(' ')) {
      const [file = '', target] = entry.split('>').map((path) => join(root, path))
      mkdirSync(dirname(file), { recursive: true })
      if (target === undefined) writeFileSync(file, '{"name": "hybridgrid"}', { mode: 0o755 })
      else symlinkSync(target, file)
    }
    const other = isOurs ? undefined : join(root, 'bin/hg')
    assert.deepEqual(hgPrograms({ PATH: join(root, 'bin') }), { oursIsFirst: isOurs, other })
  })
}

import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { systemRandom } from '../../../../src/base/random.ts'
import { mirrorDataFiles } from '../../../../src/cli/wrappers/data-files.ts'

// Linux has a second file system, from which files must be copied.
for (const drive of [tmpdir(), '/dev/shm'].filter(existsSync)) {
  test(`the data files beside a compiler in ${drive} are mirrored, and follow an upgrade`, (t) => {
    const [real = '', root = ''] = [drive, tmpdir()].map((parent) => mkdtempSync(join(parent, 'hg-data-')))
    for (const folder of [real, root]) t.after(() => rmSync(folder, { recursive: true }))
    const mirrored = (tree: string) => {
      const mirror = join(root, tree, 'bin')
      mkdirSync(mirror, { recursive: true })
      writeFileSync(join(mirror, 'g++.exe'), 'wrapper')
      mirrorDataFiles({ random: systemRandom }, { top: join(root, tree), mirror, real })
      return Object.fromEntries(readdirSync(mirror).map((name) => [name, readFileSync(join(mirror, name), 'utf8')]))
    }
    const data = { 'libstdc++-6.dll': 'old', 'clang.cfg': '-O2' }
    const programs = { 'g++.exe': 'MZ', 'python.exe': 'MZ', 'npm.CMD': '', 'automake-1.16': '#!/bin/perl' }
    for (const [name, text] of Object.entries({ ...data, ...programs })) writeFileSync(join(real, name), text)
    for (const tree of ['one', 'two']) assert.deepEqual(mirrored(tree), { ...data, 'g++.exe': 'wrapper' })
    const [one, two] = ['one', 'two'].map((tree) => statSync(join(root, tree, 'bin/libstdc++-6.dll')).ino)
    assert.equal(one, two, 'the trees share the file')

    for (const name of Object.keys(data)) rmSync(join(real, name))
    writeFileSync(join(real, 'libstdc++-6.dll'), 'newer')
    assert.deepEqual(mirrored('one'), { 'libstdc++-6.dll': 'newer', 'g++.exe': 'wrapper' })
  })
}

import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { linkPrograms, makeDebianPackage } from '../../../scripts/packages/debian-package.ts'
import { tarEntries, tarGzipped } from '../../../scripts/packages/tar.ts'

const ROOT = join(import.meta.dirname, '../../..')
const NO_DPKG = spawnSync('dpkg-deb', ['--version']).status !== 0 && 'dpkg is not installed'

function scratch(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'hg-archives-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const write = (name: string, text: string, mode: number) => {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text, { mode })
  }
  const run = (program: string, ...args: readonly string[]) =>
    execFileSync(program, args, { cwd: folder, encoding: 'utf8' })
  return { folder, write, run }
}

test('tar reads the archive: files of any size, readable by all, owned by root', async (t) => {
  const { folder, write, run } = scratch(t)
  const sizes = [0, 1, 511, 512, 513]
  for (const size of sizes) write(`top/größe/${size}`, 'x'.repeat(size), size === 1 ? 0o700 : 0o600)
  writeFileSync(join(folder, 'a.tar.gz'), await tarGzipped(tarEntries(folder, 'top')))
  const listing = run('tar', '--numeric-owner', '-tvzf', 'a.tar.gz')
  assert.match(listing, /^-rwxr-xr-x +0[/ ]+0 .*\/1$/m)
  assert.match(listing, /^-rw-r--r-- +0[/ ]+0 .*\/513$/m)
  rmSync(join(folder, 'top'), { recursive: true })
  run('tar', '-xzf', 'a.tar.gz')
  for (const size of sizes) assert.equal(readFileSync(join(folder, `top/größe/${size}`), 'utf8'), 'x'.repeat(size))
})

test('the .deb is made without any program, and installs its AppArmor profile where it is understood', {
  skip: NO_DPKG,
}, async (t) => {
  const { folder, write, run } = scratch(t)
  write('root/usr/lib/hybridgrid/bin/hg', '#!/bin/sh\n', 0o755)
  linkPrograms(join(folder, 'root'), 'lib/hybridgrid')
  const { PATH } = process.env
  process.env.PATH = folder
  try {
    await makeDebianPackage({
      version: '1.0.0',
      architecture: 'arm64',
      root: join(folder, 'root'),
      file: join(folder, 'a.deb'),
    })
  } finally {
    process.env.PATH = PATH
  }
  assert.match(
    run('dpkg-deb', '--contents', 'a.deb'),
    /\.\/usr\/bin\/hybridgrid -> \.\.\/lib\/hybridgrid\/bin\/hybridgrid$/m,
  )
  run('dpkg-deb', '--raw-extract', 'a.deb', 'machine')
  mkdirSync(join(folder, 'machine/etc/apparmor.d'), { recursive: true })
  const profile = join(folder, 'machine/etc/apparmor.d/hybridgrid-sandbox')
  const maintain = (script: string, action: string, parser: 'true' | 'false') => {
    write('fake/apparmor_parser', `#!/bin/sh\n${parser}\n`, 0o755)
    const env = { PATH: `${folder}/fake:${PATH}`, DPKG_ROOT: join(folder, 'machine') }
    execFileSync(join(folder, 'machine/DEBIAN', script), [action], { env })
    return existsSync(profile)
  }
  assert.equal(maintain('postinst', 'configure', 'false'), false)
  assert.equal(maintain('postinst', 'configure', 'true'), true)
  assert.match(
    readFileSync(profile, 'utf8'),
    /"\/usr\/lib\/hybridgrid\/dist\/sandbox" flags=\(unconfined\) \{ userns, \}/,
  )
  assert.equal(maintain('postrm', 'upgrade', 'true'), true)
  assert.equal(maintain('postrm', 'remove', 'true'), false)
})

test('the .deb provides hg while Mercurial is not installed, and never stands in its way', {
  skip: NO_DPKG,
}, async (t) => {
  const { folder, write, run } = scratch(t)
  write('root/usr/lib/hybridgrid/bin/hg', 'ours', 0o755)
  linkPrograms(join(folder, 'root'), 'lib/hybridgrid')
  await makeDebianPackage({
    version: '1.0.0',
    architecture: 'all',
    root: join(folder, 'root'),
    file: join(folder, 'a.deb'),
  })
  write('other/usr/bin/hg', 'Mercurial', 0o755)
  write(
    'other/DEBIAN/control',
    'Package: mercurial\nVersion: 1\nArchitecture: all\nMaintainer: m\nDescription: d\n',
    0o644,
  )
  run('chmod', '755', 'other/DEBIAN')
  run('dpkg-deb', '--root-owner-group', '--build', 'other', 'mercurial.deb')
  write('machine/var/lib/dpkg/status', '', 0o644)
  const hg = join(folder, 'machine/usr/bin/hg')
  const hgAfter = (...action: readonly string[]) => {
    const options = [
      `--root=${folder}/machine`,
      '--log=/dev/null',
      '--force-script-chrootless,not-root,depends,bad-path',
    ]
    execFileSync('dpkg', [...options, ...action], { cwd: folder, stdio: 'pipe' })
    return existsSync(hg) ? readFileSync(hg, 'utf8') : undefined
  }
  assert.equal(hgAfter('--install', 'a.deb'), 'ours')
  assert.equal(hgAfter('--remove', 'hybridgrid'), undefined)
  assert.equal(hgAfter('--install', 'a.deb'), 'ours')
  assert.equal(hgAfter('--install', 'mercurial.deb'), 'Mercurial')
  assert.equal(hgAfter('--remove', 'hybridgrid'), 'Mercurial')
  assert.equal(hgAfter('--install', 'a.deb'), 'Mercurial')
})

test('where the bundled Node does not start, as on Alpine, the one in PATH is used', (t) => {
  const { folder, write } = scratch(t)
  for (const name of ['bin', 'dist', 'package.json']) cpSync(join(ROOT, name), join(folder, name), { recursive: true })
  write('node_modules/node/bin/node', '#!/lib/no-such-loader\n', 0o755)
  const run = (program: string, PATH: string) =>
    spawnSync(join(folder, 'bin', program), ['--version'], { env: { PATH, HOME: folder }, encoding: 'utf8' })
  for (const program of ['hg', 'hybridgrid', 'hgbuild']) {
    const { stdout, stderr } = run(program, dirname(process.execPath))
    assert.match(stdout, /^\d+\.\d+\.\d+\n$/, stderr)
  }
  assert.match(run('hg', folder).stderr, /needs 64-bit glibc/)
})

import assert from 'node:assert/strict'
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { suite, type TestContext, test } from 'node:test'
import { mustRun } from '../../lab/command.ts'
import { SLOW } from '../../lab/slow-tests.ts'
import { undo } from '../undo.ts'
import { linkedPackages } from './linked-packages.ts'
import { type OrdinaryUser, ordinaryUser } from './ordinary-user.ts'

const ROOT = join(import.meta.dirname, '../../..')
/** What a package is made of. */
const SOURCES = ['bin', 'scripts', 'src', 'docs', 'examples', 'package.json', 'LICENSE']

suite('installed by an ordinary user, hybridgrid builds, and leaves nothing when it goes', () => {
  test('from a package, which needs no others', async (t) => {
    const folder = folderOf(t)
    const source = copySources(join(folder, 'source'))
    symlinkSync(join(ROOT, 'node_modules'), join(source, 'node_modules'))
    const description = readFileSync(join(source, 'package.json'), 'utf8')
    await mustRun(['npm', 'pack', '--pack-destination', folder], { cwd: source })
    assert.equal(readFileSync(join(source, 'package.json'), 'utf8'), description)
    const user = ordinaryUser(folder)
    await user.run('sh', '-c', 'npm install -g --offline "$0"/hybridgrid-*.tgz', folder)
    const help = await user.run('hybridgrid', '--help')
    assert.match(help, /^Usage: hybridgrid /m)
    const [, manual = ''] = /^The manual is in (.*)$/m.exec(help) ?? []
    const sources = globSync('src/**/*.{ts,c}', { cwd: ROOT }).map((file) => readFileSync(join(ROOT, file), 'utf8'))
    for (const page of new Set(sources.join().match(/(?<=\bdocs\/)[\w/-]+\.md/g)))
      assert.ok(existsSync(join(manual, page)), `the package lacks ${page}`)
    await user.run('cp', '-R', join(manual, '../examples/hello-mesh'), '.')
    await user.run('make', '-n', '-C', 'hello-mesh')
    assert.match(await user.run('cat', 'global/share/man/man1/hgbuild.1'), /^\.TH HGBUILD 1/)
    await buildsAndGoes(t, user)
    const withoutNode = [join(user.home, 'global/bin/hgbuild'), '--quiet', '/bin/echo', 'built']
    assert.equal(await user.run('env', 'PATH=/nonexistent', ...withoutNode), 'built\n')
    await user.run('npm', 'uninstall', '-g', 'hybridgrid')
    assert.deepEqual(user.find(/^(?!\.npm\/).*hybridgrid/), [])

    // macOS would remove `DYLD_*` variables from a script's environment.
    const asMac = join(folder, 'mac.cjs')
    writeFileSync(
      asMac,
      "if (process.argv[1].endsWith('mac-link.js')) Object.defineProperty(process, 'platform', { value: 'darwin' })",
    )
    await user.run(
      'sh',
      '-c',
      'NODE_OPTIONS="--require $1" npm install -g --offline "$0"/hybridgrid-*.tgz',
      folder,
      asMac,
    )
    assert.match(await user.run('readlink', 'global/bin/hgbuild'), /\/dist\/launcher$/m)
    await buildsAndGoes(t, user)
  })

  for (const options of [[], ['--ignore-scripts']]) {
    test(['from git', ...options].join(' '), { skip: SLOW }, async (t) => {
      const folder = folderOf(t)
      const user = ordinaryUser(folder)
      const source = copySources(join(folder, 'source'))
      const description = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8'))
      const dependencies = linkedPackages(join(folder, 'packages'), Object.keys(description.dependencies))
      // What only checks and tests need stays away: npm installs it to build, and removes it again.
      const needed = { ...description, dependencies, devDependencies: {} }
      writeFileSync(join(source, 'package.json'), JSON.stringify(needed))
      const commit = 'git init -q && git add . && git -c user.name=one -c user.email=one@localhost commit -qm all'
      await user.run('sh', '-c', `cp -R "$0" repository && cd repository && ${commit}`, source)
      const repository = `git+file://${encodeURI(join(user.home, 'repository'))}`
      await user.run('npm', 'install', '--offline', ...options, repository)
      await buildsAndGoes(t, user)
    })
  }
})

function folderOf(t: TestContext): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-installed-')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  return folder
}

function copySources(folder: string): string {
  mkdirSync(folder)
  for (const each of SOURCES) cpSync(join(ROOT, each), join(folder, each), { recursive: true })
  return folder
}

async function buildsAndGoes(t: TestContext, user: OrdinaryUser): Promise<void> {
  undo(t, () => user.tryRun('hg', 'node', 'stop'))
  writeFileSync(join(user.home, 'hello.c'), '#include <stdio.h>\nint main(void) { return puts("hello") < 0; }\n')
  await user.run('hg', 'node', 'start', '--detach', '--name', 'installed')
  assert.match(await user.run('hg', 'peers'), /^installed \*/m)
  const { httpPort } = JSON.parse(await user.run('hg', 'node', 'status', '--json'))
  assert.match(await (await fetch(`http://127.0.0.1:${httpPort}/`)).text(), /<script/)
  await user.run('hgbuild', 'cc', 'hello.c', '-o', 'hello')
  assert.equal(await user.run('./hello'), 'hello\n')
  assert.match(await user.run('hg', 'doctor'), /^ok +launcher/m, 'the native one was built')

  await user.run('hg', 'node', 'stop')
  const listed = await user.run('hg', 'uninstall')
  assert.equal(await user.run('hg', 'uninstall', '--yes'), listed, 'what was listed is removed')
  assert.deepEqual(user.find(/^\.(?!npm\/).*hybridgrid/), [])
}

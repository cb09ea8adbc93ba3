import assert from 'node:assert/strict'
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, test } from 'node:test'
import { systemClock } from '../../../../src/base/clock.ts'
import { systemRandom } from '../../../../src/base/random.ts'
import { CompilersFolder } from '../../../../src/cli/wrappers/compilers-folder.ts'

const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'hg-linked-')))
after(() => rmSync(scratch, { recursive: true }))
const skip = process.platform === 'win32' && 'build tools have no wrappers on Windows'

/** Returns the program's directory. */
function install(name: string): string {
  const file = join(scratch, name)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, name, { mode: 0o755 })
  return dirname(file)
}

const launcher = join(install('package/launcher'), 'launcher')
const kit = install('kit/bin/gcc')
install('kit/bin/ar')
install('kit/include/a.h')

/** The top of the tree for a PATH, as a build makes it so many days from now. */
function treeFor(folders: readonly string[], days = 0): string {
  const clock = { ...systemClock, wallTime: () => systemClock.wallTime() + days * 86_400_000 }
  const init = { stateDirectory: join(scratch, 'home'), launcher: { file: launcher } } as const
  return new CompilersFolder({ clock, random: systemRandom }, init).prepare(folders.join(':')).split(':')[0] ?? ''
}

test('an environment with its own build tool shares the wrappers of the compilers', { skip }, () => {
  const environment = install('project/.venv/bin/cmake')
  install('project/.venv/share/module.cmake')
  const [shared, own] = [treeFor([kit]), treeFor([environment, kit])]
  treeFor([kit]) // Refreshes the other tree.
  assert.equal(realpathSync(join(own, kit, 'gcc')), join(shared, kit, 'gcc'))
  assert.ok(lstatSync(join(own, environment, 'cmake')).isFile())
  for (const beside of [`${kit}/ar`, `${kit}/../include/a.h`, `${environment}/../share/module.cmake`])
    assert.equal(realpathSync(join(own, beside)), realpathSync(beside))
  assert.equal(readFileSync(join(environment, 'cmake'), 'utf8'), 'project/.venv/bin/cmake')
  assert.equal(readFileSync(join(kit, 'gcc'), 'utf8'), 'kit/bin/gcc')
})

test('the paths of its compilers keep working when the environment is gone', { skip }, () => {
  const environment = install('job/bin/cmake')
  const own = treeFor([environment, kit])
  rmSync(environment, { recursive: true })
  const shared = treeFor([kit], 40)
  assert.equal(realpathSync(own), shared)
  assert.ok(existsSync(join(own, kit, 'gcc')))
})

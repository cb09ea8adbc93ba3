import assert from 'node:assert/strict'
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { after, test } from 'node:test'
import { systemClock } from '../../../../src/base/clock.ts'
import { systemRandom } from '../../../../src/base/random.ts'
import { CompilersFolder } from '../../../../src/cli/wrappers/compilers-folder.ts'
import { COMPLETE_TREES_MAX, wrapperTrees } from '../../../../src/cli/wrappers/wrapper-trees.ts'

const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'hg-unused-trees-')))
after(() => rmSync(scratch, { recursive: true, force: true }))

function program(path: string): string {
  mkdirSync(dirname(join(scratch, path)), { recursive: true })
  writeFileSync(join(scratch, path), '', { mode: 0o755 })
  return join(scratch, path)
}

const launcher = program('package/launcher')
const system = dirname(program('system/gcc'))

for (const name of ['cmake', 'clang']) {
  test(`the trees of environments with their own ${name} are bounded by number and age, and their paths keep working`, () => {
    const root = join(scratch, `${name}-compilers`)
    const prepare = (...folders: readonly string[]) => {
      const components = { clock: systemClock, random: systemRandom }
      const init = { stateDirectory: join(scratch, name), launcher: { file: launcher } } as const
      return new CompilersFolder(components, init).prepare([...folders, system].join(delimiter)).split(delimiter)
    }
    const recorded = Array.from({ length: COMPLETE_TREES_MAX + 10 }, (_, at) => {
      const own = program(`${name}-environments/${at}/${name}`)
      const [, mirror = '', , ofSystem = ''] = prepare(dirname(own))
      return [join(mirror, `.real-${name}`), own, join(ofSystem, '.real-gcc')] as const
    })
    const assertWorking = () => {
      for (const [link, own, ofSystem] of recorded)
        assert.deepEqual([realpathSync(link), realpathSync(ofSystem)], [own, join(system, 'gcc')])
      const links = readdirSync(root, { withFileTypes: true }).filter((entry) => entry.isSymbolicLink())
      const tops = wrapperTrees(root, 0).map(({ top }) => top)
      for (const link of links)
        assert.ok(tops.includes(readlinkSync(join(root, link.name))), 'no link leads to another')
      return tops.length
    }
    assert.ok(assertWorking() <= COMPLETE_TREES_MAX + 1)
    for (const { top } of wrapperTrees(root, 0)) utimesSync(top, 0, 0)
    prepare()
    assert.equal(assertWorking(), 2)
    const [, mirror = ''] = prepare(join(scratch, `${name}-environments/0`))
    assert.ok(existsSync(join(mirror, name)))
    assert.equal(assertWorking(), 3, 'an environment gets its own tree again when it is used')
  })
}

test('unused wrappers for absolute paths do not give the merged environments a copy of all compilers', () => {
  const root = join(scratch, 'mixed-compilers')
  const init = { stateDirectory: join(scratch, 'mixed'), launcher: { file: launcher } } as const
  const folder = new CompilersFolder({ clock: systemClock, random: systemRandom }, init)
  const [top = ''] = ['one', 'two'].flatMap((name) => {
    const own = dirname(program(`mixed-environments/${name}/cmake`))
    return folder.prepare([own, system].join(delimiter)).split(delimiter)
  })
  const compilers = ['one', 'two'].map((name) => program(`mixed-sdks/${name}/clang`))
  const wrappers = compilers.map((compiler) => folder.wrapper(compiler) ?? '')
  for (const tree of wrapperTrees(root, 0)) utimesSync(tree.top, 0, 0)
  folder.prepare(system)

  assert.equal(wrapperTrees(root, 0).length, 3)
  assert.ok(lstatSync(join(top, system)).isSymbolicLink(), 'the system’s compilers are reached through a link')
  assert.deepEqual(
    wrappers.map((wrapper) => realpathSync(join(dirname(wrapper), '.real-clang'))),
    compilers,
  )
})

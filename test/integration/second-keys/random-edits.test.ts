import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { programsMissing } from '../../lab/support.ts'
import { copyTree, debianSource, debianSourceMissing } from '../../lan/builds/debian-source.ts'
import { SimRandom } from '../../sim/random.ts'
import { seeds } from '../../unit/tools/seeds.ts'
import { startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { EditedProject } from './edited-compile.ts'
import { EDITS, OPTION_EDITS } from './random-edits.ts'

const skip = programsMissing('gcc', 'g++', 'clang', 'clang++') || debianSourceMissing()
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-random-edits-')))
after(() => rmSync(folder, { recursive: true, force: true }))

/** `HG_SEEDS=1-250` makes 5,000 edits. */
const EDITS_PER_SEED = 20

/** Sources that compile quickly, each with some of its headers. Lua is written to compile as C++ too. */
const LUA = {
  name: ['lua5.4', '5.4'],
  sources: ['lzio.c', 'lfunc.c', 'lmem.c', 'lstring.c', 'ldump.c', 'ltm.c', 'lopcodes.c'].map((name) => `src/${name}`),
  headers: ['lua.h', 'luaconf.h', 'llimits.h', 'lobject.h', 'lstate.h'].map((name) => `src/${name}`),
  options: [],
} as const
const ZLIB = {
  name: ['zlib', '1.2.13'],
  sources: ['adler32.c', 'uncompr.c', 'inftrees.c', 'zutil.c', 'inffast.c'],
  headers: ['zlib.h', 'zconf.h', 'zutil.h'],
  options: ['-Wno-deprecated-non-prototype', '-Wno-unknown-warning-option'],
} as const
const YAML = {
  name: ['yaml-cpp', '0.7'],
  sources: ['src/null.cpp', 'src/binary.cpp'],
  headers: ['include/yaml-cpp/dll.h', 'include/yaml-cpp/null.h', 'include/yaml-cpp/binary.h'],
  options: ['-Iinclude'],
} as const
const PROJECTS = [
  { ...LUA, drivers: ['gcc', 'clang'] },
  { ...ZLIB, drivers: ['gcc', 'clang'] },
  { ...LUA, drivers: ['g++', 'clang++'], options: ['-xc++'] },
  { ...LUA, drivers: ['gcc', 'clang'] },
  { ...YAML, drivers: ['g++', 'clang++'] },
]

const OPTIONS = [
  '-O0',
  '-O1 -Wall -Wextra',
  '-g',
  '-O2 -g -Wall -Wextra',
  '-O2',
  '-gdwarf-4 -Wall',
  '-O1 -gdwarf-5',
  '-g3',
  '-fsanitize=address,undefined',
  '-Wall -Wextra -pedantic -Wundef',
  '--coverage -frandom-seed=1',
  '-O1 -g -fsanitize=undefined',
  '-flto -frandom-seed=1',
]

test('after random edits of real sources, every hit equals the plain compile', { skip }, async (t) => {
  const node = await startLoopbackNode(folder, 'client', { runMaxMs: 4 * 3_600_000 })
  t.after(() => stopLoopbackNodes([node]))
  let [edits, hits] = [0, 0]
  for (const seed of seeds('1-6')) {
    const random = new SimRandom(seed)
    const { name, sources, headers, options, drivers } = PROJECTS[seed % PROJECTS.length] ?? assert.fail()
    const project = new EditedProject(folder, node)
    await copyTree(await debianSource(name[0], name[1]), project.cwd)
    const source = random.pick(sources)
    const fixed = [`${drivers[seed % 2]}`, '-DZERO=0', ...options, ...`${OPTIONS[seed % OPTIONS.length]}`.split(' ')]
    let added: readonly string[] = []
    const command = () => [...fixed, ...added, '-c', source, '-o', `${random.pick(['a', 'a', 'b'])}.o`]
    await project.compile(command())
    for (let step = 0; step < EDITS_PER_SEED; step += 1) {
      const file = random.pick([source, random.pick(headers)])
      const before = { added, text: readFileSync(join(project.cwd, file), 'latin1') }
      let [what, text] = ['', before.text]
      // An edit may find no line that it fits.
      while (text === before.text && `${added}` === `${before.added}`) {
        const [name, edit] = random.pick(Object.entries(EDITS))
        const lines = before.text.split('\n')
        if (random.float() < 0.15) added = random.pick(OPTION_EDITS)(random)
        else edit(lines, random)
        what = name
        text = lines.join('\n')
      }
      project.write({ [file]: text })
      const argv = command()
      const job = await project.compare(argv, `seed ${seed}, step ${step}: ${what} in ${file}; ${argv.join(' ')}`)
      edits += 1
      if (job.noEffect !== undefined) hits += 1
      // Errors, warnings and `#line` would leave little to find in the steps that follow.
      if (job.exitCode === 0 && (job.cache !== null || random.float() < 0.3)) continue
      project.write({ [file]: before.text })
      added = before.added
    }
    rmSync(project.cwd, { recursive: true })
  }
  t.diagnostic(`${hits} of ${edits} edits were hits by a second key`)
  assert.ok(hits >= edits / 3, `only ${hits} of ${edits} edits were hits`)
})

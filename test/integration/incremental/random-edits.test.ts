import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, realpathSync, renameSync, rmSync, utimesSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { after, test } from 'node:test'
import { programsMissing } from '../../lab/support.ts'
import { copyTree, debianSource, debianSourceMissing } from '../../lan/builds/debian-source.ts'
import { SimRandom } from '../../sim/random.ts'
import { seeds } from '../../unit/tools/seeds.ts'
import { startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { EDITS, OPTION_EDITS } from '../second-keys/random-edits.ts'
import { IncrementalProject } from './incremental-project.ts'

const VERSIONS = [14, 19, 22].filter((version) => !programsMissing(`clang++-${version}`))
const skip = programsMissing('clang++-19') || debianSourceMissing()
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-incremental-edits-')))
after(() => rmSync(folder, { recursive: true, force: true }))

/** `HG_SEEDS=1-100` makes 2,000 edits. */
const EDITS_PER_SEED = 20

const LUA = {
  name: ['lua5.4', '5.4'],
  sources: ['lzio.c', 'lfunc.c', 'lmem.c', 'lstring.c', 'ldump.c', 'ltm.c'].map((name) => `src/${name}`),
  headers: ['src/lua.h', 'src/lobject.h', 'src/lstate.h'],
  // With a header of the C++ library, even these sources are worth a pause.
  options: '-xc++ -include utility -Ishadow',
} as const
const YAML = {
  name: ['yaml-cpp', '0.7'],
  sources: ['src/null.cpp', 'src/binary.cpp'],
  headers: ['include/yaml-cpp/dll.h', 'include/yaml-cpp/null.h', 'include/yaml-cpp/binary.h'],
  options: '-Ishadow -Iinclude',
} as const
const PROJECTS = [LUA, YAML, LUA, LUA, LUA]

const OPTIONS = [
  '-g -MD',
  '-O2 -g -Wall -Wextra',
  '-O0 -Wall -Wextra -pedantic -Wundef -MMD',
  '-gdwarf-4 -Wall',
  '-O2 -MD',
  '-g3',
  '-O1 -g -fsanitize=address,undefined',
]

/** Changes of what a paused compiler has seen. */
const DISTURBANCES: readonly ((project: IncrementalProject, header: string, random: SimRandom) => void)[] = [
  (project, header, random) => project.append(`static const int seen${random.hex(4)} = __COUNTER__;\n`, header),
  ({ cwd }, header) => utimesSync(join(cwd, header), 1e9, 1e9),
  (project, header) => {
    project.write({ 'saved.h': readFileSync(join(project.cwd, header), 'latin1') })
    renameSync(join(project.cwd, 'saved.h'), join(project.cwd, header))
  },
  (project, _, random) => {
    const text = `#include_next <stddef.h>\n#ifndef SHADOW\n#define SHADOW\nint shadow = ${random.integer(1, 999)};\n#endif\n`
    project.write({ 'shadow/stddef.h': text })
  },
  ({ cwd }) => rmSync(join(cwd, 'shadow'), { recursive: true, force: true }),
  (project, header) => project.write({ [`${dirname(header)}/.${basename(header)}.swp`]: '' }),
]

test('after random edits of real sources, every compile equals the plain one', { skip }, async (t) => {
  const flags = ['--no-idle-preprocessing']
  const node = await startLoopbackNode(folder, 'client', { flags, runMaxMs: 4 * 3_600_000 })
  t.after(() => stopLoopbackNodes([node]))
  let [edits, continued] = [0, 0]
  for (const seed of seeds('1-3')) {
    const random = new SimRandom(seed)
    const { name, sources, headers, options } = PROJECTS[seed % PROJECTS.length] ?? assert.fail()
    const project = new IncrementalProject(folder, node)
    await copyTree(await debianSource(name[0], name[1]), project.cwd)
    const source = random.pick(sources)
    const fixed = `clang++-${VERSIONS[seed % VERSIONS.length]} -DZERO=0 ${options} ${OPTIONS[seed % OPTIONS.length]}`
    const command = [...fixed.split(' '), '-c', source, '-o', 'a.o']
    await project.warm(command, source)
    for (let step = 0; step < EDITS_PER_SEED; step += 1) {
      if (random.float() < 0.1) random.pick(DISTURBANCES)(project, random.pick(headers), random)
      const argv = [...command, ...(random.float() < 0.03 ? random.pick(OPTION_EDITS)(random) : [])]
      project.edit(source) // Otherwise most would be cache hits.
      const file = random.float() < 0.1 ? random.pick(headers) : source
      const before = readFileSync(join(project.cwd, file), 'latin1')
      const [what, edit] = random.pick(Object.entries(EDITS))
      const lines = before.split('\n')
      edit(lines, random)
      if (random.float() < 0.1) lines.splice(random.integer(0, lines.length - 1), 1)
      project.write({ [file]: lines.join('\n') })
      const job = await project.check(argv, `seed ${seed}, step ${step}: ${what} in ${file}; ${argv.join(' ')}`)
      edits += 1
      if (job.incremental) continued += 1
      if (job.exitCode !== 0) project.write({ [file]: before })
    }
    rmSync(project.cwd, { recursive: true })
  }
  t.diagnostic(`${continued} of ${edits} edits continued in a paused compiler, with clang ${VERSIONS.join(', ')}`)
  assert.ok(continued >= edits / 3, `only ${continued} of ${edits} edits continued`)
})

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { programsMissing } from '../lab/support.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from './oracle/oracle-mesh.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')

/** How CMake has precompiled headers made and used. */
const COMPILERS = {
  gcc: {
    make: '-g -MD -Winvalid-pch -x c-header -include $PWD/all.h -o all.h.gch -c all.h.c',
    use: '-g -MD -Winvalid-pch -include $PWD/all.h',
  },
  clang: {
    make: '-g -MD -Winvalid-pch -Xclang -emit-pch -Xclang -include -Xclang $PWD/all.h -x c-header -o all.h.pch -c all.h.c',
    use: '-g -MD -Winvalid-pch -Xclang -include-pch -Xclang $PWD/all.h.pch -Xclang -include -Xclang $PWD/all.h',
  },
} as const

const SOURCES = ['one.c', 'two.c']
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-precompiled-')))
let mesh: OracleMesh
let builds = 0
before(async () => {
  mesh = await startOracleMesh('trees')
})
after(async () => {
  await mesh?.stop()
  rmSync(root, { recursive: true, force: true })
})

/** A tree as if checked out at `time`, in place of what was there. */
function checkOut(folder: string, time: number, value = 1): void {
  const files = {
    'all.h': `#pragma once\n#include <stdio.h>\n#include "value.h"\n`,
    'all.h.c': '/* nothing */\n',
    'value.h': `static inline int value(void) { return ${value}; }\n`,
    'one.c': '#include "all.h"\nint one(void) { return value(); }\n',
    'two.c': 'int two(void) { return printf("%d", value()); }\n',
  }
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder)
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(folder, name), text)
    utimesSync(join(folder, name), time, time)
  }
}

/** As `make clean`. */
function clean(folder: string): void {
  for (const name of readdirSync(folder)) if (/\.(?:o|d|gch|pch)$/.test(name)) rmSync(join(folder, name))
}

/** Runs a command and gives how it ended. */
function run(folder: string, words: readonly string[], env: Readonly<Record<string, string>> = {}): string {
  const [program = '', ...args] = words
  const { status, stderr } = spawnSync(program, args, { cwd: folder, env: { ...machineEnvironment(), ...env } })
  return `${status} ${stderr}`
}

/** Makes the header and compiles what uses it: where each was done, and how all ended. */
async function build(compiler: keyof typeof COMPILERS, folder: string, { remade = true } = {}) {
  builds += 1
  const env = { ...mesh.env, HG_BUILD: `precompiled-${builds}` }
  const { make, use } = COMPILERS[compiler]
  const lines = [...(remade ? [make] : []), ...SOURCES.map((source) => `${use} -c ${source} -o ${source}.o`)]
  const called = lines.map((line) => [compiler, ...line.replaceAll('$PWD', folder).split(' ')])
  const said = called.map((words) => run(folder, [HGBUILD, '--quiet', ...words], env))
  const places = await placesOf(env.HG_BUILD)
  assert.equal(places.length, lines.length)
  const plain = () => called.map((words) => run(folder, words))
  return { places: places.join(' '), said, plain }
}

async function placesOf(build: string): Promise<readonly string[]> {
  return (await mesh.jobsOf(build))
    .toSorted((a, b) => a.startedAt - b.startedAt)
    .map(({ cache, reason }) => (cache === null ? (reason ?? 'peer') : 'cache'))
}

function objects(folder: string) {
  const names = readdirSync(folder).filter((name) => /\.[od]$/.test(name))
  return new Map(names.map((name) => [name, readFileSync(join(folder, name), 'latin1')]))
}

for (const compiler of ['gcc', 'clang'] as const) {
  const skip = spawnSync(compiler, ['--version']).status === 0 ? false : `${compiler} is not installed`
  describe(`precompiled headers of ${compiler}`, { skip }, () => {
    const folder = join(root, compiler)

    test('and what uses them are known after a clean, and give the same', async () => {
      checkOut(folder, 1_700_000_000)
      assert.equal((await build(compiler, folder)).places, 'precompiled-header peer peer')
      clean(folder)
      const { places, said } = await build(compiler, folder)
      assert.equal(places, 'cache cache cache')
      assert.deepEqual(said, ['0 ', '0 ', '0 '])
      const cached = objects(folder)
      clean(folder)
      assert.equal(cached.size, 5)
      const { plain } = await build(compiler, folder)
      clean(folder)
      plain()
      assert.deepEqual(objects(folder), cached)
    })

    test('serve a new checkout', async () => {
      // clang's holds the times of all files.
      const places = compiler === 'gcc' ? 'cache cache cache' : 'precompiled-header cache cache'
      checkOut(folder, 1_750_000_000)
      const built = await build(compiler, folder)
      assert.deepEqual([built.places, built.said], [places, ['0 ', '0 ', '0 ']])
    })

    test('count by what they were made of', async () => {
      checkOut(folder, 1_700_000_000, 2)
      assert.equal((await build(compiler, folder)).places, 'precompiled-header peer peer')
      const one = objects(folder).get('one.c.o')
      checkOut(folder, 1_700_000_000, 1)
      await build(compiler, folder)
      assert.notEqual(objects(folder).get('one.c.o'), one)
    })

    test('that are out of date do what they do without us', async () => {
      checkOut(folder, 1_700_000_000, 1)
      await build(compiler, folder)
      // As old, as large, and another: gcc takes the header all the same, clang looks at the time alone.
      writeFileSync(join(folder, 'value.h'), 'static inline int value(void) { return 3; }\n')
      const { said, plain } = await build(compiler, folder, { remade: false })
      const ours = objects(folder)
      assert.deepEqual([said, ours], [plain(), objects(folder)])
    })
  })
}

describe('headers behind the sources of a call', { skip: programsMissing('gcc') }, () => {
  const folder = join(root, 'behind')

  /** Runs a command in a new checkout. gcc's precompiled headers differ in each run, so only their names count. */
  function outcome(words: readonly string[], env: Readonly<Record<string, string>> = {}) {
    checkOut(folder, 1_700_000_000)
    mkdirSync(join(folder, 'sub'))
    writeFileSync(join(folder, 'sub/other.h'), 'int other(void);\n')
    for (const name of ['broken.c', 'broken.h']) writeFileSync(join(folder, name), '#error broken\n')
    const said = run(folder, words, env)
    return { said, objects: objects(folder), names: readdirSync(folder, { recursive: true }).sort() }
  }

  for (const [line, ...expected] of [
    ['gcc -g -c one.c all.h.c all.h', 'peer peer precompiled-header', 'cache cache cache'],
    ['g++ -g -c one.c sub/other.h', 'peer precompiled-header', 'cache cache'],
    ['gcc -MD -c one.c all.h value.h', 'peer several-sources', 'cache several-sources'],
    ['gcc -g -shared one.c all.h -o linked.o', 'peer precompiled-header', 'cache precompiled-header'],
    ['gcc -O1 -c one.c broken.h', 'peer precompiled-header', 'cache precompiled-header'],
    ['gcc -c broken.c all.h', 'remote-failed several-sources'],
    ['gcc -g -MD -c all.h one.c', 'several-sources'],
  ] as const) {
    test(`give the plain results: ${line}`, async () => {
      const plain = outcome(line.split(' '))
      for (const places of expected) {
        builds += 1
        const env = { ...mesh.env, HG_BUILD: `precompiled-${builds}` }
        assert.deepEqual(outcome([HGBUILD, '--quiet', ...line.split(' ')], env), plain)
        assert.equal((await placesOf(env.HG_BUILD)).toSorted().join(' '), places)
      }
    })
  }
})

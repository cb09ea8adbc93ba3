import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import type { LastCall } from '../../src/status/job-listing.ts'
import { runCommand } from '../lab/command.ts'
import { nextFileTime } from '../lab/file-time.ts'
import { type OpenWorkbench, openWorkbench } from '../random-projects/open-workbench.ts'

const HG = join(import.meta.dirname, '../../bin/hg')
/** The include scanner gives up at this header. */
const ODD = { 'odd.h': '#if 0\n#pragma GCC dependency "none"\n#endif\n' }

type Files = Readonly<Record<string, string>>

suite('a compile without an input tree', { concurrency: 2 }, () => {
  let bench: OpenWorkbench
  before(async () => {
    bench = await openWorkbench('trees')
    mkdirSync(bench.folder, { recursive: true })
  })
  after(() => bench?.close())

  /** A project whose command writes `a.o` from a source that includes `odd.h`. */
  function project(command: string, files: Files) {
    const cwd = mkdtempSync(join(bench.folder, 'project-'))
    const run = async (script: string, env = bench.plainEnv) => {
      const { exitCode, stdout, stderr } = await runCommand(['sh', '-c', script], { cwd, env })
      const outputs = ['a.o', 'a.d'].filter((name) => existsSync(join(cwd, name)))
      const ended = {
        exitCode,
        stdout,
        stderr,
        names: readdirSync(cwd),
        outputs: outputs.map((name) => readFileSync(join(cwd, name))),
      }
      for (const name of outputs) rmSync(join(cwd, name))
      return ended
    }
    const write = (written: Files) => {
      for (const [name, text] of Object.entries(written)) {
        mkdirSync(dirname(join(cwd, name)), { recursive: true })
        writeFileSync(join(cwd, name), text)
      }
    }
    write({ ...ODD, ...files })
    const [source = ''] = Object.keys(files)
    const why = async (...flags: string[]) =>
      (await runCommand([HG, 'why', source, ...flags], { cwd, env: bench.gridEnv })).stdout
    /** Asserts that the command ends as it does plainly, and resolves to its job. */
    const compile = async (): Promise<LastCall> => {
      await nextFileTime()
      assert.deepEqual(await run(`${HG}build --quiet ${command}`, bench.gridEnv), await run(command))
      return JSON.parse(await why('--json')).job
    }
    /** Asserts a miss and then a hit, and resolves to the miss. */
    const missThenHit = async (changes: Files = {}) => {
      write(changes)
      const [miss, hit] = [await compile(), await compile()]
      assert.deepEqual([miss.cache, miss.uncached, hit.cache], [null, undefined, 'local'])
      assert.ok(hit.noTree?.cause?.startsWith(cwd), 'it has no tree, and names a file')
      return miss
    }
    return { cwd, run, why, compile, missThenHit }
  }

  for (const [cc, cxx] of [
    ['gcc', 'g++'],
    ['clang-19', 'clang++-19'],
  ]) {
    test(`${cxx}: is compiled on a peer, cached, and notices a new header earlier in the path`, async () => {
      const { missThenHit, why } = project(`${cxx} -O1 -Iearly -Ilate -MD -c a.cc`, {
        'a.cc': '#include "odd.h"\n#include <n.h>\n#include <cstddef>\nstd::size_t n() { return N; }\n',
        'late/n.h': '#define N 1\n',
      })
      assert.equal((await missThenHit()).peer, 'worker')
      assert.match(await why(), /not known in advance: a pragma compares .*odd\.h\.\n.*one run of the preprocessor/)
      assert.match((await missThenHit({ 'late/n.h': '#define N 2\n' })).miss ?? '', /^header-changed: .*late\/n\.h/)
      await missThenHit({ 'early/n.h': '#define N 3\n' })
    })

    test(`${cc}: notices what the preprocessed text does not show`, async () => {
      const { missThenHit } = project(`${cc} -g3 -Wall -MD -c a.c`, {
        'a.c':
          '#include "odd.h"\n#if __has_include("new.h")\n#define UNUSED 1\n#endif\nvoid f(void) { int x; /* one */ }\n',
      })
      await missThenHit()
      assert.match((await missThenHit({ 'new.h': '' })).miss ?? '', /^(?:text|header)-changed/)
      await missThenHit({ 'a.c': '#include "odd.h"\nvoid f(void) { int x; /* one */ }\n' })
      await missThenHit({ 'a.c': '#include "odd.h"\nvoid f(void) { int x; /* two */ }\n' })
    })

    test(`${cc}: covers the files that a macro has the assembler read`, async () => {
      const { missThenHit } = project(`${cc} -Iassets -c a.c`, {
        'a.c':
          '#include "odd.h"\n#define WITH(what, path) __asm__(".inc" what " \\"" path "\\"")\nWITH("lude", "outer.s");\n',
        'assets/outer.s': '.data\n.incbin "logo.bin"\n.text\n',
        'assets/logo.bin': 'one',
      })
      await missThenHit()
      await missThenHit({ 'assets/logo.bin': 'two' })
    })

    test(`${cc}: fails as it does plainly, also in the preprocessor`, async () => {
      for (const error of ['int n = absent;', '#include "absent.h"']) {
        const { compile } = project(`${cc} -MD -c a.c`, { 'a.c': `#include "odd.h"\n${error}\n` })
        assert.deepEqual([(await compile()).cache, (await compile()).cache], [null, null])
      }
    })
  }

  test('gcc: is not cached with a precompiled header, whose code is not in the text', async () => {
    const { compile, run } = project('gcc -c a.c', {
      'a.c': '#include "all.h"\n#include "odd.h"\n__asm__(".long LIMIT");\n',
      'all.h': '__asm__(".include \\"limit.inc\\"");\n',
    })
    await run('gcc all.h')
    for (const value of [1, 2]) {
      await run(`echo '.set LIMIT, ${value}' > limit.inc`)
      assert.deepEqual((await compile()).uncached, { reason: 'precompiled-header', cause: 'all.h.gch' })
    }
  })

  for (const [cc, precompiled] of [
    ['gcc', 'all.h.gch'],
    ['clang-19', 'all.h.pch'],
  ]) {
    test(`${cc}: notices the header that a macro of its precompiled header names`, async () => {
      for (const options of ['', '-MD']) {
        const { compile, run } = project(`${cc} ${options} -include all.h -c a.c`, {
          'a.c': '#define S(x) #x\n#ifdef WITH_LIMIT\n#include S(limit.h)\n#endif\n#include S(empty.h)\n',
          'all.h': '#define WITH_LIMIT\n',
          'empty.h': '',
        })
        // gcc does not notice that the header has changed since, and clang accepts one more macro.
        await run(
          cc === 'gcc' ? 'gcc all.h && echo > all.h' : `echo > all.h && ${cc} -DWITH_LIMIT all.h -o ${precompiled}`,
        )
        for (const value of [1, 2]) {
          await run(`echo 'int limit = ${value};' > limit.h`)
          assert.equal((await compile()).cache, null)
        }
      }
    })
  }

  for (const use of ['-include all.h', '-include-pch all.h.pch', '-Xclang -include-pch -Xclang all.h.pch']) {
    test(`clang-19 ${use}: is not cached, because its text lacks the macros of the precompiled header`, async () => {
      const { compile, run } = project(`clang-19 ${use} -c a.c`, {
        'a.c': '#include "odd.h"\n#ifdef WITH_LIMIT\n#include "limit.h"\n#endif\n',
        'all.h': 'typedef int number;\n',
      })
      await run('clang-19 -DWITH_LIMIT all.h -o all.h.pch')
      for (const value of [1, 2]) {
        await run(`echo 'number limit = ${value};' > limit.h`)
        assert.deepEqual((await compile()).uncached, { reason: 'precompiled-header', cause: 'all.h.pch' })
      }
    })
  }

  test('covers an embedded file, and does not try it on a peer', async () => {
    const { missThenHit } = project('clang-19 -std=c23 -c a.c', {
      'a.c': '#include "odd.h"\nconst char logo[] = {\n#embed "logo.bin"\n};\n',
      'logo.bin': 'one',
    })
    assert.equal((await missThenHit()).reason, 'extra-input')
    await missThenHit({ 'logo.bin': 'two' })
  })

  test('covers a file that clang’s assembler finds among the system directories', async () => {
    const { missThenHit } = project('clang-19 -isystem vendor -c src/a.c', {
      'src/a.c': '#include "../odd.h"\n__asm__(".incbin \\"blob\\"");\n',
      'src/blob': 'not this one',
      'vendor/blob': 'one',
    })
    await missThenHit()
    await missThenHit({ 'vendor/blob': 'two' })
  })

  test('is neither cached nor sent if a pragma changes the macros of gcc’s compile alone', async () => {
    const after = (include: string) => `#pragma GCC optimize("O2")\n#ifdef __OPTIMIZE__\n${include}\n#endif\n`
    for (const source of [
      `#include "odd.h"\n${after('#include "fast.h"')}`,
      `#define S(x) #x\n${after('#include S(fast.h)')}`,
    ]) {
      const { compile } = project('gcc -c a.c', { 'a.c': source, 'fast.h': 'int fast;\n' })
      const { reason, uncached } = await compile()
      assert.deepEqual([reason, uncached], ['text-unfit', { reason: 'option-pragma', cause: 'a.c' }])
    }
  })

  test('is cached and sent with gcc’s own intrinsics', {
    skip: process.arch !== 'x64' && 'they are for x64',
  }, async () => {
    const { missThenHit } = project('gcc -c a.c', { 'a.c': '#include "odd.h"\n#include <smmintrin.h>\n' })
    assert.equal((await missThenHit()).peer, 'worker')
  })

  test('is not cached if an assembler macro names its file, and says where', async () => {
    const { compile, why } = project('gcc -c a.S', {
      'a.S': '#include "embed.h"\nembed logo\n',
      'embed.h': '.macro embed name\n.incbin "\\name\\().bin"\n.endm\n',
      'logo.bin': 'one',
    })
    await compile()
    assert.deepEqual((await compile()).uncached, { reason: 'assembler-input', cause: 'embed.h' })
    assert.match(await why(), /Why not from the cache: .*`\.incbin`.*: embed\.h\.\n {2}Name the file/)
  })

  test('is not cached if it uses the time, but is if it only mentions it', async () => {
    const used = project('gcc -c a.c', { 'a.c': '#include "odd.h"\nint n = sizeof __TIME__;\n' })
    assert.deepEqual((await used.compile()).uncached, { reason: 'tells-time', cause: 'a.c' })
    const mentioned = project('gcc -c a.c', { 'a.c': '#ifdef STAMP\nconst char *made = __TIME__;\n#endif\n' })
    assert.deepEqual([(await mentioned.compile()).peer, (await mentioned.compile()).cache], ['worker', 'local'])
  })

  test('stays local where a peer would give another object', async () => {
    const { missThenHit } = project('clang-19 -g -c a.c', { 'a.c': '#include "odd.h"\nint n;\n' })
    assert.equal((await missThenHit()).reason, 'text-unfit')
  })
})

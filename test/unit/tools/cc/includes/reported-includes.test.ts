import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { prerequisites } from '../../../../../src/action/make-rule.ts'
import { REPORTED_INCLUDES_AT_ONCE_MAX } from '../../../../../src/base/limits/limits.ts'
import type { Answer } from '../../../../../src/toolchain/toolchain-process.ts'
import { ReportedIncludes } from '../../../../../src/tools/cc/includes/reported-includes.ts'
import { compileOf, treeBench } from '../trees/tree-rig.ts'

const FILES = {
  '/ws/a.c': '#define F(x) <x.h>\n#include F(deep/x)\n',
  '/usr/include/deep/x.h': '#include "y.h"\n',
  '/usr/include/deep/y.h': '',
  '/ws/inc/z.h': '',
}
const LISTED = [
  '# 0 "a.c"',
  '# 1 "<built-in>" 1',
  '#include "forced.h"',
  '# 1 "a.c" 2',
  '#include <deep/x.h> /* clang -E -dI */',
  '# 1 "/usr/include/deep/x.h" 1 3 4',
  '# 7 "renamed.y"',
  '#include "y.h"',
  '# 3 "a.c" 2',
].join('\n')

describe('an include that only the preprocessor can resolve', () => {
  test('is asked of the compiler, and where it was looked for before counts', async () => {
    const bench = treeBench(FILES)
    bench.world.listed = LISTED
    const { tree } = await bench.tree('-c', 'a.c', '-Iinc', '-DX', '-o', 'a.o')
    const paths = tree.files.map(({ path }) => path).sort()
    assert.deepEqual(paths, ['/usr/include/deep/x.h', '/usr/include/deep/y.h', '/ws/a.c'])
    assert.ok(tree.absent.includes('/ws/inc/deep'), JSON.stringify(tree.absent))
    const asked = bench.questions.filter((argv) => argv.includes('-dI')).map((argv) => argv.slice(1).join(' '))
    assert.deepEqual(asked, ['-Iinc -DX -E -dI -fpch-preprocess -w -x c a.c'])
  })

  test('is asked without the options that write a file', async () => {
    const asked: (readonly string[])[] = []
    const told = new ReportedIncludes({ processes: { ask: async (argv) => void asked.push(argv) } })
    const invocation = compileOf(['-c', 'a.c', '-DX', '-ftime-trace'], '/ws', 'clang')
    await told.find({ invocation, compiler: 'clang', cwd: '/ws', env: new Map() })
    assert.deepEqual(asked, [['clang', '-DX', '-E', '-dI', '-w', '-x', 'c', 'a.c']])
  })

  test('is asked again only when something has changed', async () => {
    const bench = treeBench(FILES)
    bench.world.listed = LISTED
    await bench.tree('-c', 'a.c')
    await bench.tree('-c', 'a.c')
    const asked = () => bench.questions.filter((argv) => argv.includes('-dI')).length
    assert.equal(asked(), 1)
    bench.files.write('/usr/include/deep/y.h', 'int y;\n')
    await bench.tree('-c', 'a.c')
    assert.equal(asked(), 2)
  })

  test('stays unresolved if the compiler does not answer or its line markers mislead', async () => {
    const bench = treeBench(FILES)
    assert.deepEqual(await bench.build('-c', 'a.c'), { kind: 'unfit', why: 'computed-include', cause: '/ws/a.c' })
    for (const listed of [
      '#include <deep/x.h>\n',
      '# 1 "a.c"\n# 1 "b.c" 1\n',
      '# 1 "a.c"\n# 1 "inc/z.h" 1\n#include <deep/x.h>\n# 1 "a.c" 2\n',
      LISTED.replace('"y.h"', '"z.h"'),
    ]) {
      bench.world.listed = listed
      assert.equal((await bench.build('-c', 'a.c')).kind, 'unfit', listed)
    }
  })

  test('is searched for by its name, whatever path the compiler gives the file', async () => {
    const bench = treeBench({ ...FILES, '/ws/vendor/board.h': '' })
    bench.world.listed = '# 1 "./a.c"\n#include "board.h"\n# 1 "/ws/vendor/board.h" 1 3 4\n# 3 "a.c" 2\n'
    const { tree, isRevised } = await bench.tree('-c', 'a.c', '-Iinc', '-isystem', '/ws/inc/../vendor')
    assert.deepEqual([tree.files.at(-1)?.path, isRevised], ['/ws/vendor/board.h', true])
    for (const path of ['/ws/board.h', '/ws/inc/board.h']) assert.ok(tree.absent.includes(path), path)
  })

  test('is scanned even if it was first only tested for', async () => {
    const bench = treeBench({
      '/ws/a.c': '#define F(x) #x\n#if __has_include("board.h")\n#include F(board.h)\n#endif\n',
      '/ws/board.h': '#if __has_include("local.h")\n#endif\nchar *at = __TIME__;\n',
    })
    bench.world.listed = '# 1 "\\141.c"\n#include "board.h"\n'
    const { tree, usesTime } = await bench.tree('-c', 'a.c')
    assert.deepEqual([tree.absent.includes('/ws/local.h'), usesTime], [true, true])
  })

  test('does not help where one asks whether something is there', async () => {
    const bench = treeBench({ '/ws/a.c': '#define F(x) <x.h>\n#include F(x)\n#if __has_include(F(x))\n#endif\n' })
    bench.world.listed = '# 1 "a.c"\n'
    assert.deepEqual(await bench.build('-c', 'a.c'), { kind: 'unfit', why: 'computed-probe', cause: '/ws/a.c' })
  })
})

test('only so many compilers are asked at once', async () => {
  const waiting: ((answer: Answer) => void)[] = []
  let running = 0
  const ask = () => {
    running += 1
    return new Promise<Answer>((resolve) => waiting.push(resolve)).finally(() => {
      running -= 1
    })
  }
  const told = new ReportedIncludes({ processes: { ask } })
  const query = { invocation: compileOf(['-c', 'a.c'], '/ws'), compiler: '/usr/bin/gcc', cwd: '/ws', env: new Map() }
  const answers = Array.from({ length: 3 * REPORTED_INCLUDES_AT_ONCE_MAX }, () => told.find(query))
  let most = 0
  for (let done = 0; done < answers.length;) {
    await new Promise((resolve) => setImmediate(resolve))
    most = Math.max(most, running)
    const next = waiting.shift()
    if (next === undefined) continue
    next({ exitCode: done % 2, stdout: '# 1 "a.c"\n', stderr: '' })
    done += 1
  }
  assert.equal(most, REPORTED_INCLUDES_AT_ONCE_MAX)
  const given = await Promise.all(answers)
  assert.equal(given.filter((files) => files === undefined).length, answers.length / 2)
})

test('a rule for make is read as make would', () => {
  const rule = 'told: with\\ space.c $$dollar.h \\\n /usr/include/#odd\\#.h \\\n  c\\:d.h\n'
  assert.deepEqual(prerequisites(rule), ['with space.c', '$dollar.h', '/usr/include/#odd#.h', 'c:d.h'])
  assert.deepEqual(prerequisites('told: \n'), [])
})

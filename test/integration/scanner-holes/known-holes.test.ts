import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync, truncateSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { INCLUDE_CLOSURE_FILES_MAX, INCLUDE_FILE_MAX_BYTES, SOURCE_MAX_BYTES } from '../../../src/base/limits/limits.ts'
import { mustRun } from '../../lab/command.ts'
import { inGroup } from '../../lab/cpu-group.ts'
import { memoryGroup } from '../../lab/memory-group.ts'
import { LAB_PREFIX, removeGroup } from '../../lab/sweep.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { Project, startNodes } from './project.ts'

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-known-holes-')))
after(() => rmSync(folder, { recursive: true, force: true }))

suite('what no list of dependencies shows', () => {
  let nodes: readonly LoopbackNode[] = []
  before(async () => {
    nodes = await startNodes(folder, 'alone')
  })
  after(() => stopLoopbackNodes(nodes))

  /** Compiles a source by its absolute path in two checkouts, and resolves to the second job. */
  async function inTwoCheckouts(compiler: string, source: string) {
    const compile = (parent: string) => {
      const project = new Project(parent, nodes)
      project.write({ 'a.c': source })
      return project.compare(`${compiler} -c "$PWD/a.c" -o a.o`)
    }
    await compile(folder)
    return compile(mkdtempSync(join(folder, 'longer-')))
  }

  const MEASURED_ASSERT =
    '#include <assert.h>\n#define S(...) #__VA_ARGS__\n#define E(...) S(__VA_ARGS__)\nint size = sizeof E(assert(1));\n'

  test('the length of an expanded `assert` keeps a result in its checkout, unless NDEBUG is defined', async () => {
    assert.equal((await inTwoCheckouts('gcc', MEASURED_ASSERT)).cache, null)
    assert.equal((await inTwoCheckouts('gcc -DNDEBUG -UNDEBUG', MEASURED_ASSERT)).cache, null)
    assert.equal((await inTwoCheckouts('gcc -DNDEBUG', MEASURED_ASSERT)).cache, 'local')
  })

  test('so does the length of clang’s name for a conversion function, but no other `__func__`', async () => {
    const source = (declaration: string, call: string) =>
      `static auto l = [] {};\ntemplate <class T> struct S { int n; ${declaration} { n = sizeof __func__; return l; } };\n` +
      `int f() { S<decltype(l)> s; decltype(l) m = ${call}; return s.n; }\n`
    const compiler = 'clang-22 -x c++ -O1'
    assert.equal((await inTwoCheckouts(compiler, source('operator T()', 's'))).cache, null)
    assert.equal((await inTwoCheckouts(compiler, source('T get()', 's.get()'))).cache, 'local')
  })

  test('a time macro that a system header pastes together is not cached', async () => {
    const project = new Project(folder, nodes)
    project.write({ 'a.c': '#include <t.h>\n', 'system/t.h': '#define B(x) __##x##__\nconst char *t = B(TIME);\n' })
    const compile = () => project.onMesh('gcc -isystem system -c a.c')
    const [first, second] = [await compile(), await compile()]
    assert.deepEqual([first.ended.exitCode, first.ended.stderr], [0, ''])
    assert.deepEqual([second.job?.cache, second.job?.noTree?.reason], [null, 'pasted-time'])
  })

  const LETTERS = [...'abcdefghijklm']
  for (const [name, source] of Object.entries({
    'an `.incbin` that two macros join': '#define A ".inc"\n#define B "bin"\n__asm__(A B " \\"blob\\"");\n',
    'a `__has_include` that is pasted from letters':
      `#define C(${LETTERS}) ${LETTERS.join('##')}\n#define H "new.h"\n` +
      `#if C(${[...'__has_include']})(H)\nint n;\n#endif\n`,
  }))
    test(`${name} gives no stale object`, async () => {
      const project = new Project(folder, nodes)
      project.write({ 'a.c': source, blob: 'one' })
      await project.compare('gcc -c a.c')
      project.write({ blob: 'two', 'new.h': '' })
      assert.equal((await project.compare('gcc -c a.c')).cache, null)
    })

  test('a named pipe whose name macros make is left to the compiler', async () => {
    const project = new Project(folder, nodes)
    const source = '#define S(x) #x\n#define H(x) S(made/x.h)\n#include H(n)\nint n = N;\n'
    project.write({ 'a.c': source, 'made/other.h': '' })
    await mustRun(['mkfifo', join(project.cwd, 'made/n.h')])
    assert.equal((await project.compare('gcc -c a.c & echo "#define N 1" > made/n.h; wait $!')).reason, 'extra-input')
  })
})

const group = memoryGroup(`${LAB_PREFIX}${process.pid}-memory`, 500 * 2 ** 20)

suite('a node that may use 500 MiB', { skip: group === undefined && 'needs a control group for memory' }, () => {
  let node: LoopbackNode
  before(async () => {
    node = await startLoopbackNode(folder, 'limited', { prefix: group ? inGroup(group, []) : [] })
  })
  after(async () => {
    await stopLoopbackNodes([node])
    if (group) removeGroup(group)
  })

  /** Compiles twice, and resolves to the second job. */
  async function repeat(files: Readonly<Record<string, string>>, prepare?: (cwd: string) => void) {
    const project = new Project(folder, [node])
    project.write(files)
    prepare?.(project.cwd)
    await project.compare('gcc -c a.c')
    const job = await project.compare('gcc -c a.c')
    rmSync(project.cwd, { recursive: true })
    return job
  }
  const comment = (bytes: number) => `/*${'line \\\n'.repeat(Math.floor(bytes / 7))}*/\n`

  test('caches a source just below the limit', async () => {
    assert.equal((await repeat({ 'a.c': `${comment(SOURCE_MAX_BYTES - 100)}int a;\n` })).cache, 'local')
  })

  test('leaves a larger header to the compiler, and names it', async () => {
    const { reason, cause } = await repeat({
      'a.c': '#include "large.h"\n',
      'large.h': comment(SOURCE_MAX_BYTES + 100),
    })
    assert.deepEqual([reason, cause?.split('/').at(-1)], ['input-too-large', 'large.h'])
  })

  test('does so for an embedded file beyond its limit', async () => {
    const files = { 'a.c': '__asm__(".incbin \\"large.bin\\", 0, 1");\n', 'large.bin': '' }
    const { reason } = await repeat(files, (cwd) => truncateSync(join(cwd, 'large.bin'), INCLUDE_FILE_MAX_BYTES + 1))
    assert.equal(reason, 'input-too-large')
  })

  /** No file may name more than 10,000 others. */
  function manyHeaders(count: number) {
    const files: Record<string, string> = { 'a.c': '' }
    for (let at = 0; at < count; at += 1) {
      const list = `list${at % 4}.h`
      if (at < 4) files['a.c'] += `#include "${list}"\n`
      files[list] = `${files[list] ?? ''}#include "h/${at}.h"\n`
      files[`h/${at}.h`] = `#define M${at}\n`
    }
    return files
  }

  test('caches a source with nearly the most files, and leaves one with more to the compiler', async () => {
    const job = await repeat(manyHeaders(INCLUDE_CLOSURE_FILES_MAX - 100))
    assert.equal(job.cache, 'local', JSON.stringify(job))
    assert.equal((await repeat(manyHeaders(INCLUDE_CLOSURE_FILES_MAX))).reason, 'input-too-large')
  })
})

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { messagesOfText, missingFrom, plainMessages } from '../../scripts/lost-warnings.ts'
import { hidesWarnings } from '../../src/tools/cc/preprocessed/hidden-warnings.ts'
import { regionsOf } from '../../src/tools/cc/preprocessed/source-layout.ts'
import { SimRandom } from '../sim/random.ts'
import { seeds } from '../unit/tools/seeds.ts'

const folder = mkdtempSync(join(tmpdir(), 'hg-warnings-'))
after(() => rmSync(folder, { recursive: true }))

const inFunction = (body: string, before = '') => `${before}\nvoid g(int);\nvoid f(int n)\n{\n${body}\n}\n`
const EACH = '#define EACH(i) for (int i = 0; i < n; i++)'
const SWAP = (third: string) => `#define M(n) do { \\\n  if (n) \\\n    g(1); \\\n${third}g(2); \\\n} while (0)`

/** The compiler, what it prints with `-Wall`, the source, its header, and further options. */
const WARNED: readonly (readonly [string, string, string, string?, ...string[]])[] = [
  ['gcc', '-Wmisleading-indentation', inFunction('  EACH(i)\n    g(i);\n    g(n);', '#include "a.h"'), EACH],
  ['gcc', '-Wmisleading-indentation', inFunction('  M(n);', '#include "a.h"'), SWAP('    ')],
  ['gcc', '-Wmisleading-indentation', inFunction('  if (n)\n\tg(1);\n    g(2);'), '', '-ftabstop=4'],
  ['gcc', '-Wmisleading-indentation', inFunction('  i\\\nf (n)\n    g(1);\n    g(2);')],
  ['clang', '-Wempty-body', inFunction('  i\\\nf (n);\n  g(n);')],
  ['gcc', '-Wcomment', '#if 0\n/* /* */\n#endif\nint a;\n'],
  ['gcc', '-Wcomment', '#include "a.h"\nint a;\n', '\ufeff#if 0\n// a \\\nb\n#endif', '-pedantic', '-g'],
  ['gcc', '-Wtrigraphs', '#if 0\n??=\n#endif\nint a;\n'],
  ['gcc', 'warning', "#if 0\nit's\n#endif\nint a;\n"],
  ['gcc', 'warning', '#include "a.h"\nint a;\n', '\\\n'],
  ['gcc', '-Wundef', '#pragma GCC diagnostic error "-Wundef"\n#if A\n#endif\nint a;\n'],
  ['clang', '-Wundef', '#pragma GCC diagnostic error "-Wundef"\n#if A\n#endif\nint a;\n'],
  ['clang', '-Wempty-body', inFunction('  if (n);\n  g(n);')],
  ['clang', '-Wempty-body', inFunction('  EACH(i);\n    g(n);', '#include "a.h"'), EACH],
  ['clang', '-Wpragma-pack', '#include "a.h"\nint a;\n', '#pragma pack(1)\n'],
  ['clang', '-Wpragma-pack', '#include "a.h"\nint a;\n', '#define PACKED _Pragma("pack(1)")\nPACKED\n'],
  ['clang', '-Wpragma-pack', '#include <a.h>\n#pragma pack(pop)\n', '#pragma pack(push, 1)\n', '-isystem.'],
  ['clang', '-Wnullability-completeness', '#include "a.h"\n', 'void f(int *_Nonnull a, int *b);\n'],
]

const ORDINARY = inFunction(
  '  EACH(i)\n    g(i);\n  M(n); g(n);\n  do {\n    g(n--);\n  } while (n);\n  {\n    /* if (n); g(1); */\n    g("a\\\nb"[0]);\n  }',
  '#include <pthread.h>\n#include "a.h"',
)
const ORDINARY_HEADER = `${EACH}\n${SWAP('  ')}\n#pragma pack(push, 1)\nstruct s { int a; };\n#pragma pack(pop)\n`

function sampleOf(compiler: string, source: string, header = '', ...more: string[]) {
  writeFileSync(join(folder, 'a.c'), source)
  writeFileSync(join(folder, 'a.h'), header)
  return { compiler, folder, source: 'a.c', options: ['-Wall', ...more] }
}

function missing(compiler: string): string | false {
  const { stdout } = spawnSync(compiler, ['--version'], { encoding: 'utf8' })
  return (stdout === null || stdout.includes('clang') !== (compiler === 'clang')) && `${compiler} is not installed`
}

for (const [compiler, warning, source, ...more] of WARNED)
  test(`${compiler}'s ${warning} is not lost: ${JSON.stringify([source, ...more])}`, {
    skip: missing(compiler),
  }, () => {
    const sample = sampleOf(compiler, source, ...more)
    const plain = plainMessages(sample)
    assert.ok(plain.includes(warning), `the plain compile prints ${plain}`)
    assert.deepEqual(missingFrom(messagesOfText(sample, 'checked') ?? plain, plain), [])
  })

for (const compiler of ['gcc', 'clang'])
  test(`${compiler} still sends ordinary code to peers`, { skip: missing(compiler) }, () => {
    assert.deepEqual(messagesOfText(sampleOf(compiler, ORDINARY, ORDINARY_HEADER), 'checked'), [])
  })

test("a source that sets its line numbers is not sent as clang's text", { skip: missing('clang') }, () => {
  for (const directive of ['#line 100 "a.y"', '#line 100', '# 100 "a.y"', 'int a;\n# 100 "a.c"', '# 100']) {
    const source = `#define A\n${directive}\n#if 1\n#endif\nint line = __LINE__;\n`
    assert.equal(messagesOfText(sampleOf('clang', source), 'checked'), undefined, directive)
  }
})

const MACROS = `#define EACH(i) for (int i = 0; i < n; i++)
#define EVERY EACH(k)
#define FOR_int(i) while (i--)
#define FOR(type, i) FOR_##type(i)
#define IF if
#define UNLESS(x) if (x) {} else
#define CALL(x) g(x);
#define TWICE(x) do { g(x); g(x); } while (0)
#define BLOCK(x) { g(x); }
#define SAME(x) x
#define NOTHING(x)
#define OPEN {
#define CLOSE }
void g(int);
`
const GUARDS = ['if (n)', 'while (n--)', 'for (;n;)', 'EACH(i)', 'EVERY', 'FOR(int, n)', 'IF (n)', 'UNLESS(n)']
const STATEMENTS = [
  'g(1);',
  ';',
  ';',
  'CALL(1)',
  'TWICE(1);',
  'BLOCK(1)',
  'SAME(g(1);)',
  'NOTHING(1);',
  '/* a */ ;',
  '++n;',
]

/** The pieces of a random statement. Any white space may go between them. */
function statement(random: SimRandom, depth: number): readonly string[] {
  const inner = () => statement(random, depth - 1)
  const forms = [
    () => [random.pick(STATEMENTS)],
    () => [random.pick(GUARDS), ...inner()],
    () => [random.pick(GUARDS), ...inner()],
    () => ['if (n)', random.pick(['g(1);', ';', 'CALL(1)', '{ }']), 'else', ...inner()],
    () => ['do', ...inner(), 'while (n);'],
    () => ['{', ...inner(), ...inner(), '}'],
    () => ['OPEN', ...inner(), ...inner(), 'CLOSE'],
  ]
  return depth === 0 ? [random.pick(STATEMENTS)] : random.pick(forms)()
}

const FUNCTIONS = 3_000
const SPACES = [' ', ' ', '\n  ', '\n  ', '\n    ', '\n    ', '\n      ', '\n\t', '\n        ']

for (const [family, warning] of [
  ['gcc', '-Wmisleading-indentation'],
  ['clang', '-Wempty-body'],
] as const)
  for (const seed of seeds('1'))
    test(`every random function that gets ${family}'s ${warning} stays local, seed ${seed}`, {
      skip: missing(family),
    }, () => {
      const random = new SimRandom(seed)
      const functions = Array.from({ length: FUNCTIONS }, (_, at) => {
        const pieces = [...statement(random, 3), ...statement(random, 1)]
        return `void f${at}(int n)\n{\n  ${pieces.map((piece) => piece + random.pick(SPACES)).join('')}\n}\n`
      })
      const source = MACROS + functions.join('')
      writeFileSync(join(folder, 'a.c'), source)
      const args = ['-fsyntax-only', warning, 'a.c']
      const { stderr, status } = spawnSync(family, args, { cwd: folder, encoding: 'utf8', maxBuffer: 2 ** 28 })
      assert.equal(status, 0, stderr.slice(0, 2_000))

      const owners = functions.flatMap((text) => Array<string>(text.split('\n').length - 1).fill(text))
      const firstLine = MACROS.split('\n').length
      // gcc's note names the next statement, which is never in a macro's definition.
      const places = stderr.matchAll(/^a\.c:(\d+):\d+: (?:warning: .*-Wempty-body|note: (?:\.\.\.this|in expansion))/gm)
      const warned = new Set([...places].flatMap(([, line]) => owners[Number(line) - firstLine] ?? []))
      assert.ok(warned.size > FUNCTIONS / 200, `only ${warned.size} functions get the warning`)
      const isKeptLocal = (body: string) => {
        const text = `# 1 "a.c"\n${MACROS}${body}`
        const call = { family, args: ['-Wall'], language: 'c' } as const
        return hidesWarnings(call, text, regionsOf(text, []), () => Buffer.from(MACROS))
      }
      assert.equal(isKeptLocal(''), false)
      const lost = [...warned].filter((body) => !isKeptLocal(body)).sort((one, other) => one.length - other.length)
      assert.equal(lost.length, 0, `${lost.length} of ${warned.size} are lost:\n${lost.slice(0, 8).join('')}`)
    })

import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { asked, scanOf } from './scan-of.ts'

describe('__has_include and related operators test for presence', () => {
  test('wherever they stand, with quotes or brackets', () => {
    assert.deepEqual(asked('#if __has_include("a.h") && __has_include(<b.h>)\n#elif __has_include ( "c.h" )\n'), [
      '"a.h"?',
      '"c.h"?',
      '<b.h>?',
    ])
    assert.deepEqual(asked('#define HAS __has_include(<a.h>)\n'), ['<a.h>?'])
    assert.deepEqual(asked('#if /* one\n two */ __has_\\\ninclude(/* x */ "a.h")\n'), ['"a.h"?'])
  })

  test('behind the directory of the including file, for the next one', () => {
    assert.deepEqual(asked('#if __has_include_next(<a.h>)\n'), ['next a.h?'])
  })

  test('in the directories of embedded files', () => {
    assert.deepEqual(asked('#if __has_embed("a" limit(1)) || __has_embed(<b>)\n'), ['embed "a"', 'embed <b>'])
  })

  test('under the older names', () => {
    assert.deepEqual(asked('#if __has_include__("a.h") || __has_include_next__("b.h")\n'), ['"a.h"?', 'next b.h?'])
  })

  test('but not when they are only named, defined again or part of another word', () => {
    const source = [
      '#ifdef __has_include',
      '#if defined(__has_include) || !defined __has_include',
      '#  define __has_include(x) 0',
      '# undef __has_include',
      '#define MINE defined(__has_include)',
      '#if my__has_include("a.h") || __has_includes("b.h")',
      '/* __has_include(x) */',
    ].join('\n')
    assert.deepEqual([asked(source), scanOf(source).opaque], [[], undefined])
  })

  test('with a macro in place of a name they are computed', () => {
    for (const source of ['#if __has_include(NAME)\n', '#if A \\\n && __has_include( NAME /* x */ )\n']) {
      assert.deepEqual(
        scanOf(source).computed,
        [{ purpose: 'presence', directive: 'include', macro: 'NAME', form: 'name' }],
        source,
      )
    }
    assert.equal(scanOf('#if __has_include(NAME(x))\n').computed[0]?.form, 'more')
  })

  test('and with a parameter the macro is recorded as a wrapper', () => {
    for (const source of [
      '#define HAS(x) __has_include(x)\n',
      '#  define HAS( x )  ( __has_include( x ) && 1)\n',
      '#define HAS __has_include // as in GoogleTest\n',
      '#define HAS(...) 0 || __has_include(__VA_ARGS__)\n',
      '#/**/define HAS(x) __has_include(x)\n',
      '#define HAS(x) /* over\n lines */ __has_include(x)\n',
      '/**/ #define HAS(x) \\\n __has_include(x)\n',
    ]) {
      const probes = scanOf(source).computed.filter(({ form }) => form === 'probe')
      const probe = { purpose: 'presence', directive: 'include', macro: 'HAS', form: 'probe' }
      assert.deepEqual([probes, scanOf(source).opaque], [[probe], undefined], source)
    }
  })

  test('and unresolvable where the name may be a parameter, or be closed by a macro', () => {
    for (const source of [
      '#define HAS(x, y) __has_include(x)\n',
      '#define HAS(x) __has_include(y)\n',
      '#define HAS(x) __has_include(x(1))\n',
      '#define HAS() __has_include\n',
      '#define HAS __has_include("beside-its-user.h")\n',
      '#define HAS __has_include_next(<a.h>)\n',
      '#if APPLY(__has_include, <a.h>)\n',
      '#if __has_include(<a.h MORE)\n',
      `#if ${'A || '.repeat(200)}__has_include(NAME)\n`,
    ]) {
      assert.equal(scanOf(source).opaque, 'computed-probe', source)
    }
  })
})

describe('assembly asks for files', () => {
  test('in a file of its own', () => {
    assert.deepEqual(asked('.include "a.inc"\n x: .incbin "b.bin", 4\n\t.INCBIN"c.bin"\n'), [
      'assembler a.inc',
      'assembler b.bin?',
      'assembler c.bin?',
    ])
  })

  test('in strings of C, also behind an escape', () => {
    assert.deepEqual(
      asked('asm(".incbin \\"a.bin\\"");\nasm("x:\\n\\t.incbin \\"b.bin\\"\\n.include \\"c.inc\\"");\n'),
      ['assembler a.bin?', 'assembler b.bin?', 'assembler c.inc'],
    )
  })

  test('in a raw string over lines', () => {
    assert.deepEqual(asked('asm(R"(\n.incbin "a.bin"\n)");\n'), ['assembler a.bin?'])
  })

  test('and is unresolvable where the name is put together', () => {
    for (const source of [
      'asm(".incbin " NAME);\n',
      'asm(".incbin" " \\"a\\"");\n',
      'asm(".inc" "bin \\"a\\"");\n',
      'asm(".inc"\n  "bin \\"a\\"");\n',
      'asm(".inc" REST);\n',
      'asm(".include \\"" #x "\\"");\n',
      'asm(R"(.incbin "a")");\n',
      'asm(".incbin \\"a\\x62\\"");\n',
      '.incbin NAME\n',
      '.include NAME\n',
      '.include "\\name"\n',
    ]) {
      assert.equal(scanOf(source).opaque, 'assembler-include', source)
    }
  })

  test('but files that only end in .inc do not', () => {
    for (const source of [
      '#include "a.inc"\nint b;\n',
      '# include "a.inc"\n"text";\n',
      'open("a.inc");\n',
      'f("a.inc", b);\n',
    ]) {
      assert.equal(scanOf(source).opaque, undefined, source)
    }
  })

  test('but members of C structures do not', () => {
    const source =
      'struct s a = { .include = 1, .incbin = x, .include_dirs = y };\nb.include(c); d.included = e.incbin;\n'
    assert.deepEqual([asked(source), scanOf(source).opaque], [[], undefined])
  })
})

describe('the clock is used', () => {
  const uses = (source: string) => {
    const { usesDate, usesTime, usesTimestamp } = scanOf(source)
    return [usesDate && 'date', usesTime && 'time', usesTimestamp && 'timestamp'].filter((word) => word !== false)
  }

  test('by its macros', () => {
    assert.deepEqual(uses('char *a = __DATE__;'), ['date'])
    assert.deepEqual(uses('char *a = __TIME__;'), ['time'])
    assert.deepEqual(uses('char *a = __TIMESTAMP__;'), ['timestamp'])
    assert.deepEqual(uses('__DATE__ __TIME__ __TIMESTAMP__'), ['date', 'time', 'timestamp'])
  })

  test('by macros of its own, wherever these are used', () => {
    const macros = (source: string) => scanOf(source).watchedMacros.map(({ macro, tells }) => `${macro} ${tells}`)
    const version = '#define BUILT __DATE__ " " __TIME__\n# define  NOW( )  /* x */ \\\n __TIME__\n'
    assert.deepEqual([uses(version), macros(version)], [[], ['BUILT usesDate', 'BUILT usesTime', 'NOW usesTime']])
    assert.deepEqual(macros('#define A /*\n*/ __TIME__'), ['A usesTime'])
    assert.deepEqual(macros(`${version}char *a = __TIME__;`), ['BUILT usesDate'])
    for (const source of [
      '/*\n#define A */ char *a = __TIME__;',
      'char *a = R"(\n#define A )" __TIME__;',
      '#define __TIME__ "now"\n',
      `#define A ${'x '.repeat(300)} __TIME__\n`,
      Array.from({ length: 20 }, (_, index) => `#define A${index} __TIME__\n`).join(''),
    ]) {
      assert.deepEqual(uses(source), ['time'], source)
    }
  })

  test('by macros on joined lines', () => {
    assert.deepEqual(uses('char *a = __DA\\\nTE__;'), ['date'])
    assert.deepEqual(uses('char *a = __TI\\ \r\nME__;'), ['time'])
    assert.ok(uses('char *a = __TIME??/\nSTAMP__;').includes('timestamp'))
  })

  test('by macros that are pasted together', () => {
    assert.deepEqual(uses('#define A __DA ## TE__\n'), ['date'])
    assert.deepEqual(uses('#define A __##TIME##__\n'), ['time'])
    assert.deepEqual(uses('#define A _##_##TIME##STAMP##_ ## _\n'), ['timestamp'])
    assert.deepEqual(uses('#define A __DATE %:%: __\n'), ['date'])
    assert.ok(uses('char *a = PASTE(__TIME, __);').includes('time'))
    assert.ok(uses('char *a = PASTE(__, DATE__);').includes('date'))
    assert.ok(uses('char *a = PASTE(__TI,ME__);').includes('time'))
    assert.ok(uses('char *a = PASTE(__DATE_ , _);').includes('date'))
    assert.ok(uses('char *a = PASTE(__TIMEST, AMP__);').includes('timestamp'))
    assert.ok(uses('char *a = PASTE(__TIME, STAMP__);').includes('timestamp'))
  })

  test('but not in comments and strings', () => {
    assert.deepEqual(uses('/* __DATE__ */ // __TIME__\nputs("__TIMESTAMP__ \\" __TIME__");'), [])
    assert.deepEqual(uses("int a = 1'000; char b = '\"'; /* ' */ // don't \" __TIME__\n"), [])
    assert.deepEqual(uses('f("a" /* " */ __TIME__ "b");\n'), ['time'])
  })

  test('wherever a comment or a string may end otherwise than it seems', () => {
    for (const source of [
      "f(1'000, __TIME__, '0');",
      "f(0xa'bc'de, __TIME__, '0');",
      'f("a\\\\", __TIME__, "b");',
      'f(R"x(")x", __TIME__, R"x(")x");',
      '#error don\'t "\nf(__TIME__, "b");',
      '/* a *\\\n/ f(__TIME__); /* b */',
      'f("a??/"", __TIME__, "b");',
      'f(4 //* a */ 2\n , __TIME__ /* b */);',
      '_Pragma("message(__TIME__)")',
      '// a\\\n b\nf(__TIME__);',
    ]) {
      assert.ok(uses(source).includes('time'), source)
    }
  })

  test('but not by longer words', () => {
    assert.deepEqual(uses('MY__DATE__ __TIME__x __TIMESTAMP__2 __DATES__ __TIMER__ LAST_DATE__ __TIME_T_TYPE'), [])
  })
})

describe('names of files are used', () => {
  const used = (source: string) => scanOf(source).namesFiles

  test('by macros and functions that expose them', () => {
    for (const source of ['__FILE__', '__BASE_FILE__', '__builtin_FILE()', 'std::source_location::current()']) {
      assert.equal(used(`f(${source});`), true, source)
    }
    assert.equal(used('char *a = __PRETTY_FUNCTION__;'), true, 'clang calls lambdas after their files')
    for (const name of ['__FUNCSIG__', 'L__FUNCSIG__', '__builtin_FUNCSIG()']) assert.equal(used(name), true, name)
    assert.equal(used('#line 1 "/w/src/a.c"\n'), true)
    assert.equal(used('#line 1 "a.y"\n'), false)
    assert.equal(used('void __assert_fail(const char *, const char *file, unsigned, const char *);'), true)
  })

  test('by macros on joined lines, or pasted together', () => {
    assert.equal(used('__FI\\\nLE__'), true)
    assert.equal(used('#define A __FI ## LE__\n'), true)
    assert.equal(used('#define A __FI ## LE__ __DA ## TE__\n'), true)
    assert.equal(used('PASTE(__FI, LE__)'), true)
    assert.equal(used('PASTE(__, FILE__)'), true)
  })

  test('but not by other words, nor by `assert`', () => {
    assert.equal(used('__FILE_NAME__ MY__FILE__ __FILE *file; __FILES__ assert(x);'), false)
  })
})

test('a header marks itself as a system header', () => {
  assert.equal(scanOf('#pragma GCC system_header\n').marksSystem, true)
  assert.equal(scanOf('#pragma once\n').marksSystem, false)
})

describe('modules are used', () => {
  const used = (source: string) => scanOf(source).usesModules

  test('by their own lines', () => {
    for (const line of [
      'import std;',
      'export import a.b:c;',
      'import :part;',
      'import <vector>;',
      'import "a.h";',
      'import<vector>;',
      'module;',
      'module a;',
      'export module a.b;',
      'module :private;',
      'module a [[deprecated]];',
      '/* x */ import /* y */ a;',
      '\ufeffimport a;',
      'import a; // why',
    ]) {
      assert.ok(used(`int b;\n${line}\n`) || used(`${line}\n`), line)
    }
  })

  test('but not where C uses the same words', () => {
    for (const line of [
      'module = create();',
      'module *m;',
      'import(name);',
      'import = 1;',
      'x import y;',
      'important thing;',
      'module->next = 0;',
      'modules;',
      ' * import the other thing;',
    ]) {
      assert.ok(!used(`int b;\n  ${line}\n`), line)
    }
  })
})

describe('pragmas that read or rename files are unresolvable', () => {
  test('#pragma GCC dependency', () => {
    for (const source of [
      '#pragma GCC dependency "a.y"\n',
      '# pragma GCC /* x */ dependency <a.y> more words\n',
      '#pragma clang dependency NAME\n',
      '_Pragma("GCC dependency \\"a.y\\"")\n',
      'DO_PRAGMA(GCC dependency "a.y")\n',
    ]) {
      assert.equal(scanOf(source).opaque, 'dependency-pragma', source)
    }
    assert.equal(scanOf('#pragma GCC diagnostic push\n/* a GCC dependency */\n').opaque, undefined)
  })

  test('include_alias and pch_preprocess', () => {
    assert.equal(scanOf('#pragma include_alias("a.h", "b.h")\n').opaque, 'file-pragma')
    assert.equal(scanOf('#pragma GCC pch_preprocess "a.h.gch"\n').opaque, 'file-pragma')
    assert.equal(scanOf('int include_aliases, has_include_alias, pch_preprocessed;\n').opaque, undefined)
  })
})

describe('names that macros paste together', () => {
  test('the beginning of `__has_include` makes the scanner give up, unless it begins the name of a struct', () => {
    for (const body of ['__has_##what(x)', 'CAT(__has, _include)(x)', '__has_inc ## lude(x)'])
      assert.equal(scanOf(`#define HAS(what, x) ${body}\n`).opaque, 'computed-probe', body)
    assert.equal(
      scanOf('#define TRAIT(name) struct __has_##name {}\nint f(int __hash, int __has_more);\n').opaque,
      undefined,
    )
  })

  test('a header’s name in a condition is looked up, whichever macro takes it', () => {
    assert.deepEqual(asked('#if TEST(a, <b/c.h>) && OTHER("d.h") && __has_warning("-Wall") && f(1 < 2, 3 > 2)\n'), [
      '"d.h"?',
      '<b/c.h>?',
    ])
  })

  test('the words of a name that a macro tests for may be macros', () => {
    assert.deepEqual(scanOf('#define HAS_X __has_include(<x/y.h>)\n').computed, [
      { purpose: 'presence', directive: 'include', macro: 'x/y.h', form: 'words' },
    ])
  })
})

test('a Unicode space is noticed in code, but not in comments and strings', () => {
  for (const space of ['\u00a0', '\u3000', '\\u00A0', '\\U00002003', '\\u{a0}', '\\N{NO-BREAK SPACE}']) {
    assert.equal(scanOf(`#include${space}"a.h"\n`).hasUnicodeSpace, true, space)
    assert.equal(scanOf(`/*${space}*/ char *s = "${space}"; int caf\u00e9;\n`).hasUnicodeSpace, false, space)
  }
})

test('an assembler directive that is split or escaped makes the scanner give up', () => {
  for (const name of ['".i" "ncbin', '"." "incbin', '".incl"\n"ude', '"\\056incbin', '".\\x69" "ncbin', '".in" REST "'])
    assert.equal(scanOf(`__asm__(${name} \\"x.bin\\"");\n`).opaque, 'assembler-include', name)
  assert.equal(scanOf('char *s = "end." "in \\x41"; __asm__(".incbin \\"x.bin\\"");\n').opaque, undefined)
})

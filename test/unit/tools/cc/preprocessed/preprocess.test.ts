import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { LocalReason } from '../../../../../src/action/local-reason.ts'
import { linkCommand } from '../../../../../src/tools/cc/plans/delivery.ts'
import { isExact, preprocessCommand, textObjection } from '../../../../../src/tools/cc/preprocessed/preprocess.ts'
import { shippableText } from '../../../../../src/tools/cc/preprocessed/shippable-text.ts'
import { compileOf } from '../calls/compile-of.ts'

test('a result counts as exact only where the object does not show the preprocessing', () => {
  for (const line of ['clang -O2', 'clang -g -g0', 'gcc -g', 'gcc -flto -fno-lto'])
    assert.equal(isExact(compileOf(`${line} -c a.c`)), true, line)
  for (const line of [
    'clang -g',
    'clang -gline-tables-only',
    'gcc -g3',
    'gcc -g -fworking-directory',
    'gcc -g -finput-charset=latin1',
    'gcc -flto -frandom-seed=1',
    'clang -flto=thin',
  ])
    assert.equal(isExact(compileOf(`${line} -c a.c`)), false, line)
})

describe('how a source is preprocessed', () => {
  const COMMANDS: readonly (readonly [string, string, string | undefined])[] = [
    [
      'gcc leaves macros in, and names precompiled headers',
      'gcc -DX -Iinc -O2 -c a.c -o x.o',
      '-E -fdirectives-only -fpch-preprocess -DX -Iinc -O2 -x c a.c',
    ],
    ['clang leaves macros in', 'clang -DX -c a.cc', '-E -frewrite-includes -DX -x c++ a.cc'],
    [
      'the dependency file is written along, for the object',
      'clang -MMD -MP -c src/a.c -o out/a.o',
      '-E -frewrite-includes -MMD -MF out/a.d -MQ out/a.o -MP -x c src/a.c',
    ],
    [
      'targets are those that were named',
      'clang -MD -MT x -MQ y -c a.c',
      '-E -frewrite-includes -MD -MF a.d -MT x -MQ y -x c a.c',
    ],
    [
      "behind gcc's driver the object is unknown",
      'gcc -Wp,-MD,x.d -c src/a.c -o out/b.o',
      '-E -fdirectives-only -fpch-preprocess -MD -MF x.d -MQ a.o -x c src/a.c',
    ],
    ['of clang it is not', 'clang -Wp,-MD,x.d -c a.c -o b.o', '-E -frewrite-includes -MD -MF x.d -MQ b.o -x c a.c'],
    ['linker options go along for their warnings', 'clang -lm -c a.c', '-E -frewrite-includes -lm -x c a.c'],
    ['but not where there is a link', 'clang a.c -lm', '-E -frewrite-includes -x c a.c'],
    ['preprocessed sources are not', 'gcc -c a.i', undefined],
  ]
  for (const [name, line, expected] of COMMANDS) {
    test(name, () => assert.equal(preprocessCommand(compileOf(line))?.join(' '), expected))
  }

  test('gcc before 11 leaves no macros in: it takes lines of raw strings for directives', () => {
    assert.equal(textObjection(compileOf('gcc -c a.c'), 'gcc 10.2.1', 'linux'), 'text-unfit')
    assert.equal(textObjection(compileOf('gcc -c a.c'), 'gcc 11.4.0'), undefined)
    assert.equal(textObjection(compileOf('gcc -c a.c'), 'gcc 8.1.0', 'win32'), undefined, 'the text tells')
    assert.equal(textObjection(compileOf('gcc -c a.i'), 'gcc 10.2.1'), undefined)
    assert.equal(textObjection(compileOf('clang -c a.c'), 'clang 7.0.1'), undefined)
  })
})

describe('what of a text is sent', () => {
  const GCC_TEXT = `# 0 "a.c"
# 0 "<built-in>"
#define __GNUC__ 12
# 0 "<command-line>"
#define X 1
# 1 "/usr/include/stdc-predef.h" 1 3 4
# 17 "/usr/include/stdc-predef.h" 3 4
#define __STDC_IEC_559__ 1
# 0 "<command-line>" 2
# 1 "a.c"
# 1 "a.h" 1
int x;
# 2 "a.c" 2
`
  const FILES: Readonly<Record<string, string>> = {
    'a.c': '#include "a.h"',
    'a.h': 'int x;',
    'once.h': '#define B_H\n#pragma once\nint y;\n',
    'system.h': '#pragma GCC system_header\nint y;\n',
    'macros.h': '#pragma push_macro("X")\n#undef X\n  #  pragma pop_macro ("X") // back\n        \nint y;\n',
    'poison.h': '#pragma GCC poison gets\n',
    'C:\\inc\\macros.h': '#pragma push_macro("X")\r\n',
  }
  const read = (name: string) => (FILES[name] === undefined ? undefined : Buffer.from(FILES[name]))
  const sent = (line: string, text: string, version = 'gcc 12.2.0') => {
    const result = shippableText(compileOf(line), Buffer.from(text), { version, read })
    return result.kind === 'text' ? Buffer.from(result.bytes).toString() : result
  }
  const UNFIT = { kind: 'local', reason: 'text-unfit' }

  test("gcc's text is cut to the source, with what the C library says", () => {
    const expected = `#define __STDC_IEC_559__ 1\n# 1 "a.c"\n# 1 "a.h" 1\nint x;\n# 2 "a.c" 2\n`
    assert.equal(sent('gcc -w -DX -c a.c', GCC_TEXT), expected)
  })

  test("gcc's text gets the project's files as branches that are not taken, for their warnings", () => {
    const copyOf = (name: string) => `#if 0\n${FILES[name]}\n\n#endif\n# 1 "${name}"\n`
    const expected = `# 1 "a.c"\n${copyOf('a.c')}# 1 "a.h" 1\n${copyOf('a.h')}int x;\n# 2 "a.c" 2\n`
    assert.equal(sent('gcc -c a.c', GCC_TEXT), `#define __STDC_IEC_559__ 1\n${expected}`)
  })

  test("gcc's text is sent whole where the compile is told that it is preprocessed", () => {
    assert.equal(sent('gcc -w -pedantic -c a.c', GCC_TEXT), GCC_TEXT)
  })

  test('a text that looks otherwise is not cut', () => {
    assert.deepEqual(sent('gcc -c a.c', 'int x;\n'), UNFIT)
    assert.deepEqual(sent('gcc -c other.c', GCC_TEXT), UNFIT)
    const two = GCC_TEXT.replace('# 1 "/usr', '# 1 "/usr/include/other.h" 1 3\n# 1 "/usr')
    assert.deepEqual(sent('gcc -c a.c', two), UNFIT)
  })

  test('clang’s text and what is preprocessed already are sent as they are', () => {
    assert.equal(sent('clang -c a.c', 'int x;\n'), 'int x;\n')
    assert.equal(sent('gcc -c a.i', 'int x;\n'), 'int x;\n')
    assert.equal(sent('gcc -c a.i', ''), '')
  })

  const REFUSED_TEXTS: readonly (readonly [string, string, LocalReason, string])[] = [
    ['a time to be told', 'clang -c a.c', 'tells-time', 'char *t = __TIME__;'],
    ['a date to be told', 'gcc -c a.c', 'tells-time', `${GCC_TEXT}char *t = __DATE__;`],
    ['an age to be told', 'clang -c a.c', 'tells-time', 'char *t = __TIMESTAMP__;'],
    ['a time on the command line', 'clang -DNOW=__TIME__ -c a.c', 'tells-time', 'char *t = NOW;'],
    ['a counter on the command line', 'clang -D N=__COUNTER__ -c a.c', 'text-unfit', 'int n = N;'],
    ['a time in preprocessed text', 'clang -c a.i', 'tells-time', 'char *t = __TIME__;'],
    ['a macro to come back later', 'gcc -c a.c', 'text-unfit', `${GCC_TEXT}_Pragma("pop_macro(\\"X\\")")\n`],
    ['a pragma that gcc keeps to itself', 'gcc -c a.c', 'text-unfit', `${GCC_TEXT}# 1 "poison.h" 1\n       \n`],
    ['a pragma of a file that is gone', 'gcc -c a.c', 'text-unfit', `${GCC_TEXT}# 1 "gone.h" 1\n       \n`],
    ['a counter', 'clang -c a.c', 'text-unfit', 'int n = __COUNTER__;'],
  ]
  for (const [name, line, reason, text] of REFUSED_TEXTS) {
    test(`not with ${name}`, () => assert.deepEqual(sent(line, text), { kind: 'local', reason }))
  }

  test('a header that is included once, or of the system, says so without being seen', () => {
    for (const header of [
      '# 1 "once.h" 1\n#define B_H\n       \nint y;\n# 4 "a.c" 2\n',
      '# 1 "system.h" 1\n       \n# 2 "system.h" 3\nint y;\n# 4 "a.c" 2\n',
    ]) {
      assert.match(String(sent('gcc -c a.c', GCC_TEXT + header)), /int y/)
    }
  })

  test('macros are put away and come back where gcc did that without a word', () => {
    const kept = '# 1 "macros.h" 1\n       \n#undef X\n           \n# 3 "macros.h"\n#undef X\n        \nint y;\n'
    const expected = '#pragma push_macro("X")\n#undef X\n#pragma pop_macro ("X")\n# 3 "macros.h"\n\n        \nint y;\n'
    assert(String(sent('gcc -w -c a.c', GCC_TEXT + kept)).endsWith(expected))
    const onWindows = '# 1 "C:\\\\inc\\\\macros.h" 1\n       \nint y;\n'
    assert.match(String(sent('gcc -w -c a.c', GCC_TEXT + onWindows)), /\n#pragma push_macro\("X"\)\nint y/)
  })

  test('line ends that Windows has put in are taken out again', () => {
    const onWindows = `${GCC_TEXT}int z;\r\n`.replaceAll('\n', '\r\n')
    assert.equal(sent('gcc -c a.c', onWindows), sent('gcc -c a.c', `${GCC_TEXT}int z;\r\n`))
  })

  test('an old gcc’s text is sent unless it may have misread it', () => {
    for (const text of ["'x'", "'0' + '\\0'", 'NAME_DIR"/lib"', '"1\'000 R"', "1 /* the 1990's */", '1 // R"(\n'])
      assert.match(String(sent('gcc -c a.c', `${GCC_TEXT}char c = ${text};\n`, 'gcc 8.1.0')), /char c/, text)
    for (const text of ['auto s = R"(\n)";\n', 'auto s = u8R"(\n)";\n', "int n = 1'000;\n", "int n = '0' + 0x1'0;\n"])
      assert.deepEqual(sent('gcc -c a.c', GCC_TEXT + text, 'gcc 8.1.0'), UNFIT)
  })

  test('a counter is no matter to gcc, which counts on', () => {
    assert.match(String(sent('gcc -c a.c', `${GCC_TEXT}int n = __COUNTER__;`)), /__COUNTER__/)
  })

  test('never what the assembler may include, even if nothing has scanned it', () => {
    const origin = { version: 'clang 19', read, hasUnknownInputs: true }
    for (const text of ['asm(".INCBIN \\"a\\"");', 'asm(".i" "nclude \\"a\\"");', '#define READ(how) asm("." #how)'])
      for (const line of ['clang -c a.c', 'gcc -c a.i']) {
        const result = shippableText(compileOf(line), Buffer.from(text), origin)
        assert.deepEqual(result, { kind: 'local', reason: 'assembler-input' }, text)
      }
  })

  test('never what took a precompiled header', () => {
    const text = '#pragma GCC pch_preprocess "a.h.gch"\n'
    for (const line of ['gcc -c a.c', 'gcc -c a.i']) {
      assert.deepEqual(sent(line, text), { kind: 'local', reason: 'precompiled-header' })
    }
  })
})

describe('a link after a compile elsewhere', () => {
  const LINKS: readonly (readonly [string, string])[] = [
    ['gcc a.c', '/tmp/o.o'],
    ['gcc -O2 a.c -o p -lm', '-O2 /tmp/o.o -o p -lm'],
    ['clang -x c source -lm -o p', '-x c -x none /tmp/o.o -lm -o p'],
  ]
  for (const [line, expected] of LINKS) {
    test(line, () => assert.equal(linkCommand(compileOf(line), '/tmp/o.o').join(' '), expected))
  }
})

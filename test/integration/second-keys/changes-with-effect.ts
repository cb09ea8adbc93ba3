import { api, type Change, cxx, source } from './changes.ts'

const SHIFTS = '#define M(x) ((x) << 40)\n'
const PACKED = 'struct s { char c; int i; };\nint n = sizeof(struct s);\n'
const IF_BODY = 'void g(void);\nvoid f(int x) {\n  if (x)\n    g();\n'
const FALLS = (comment: string) =>
  `void g(void);\nvoid f(int x) {\n  switch (x) {\n  case 1:\n    g();\n${comment}\n  case 2:\n    g();\n  }\n}\n`

const twice = {
  'a.c': '#include "x.h"\n#include "d/e.h"\nint f(void) { return h(); }\n',
  'x.h': '#pragma once\nstatic int h(void) { return 1; }\n',
}
const JOINS = '#define JOIN(a, b) a##b\n'

const unsafe = (edge: string) => `#if QUIET\n#pragma clang unsafe_buffer_usage ${edge}\n#endif\n`

/** These leave the tokens or the lines of code as they are, but change the object or the messages. */
export const WITH_EFFECT: readonly Change[] = [
  {
    name: 'a list of platforms that gains this one',
    files: api('#if defined(_WIN32) || defined(«__sun|__linux__»)\nint a;\n#endif\n'),
  },
  {
    name: 'a list of platforms, of which this one is undefined',
    files: api('#undef __linux__\n#if defined(__linux__) || defined(«__sun|__unix__»)\nint a;\n#endif\n'),
  },
  {
    name: 'a list of macros, of which one is defined later',
    files: api('#if defined(LATE) || defined(«__sun|__unix__»)\nint a;\n#endif\n#define LATE\n'),
  },
  {
    name: 'a list of macros, of which one was undefined',
    files: api('«#undef MINE|»\n#if defined(MINE) || defined(«__sun|__hpux»)\nint a;\n#endif\n'),
    options: '-DMINE',
  },
  {
    name: 'a list of platforms with a further test',
    files: api('#if defined(__linux__) «&& defined(__sun)|»\nint a;\n#endif\n'),
  },
  { name: 'a macro that another one expands', files: api('#define A «1|2»\n#define B A\n', 'int n = B;\n') },
  { name: 'a macro that is tested', files: api('#define A «1|2»\n#if A == 1\nint a;\n#else\nint b;\n#endif\n') },
  { name: 'a macro that is removed before a test', files: api('«#define A|»\n#ifdef A\nint a;\n#endif\n') },
  { name: 'a macro whose name is pasted', files: api(`${JOINS}#define ONE_TWO «1|2»\n`, 'int n = JOIN(ONE, _TWO);\n') },
  {
    name: 'a macro whose name a system header pastes',
    files: {
      'a.c': '#include "m.h"\n#include <s.h>\n',
      'm.h': '#define ONE_TWO «1|2»\n',
      's/s.h': `${JOINS}int n = JOIN(ONE, _TWO);\n`,
    },
    options: '-isystem s',
  },
  { name: 'the place of a definition', files: api('«#define a b\n|»int a;\n«|#define a b\n»') },
  { name: 'a macro in a branch that is taken', files: api('#if 1\n#define a «b|c»\n#endif\nint a;\n') },
  { name: 'a branch that is taken and now empty', files: api('#if 1\n«int a;|»\n#endif\n') },
  {
    name: 'a branch within the arguments of a macro',
    files: api('#define ID(x) x\nID(\n#if 0\n)\n#endif\nint «a|b»;\n#if 1\n)\n#endif\n'),
  },
  { name: 'a line that a macro expands', files: api('#define HERE __LINE__\n«|\n»int n = HERE;\n') },
  { name: 'a line that a condition tests', files: api('«|\n»#if __LINE__ == 1\nint a;\n#endif\n') },
  {
    name: 'the start of a comment',
    files: api('«/*|»\nconst /* a */ int n = 1;\nconst int *p = &n;\n'),
    options: '-g',
  },
  { name: 'a line after a splice', files: api('int g(int a) { return +\\\n«\n|»+a; }\n') },
  {
    name: 'a comment that tells two headers apart',
    files: {
      'a.c': 'int n = 0\n#include "x.h"\n#include "y.h"\n;\n',
      'x.h': '#pragma once\n+ 1\n',
      'y.h': '#pragma once\n+ 1\n«// y\n|»',
    },
    only: 'gcc',
  },
  { name: 'a line in debug information', files: api('«|\n»'), options: '-g' },
  { name: 'a column in debug information', files: source('int «| »n;\n'), options: '-g', only: 'gcc' },
  { name: 'a column after a comment', files: source('int f(int x) { /* «a|bb» */ return x; }\n'), options: '-g' },
  {
    name: 'a line for a sanitizer',
    files: source('«|\n»int f(int x) { return x + 1; }\n'),
    options: '-fsanitize=undefined',
  },
  { name: 'a line for coverage', files: api('«|\n»'), options: '--coverage -frandom-seed=1' },
  { name: 'a line in bytecode', files: api('«|\n»'), options: '-flto -frandom-seed=1', only: 'gcc' },
  {
    name: 'an offset in bitcode',
    files: source('// «a|bb»\nvoid f(void) { __asm__("nop"); }\n'),
    options: '-flto',
    only: 'clang',
  },
  { name: 'a builtin line', files: source('«|\n»int f(void) { return __builtin_LINE(); }\n') },
  {
    name: 'the name of a lambda',
    ...cxx(
      'template <class T> int n(T) { return sizeof __PRETTY_FUNCTION__; }\n«|\n\n\n\n\n\n\n\n\n»int i = n([] {});\n',
    ),
    only: 'clang',
  },
  {
    name: 'the name of a lambda in an assertion',
    ...cxx(
      '#include <assert.h>\ntemplate <class T> int n(T t) { assert(t()); return 0; }\n«|\n»int g(); int i = n([] { return g(); });\n',
    ),
    only: 'clang',
  },
  { name: 'a macro with -g3', files: api('#define UNUSED «1|2»\n'), options: '-g3', only: 'gcc' },
  { name: 'a recorded -D', files: api(''), options: '-frecord-command-line -DX=«1|2»', only: 'clang' },
  {
    name: 'a comment in embedded source',
    files: api('// «a|b»\n'),
    options: '-gdwarf-5 -gembed-source',
    only: 'clang',
  },
  { name: 'a comment that is quoted', files: source('void f(void) { int u; } // «a|b»\n'), options: '-Wall' },
  { name: 'the line of a warning', files: source('«|\n»void f(void) { int u; }\n'), options: '-Wall' },
  {
    name: 'the colour of a warning',
    files: source('void f(void) { int u; }\n'),
    options: '-Wall «|-fdiagnostics-color=always»',
  },
  {
    name: 'a macro that a message suggests',
    files: { 'a.c': '#include "m.h"\nvoid f(void) { colour(); }\n', 'm.h': '«|#define colours 1»\n' },
    options: '-std=gnu99',
    only: 'gcc',
  },
  {
    name: 'a fall-through comment',
    files: source(FALLS('    /* «fall through|go on» */')),
    options: '-Wextra',
    only: 'gcc',
  },
  {
    name: 'any comment before a label',
    files: source(FALLS('    «/* x */|»')),
    options: '-Wimplicit-fallthrough=1',
    only: 'gcc',
  },
  {
    name: 'a directive after a fall-through comment',
    files: source(FALLS('    /* fall through */\n«|#undef X»')),
    options: '-Wextra',
    only: 'gcc',
  },
  { name: 'a nested comment', files: api('/* «a|/*» */\n'), options: '-Wall' },
  { name: 'a trigraph in a comment', files: api('/* «a|??/»\n */\n'), options: '-Wall', only: 'gcc' },
  { name: 'a bidirectional character', files: api('/* «a|\xe2\x80\xae» */\n'), only: 'gcc' },
  {
    name: 'a line comment in C90',
    files: source('int n; «/* a */|// a»\n'),
    options: '-std=gnu89 -pedantic',
    only: 'gcc',
  },
  {
    name: 'a documentation comment',
    files: api('/** @param «a|b» c */\nint g(int a);\n'),
    options: '-Wdocumentation',
    only: 'clang',
  },
  {
    name: 'a documentation comment after a pragma',
    files: api('#pragma clang diagnostic warning "-Wdocumentation"\n/** @param «a|b» c */\nint g(int a);\n'),
    only: 'clang',
  },
  { name: 'an undefined macro in a condition', files: api('#if «0|UNDEFINED»\n#endif\n'), options: '-Wundef' },
  {
    name: 'the same after a pragma',
    files: api('#pragma GCC diagnostic error "-Wundef"\n#if «0|UNDEFINED»\n#endif\n'),
  },
  { name: 'a Unicode space in an unused macro', files: api('#define U «|\xc2\xa0»1\n'), only: 'clang' },
  { name: 'a placeholder in an unused macro', files: api('#define U «1|<#a#>»\n'), only: 'clang' },
  { name: 'a new #warning', files: api('«|#warning new»\n') },
  { name: 'a comment in #warning', files: api('#warning see /* «a|b» */\n'), only: 'clang' },
  {
    name: 'an unused macro that is warned of',
    files: source('«|#define UNUSED»\nint n;\n'),
    options: '-Wunused-macros',
  },
  { name: 'a missing include directory', files: api(''), options: '-Wmissing-include-dirs «|-Inone»', only: 'gcc' },
  { name: 'an option for the linker', files: api(''), options: '«|-L.»', only: 'clang' },
  { name: 'indentation', files: source(`${IF_BODY}«|  »  g();\n}\n`), options: '-Wall' },
  {
    name: 'a directive that excuses indentation',
    files: source(`${IF_BODY}«#undef X|»\n    g();\n}\n`),
    options: '-Wall',
  },
  {
    name: 'a comment that excuses indentation',
    files: source(`${IF_BODY}«|    »/* a */\n    g();\n}\n`),
    options: '-Wall',
    only: 'gcc',
  },
  {
    name: 'indentation within a macro',
    files: source('void g(void);\n#define M \\\n  if (x) \\\n    g(); \\\n«|  »  g();\nvoid f(int x) {\n  M\n}\n'),
    options: '-Wall',
    only: 'gcc',
  },
  { name: 'a macro in place of a token', files: source('#define TWO 2\nint n = «TWO|2  » ^ 8;\n'), only: 'clang' },
  {
    name: 'a macro that is removed',
    files: source('«#define x x|»\nint f(int x) { return x == x; }\n'),
    options: '-Wall',
    only: 'clang',
  },
  {
    name: 'an empty macro before a semicolon',
    files: source('#define NOTHING\nvoid f(int x) {\n  (void)x;\n#if «1|0»\n  NOTHING;\n#else\n  ;\n#endif\n}\n'),
    options: '-Wextra-semi-stmt',
    only: 'clang',
  },
  {
    name: 'a macro in a pragma',
    files: {
      'a.c': '#include "n.h"\n#pragma pack(N)\nstruct s { char c; int i; };\nint n = sizeof(struct s);\n',
      'n.h': '#define N «1|2»\n',
    },
    only: 'clang',
  },
  {
    name: 'a system header that no longer is one',
    files: { 'a.c': '#include <s.h>\n', 's/s.h': 'static inline void f(void) { int u; }\n' },
    options: '-Wall «-isystem|-I»s',
  },
  {
    name: 'a header that the assembler reads',
    files: { 'a.c': '__asm__(".incbin \\"data.h\\"");\n', 'data.h': '/* «a|b» */\n' },
  },
  { name: 'a comment mark in a raw string', ...cxx('auto s = R"(" \n/* «a|b» */\n")";\n') },
  { name: 'a comment mark after a digit separator', ...cxx('int n = 1\'0; auto s = "\' \\\n/* «a|b» */\\\n";\n') },
  {
    name: 'a comment in C90 that is none',
    files: source('#define Q(x) #x\n#define S(x) Q(x)\n#define C // «a|b»\nconst char *s = S(C);\n'),
    options: '-std=c89',
    only: 'gcc',
  },
  {
    name: 'a line in compressed debug information',
    files: api('«|\n»'),
    options: '-g -Wa,--compress-debug-sections',
    only: 'gcc',
  },
  {
    name: 'a line in a stack frame',
    files: api('«|\n»void g(int *);\nstatic void h(void) { int v; g(&v); }\nvoid (*p)(void) = h;\n'),
    options: '-fsanitize=address',
    only: 'gcc',
  },
  {
    name: 'a comment for eBPF',
    files: source('int f(int x) {\n  return x + 1; // «one|two»\n}\n'),
    options: '-target bpf -O2 -g',
    only: 'clang',
  },
  {
    name: 'a pragma that makes a system macro',
    ...cxx('#include "m.h"\nint f(long x) { return M(x); }\n', {
      'm.h': '«#pragma GCC system_header|»\n#define M(x) ((int)(x))\n',
    }),
    options: '-Wold-style-cast -Werror',
    only: 'clang',
  },
  {
    name: 'the path of a macro in a message',
    files: { 'a.c': '#include "m.h"\nint f(int x) { return M(x); }\n', 'inc/m.h': SHIFTS },
    options: '-I«inc|./inc»',
  },
  {
    name: 'the file that has included a macro in a message',
    files: {
      'a.c': '#include "x.h"\n#include "m.h"\nint f(int x) { return M(x); }\n',
      'x.h': '«|#include "m.h"»\n',
      'm.h': `#pragma once\n${SHIFTS}`,
    },
    only: 'gcc',
  },
  {
    name: 'the macro `bool`',
    files: source('«|#include <stdbool.h>»\nint f(_Bool *p) { return *p; }\n'),
    options: '-fsanitize=undefined',
    only: 'clang',
  },
  {
    name: 'a branch that a declaration decides',
    files: source(
      'static int abs;\n#if __has_builtin(abs)\nint a = 1;\n#else\nint a = «2|3»;\n#endif\nint *p = &abs;\n',
    ),
    options: '-w',
    only: 'gcc',
  },
  {
    name: 'a macro that is restored for a pragma',
    files: source(
      `#define N 1\n#pragma push_macro("N")\n#undef N\n#define N 2\n#ifdef POP\n#pragma pop_macro("N")\n#endif\n#pragma pack(N)\n${PACKED}`,
    ),
    options: '«|-DPOP»',
    only: 'clang',
  },
  { name: 'a line in a pragma', files: source(`«|\n»#pragma pack(__LINE__)\n${PACKED}`), only: 'clang' },
  {
    name: 'a macro that only a system header uses',
    files: {
      'a.c': '#include "m.h"\n#include <s.h>\nint f(int x) { return h(x); }\n',
      'm.h': '«|#define g(x) g(x)»\n',
      's/s.h': 'int g(int);\nstatic inline int h(int a) { return g(a + 1); }\n',
    },
    options: '-g -isystem s',
    only: 'clang',
  },
  {
    name: 'the name of a conversion to a lambda',
    ...cxx(
      'int n;\ntemplate <class T> struct S { operator T *() { n = sizeof __func__; return 0; } };\n«|\n\n\n\n\n\n\n\n\n»auto l = [] {};\ndecltype(l) *p = S<decltype(l)>();\n',
    ),
    only: 'clang',
  },
  {
    name: 'a macro whose name a condition pastes',
    files: source('#define HAS(x) HAVE_##x\n#define HAVE_FOO «0|1»\n#if HAS(FOO)\nint a;\n#else\nint b;\n#endif\n'),
  },
  {
    name: 'a header whose macro is pasted',
    files: {
      'a.c': `${JOINS}#define H_X «"x.h"|"y.h"»\n#if 0\n#include "x.h"\n#include "y.h"\n#endif\n#include JOIN(H_, X)\n`,
      'x.h': 'int x;\n',
      'y.h': 'int y;\n',
    },
  },
  { name: 'a line that a condition pastes', files: source(`${JOINS}«|\n»#if JOIN(__LI, NE__) == 2\nint a;\n#endif\n`) },
  {
    name: 'a macro after a byte order mark',
    files: { 'a.c': '#define TYPE «int|long»\n#include "b.h"\n', 'b.h': '\xef\xbb\xbfTYPE n;\n' },
  },
  {
    name: 'a macro before a dollar',
    files: source('#define A «1|2»\n#define Q(x) #x\n#define S(x) Q(x)\nchar s[] = S(A$);\n'),
    options: '-fno-dollars-in-identifiers',
    only: 'gcc',
  },
  {
    name: 'a macro after a backslash that is no splice',
    files: source('#define U \\ /* c */\n#define A «1|2»\nint n = A;\n'),
  },
  {
    name: 'a header that is no longer empty',
    files: { 'a.c': '#if __has_embed("d.h") == 2\nint a;\n#else\nint b;\n#endif\n', 'd.h': '«|x»' },
    options: '-std=c23',
    only: 'clang',
    driver: 'clang-19',
  },
  {
    name: 'a declaration that a macro of the command line tests',
    files: source('static int abs;\n#if HAS(abs)\nint a = 1;\n#else\nint a = «2|3»;\n#endif\nint *p = &abs;\n'),
    options: '-w -DHAS=__has_builtin',
    only: 'gcc',
  },
  {
    name: 'a declaration that a system macro tests',
    files: {
      'a.c':
        '#include <s.h>\nstatic int abs;\n#if HAS(abs)\nint a = 1;\n#else\nint a = «2|3»;\n#endif\nint *p = &abs;\n',
      's/s.h': '#define KNOWS(x) __has_builtin(x)\n#define HAS(x) KNOWS(x)\n',
    },
    options: '-w -isystem s',
    only: 'gcc',
  },
  {
    name: 'the line of a brace in another file',
    files: { 'a.c': 'int f(void)\n#include "open.h"\nreturn 1; }\n', 'open.h': '«|\n»{\n' },
    options: '-g',
    only: 'clang',
  },
  {
    name: 'a comment that tells a header from one with a byte order mark',
    files: {
      'a.c': 'int n = 0\n#include "x.h"\n#include "y.h"\n;\n',
      'x.h': '\xef\xbb\xbf#pragma once\n+ 1\n// a\n',
      'y.h': '#pragma once\n+ 1\n// «b|a»\n',
    },
    only: 'gcc',
  },
  { name: 'a placeholder in an unused -D', files: source('int n;\n'), options: '-DU=«1|<#a#>»', only: 'clang' },
  {
    name: 'a macro that a pragma removes',
    files: source(
      '#pragma push_macro("x")\n#define x x\n#ifdef POP\n#pragma pop_macro("x")\n#endif\nint f(int x) { return x == x; }\n',
    ),
    options: '-Wall «|-DPOP»',
    only: 'clang',
  },
  {
    name: 'a second name for a header',
    files: { ...twice, 'd/e.h': '«|#include "../x.h"»\n' },
    options: '-g',
    only: 'clang',
    driver: 'clang-14',
  },
  {
    name: 'a test for a header by a second name',
    files: { ...twice, 'd/e.h': '#if «1|__has_include("../x.h")»\n#endif\n' },
    options: '-g',
    only: 'clang',
    driver: 'clang-14',
  },
  {
    name: 'the directory of a second name',
    files: { ...twice, 'd/e.h': '#include <x.h>\n' },
    options: '-g -I«.|d/..»',
    only: 'clang',
    driver: 'clang-14',
  },
  {
    name: 'a builtin that a header of intrinsics declares',
    files: source('#include <x86gprintrin.h>\n#if __has_builtin(__builtin_ia32_pdep_si)\nint a = «1|2»;\n#endif\n'),
    only: 'gcc',
  },
  {
    name: 'a builtin that a target attribute declares',
    files: source(
      '__attribute__((target("avx2"))) void f(void) {}\n#if __has_builtin(__builtin_ia32_addpd256)\nint a = «1|2»;\n#endif\n',
    ),
    only: 'gcc',
  },
  {
    name: 'a declaration that a system header tests',
    files: {
      'a.c': 'static int abs;\n#include <s.h>\n#if HAS\nint a = 1;\n#else\nint a = «2|3»;\n#endif\nint *p = &abs;\n',
      's/s.h': '#if __has_builtin(abs)\n#define HAS 1\n#else\n#define HAS 0\n#endif\n',
    },
    options: '-w -isystem s',
    only: 'gcc',
  },
  {
    name: 'an attribute that a pragma makes known',
    files: source(
      '#pragma GCC diagnostic ignored_attributes "v::x"\n#if __has_c_attribute(v::x)\nint a = «1|2»;\n#endif\n',
    ),
    options: '-std=gnu2x',
    only: 'gcc',
  },
  {
    name: 'a directive between a macro and its arguments',
    files: source('int f(int);\n#define f(x) 7\nint g(void) { return f\n«#define UNUSED|»\n(2); }\n'),
    needs: 'files',
  },
  {
    name: 'a directive after an empty macro',
    files: source('#define E\nvoid f(int x) {\n (void)x;\nE\n«|#define U»\n;\n}\n'),
    options: '-Wextra-semi-stmt',
    only: 'clang',
  },
  {
    name: 'a pragma that is not printed',
    ...cxx(`#include "c.h"\n${unsafe('begin')}int f(int *p) { return p[3]; }\n${unsafe('end')}`, {
      'c.h': '#define QUIET «1|0»\n',
    }),
    options: '-Wunsafe-buffer-usage -Werror',
    only: 'clang',
    driver: 'clang++-19',
  },
  {
    name: 'the branch that gives a macro its argument',
    ...cxx(
      '#include <s.h>\n#define ID(x) x\nint f(long x) { return ID(\n#ifdef A\nC(x)\n#else\n((int)(x))\n#endif\n); }\n',
      { 's/s.h': '#define C(x) ((int)(x))\n' },
    ),
    options: '-isystem s -Wold-style-cast «-DA|»',
    only: 'clang',
    needs: 'text',
  },
  {
    name: 'a pop_macro from the command line',
    files: source('PUSH\n#define x x\n#ifdef P\nPOP\n#endif\nint f(int x) { return x == x; }\n'),
    options: '-Wall -DPUSH=_Pragma("push_macro(\\"x\\")") -DPOP=_Pragma("pop_macro(\\"x\\")") «|-DP»',
    only: 'clang',
    needs: 'text',
  },
  {
    name: 'the branch of a warning',
    files: {
      'a.c': '#if __has_include(<x.h>)\nvoid f(void) { int u; }\n#else\nvoid f(void) { int u; }\n#endif\n',
      'more/x.h': '',
    },
    options: '-Wunused «|-Imore»',
    only: 'gcc',
    needs: 'text',
    keepsMacros: true,
  },
  {
    name: 'the branch of a macro in a note',
    files: {
      'a.c':
        '#if __has_include(<x.h>)\n#define M(x) ((x) << 40)\n#else\n#define M(x) ((x) << 40)\n#endif\nint f(int x) { return M(x); }\n',
      'more/x.h': '',
    },
    options: '-g «|-Imore»',
    only: 'clang',
    driver: 'clang-19',
    needs: 'text',
    keepsMacros: true,
  },
  {
    name: 'a documentation comment that is fatal',
    files: api('/** @param «a|b» c */\nint g(int a);\n'),
    options: '-Wfatal-errors=documentation',
    only: 'clang',
  },
  {
    name: 'indentation that is fatal',
    files: source('void g(void);\nvoid f(int x) {\n  if (x)\n    g();\n«#undef X|»\n    g();\n}\n'),
    options: '-Wfatal-errors=misleading-indentation',
    only: 'clang',
    needs: 'text',
  },
  {
    name: 'a system macro that only a system header uses',
    files: {
      'a.c': '#include <m.h>\n#include <s.h>\nint f(int x) { return h(x); }\n',
      's/m.h': '«|#define g(x) g(x)»\n',
      's/s.h': 'int g(int);\nstatic inline int h(int a) { return g(a + 1); }\n',
    },
    options: '-g -isystem s',
    only: 'clang',
    needs: 'text',
  },
  {
    name: 'the checksum behind a symlink',
    files: {
      'a.c': '#include "l.h"\n#if 0\n#include "v1.h"\n#include "v2.h"\n#endif\n',
      'v1.h': 'int v; // 1\n',
      'v2.h': 'int v; // 2\n',
    },
    links: { 'l.h': 'v«1|2».h' },
    options: '-g',
    only: 'clang',
    needs: 'text',
  },
  {
    name: 'a line in a word with two splices',
    files: source('«|\n»int n = __LI\\\n\\\nNE__;\n'),
    only: 'gcc',
    needs: 'files',
  },
]

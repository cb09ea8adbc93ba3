/** A compile before and after a change. In files and options, `«old|new»` marks what changes. */
export interface Change {
  readonly name: string
  /** `a.c` by default. */
  readonly source?: string
  readonly files: Readonly<Record<string, string>>
  /** The targets of symlinks. */
  readonly links?: Readonly<Record<string, string>>
  readonly options?: string
  /** Set if the second command must not get another `-D`. */
  readonly keepsMacros?: boolean
  /** Both by default. */
  readonly only?: 'gcc' | 'clang'
  /** A particular version of that compiler. */
  readonly driver?: string
  /** Set if the result is found only by the key of its preprocessed text, or only by its files. */
  readonly needs?: 'text' | 'files'
}

const USES_API = '#include "api.h"\nint f(int x) { return limit() + x; }\n'
const LIMIT = 'static inline int limit(void) { return 4; }\n'
export const api = (before: string, after = '') => ({ 'a.c': USES_API, 'api.h': before + LIMIT + after })
export const source = (text: string) => ({ 'a.c': text })
export const cxx = (text: string, more = {}) => ({ source: 'a.cpp', files: { 'a.cpp': text, ...more } })

/** These cost no compile. */
export const WITHOUT_EFFECT: readonly Change[] = [
  { name: 'a word in a comment', files: api('/* «Retruns|Returns» the limit. */\n'), options: '-g -Wall -Wextra -MD' },
  { name: 'a word in a comment, with -g3', files: api('// «One|Two»\n'), options: '-g3', needs: 'files' },
  { name: 'a comment, with sanitizers', files: api('// «One|Two»\n'), options: '-fsanitize=address,undefined' },
  { name: 'a new comment line', files: api('«|/* New. */\n»'), options: '-O2 -Wall' },
  { name: 'lines that move in a function', files: source('int f(int x) {\n«|\n\n»  return x;\n}\n'), options: '-O2' },
  { name: 'line ends', files: source('int a;«|\r»\nint b;«|\r»\n'), options: '-g' },
  { name: 'an unused macro', files: api('#define VERSION "«1.4|1.5»"\n'), options: '-g -Wall' },
  { name: 'a new macro', files: api('', '«|#define NEW(x) x\n»'), options: '-g' },
  { name: 'a macro that only an unused one uses', files: api('#define A «1|2»\n#define B A\n') },
  { name: 'a branch that is not taken', files: api('#ifdef _WIN32\nint «a|b»;\n#endif\n'), options: '-g' },
  { name: 'a condition', files: api('#if 1 «|&& !defined(__sun)»\nint a;\n#endif\n'), options: '-g', needs: 'text' },
  {
    name: 'a list of platforms that has this one',
    files: api('#if defined(_WIN32) || defined __linux__ || \\\n  defined(«__sun|__hpux»)\nint a;\n#endif\n'),
    options: '-g',
  },
  { name: 'a macro in a branch that is not taken', files: api('#ifdef _WIN32\n#define x «1|2»\n#endif\n') },
  {
    name: 'a header that is never opened',
    files: { ...api('#ifdef _WIN32\n#include "win.h"\n#endif\n'), 'win.h': 'int «a|b»;\n' },
    options: '-g -MD',
  },
  {
    name: 'a header that is never opened, with -g3',
    files: { ...api('#ifdef _WIN32\n#include "win.h"\n#endif\n'), 'win.h': 'int «a|b»;\n' },
    options: '-g3 -MD',
    keepsMacros: true,
  },
  {
    name: 'a macro beside a pragma for another compiler',
    files: api('#ifdef _MSC_VER\n#pragma warning(disable: 4100)\n#endif\n#define VERSION «1|2»\n'),
  },
  {
    name: 'a new header with only macros',
    files: { ...api('', '«|#include "new.h"\n»'), 'new.h': '#define NEW 1\n' },
    options: '-g -MMD -MP',
    needs: 'text',
  },
  {
    name: 'lines that move in a header which the debug information does not name',
    files: { 'a.c': '#include "other.h"\nint n;\n', 'other.h': '«|\n»int unused(void);\n' },
    options: '-g',
  },
  { name: 'a new value of an unused -D', files: api(''), options: '-g -DCOMMIT=«1a|2b»', needs: 'text' },
  { name: 'a new -I', files: { ...api(''), 'more/x.h': '' }, options: '-g -MD «|-Imore»', needs: 'text' },
  { name: 'colours', files: api(''), options: '-g «|-fdiagnostics-color=always»' },
  { name: 'the names of the outputs', files: api(''), options: '-g -MD -MP -MT «a|a/much/longer/target».o -o «a|b».o' },
  { name: 'a dependency file that is new', files: api(''), options: '«|-MD»' },
  { name: 'options for the linker', files: api(''), options: '«|-L. -Wl,-z,now -lm»', only: 'gcc' },
  {
    name: 'a comment beside a warning in another file',
    files: { 'a.c': '#include "api.h"\nint f(void) { int unused; return limit(); }\n', 'api.h': `// «a|b»\n${LIMIT}` },
    options: '-Wall',
    needs: 'files',
  },
  {
    name: 'the name of an object with warnings',
    files: source('int f(void) { int u; }\n'),
    options: '-g -Wall -o «a|b».o',
    needs: 'files',
  },
  { name: 'a comment in C++', ...cxx('#include <vector>\n/** «a|b» */\nstd::vector<int> v(3);\n'), options: '-g' },
  {
    name: 'a version number beside system headers',
    files: api('#include <stdio.h>\n#include <math.h>\n#define API_PATCH «1|2»\n#define API_HEX (API_PATCH << 8)\n'),
    options: '-O2 -g',
  },
  { name: 'a macro in C++', ...cxx('#include <utility>\n«|#define X\n»std::pair<int, int> p;\n'), options: '-O2' },
]

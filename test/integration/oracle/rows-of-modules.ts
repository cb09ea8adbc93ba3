import { oracleTable } from './oracle-table.ts'

const GCC = '-std=gnu++20 -fmodules-ts'
const MAP = `${GCC} -fmodule-mapper=map`
/** Without it, a compiled module interface holds the time. */
const EPOCH = 'SOURCE_DATE_EPOCH=1'

function map(...modules: readonly string[]): string {
  return `printf '%s\\n' '$root .' ${modules.map((name) => `'${name} out/${name}.gcm'`).join(' ')} >map`
}

function source(name: string, ...lines: readonly string[]): string {
  return `printf '%s\\n' ${lines.map((line) => `'${line}'`).join(' ')} >${name}.cc`
}

const A = source('a', 'module;', '#include <stddef.h>', 'export module a;', 'export inline size_t n() { return 1; }')
const B = source('b', 'export module b;', 'export import a;')
const BUILT = `${A}; ${B}; ${map('a', 'b')}; ${EPOCH} g++ ${MAP} -c a.cc b.cc`
const OLD = source('a', 'export module a;', 'export [[deprecated]] int n();')

const CLANG = '-std=c++20 -g'
const WITH_HEADER = source(
  'a',
  'module;',
  '#include "pre.h"',
  'export module a;',
  'export inline int n() { return 1; }',
)
const AS_A = '-x c++-module -fmodule-output=out/a.pcm -c a.cc'
const TAKES_A = '-fmodule-file=a=out/a.pcm'
const AS_B = `${TAKES_A} -x c++-module -fmodule-output=out/b.pcm -c b.cc`
const PCM_A = `${WITH_HEADER}; clang++ ${CLANG} ${AS_A}`
const USES_B = `${PCM_A}; ${B}; clang++ ${CLANG} ${AS_B}; ${source('m', 'import b;', 'int m = n();')}`
const USES_A = source('m', 'import a;', 'int m = n();')

export const MODULE_ROWS = oracleTable(`
  a map without modules | g++ | -g ${MAP} -MD -c plain.cpp -o out/plain.o | tree | modules | before: ${map()}
  as CMake compiles     | g++>13 | -g -MD -MT out/p.cpp.o -MF out/p.cpp.o.d ${MAP} -MD -fdeps-format=p1689r5 -x c++ -o out/p.cpp.o -c plain.cpp | tree | modules | before: ${map()}
  as CMake scans        | g++>13 | ${GCC} -E -x c++ plain.cpp -MT out/p.ddi -MD -MF out/p.d -fdeps-file=out/p.ddi -fdeps-target=p.o -fdeps-format=p1689r5 -o out/p.i | tree | preprocess-only
  an interface          | g++ | -g ${MAP} -MD -c a.cc | tree | modules | ${EPOCH} before: ${A}; ${map('a')}
  a partition           | g++ | ${MAP} -c p.cc | tree | modules | ${EPOCH} before: ${source('p', 'module a:p;', 'int p;')}; ${map('a:p')}
  an implementation     | g++ | ${MAP} -c i.cc | tree | modules | before: ${BUILT}; ${source('i', 'module a;', 'int i = n();')}; ${map('a')}
  an indirect import    | g++ | -g ${MAP} -MD -c m.cc | tree | modules | before: ${BUILT}; ${source('m', 'import b;', 'int m = n();')}; ${map('b')}
  a warning that quotes an interface | g++ | ${MAP} -c m.cc | remote-printed | modules | before: ${OLD}; ${map('a')}; ${EPOCH} g++ ${MAP} -c a.cc; ${source('m', 'import a;', 'int m = n();')}
  an interface that is missing | g++ | ${MAP} -c m.cc | modules | | before: ${source('m', 'import a;')}; ${map('a')}
  a declaration behind a comment | g++ | ${MAP} -c a.cc | modules | | ${EPOCH} before: ${source('a', 'export /**/ module a;')}; ${map('a')}
  a header unit in place of a header | g++ | ${MAP} -c m.cc | modules | | before: ${source('m', '#include "pre.h"')}; ${map()}; mkdir ,
  a mapper that is a program | g++ | ${GCC} -fmodule-mapper=¦false -c plain.cpp | modules | | varying
  an interface          | clang++>18 | ${CLANG} -MD ${AS_A} | tree | modules | before: ${WITH_HEADER}
  a reduced interface   | clang++>18 | ${CLANG} -fexperimental-modules-reduced-bmi ${AS_A} | tree | modules | before: ${WITH_HEADER}
  an interface by its suffix | clang++>18 | ${CLANG} -fmodule-output -c a.cppm -o out/a.o | tree | modules | before: ${A}; mv a.cc a.cppm
  an interface without an object | clang++>18 | ${CLANG} -x c++-module --precompile a.cc -o out/a.pcm | tree | modules | before: ${WITH_HEADER}
  an interface that imports | clang++>18 | ${CLANG} -MD ${AS_B} | tree | modules | before: ${PCM_A}; ${B}
  an indirect import    | clang++>18 | ${CLANG} -MD ${TAKES_A} -fmodule-file=b=out/b.pcm -c m.cc | tree | modules | before: ${USES_B}
  a warning that quotes an interface | clang++>18 | ${CLANG} ${TAKES_A} -c m.cc | tree | modules | before: ${OLD}; clang++ ${CLANG} ${AS_A}; ${USES_A}
  an interface that is missing | clang++>18 | ${CLANG} ${TAKES_A} -c m.cc | modules | | before: ${USES_A}
  an interface whose source is gone | clang++>18 | ${CLANG} ${TAKES_A} -c m.cc | modules | | before: ${PCM_A}; ${USES_A}; rm a.cc
`)

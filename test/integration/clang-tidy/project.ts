import { spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** The installed versions of clang-tidy. `HG_TIDY` names others. */
export const ALL_VERSIONS = (process.env['HG_TIDY'] ?? 'clang-tidy clang-tidy-19 clang-tidy-22')
  .split(' ')
  .filter((name) => spawnSync(name, ['--version']).status === 0)
/** Those that run the long tests with a mesh. */
export const VERSIONS = ALL_VERSIONS.slice(0, 2)

export const CONFIG = `Checks: '-*,modernize-use-nullptr,modernize-use-using,readability-identifier-naming,google-readability-todo,clang-analyzer-core.*'
HeaderFilterRegex: 'include/'
CheckOptions:
  - { key: readability-identifier-naming.FunctionCase, value: lower_case }
`

const FILES = {
  '.clang-tidy': CONFIG,
  'include/shared.h': '#include <stddef.h>\ninline int *none() { return 0; }\ntypedef size_t Size;\nvoid BadName();\n',
  'include/analyzed.h': 'typedef int Analyzed;\n',
  'include/extra.h': 'typedef int Extra;\n',
  'vendor/hidden.h': 'inline int *hidden() { return 0; }\n',
  'src/one.cpp': `#include "shared.h"
#include "../vendor/hidden.h"
#ifdef __clang_analyzer__
#include "analyzed.h"
#endif
#ifdef MORE
typedef int More;
#endif
// TODO: divide by something else
int divide(int x) { int zero = 0; return x / zero; }
int *excused() { return 0; } // NOLINT
`,
  'src/two.cpp': '#include "shared.h"\n#include <cstdlib>\nint *two() { return NULL; } // Größe\n',
  'src/clean.cpp': 'int clean();\n',
  'src/broken.cpp': '#include "absent.h"\n',
  'src/plain.c': '#include <stdio.h>\nint Plain(void) { return EOF; }\n',
}

/** Writes a small project, with its compilation database in `build`. */
export function writeProject(root: string): void {
  for (const [name, text] of Object.entries(FILES)) writeFile(root, name, text)
  writeDatabase(root, '')
}

export function writeDatabase(root: string, flags: string): void {
  const sources = Object.keys(FILES).filter((name) => name.startsWith('src/'))
  const entries = sources.map((name) => ({
    directory: join(root, 'build'),
    file: join(root, name),
    command: `/usr/bin/${name.endsWith('.c') ? 'cc' : 'c++'} -DNAME=\\"x\\" -I${root}/include ${flags} -O2 -MD -MF x.d -o x.o -c ${join(root, name)}`,
  }))
  writeFile(root, 'build/compile_commands.json', JSON.stringify(entries))
}

export function writeFile(root: string, name: string, text: string): void {
  mkdirSync(dirname(join(root, name)), { recursive: true })
  writeFileSync(join(root, name), text)
}

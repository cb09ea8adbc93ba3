import { BUSY_LOOP } from '../lab/other-commands.ts'
import { type Chain, compilerOf, hasFeature } from './chain.ts'

/**
 * The files of the project, by their paths in the work directory. `@/` stands for the shared directory.
 * Every object depends on `salt`, so that a new one makes the build cold. `prefix` stands before the compiler.
 */
export function projectFiles(chain: Chain, salt: number, prefix: readonly string[]): Readonly<Record<string, string>> {
  return {
    'sdk/level.h': '#define LEVEL 1\n',
    'sdk-next/level.h': '#define LEVEL 2\n',
    'project/salt.h': `#include <level.h>\n#define SALT (${salt} * 10 + LEVEL)\n`,
    'project/main.c': [
      '#include <stddef.h>',
      '#include "salt.h"',
      'int twice(int);',
      'int main(void) { int unused; return twice(SALT) == sizeof(size_t); }\n',
    ].join('\n'),
    'project/twice.cpp': [
      '#include "salt.h"',
      'template <class T> T sum(T a, T b) { return a + b; }',
      'extern "C" int twice(int value) { return sum(value, value) + SALT; }\n',
    ].join('\n'),
    'project/extra.c': `#include "salt.h"\nint extra(void) { return SALT${hasFeature(chain, '+failing') ? ' +' : ''}; }\n`,
    'project/Makefile': makefile(chain, salt, prefix),
  }
}

/** Whether the project has a third source, which alone gets unusual options or fails. */
function hasExtraSource(chain: Chain): boolean {
  return hasFeature(chain, '+failing') || extraOptions(chain).length > 0
}

function extraOptions(chain: Chain): readonly string[] {
  return [
    ...(hasFeature(chain, '+unlisted') ? ['--signed-char'] : []),
    ...(hasFeature(chain, '+plugin') ? ['-fplugin=@/bin/plugin.so'] : []),
    ...(hasFeature(chain, '+listing') ? ['-Wmissing-prototypes -Wa,-adhln'] : []),
  ]
}

function makefile(chain: Chain, salt: number, prefix: readonly string[]): string {
  const { c, cxx } = compilerOf(chain)
  const links = prefix.map(quoted)
  // With the salt in its text, a command is observed even if that of an earlier chain could not be cached.
  const slow = hasFeature(chain, '+commands') ? `: ${salt}; ${BUSY_LOOP.replaceAll('$', () => '$$')}; ` : ''
  const generator = `main.o: generated.h\ngenerated.h: salt.h\n\t${slow}read line <salt.h; echo "$$line" >$@\n`
  return `.SILENT:
CC = ${[...links, c].join(' ')}
CXX = ${[...links, cxx].join(' ')}
FLAGS = -O1 -Wall -MMD -I@/build/sdk

app: main.o twice.o${hasExtraSource(chain) ? ' extra.o' : ''}
\t${slow}$(CC) -o app $^
\techo linked
main.o: main.c
\t${slow}$(CC) $(FLAGS) -c main.c
twice.o: twice.cpp
\t$(CXX) $(FLAGS) -c twice.cpp
extra.o: extra.c
\t${slow}$(CC) $(FLAGS) ${extraOptions(chain).join(' ')} -c extra.c${hasFeature(chain, '+listing') ? ' 2>&1' : ''}
${slow && generator}`
}

function quoted(word: string): string {
  return /^[\w@/.:=+,%-]+$/.test(word) ? word : `'${word.replaceAll('$', () => '$$')}'`
}

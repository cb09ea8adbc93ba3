import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describeResult } from '../../test/lab/command.ts'
import type { ShippedProject } from '../main-suites/main-suite.ts'

const PARTS = Array.from({ length: 12 }, (_, index) => `part${index}`)

const MAKEFILE = `CFLAGS = -O2 -g -flto=auto
LINK = $(CC)
tiny: main.o ${PARTS.map((part) => `${part}.o`).join(' ')}
\t$(LINK) $(CFLAGS) --param=lto-min-partition=10 $^ -o $@
clean:
\trm -f tiny *.o
`

const MAIN = `${PARTS.map((part) => `void ${part}(void);\n`).join('')}
int main(void) {
${PARTS.map((part) => `  ${part}();\n`).join('')}  return 0;
}
`

function partSource(part: string): string {
  return `#include <stdio.h>\n\n__attribute__((noinline)) void ${part}(void) { puts("${part}"); }\n`
}

/** Stands in for the main suites' projects in a quick run: it is configured, and linked with LTO in several partitions. */
export const tinyProject: ShippedProject = {
  name: 'tiny',
  version: '1',
  packages: {},
  fetch: async (tree) => {
    await mkdir(tree)
    await writeFile(join(tree, 'Makefile.in'), MAKEFILE)
    await writeFile(join(tree, 'main.c'), MAIN)
    for (const part of PARTS) await writeFile(join(tree, `${part}.c`), partSource(part))
  },
  configure: ['cp', 'Makefile.in', 'Makefile'],
  compiles: PARTS.length,
  programs: ['tiny'],
  prove: async (host, tree) => {
    const result = await host.run([join(tree, 'tiny')])
    assert.ok(result.stdout.endsWith(`${PARTS.at(-1)}\n`), describeResult(result))
  },
  rebuilds: {
    compiles: PARTS.length,
    withoutLinks: ['LINK=:'],
    edit: { file: 'part0.c', from: 'puts(', to: 'puts("edited"); puts(' },
  },
}

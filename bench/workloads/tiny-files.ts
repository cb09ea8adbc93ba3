import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Field } from '../contenders/contender.ts'
import { type BuildWork, treeWork } from '../timing/timed-build.ts'

const MAKEFILE = `ifeq ($(origin CC),default)
CC = gcc
endif
sources := $(wildcard *.c)
all: $(sources:.c=.o)
%.o: %.c
\t@$(CC) -O2 -c $< -o $@
`

/** Many sources of a few lines: what each costs beside its compile is what counts. Those of another name are others. */
export function tinyFiles({ shared }: Field, count: number, name = 'tiny'): Promise<BuildWork> {
  return treeWork(shared, `${name}-${count}`, ['make'], async (tree) => {
    await mkdir(tree, { recursive: true })
    await writeFile(join(tree, 'Makefile'), MAKEFILE)
    for (let index = 0; index < count; index++)
      await writeFile(join(tree, `${name}${index}.c`), tinySource(name, index))
  })
}

export function tinySource(name: string, index: number): string {
  return `#include <stdio.h>\n\nvoid ${name}${index}(void) { printf("%d\\n", ${index}); }\n`
}

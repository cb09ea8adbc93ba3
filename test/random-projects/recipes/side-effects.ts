import { anySource, appendTo, type Feature } from './project.ts'

const always = () => true

export const targetFlags: Feature = {
  fits: always,
  add(project) {
    const { random, late, tool, files, makefileLines } = project
    random.pick(late).flags.push(random.pick(['-DVALUE=7', '-O0', project.debugFlag, '-fPIC -DSETTING=3']))
    if (tool !== 'make' || random.float() < 0.5) return
    // The command line does not show this one.
    const { stem } = random.pick(late)
    files.set('exported/extra.h', '__attribute__((weak)) int exported;\n')
    appendTo(project, `${stem}.c`, '#if __has_include(<extra.h>)\n#include <extra.h>\n#endif\n')
    makefileLines.push(`$(O)${stem}.o: export CPATH = exported`)
  },
}

/** Sources beside the others that the build never compiles. */
export const unusedSources: Feature = {
  fits: always,
  add({ random, files, makefileLines }) {
    files.set('example.c', 'int main(void) { int unused; return 0; }\n')
    files.set('win32.c', random.pick(['#include <windows.h>\n', '#error only for Windows\n', 'not C at all\n']))
    if (random.float() < 0.5) makefileLines.push('ifdef WINDOWS\nOBJECTS += $(O)win32.o $(O)example.o\nendif')
  },
}

/** It describes another configuration, and a source that is gone. */
export const staleCompileCommands: Feature = {
  fits: always,
  add({ early, late, files, setUp }) {
    const entries = [...early, ...late, { stem: 'gone' }].map(({ stem }) => ({
      directory: 'HERE',
      command: `gcc -Iinclude -DVALUE=99 -c ${stem}.c -o ${stem}.o`,
      file: `${stem}.c`,
    }))
    files.set('compile_commands.json', `${JSON.stringify(entries)}\n`)
    setUp.push('sed -i "s|HERE|$PWD|g" compile_commands.json')
  },
}

export const declaredHeader: Feature = {
  fits: ({ files }) => !files.has('table.in'),
  add(project) {
    const source = project.random.pick(project.late)
    project.files.set('table.in', '1,\n')
    const commands = ['echo "int table[] = { $$(cat table.in) };" >$@']
    project.rules.push({ target: 'table.h', needs: ['table.in'], commands })
    source.needs.push('table.h')
    appendTo(project, `${source.stem}.c`, '#include "table.h"\n')
    project.edits.push('echo 2, >>table.in')
  },
}

/** make builds the included file, and starts over. */
export const remadeMakefile: Feature = {
  fits: ({ tool, files }) => tool === 'make' && !files.has('config.in'),
  add({ files, rules, makefileLines, edits, debugFlag }) {
    files.set('config.in', 'CFLAGS += -DCONFIGURED\n')
    rules.push({ target: 'config.mk', needs: ['config.in'], commands: ['cp config.in $@'] })
    makefileLines.push('-include config.mk')
    edits.push(`echo "CFLAGS += ${debugFlag}" >>config.in`)
  },
}

export const directoryTarget: Feature = {
  fits: ({ last }) => !last.some(({ target }) => target === 'stage'),
  add: ({ last }) => void last.push({ target: 'stage', needs: [], commands: ['rm -rf $@', 'mkdir $@', 'cp app $@'] }),
}

export const lock: Feature = {
  fits: ({ wrappers }) => wrappers.length === 0,
  add: ({ wrappers }) => void wrappers.push('flock lock'),
}

/** Runs its arguments in one of `$1` slots, and fails if none is free. */
const IN_A_SLOT = `#!/bin/sh
slots=$1; shift
for slot in $(seq "$slots"); do
  mkdir "slot$slot" 2>/dev/null || continue
  "$@"; status=$?
  rmdir "slot$slot"
  exit $status
done
echo "more than $slots jobs at once" >&2
exit 1
`

/** The build fails if it runs more recipes at once than it was asked to. With three slots, the search could miss a free one. */
export const limitedJobs: Feature = {
  fits: ({ serial, jobs, wrappers }) => (serial || jobs === 2) && wrappers.length === 0,
  add({ serial, files, wrappers }) {
    files.set('in-a-slot', IN_A_SLOT)
    wrappers.push(`./in-a-slot ${serial ? 1 : 2}`)
  },
}

/** A library with a makefile of its own, whose sources have the same names as the program's. */
export const subMake: Feature = {
  fits: ({ libraries }) => libraries.length === 0,
  add(project) {
    const { random, tool, files, early, late, edits } = project
    const stems = [...early, ...late].slice(0, 3).map(({ stem }) => stem)
    for (const stem of stems) files.set(`lib/${stem}.c`, `int lib_${stem} = ${random.integer(0, 1e9)};\n`)
    const objects = stems.map((stem) => `${stem}.o`).join(' ')
    files.set('lib/Makefile', `CFLAGS = -O1\nlib.a: ${objects}\n\t@echo >>$@.ran\n\tar rcD $@ $^\n`)
    if (project.mayFailEarly && random.float() < 0.3)
      appendTo(project, `lib/${random.pick(stems)}.c`, '#error broken\n')
    const call = tool === 'make' ? random.pick(['$(MAKE) -C lib', 'cd lib && $(MAKE)']) : 'make -C lib || exit 1'
    project.rules.push({ target: 'lib/lib.a', needs: stems.map((stem) => `lib/${stem}.c`), commands: [call] })
    project.libraries.push('lib/lib.a')
    edits.push('sed -i "/broken/d; s/= /= 1 + /" lib/*.c')
  },
}

export const warning: Feature = {
  fits: always,
  add: (project) => appendTo(project, `${anySource(project).stem}.c`, 'static int never_used;\n'),
}

import { appendTo, type Feature, type Project } from './project.ts'

/**
 * Gives a compile that was started too early the time to read the old file. It also makes the new file younger than the
 * objects before it, which the kernel's coarse clock would leave to chance.
 */
const PAUSE = 'sleep 0.05'
/** How often the recipe has run, so that it writes something else each time. */
const RUNS = '$$(wc -l <$@.ran)'

/** A step in mid-build on which the later compiles depend, although the makefile does not say so. */
function undeclaredStep(target: string, command: (project: Project) => string): Feature {
  return {
    fits: ({ serial, middle }) => serial && !middle.some((rule) => rule.target === target),
    add: (project) => void project.middle.push({ target, needs: [], commands: [PAUSE, command(project)] }),
  }
}

export const undeclaredHeader = undeclaredStep('generate', (project) => {
  for (const { stem } of project.late)
    appendTo(project, `${stem}.c`, `#include "generated.h"\nint generated_${stem} = GENERATED;\n`)
  return `echo "#define GENERATED ${RUNS}" >generated.h`
})

/** The header keeps its size, and in one form its inode and time as well. */
export const rewrittenHeader = undeclaredStep('version', ({ random }) => {
  const write = (path: string) => `echo "#define VERSION ${RUNS}" >${path}`
  const header = 'include/version.h'
  return random.pick([
    write(header),
    `${write('version.new')} && mv version.new ${header}`,
    `touch -r ${header} version.time && ${write(header)} && touch -r version.time ${header}`,
  ])
})

/** A header appears earlier in the search path. */
export const shadowingHeader = undeclaredStep(
  'shadow',
  () => `mkdir -p first && echo "#define VERSION 5${RUNS}" >first/version.h`,
)

export const removedHeader = undeclaredStep('unconfigure', (project) => {
  project.files.set('optional.h', '#define OPTIONAL 1\n')
  const test = project.random.pick(['__has_include("optional.h")', '__has_include("optional.h")', '1'])
  for (const { stem } of project.late)
    appendTo(project, `${stem}.c`, `#if ${test}\n#include "optional.h"\nint optional_${stem} = OPTIONAL;\n#endif\n`)
  return 'rm -f optional.h'
})

export const rewrittenSource = undeclaredStep('patch', ({ random, late }) => {
  const path = `${random.pick(late).stem}.c`
  return random.pick([`sed -i "s/VALUE +/VALUE -/" ${path}`, `echo "int patched_${RUNS};" >>${path}`])
})

export const rewrittenResponseFile = undeclaredStep('reconfigure', ({ files, flags }) => {
  files.set('flags.rsp', '-DSETTING=0\n')
  flags.push('@flags.rsp')
  return `echo "-DSETTING=${RUNS}" >flags.rsp`
})

/** Goals that are right only one after the other. */
export const rebuildGoal: Feature = {
  fits: ({ serial, goals }) => serial && goals.length === 0,
  add({ makefileLines, goals }) {
    makefileLines.push('re: fclean all', `fclean: clean\n\t${PAUSE}\n\trm -f app`)
    goals.push('re', 're', 'fclean all')
  },
}

/** Recipes share the standard input, and each reads its own part. */
export const questions: Feature = {
  fits: ({ serial, inputs }) => serial && inputs.length === 0,
  add({ random, files, middle, last, inputs }) {
    files.set('answers', 'yes\nno\nint from_stdin;\n')
    inputs.push('cat answers | %', '% <answers')
    const ask = 'read answer; echo "$@: $$answer" | tee -a answered'
    middle.push({ target: 'ask', needs: [], commands: [ask] }, { target: 'confirm', needs: [], commands: [ask] })
    if (random.float() < 0.5) last.push({ target: 'stdin.o', needs: [], commands: ['$(CC) -xc -c - -o $@'] })
  },
}

/** With `-j`, MAKEFLAGS names the jobserver, which differs from run to run. */
export const printedMakeFlags: Feature = {
  fits: ({ serial, last }) => serial && !last.some(({ target }) => target === 'flags'),
  add: ({ last }) => void last.push({ target: 'flags', needs: [], commands: ['echo "$$MAKEFLAGS at $$MAKELEVEL"'] }),
}

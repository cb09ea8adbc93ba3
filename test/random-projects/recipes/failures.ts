import { anySource, appendTo, type Feature } from './project.ts'

const ERRORS = ['int broken(void) { return undeclared; }', '#include "missing.h" // broken', '#error broken']
/** The assembler writes its message in pieces, which would mix with others in a parallel build. */
const SERIAL_ERRORS = [...ERRORS, '__asm__(".error \\"broken\\"");']

export const compileError: Feature = {
  fits: ({ mayFailEarly }) => mayFailEarly,
  add(project) {
    const { random, edits } = project
    const [path, error] = [`${anySource(project).stem}.c`, random.pick(project.serial ? SERIAL_ERRORS : ERRORS)]
    if (random.float() < 0.7) appendTo(project, path, `${error}\n`)
    edits.push(`sed -i /broken/d ${path}`, `echo '${error}' >>${path}`)
  },
}

export const linkError: Feature = {
  fits: ({ mayFailEarly }) => mayFailEarly,
  add(project) {
    const path = `${anySource(project).stem}.c`
    const text = project.random.pick(['extern int absent; int *use = &absent;', 'int main(void) { return 1; }'])
    if (project.random.float() < 0.5) appendTo(project, path, `${text} // unlinkable\n`)
    project.edits.push(`sed -i /unlinkable/d ${path}`, `echo '${text} // unlinkable' >>${path}`)
  },
}

/** What a recipe does to its target before it fails. */
const EFFECTS: Readonly<Record<string, string>> = {
  program: 'echo flashing the chip',
  'report.txt': 'echo first half >$@',
  'messages.po': 'echo merged >>$@',
  dist: 'mkdir -p $@ && echo half >>$@/contents',
}

/** All exit with 1, because ninja 1.13 exits with the code of whichever command failed last. */
const FAILURES = ['exit 1', 'echo "no device" >&2; exit 1', 'test -e tried || { touch tried; exit 1; }']
const MAKE_FAILURES = [...FAILURES, 'exit 7', 'kill -TERM $$$$']

export const failingRecipe: Feature = {
  fits: ({ middle, last }) => ![...middle, ...last].some(({ target }) => target in EFFECTS),
  add(project) {
    const { random, tool, files, makefileLines } = project
    const [target, effect] = random.pick(Object.entries(EFFECTS))
    if (target === 'messages.po') files.set(target, 'written by hand\n')
    const failure = random.pick(tool === 'make' ? MAKE_FAILURES : FAILURES)
    const ignored = tool === 'make' && random.float() < 0.1
    const commands = [effect, `${ignored ? '-' : ''}${failure}`]
    // A target that exists is remade only for a newer prerequisite, which the last rules have.
    const early = project.mayFailEarly && !files.has(target) && random.float() < 0.4
    project[early ? 'middle' : 'last'].push({ target, needs: [], commands })
    const precious = `.PRECIOUS: ${target}`
    makefileLines.push(...random.pick([[], [], [precious], ['.DELETE_ON_ERROR:'], [precious, '.DELETE_ON_ERROR:']]))
  },
}

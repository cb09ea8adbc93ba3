import type { Rule } from '../kit.ts'
import type { Project, Source } from './project.ts'

/** Every recipe begins with this, so the files show how often it ran. */
const COUNT = 'echo >>$@.ran'

/** Rules for objects as people and generators write them. `COMPILE` stands for the compiler with its wrappers and flags. */
const OBJECT_RULES: readonly { readonly folder: string; readonly head: string; readonly commands: string[] }[] = [
  { folder: '', head: '%.o: %.c', commands: ['COMPILE -c $< -o $@'] },
  { folder: '', head: '.c.o:', commands: ['COMPILE -c $<'] },
  { folder: '', head: '$(OBJECTS): %.o: %.c', commands: ['COMPILE -MMD -MP -c -o $@ $<'] },
  { folder: '', head: '.c.o:', commands: ['COMPILE -MT $@ -MD -MP -MF $*.Tpo -c -o $@ $<', 'mv -f $*.Tpo $*.d'] },
  { folder: 'obj/', head: 'obj/%.o: %.c', commands: ['COMPILE -MMD -MP -c $< -o $@'] },
]

export function renderMakefile(project: Project, compiler: string): string {
  const { random, early, late, wrappers } = project
  const { folder, head, commands } = random.pick(OBJECT_RULES)
  const objectOf = ({ stem }: Source) => `${folder}${stem}.o`
  const sources = [...early, ...late]
  const objects = random.pick([
    `OBJECTS = ${sources.map(objectOf).join(' ')}`,
    `SOURCES = ${sources.map(({ stem }) => `${stem}.c`).join(' ')}\nOBJECTS = $(SOURCES:%.c=${folder}%.o)`,
  ])
  const { goals, rules } = graphOf(project, objectOf, '$(CC)')
  const compile = [...wrappers, '$(CC) $(CFLAGS)'].join(' ')
  const recipe = (lines: readonly string[]) => lines.map((line) => `\n\t${line}`).join('')
  const lines = commands.map((command) => command.replace('COMPILE', () => compile))
  // Of a rule that runs several times at once, make blames a failure on whichever line it started last.
  const objectRecipe = project.serial ? [`@${COUNT}`, ...lines] : [[COUNT, ...lines].join(' && ')]
  return `${[
    `CC = ${compiler}\nCFLAGS = ${project.flags.join(' ')}\nO = ${folder}\n${objects}`,
    // Shows a make that merely reads the makefile, as `make -n` does.
    `$(shell echo >>Makefile.ran${folder && `; mkdir -p ${folder}`})`,
    `all: ${goals.join(' ')}`,
    ...project.makefileLines,
    ...sources.flatMap((source) => [
      ...source.flags.map((flag) => `${objectOf(source)}: CFLAGS += ${flag}`),
      ...source.needs.map((need) => `${objectOf(source)}: ${need}`),
    ]),
    head + recipe(objectRecipe),
    ...rules.map((rule) => `${rule.target}: ${rule.needs.join(' ')}${recipe([`@${COUNT}`, ...rule.commands])}`),
    'clean:\n\trm -f $(OBJECTS)',
    '-include $(OBJECTS:.o=.d)',
  ].join('\n\n')}\n`
}

export function renderNinjaFile(project: Project, compiler: string): string {
  const objectOf = ({ stem }: Source) => `${stem}.o`
  const { goals, rules } = graphOf(project, objectOf, compiler)
  const command = (lines: readonly string[]) =>
    [COUNT, ...lines].map((line) => `(${line.replaceAll('$@', () => '$out')})`).join(' && ')
  const compile = [...project.wrappers, compiler, ...project.flags, '$flags -MD -MF $out.d -c $in -o $out'].join(' ')
  return `${[
    `rule cc\n  command = ${command([compile])}\n  depfile = $out.d\n  deps = gcc`,
    ...[...project.early, ...project.late].map((source) => {
      const needs = source.needs.map((need) => ` | ${need}`).join('')
      return `build ${objectOf(source)}: cc ${source.stem}.c${needs}\n  flags = ${source.flags.join(' ')}`
    }),
    ...rules.map(
      ({ target, needs, commands }, at) =>
        `rule r${at}\n  command = ${command(commands)}\nbuild ${target}: r${at} ${needs.join(' ')}`,
    ),
    `default ${goals.join(' ')}`,
  ].join('\n\n')}\n`
}

/** All rules but those for objects, and the targets of a whole build in their serial order. */
function graphOf(project: Project, objectOf: (source: Source) => string, compiler: string) {
  const [early, late] = [project.early.map(objectOf), project.late.map(objectOf)]
  const middle = project.middle.map(({ target }) => target)
  const inputs = [...early, ...late, ...project.libraries]
  const link: Rule = { target: 'app', needs: inputs, commands: [`${compiler} ${inputs.join(' ')} -o $@`] }
  const last = project.last.map((rule, at) => ({
    ...rule,
    needs: [...middle, 'app', ...project.last.slice(0, at).map(({ target }) => target)],
  }))
  return {
    goals: [...early, ...middle, ...late, 'app', ...last.map(({ target }) => target)],
    rules: [...project.rules, ...project.middle, link, ...last],
  }
}

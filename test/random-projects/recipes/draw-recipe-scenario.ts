import type { Way } from '../../integration/oracle/oracle-mesh.ts'
import { BUILD_TOOL_VERSIONS } from '../../setup/build-tools.ts'
import { SimRandom } from '../../sim/random.ts'
import type { Scenario } from '../scenario.ts'
import * as failures from './failures.ts'
import { anySource, type Feature, type Project, type Source } from './project.ts'
import { renderMakefile, renderNinjaFile } from './render-project.ts'
import * as serialOrder from './serial-order.ts'
import * as sideEffects from './side-effects.ts'

/** Some are listed more than once: failing recipes have many forms, and few projects fit a serial order. */
const FEATURES: readonly Feature[] = [
  ...[failures, serialOrder, serialOrder, sideEffects].flatMap((group) => Object.values(group)),
  failures.failingRecipe,
  failures.failingRecipe,
]

const STEMS = ['main', 'buffer', 'args', 'parse', 'list', 'util', 'window'] as const

/** A project whose recipes fail or have side effects, and builds of it that have only one possible outcome. */
export function drawRecipeScenario(seed: number, way: Way): Scenario {
  const random = new SimRandom(seed)
  const keepsGoing = random.float() < 0.5
  const project = drawProject(random, way, { keepsGoing })
  for (let left = random.integer(2, 5); left > 0; left -= 1)
    random.pick(FEATURES.filter((feature) => feature.fits(project))).add(project)
  const { tool, serial, files } = project
  // clang writes a message in pieces, which mix in a parallel make.
  const compiler = random.pick(serial || tool === 'ninja' ? ['gcc', 'gcc', 'cc', 'clang'] : ['gcc', 'cc'])
  if (tool === 'make') files.set('Makefile', renderMakefile(project, compiler))
  else files.set('build.ninja', renderNinjaFile(project, compiler))
  return { files, links: new Map(), steps: drawSteps(project, { keepsGoing }) }
}

interface Mode {
  readonly keepsGoing: boolean
}

function drawProject(random: SimRandom, way: Way, { keepsGoing }: Mode): Project {
  const tool = random.pick(['make', 'make', 'make', 'ninja'] as const)
  const jobs = random.pick(['default', 2, 4, ...(tool === 'make' ? (['default', 'default', 1] as const) : [])] as const)
  const serial = tool === 'make' && (jobs === 'default' || jobs === 1)
  const sources = STEMS.slice(0, random.integer(5, STEMS.length)).map(
    (stem): Source => ({ stem, flags: [], needs: [] }),
  )
  const earlyCount = random.integer(1, 3)
  // Preprocessed mode changes debug information: see docs/compiler-support.md.
  const debugFlag = way === 'text' ? '-g0' : '-g'
  return {
    random,
    debugFlag,
    tool,
    jobs,
    serial,
    mayFailEarly: serial || keepsGoing,
    files: new Map([
      ['include/version.h', '#define VERSION 0\n'],
      ...sources.map(({ stem }) => [`${stem}.c`, sourceText(stem, random)] as const),
    ]),
    early: sources.slice(0, earlyCount),
    late: sources.slice(earlyCount),
    flags: [random.pick(['-O0', '-O1', `-O2 ${debugFlag}`]), '-Wall', '-Ifirst', '-Iinclude'],
    middle: [],
    last: [],
    rules: [],
    libraries: [],
    wrappers: [],
    makefileLines: [],
    setUp: [],
    edits: [],
    goals: [],
    inputs: [],
  }
}

/** The random number keeps the results of other scenarios from being cache hits. */
function sourceText(stem: string, random: SimRandom): string {
  const defaults = ['VALUE', 'SETTING'].map((name) => `#ifndef ${name}\n#define ${name} 1\n#endif\n`).join('')
  const sum = `${random.integer(0, 1e9)} + VALUE + 10 * VERSION + 100 * SETTING`
  return `#include <version.h>\n${defaults}int ${stem}(void) { return ${sum}; }\n`
}

function drawSteps(project: Project, { keepsGoing }: Mode): readonly string[] {
  const { random, tool, jobs, goals, inputs } = project
  const folders = Object.entries(BUILD_TOOL_VERSIONS).map(
    ([name, versions]) => `$TOOLS/${name}-${random.pick(versions)}/bin`,
  )
  const options = [
    ...(jobs === 'default' ? [] : [`-j${jobs}`]),
    ...(keepsGoing ? [tool === 'make' ? '-k' : '-k0'] : []),
    ...(tool === 'make' ? random.pick([[], [], [], ['-s'], ['--output-sync']]) : []),
  ]
  const build = () => {
    const goal = goals.length > 0 && random.float() < 0.7 ? [random.pick(goals)] : []
    const command = [`PATH=${folders.join(':')}:$PATH`, '$GRID', tool, ...options, ...goal].join(' ')
    return inputs.length === 0 ? command : random.pick(inputs).replace('%', () => command)
  }
  const edits = [
    ...project.edits,
    ...project.edits,
    `echo "int added_$(wc -l <main.c);" >>main.c; touch ${anySource(project).stem}.c`,
    'echo "#define VERSION 9" >include/version.h',
    'rm -f *.o obj/*.o',
    'rm -f *.o obj/*.o; sed -i "s/10 \\*/20 */" *.c',
  ]
  // Without an edit, a build shows what the one before has left behind.
  const rebuild = () => [...Array.from({ length: random.integer(0, 2) }, () => random.pick(edits)), build()]
  return [...project.setUp, build(), ...Array.from({ length: random.pick([1, 1, 2]) }, rebuild).flat()]
}

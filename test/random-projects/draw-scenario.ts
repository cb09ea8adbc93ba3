import { SimRandom } from '../sim/random.ts'
import { drawEdit } from './edits.ts'
import { type Kit, type Part, type Piece, type Rule, type Unit, withoutSuffix } from './kit.ts'
import { drawObjectPlace, drawOptions, mainRules } from './main-rules.ts'
import { generatedHeader, precompiledHeader, quickSources } from './pieces/generated.ts'
import { archive, sharedLibrary } from './pieces/libraries.ts'
import { makeBelow, oddCall } from './pieces/odd-calls.ts'
import { covered, profiled } from './pieces/profiles.ts'
import { selfTest, sourceWithObjects, unnamedOutput } from './pieces/programs.ts'
import { sameNames, stages, variant } from './pieces/variants.ts'
import { BUILD_TOOLS, type BuildTool } from './render-build.ts'
import type { Scenario } from './scenario.ts'
import { drawSlips } from './slips.ts'
import { appText, DATA, HEADERS, unitText } from './unit-text.ts'

/** What small projects do often stands here more than once. */
const PIECES: readonly Piece[] = [
  variant,
  variant,
  oddCall,
  oddCall,
  stages,
  sameNames,
  archive,
  sharedLibrary,
  generatedHeader,
  quickSources,
  precompiledHeader,
  makeBelow,
  profiled,
  covered,
  sourceWithObjects,
  unnamedOutput,
]

/** The same project and steps for the same seed. */
export function drawScenario(seed: number): Scenario {
  const random = new SimRandom(seed)
  const family = random.pick(['gcc', 'gcc', 'gcc', 'clang'] as const)
  const units = drawUnits(random)
  const app: Unit = { path: random.pick(['app.c', 'src/app.c']), symbol: 'main', language: 'c' }
  // Links are most of the work, and clang's take thrice as long.
  const link = random.pick(['$(CC) $(CFLAGS)', '$(CXX) $(CXXFLAGS)', ...(family === 'gcc' ? [] : Array(4).fill('gcc'))])
  const kit: Kit = { random, family, units, app, link, objectOf: drawObjectPlace(random) }
  const pieces = Array.from({ length: random.integer(1, 2) }, () => random.pick(PIECES))
  const parts = [...(random.float() < 0.6 ? [selfTest] : []), ...pieces].map((piece) => piece(kit))
  const rules = withoutTwins([...mainRules(kit), ...parts.flatMap((part) => part.rules ?? [])])
  const tool = random.pick(BUILD_TOOLS)
  const options = drawOptions(kit)
  const variables = {
    CC: family,
    CXX: family === 'gcc' ? 'g++' : 'clang++',
    CPPFLAGS: '-Ifirst -Iinclude',
    CFLAGS: options,
    CXXFLAGS: options,
  }
  const files = new Map(
    Object.entries({
      ...HEADERS,
      ...DATA,
      'options.rsp': '-DOPTIONS=1 -O1\n',
      ...Object.fromEntries(units.map((unit) => [unit.path, unitText(unit, random)])),
      [app.path]: appText(units, random),
      ...filesOf(parts),
      [tool.path]: tool.render({ variables, rules }),
    }),
  )
  const links = drawLinks(files, random)
  const own = parts.flatMap(({ edits = [] }) => edits)
  const editable = { units: [...units, app], rules, buildFile: tool.path, own }
  const steps = drawSteps(kit, tool, rules, () => drawEdit(editable, random))
  return { files, links, steps: [...steps, ...drawSlips(random, family)] }
}

const STEMS = ['list', 'util', 'main', 'test', 'a'] as const
const FOLDERS = ['', '', '', 'src/', 'lib/', 'src/deep/'] as const
const SUFFIXES = ['c', 'c', 'c', 'c', 'cc', 'cpp', 'S', 's'] as const

/** The first is C, so that there is something that can test itself. */
function drawUnits(random: SimRandom): readonly Unit[] {
  const units = new Map<string, Unit>()
  const count = random.pick([1, 1, 2, 2, 3])
  while (units.size < count) {
    const stem = random.pick(FOLDERS) + random.pick(STEMS)
    const suffix = units.size === 0 ? 'c' : random.pick(SUFFIXES)
    const language = suffix === 'c' ? 'c' : suffix.startsWith('c') ? 'c++' : 'assembler'
    if (!units.has(stem))
      units.set(stem, { path: `${stem}.${suffix}`, symbol: `do_${stem.replaceAll('/', '_')}`, language })
  }
  return [...units.values()]
}

/** No file is made in two ways. */
function withoutTwins(rules: readonly Rule[]): readonly Rule[] {
  const seen = new Set<string>()
  return rules.filter(({ target }) => !seen.has(target) && seen.add(target))
}

function filesOf(parts: readonly Part[]): Readonly<Record<string, string>> {
  return Object.assign({}, ...parts.map(({ files }) => files ?? {}))
}

/** Sometimes a source lies elsewhere, and a link leads to it. */
function drawLinks(files: Map<string, string>, random: SimRandom): ReadonlyMap<string, string> {
  const sources = [...files.keys()].filter((path) => /\.(c|cc|h)$/.test(path))
  if (random.float() < 0.8) return new Map()
  const path = random.pick(sources)
  const real = `real/${withoutSuffix(path).replaceAll('/', '-')}.${path.slice(path.lastIndexOf('.') + 1)}`
  files.set(real, files.get(path) ?? '')
  files.delete(path)
  return new Map([[path, `${path.replaceAll(/[^/]+/g, '..').slice(3)}${path.includes('/') ? '/' : ''}${real}`]])
}

/** What is before the command of a build, sometimes. */
const SITUATIONS = [
  'umask 027; ',
  'CPATH=first ',
  'SOURCE_DATE_EPOCH=1500000000 ',
  'LC_ALL=C ',
  'MAKEFLAGS=k ',
] as const

function drawSteps(
  { random, family }: Kit,
  tool: BuildTool,
  rules: readonly Rule[],
  edit: () => string,
): readonly string[] {
  const build = () => {
    const situation = random.float() < 0.1 ? random.pick(SITUATIONS) : ''
    const one = () => tool.one(random.pick(rules).target, family)
    return situation + (random.float() < 0.1 ? one() : random.pick(tool.builds(family)))
  }
  const rounds = Array.from({ length: random.integer(1, 3) }, () => {
    const edits = Array.from({ length: random.integer(0, 2) }, edit)
    const clean = random.float() < 0.3 ? [random.pick(tool.cleans)] : []
    return [...edits, ...clean, build()]
  })
  return [build(), ...rounds.flat()]
}

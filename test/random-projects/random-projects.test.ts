import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { after, before, describe, test } from 'node:test'
import type { Way } from '../integration/oracle/oracle-mesh.ts'
import { NO_STRACE } from '../integration/oracle/traced-files.ts'
import { assertWorkWasOffloaded, IS_LARGE_MACHINE } from '../lab/large-machine.ts'
import { hasBuildTools } from '../setup/build-tools.ts'
import { asScript } from './as-script.ts'
import { drawScenario } from './draw-scenario.ts'
import { FOUND_SCENARIOS } from './found-scenarios.ts'
import { drawIncludeScenario } from './includes/draw-include-scenario.ts'
import { judge } from './judge.ts'
import { type OpenWorkbench, openWorkbench } from './open-workbench.ts'
import { drawRecipeScenario } from './recipes/draw-recipe-scenario.ts'
import { isBuild, type Scenario } from './scenario.ts'

/** Short ones that are unlike each other; `npm run test:projects` tries others. */
const SEEDS = {
  alone: { calls: [22, 27], recipes: [0], includes: [17, 29, 40, 50] },
  trees: { calls: [12, 14], recipes: [6, 10, 11, 13], includes: [5, 94, 363] },
} as const
/** The scanner gives up on a macro in `#embed`. */
const INCLUDES_WITHOUT_TREE: readonly number[] = [50]

const TOOLS = ['gcc', 'g++', 'clang', 'clang++', 'make', 'ninja', 'python3']
const missing = TOOLS.filter((tool) => spawnSync(tool, ['--version']).status !== 0)
const skip = missing.length > 0 && `${missing.join(', ')} not installed`
const withVersions = { skip: !hasBuildTools() && 'make and ninja from conda-forge are not installed' }
const withStrace = {
  skip: NO_STRACE || (spawnSync('clang-19', ['--version']).status !== 0 && 'clang-19 not installed'),
}

for (const [way, seeds] of Object.entries(SEEDS)) {
  describe(`projects end under hgbuild as they do without, ${way}:`, { skip }, () => {
    let bench: OpenWorkbench
    before(async () => {
      bench = await openWorkbench(way as Way)
    })
    after(() => bench?.close())
    const endsAlike = async (scenario: Scenario, trees: readonly boolean[] = []) => {
      const verdict = await judge(scenario, bench)
      const found = verdict.differences.map(({ build, what, how }) => `build ${build}: ${what} ${how}\n`).join('')
      assert.deepEqual(verdict.differences, [], `${found}to see it, run this:\n${asScript(scenario)}`)
      assert.deepEqual(verdict.trees, trees, 'which of the traced compiles have an input tree')
    }

    for (const [what, scenario] of Object.entries(FOUND_SCENARIOS)) test(what, () => endsAlike(scenario))
    for (const seed of seeds.calls) test(`calls, seed ${seed}`, () => endsAlike(drawScenario(seed)))
    for (const seed of seeds.recipes)
      test(`recipes, seed ${seed}`, withVersions, () => endsAlike(drawRecipeScenario(seed, way as Way)))
    for (const seed of seeds.includes) {
      const scenario = drawIncludeScenario(seed)
      const trees = scenario.steps.filter(isBuild).map(() => !INCLUDES_WITHOUT_TREE.includes(seed))
      test(`includes, seed ${seed}`, withStrace, () => endsAlike(scenario, trees))
    }
    test('and the nodes had a part in it', async () => {
      const { cached, remote, guesses } = await bench.work()
      assert.deepEqual([cached > 0, remote > 0, guesses > 0], [true, way === 'trees', way === 'trees'])
      assert.ok(bench.explanations.counts.promisesKept > 0, '`hg why` promised hits, and they came')
      if (IS_LARGE_MACHINE) assertWorkWasOffloaded(bench.mesh.homes[0] ?? '')
    })
  })
}

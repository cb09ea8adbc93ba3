import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { after, before, describe, test } from 'node:test'
import type { Way } from '../integration/oracle/oracle-mesh.ts'
import { hasBuildTools } from '../setup/build-tools.ts'
import { asScript } from './as-script.ts'
import { drawScenario } from './draw-scenario.ts'
import { FOUND_SCENARIOS } from './found-scenarios.ts'
import { judge } from './judge.ts'
import { type OpenWorkbench, openWorkbench } from './open-workbench.ts'
import { drawRecipeScenario } from './recipes/draw-recipe-scenario.ts'
import type { Scenario } from './scenario.ts'

/** Short ones that are unlike each other; `npm run test:projects` tries others. */
const SEEDS = {
  alone: { calls: [22, 27], recipes: [0] },
  trees: { calls: [12, 14], recipes: [6, 10, 11, 13] },
} as const

const TOOLS = ['gcc', 'g++', 'clang', 'clang++', 'make', 'ninja', 'python3']
const missing = TOOLS.filter((tool) => spawnSync(tool, ['--version']).status !== 0)
const skip = missing.length > 0 && `${missing.join(', ')} not installed`
const withVersions = { skip: !hasBuildTools() && 'make and ninja from conda-forge are not installed' }

for (const [way, seeds] of Object.entries(SEEDS)) {
  describe(`projects end under hgbuild as they do without, ${way}:`, { skip }, () => {
    let bench: OpenWorkbench
    before(async () => {
      bench = await openWorkbench(way as Way)
    })
    after(() => bench?.close())
    const endsAlike = async (scenario: Scenario) =>
      assert.deepEqual((await judge(scenario, bench)).differences, [], `to see it, run this:\n${asScript(scenario)}`)

    for (const [what, scenario] of Object.entries(FOUND_SCENARIOS)) test(what, () => endsAlike(scenario))
    for (const seed of seeds.calls) test(`calls, seed ${seed}`, () => endsAlike(drawScenario(seed)))
    for (const seed of seeds.recipes)
      test(`recipes, seed ${seed}`, withVersions, () => endsAlike(drawRecipeScenario(seed, way as Way)))
    test('and the nodes had a part in it', async () => {
      const { cached, remote, guesses } = await bench.work()
      assert.deepEqual([cached > 0, remote > 0, guesses > 0], [true, way === 'trees', way === 'trees'])
      assert.ok(bench.explanations.counts.promisesKept > 0, '`hg why` promised hits, and they came')
    })
  })
}

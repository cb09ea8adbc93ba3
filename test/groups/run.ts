import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { cpython, curl, redis, yamlCpp } from '../../bench/workloads/shipped-projects.ts'
import { MAC_TOOLS } from '../setup/mac-tools.ts'
import { compareGroups, probeFailure, type RecordedCall } from './compare-groups.ts'
import { writeRandomSources } from './random-sources.ts'
import { recordedCalls } from './recorded-calls.ts'

// Compares the texts and dependency files of groups with those of single commands.
// Usage: npm run test:groups -- [--compiler clang-19|mac]... [--seeds N] [PROJECT]...

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    compiler: { type: 'string', multiple: true, default: ['clang-14', 'clang-19', 'clang-22', 'mac'] },
    seeds: { type: 'string', default: '30' },
  },
})
const scratch = mkdtempSync(join(tmpdir(), 'hg-groups-'))
process.on('exit', () => rmSync(scratch, { recursive: true }))

const FREEZE = 'python3 Programs/_freeze_module.py'
const PROJECTS: Readonly<Record<string, () => Promise<readonly RecordedCall[]>>> = {
  curl: () => recordedCalls(curl, []),
  redis: () => recordedCalls(redis, ['USE_JEMALLOC=no']),
  // No interpreter is built, so this machine's generates the headers.
  cpython: () => recordedCalls(cpython, [`FREEZE_MODULE=${FREEZE}`, `FREEZE_MODULE_BOOTSTRAP=${FREEZE}`]),
  'yaml-cpp': () => recordedCalls(yamlCpp, []),
  random: async () =>
    Array.from({ length: Number(values.seeds) }, (_, seed) =>
      writeRandomSources(join(scratch, `seed${seed}`), seed),
    ).flat(),
}
/** The others are configured for Linux, or need a C++ library. */
const ON_MAC = ['redis', 'random']

for (const project of positionals.length > 0 ? positionals : Object.keys(PROJECTS)) {
  const calls = await PROJECTS[project]?.()
  if (calls === undefined) throw new Error(`the projects are ${Object.keys(PROJECTS).join(', ')}`)
  for (const name of values.compiler.filter((each) => each !== 'mac' || ON_MAC.includes(project))) {
    for (const mode of ['expanded', 'rewritten'] as const) {
      const preprocessor = { compiler: name === 'mac' ? join(MAC_TOOLS, 'bin/clang') : `/usr/bin/${name}`, mode }
      const title = `${project}, ${name}, ${mode}:`.padEnd(32)
      const failure = await probeFailure(preprocessor)
      if (failure !== undefined) {
        console.log(title, `no groups, because ${failure}`)
        continue
      }
      const { sources, grouped, differences, groupMs, singleMs } = await compareGroups(preprocessor, calls)
      const [inGroup, alone] = [groupMs, singleMs].map((ms) => (ms / grouped.length).toFixed(0))
      console.log(
        title,
        `${grouped.length} of ${sources} grouped, ${differences.length} differ; ${inGroup} ms of CPU each, ${alone} ms alone`,
      )
      for (const difference of differences) console.log(`  ${difference}`)
      if (differences.length > 0 || grouped.length === 0) process.exitCode = 1
    }
  }
}

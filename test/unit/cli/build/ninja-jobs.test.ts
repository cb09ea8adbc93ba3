import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { withNinjaJobs } from '../../../../src/cli/build/ninja-jobs.ts'

const cwd = mkdtempSync(join(tmpdir(), 'hg-ninja-jobs-'))
after(() => rmSync(cwd, { recursive: true }))
for (const [folder, generator] of Object.entries({ ninja: 'Ninja', make: 'Unix Makefiles' })) {
  mkdirSync(join(cwd, folder))
  writeFileSync(join(cwd, folder, 'CMakeCache.txt'), `CMAKE_GENERATOR:INTERNAL=${generator}\n`)
}

async function run(typed: string, { env = {}, slots = 12, cores = 4 } = {}): Promise<string> {
  return (await withNinjaJobs({ words: typed.split(' '), env, cwd }, async () => slots, cores)).join(' ')
}

for (const [typed, expected] of Object.entries({
  ninja: 'ninja -j12',
  '/usr/bin/ninja -C jam all': '/usr/bin/ninja -j12 -C jam all',
  'cmake --build ninja --target a b': 'cmake --build ninja --target a b -j12',
})) {
  test(`\`${typed}\` gets a -j that fits the mesh`, async () => assert.equal(await run(typed), expected))
}

for (const typed of [
  'make',
  'make -j2',
  './build.sh',
  'ninja -j1',
  'ninja all -j 2',
  'ninja -vj2',
  'cmake --build make',
  'cmake --build missing',
  'cmake --build ninja -j',
  'cmake --build ninja --parallel 2',
  'cmake --build ninja -- -j2',
  'cmake --build --preset ninja',
  'cmake --install ninja',
]) {
  test(`\`${typed}\` runs as typed`, async () => assert.equal(await run(typed), typed))
}

for (const env of [
  { MAKEFLAGS: ' -j4 --jobserver-auth=fifo:/tmp/x' },
  { CMAKE_BUILD_PARALLEL_LEVEL: '2' },
  { HG_LEND_JOBS: 'off' },
  { HG_REMOTE: 'off' },
]) {
  test(`ninja gets no -j under ${Object.keys(env)}`, async () => {
    assert.equal(await run('cmake --build ninja', { env }), 'cmake --build ninja')
  })
}

test('ninja gets a -j only above its own default, and a bounded one', async () => {
  assert.equal(await run('ninja', { slots: 6, cores: 4 }), 'ninja')
  assert.equal(await run('ninja', { slots: 7, cores: 4 }), 'ninja -j7')
  assert.equal(await run('ninja', { slots: 3, cores: 2 }), 'ninja')
  assert.equal(await run('ninja', { slots: 4, cores: 2 }), 'ninja -j4')
  assert.equal(await run('ninja', { slots: 1e6 }), 'ninja -j1024')
})

import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { type PlannedJobsComponents, planJobs, runPlanned } from '../../../../src/cli/build/given-jobs.ts'

const cwd = mkdtempSync(join(tmpdir(), 'hg-given-jobs-'))
after(() => rmSync(cwd, { recursive: true }))
writeFileSync(
  join(cwd, 'CMakeCache.txt'),
  'CMAKE_MAKE_PROGRAM:FILEPATH=gmake\nCMAKE_GENERATOR:INTERNAL=Unix Makefiles\n',
)
writeFileSync(join(cwd, 'own.mk'), 'MAKEFLAGS += -j8\n')

const AS_TYPED: readonly (readonly [string, Readonly<Record<string, string>>?])[] = [
  ['make'],
  ['make -j'],
  ['make -j1'],
  ['make -j4 -j1'],
  ['make -j4 -j'],
  ['make -- -j4'],
  ['make -j4 install'],
  ['make -nj4'],
  ['make -j4', { MAKEFLAGS: ' -j2 --jobserver-auth=3,4' }],
  ['make -j4', { HG_LEND_JOBS: 'off' }],
  ['ninja -j4 test'],
  ['ninja -j4 -t targets'],
  ['./build.sh -j4'],
  ['cmake --build . -j'],
  ['cmake --build . --target all install'],
  ['cmake --build . --clean-first'],
  ['cmake --build . -- -j1'],
  ['cmake --build .', { CMAKE_BUILD_PARALLEL_LEVEL: '1' }],
  ['cmake --build missing'],
]
for (const [command, env = {}] of AS_TYPED) {
  test(`\`${command}\` with ${JSON.stringify(env)} has no plan`, () => {
    assert.equal(planJobs(command.split(' '), env, cwd), undefined)
  })
}

/** Returns MAKEFLAGS and the command line of each run. */
async function runs(
  typed: string,
  { version = 'GNU Make 4.3', code = 0, hasLent = true, env = {}, isMac = false } = {},
) {
  const ran: string[] = []
  const components: PlannedJobsComponents = {
    run: async (words, { MAKEFLAGS = '' } = {}) => {
      ran.push(`${MAKEFLAGS.trim()}|${words.join(' ')}`)
      return { kind: 'exited', code }
    },
    ask: async (_, shape) => [{ path: '/p', jobs: 12, hasLent }].find((answer) => shape(answer)) as never,
    deleteOnError: async () => ({}),
    report: () => undefined,
    versionOf: () => version,
    serialBuilds: { has: () => false, add: async () => undefined },
    slots: async () => 12,
  }
  const command = typed.split(' ')
  const plan = planJobs(command, env, cwd)
  assert.ok(plan)
  const platform = isMac ? 'darwin' : 'linux'
  await runPlanned(components, plan, { command, cwd, stdinIsFile: false, isLaunched: true, platform })
  return ran
}

const MAKE = 'make --eval=.DELETE_ON_ERROR:'

test('the -j becomes a jobserver in the form that each tool knows', async () => {
  assert.deepEqual(await runs('make -skj 4 all'), [`-j4 --jobserver-auth=R,W|${MAKE} -sk all`])
  assert.deepEqual(await runs('make', { env: { MAKEFLAGS: '-k -j3' } }), [`-k -j3 --jobserver-auth=R,W|${MAKE}`])
  assert.deepEqual(await runs('make --jobs=4', { version: 'GNU Make 3.81' }), ['-j --jobserver-fds=R,W|make'])
  assert.deepEqual(await runs('make -j4', { version: 'GNU Make 4.4.1' }), [`-j4 --jobserver-auth=fifo:/p|${MAKE}`])
  assert.deepEqual(await runs('ninja -vj4', { version: '1.13.1' }), ['-j4 --jobserver-auth=fifo:/p|ninja -v'])
  assert.deepEqual(await runs('cmake --build . --parallel 4'), ['-j4 --jobserver-auth=R,W|cmake --build .'])
})

test('a ninja that cannot join a jobserver gets the -j that the node names', async () => {
  assert.deepEqual(await runs('ninja -j4 all', { version: '1.11.1' }), ['|ninja -j12 all'])
})

test('on macOS, cmake passes no descriptors on, so its make gets a larger -j instead', async () => {
  const mac = { isMac: true, version: 'GNU Make 3.81' }
  assert.deepEqual(await runs('cmake --build . -j4', mac), ['|cmake --build . -j12'])
  assert.deepEqual(await runs('make -j4', mac), ['-j --jobserver-fds=R,W|make'])
})

test('a makefile with its own -j runs as typed', async () => {
  assert.deepEqual(await runs('make -j4 -f own.mk'), ['|make -j4 -f own.mk'])
})

test('a failed build is retried as typed only if it had more jobs', async () => {
  assert.deepEqual((await runs('make -j4', { code: 2 })).slice(1), ['|make -j4'])
  assert.deepEqual((await runs('make -j4', { code: 2, hasLent: false })).slice(1), [])
  assert.deepEqual(await runs('cmake --build .', { code: 2 }), ['|cmake --build . -j12', '|cmake --build .'])
})

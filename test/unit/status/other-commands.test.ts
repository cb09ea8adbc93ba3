import assert from 'node:assert/strict'
import { resolve } from 'node:path'
import { type TestContext, test } from 'node:test'
import { silentLog } from '../../../src/base/log.ts'
import { tablesInMemory } from '../../../src/base/state/tables-file.ts'
import { buildText } from '../../../src/cli/commands/why-build.ts'
import { COMMAND_REASONS, type CommandRecord } from '../../../src/execution/calls/command-log.ts'
import { JobLog } from '../../../src/execution/calls/job-log.ts'
import { type AnswersComponents, answers } from '../../../src/node/answers.ts'
import { buildsWithMakeOrNinja } from '../../../src/status/explanation/changes.ts'
import { isExplainedBuild } from '../../../src/status/explanation/explanation.ts'
import { BuildRecorder } from '../../../src/status/history/build-recorder.ts'
import { History } from '../../../src/status/history/history.ts'
import { HISTORY_TABLES } from '../../../src/status/history/history-file.ts'
import { withoutPrivate } from '../../../src/status/shared-activity.ts'
import { isBuildSummary } from '../../../src/status/snapshot.ts'
import { SimClock } from '../../sim/clock.ts'
import { SimRandom } from '../../sim/random.ts'

const PROJECT = resolve('/project')
const HIT = { build: 'b', command: 'sh libtool', cwd: PROJECT, cpuMs: 300, reason: undefined, isPrivate: false }

interface Build {
  readonly command?: string
  readonly ms?: number
  readonly cachesCommands?: boolean
  readonly commands?: readonly Partial<CommandRecord>[]
}

function node(t: TestContext, { database = tablesInMemory(HISTORY_TABLES), canCacheCommands = true } = {}) {
  const clock = new SimClock()
  const jobs = new JobLog()
  const history = new History({ clock, log: silentLog, cores: 1, database })
  const self = { name: 'pc', cores: 1, canCacheCommands }
  const watched = { peers: () => [], ownLoad: () => 0 }
  const recorder = new BuildRecorder({ clock, random: new SimRandom(1), history, jobs, self, ...watched })
  jobs.commands.subscribe((build, totals) => history.commands.set(build, totals))
  t.after(() => recorder.stop())
  const nothing = () => undefined
  const handlers = answers({
    ...{ clock, jobs, history, recorder },
    lost: { during: () => [] },
    loadInterest: { renew: nothing },
    lookAround: nothing,
    privacy: { buildBegins: nothing, buildEnded: nothing },
  } as unknown as AnswersComponents)
  const ask = async (name: string, args = {}) => handlers.get(name)?.({ build: 'b', ...args })
  const add = (record: Partial<CommandRecord>) => jobs.commands.add({ ...HIT, ...record })
  const build = async ({
    command = 'make',
    ms = 10_000,
    commands = [],
    cachesCommands = commands.length > 0,
  }: Build) => {
    await ask('build-begins', { command, cwd: PROJECT, cachesCommands })
    commands.forEach(add)
    await clock.run(ms)
    await ask('build-ended', { exitCode: 0 })
  }
  const why = async () => {
    const explained: unknown = JSON.parse(JSON.stringify(await ask('explain-build')))
    assert.ok(isExplainedBuild(explained))
    return { ...explained, text: buildText(explained, clock.wallTime()) }
  }
  return { clock, database, history, ask, add, build, why }
}

test('the summary has counts only for a build with commands', async (t) => {
  const { ask, add, build } = node(t)
  const counts = async () => {
    const summary = await ask('build-summary')
    assert.ok(isBuildSummary(summary))
    return [summary.commands, summary.commandsCached]
  }
  await build({ cachesCommands: true })
  assert.deepEqual(await counts(), [undefined, undefined])
  add({})
  add({ reason: 'failed' })
  assert.deepEqual(await counts(), [2, 1])
})

test('hg why lists the costliest commands that ran, also late ones and after a restart', async (t) => {
  const { database, history, add, build, why } = node(t)
  await build({ commands: [{}, { command: 'perl gen.pl', cpuMs: 20, reason: 'differs' }] })
  history.write()
  add({ command: 'cp a /etc/a', cpuMs: 4_000, reason: 'writes-elsewhere', cause: '/etc/a' })
  const { commands, text } = await why()
  assert.deepEqual(commands, {
    count: 3,
    cached: 1,
    cpuMs: 4_020,
    savedCpuMs: 300,
    uncached: [
      { command: 'cp a /etc/a', reason: 'writes-elsewhere', cause: '/etc/a', ms: 4_000 },
      { command: 'perl gen.pl', reason: 'differs', cause: null, ms: 20 },
    ],
  })
  assert.match(text, /3 other commands \(1 cached\)/)
  assert.match(
    text,
    /wrote outside.*\n +4\.0 s {2}cp a \/etc\/a\n +cause: \/etc\/a\n.*other outputs.*\n +20 ms {2}perl/,
  )
  assert.deepEqual((await node(t, { database }).why()).commands, commands)
})

test('every reason has words, and commands cannot control the terminal', async (t) => {
  const hostile = 'echo \u001b[2J'
  for (const reason of COMMAND_REASONS) {
    const { build, why } = node(t)
    await build({ commands: [{ reason, command: hostile, cause: hostile }] })
    const { text } = await why()
    assert.match(text, /Not cached: (?!a later version)/, reason)
    assert.ok(!text.includes('\u001b'), reason)
  }
})

test('a build whose commands were all cached gets no advice', async (t) => {
  const { build, why } = node(t)
  await build({ commands: [{}] })
  assert.equal((await why()).explanation.bestChange, null)
})

test('the option is suggested only for a long build that could have had it', async (t) => {
  const isSuggested = async (facts: Build, { canCacheCommands = true, compileMs = 1_000 } = {}) => {
    const { clock, history, build, why } = node(t, { canCacheCommands })
    const job = { build: 'b', subject: 'a.c', compile: true, startedAt: clock.wallTime() }
    if (compileMs > 0)
      history.add(
        { ...job, place: { at: 'cache', name: 'local' }, phases: { totalMs: compileMs } },
        { cwd: PROJECT, command: ['cc'], costMs: 1 },
      )
    await build(facts)
    return (await why()).text.includes('--cache-commands')
  }
  assert.equal(await isSuggested({}), true)
  assert.equal(await isSuggested({}, { compileMs: 0 }), true)
  assert.equal(await isSuggested({}, { compileMs: 6_000 }), false)
  assert.equal(await isSuggested({}, { canCacheCommands: false }), false)
  assert.equal(await isSuggested({ ms: 4_000 }), false)
  assert.equal(await isSuggested({ command: './configure' }), false)
  assert.equal(await isSuggested({ cachesCommands: true }), false)
})

test('only make and ninja count, and not their tests and installations', () => {
  const builds = [
    'make -j8',
    '/usr/bin/ninja -C test',
    'nice -n 5 env A=1 gmake all',
    'cmake --build test',
    'make checker',
  ]
  const others = [
    ...['./configure', 'cargo build', 'cmake -G Ninja', 'sh make', 'nice'],
    ...['make check', 'make -j 2 all install', 'ninja test', 'make distcheck', 'ninja check-llvm', 'make clean'],
    ...['cmake --build b --target install', 'cmake --build b -t test', 'ninja install/strip'],
  ]
  assert.deepEqual([...builds, ...others].filter(buildsWithMakeOrNinja), builds)
})

/** What other machines see of the build, with a marker in `marked`. Undefined if the build is hidden. */
function seenByPeers(history: History, marked = resolve('/unrelated')) {
  const privacy = { marksFolders: (folders: readonly string[]) => folders.some((each) => each.startsWith(marked)) }
  const shared = withoutPrivate({ history, running: () => [], privacy })
  const commands = shared.commands(history.build('b') ?? assert.fail())
  assert.equal(shared.history.build('b') === undefined, commands === undefined)
  return commands && [commands.count, ...commands.uncached]
}

test('a private command hides its build from other machines, also after a restart', async (t) => {
  const { database, history, add, build, why } = node(t)
  await build({ commands: [{ reason: 'changed', cause: '/secret/a' }] })
  assert.deepEqual(seenByPeers(history), [1], 'they see the count, and no command line')
  add({ isPrivate: true })
  assert.equal(seenByPeers(history), undefined)
  assert.equal(seenByPeers(node(t, { database }).history), undefined)
  assert.equal((await why()).commands?.count, 2)
})

test('a later marker hides the builds that ran a command in its project', async (t) => {
  const { history, build } = node(t)
  await build({ commands: [{ command: 'gen a', reason: 'first-run' }, { cwd: resolve('/entered') }] })
  assert.deepEqual(seenByPeers(history), [2])
  assert.equal(seenByPeers(history, resolve('/entered')), undefined)
})

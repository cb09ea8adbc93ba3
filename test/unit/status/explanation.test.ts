import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LOCAL_CAUSES } from '../../../src/action/local-reason.ts'
import { explainBuild } from '../../../src/status/explanation/explain-build.ts'
import { isExplanation } from '../../../src/status/explanation/explanation.ts'
import type { RecordedBuild, RecordedCall } from '../../../src/status/explanation/recorded-build.ts'
import { sumOf } from '../../../src/status/explanation/timeline.ts'
import { SimRandom } from '../../sim/random.ts'

/** A generator, then compiles, then a link, on 4 cores and a peer. Times are in seconds. */
const PROJECT = {
  generator: 0,
  sources: times(48, 2),
  link: 0.2,
  jobs: 12,
  command: undefined as string | undefined,
  peerSlots: 8,
  obstacle: null as string | null,
  facts: {} as Partial<RecordedCall>,
}
type Project = Partial<typeof PROJECT>

function times(count: number, seconds: number): readonly number[] {
  return Array.from({ length: count }, () => seconds)
}

function call(subject: string, from: number, to: number, facts: Partial<RecordedCall>): RecordedCall {
  const place = { build: 'b', compile: true, peer: null, way: null, cache: null, reason: null, miss: null }
  return { ...place, subject, startedAt: from, askedAt: from, ranAt: null, phases: { totalMs: to - from }, ...facts }
}

/** Gives each compile the first free job, and then the first free slot. */
function play(project: Project): RecordedBuild {
  const { generator, sources, link, jobs, command, peerSlots, obstacle, facts } = { ...PROJECT, ...project }
  const jobFree = [...times(jobs, 1000 * generator)]
  const slotFree = [...times(4 + (obstacle || facts.reason || facts.cache ? 0 : peerSlots), 0)]
  const calls = sources.map((seconds, index) => {
    const [from, free] = [Math.min(...jobFree), Math.min(...slotFree)]
    const slot = slotFree.indexOf(free)
    const to = Math.max(from, free) + 1000 * seconds
    jobFree[jobFree.indexOf(from)] = to
    slotFree[slot] = to
    const phases = { totalMs: to - from, [slot < 4 ? 'localMs' : 'remoteMs']: 1000 * seconds }
    return call(`${index}.c`, from, to, { phases, ...(slot < 4 ? { reason: 'peers-busy' } : { peer: 'pc' }), ...facts })
  })
  const endedAt = Math.max(...jobFree) + 1000 * link
  calls.push(call('app', Math.max(...jobFree), endedAt, { compile: false, link: true }))
  const peers = [{ name: 'pc', slots: peerSlots, running: 0, load: 0, obstacle }]
  return { command: command ?? `make -j${jobs}`, startedAt: 0, endedAt, self: { name: 'mac', cores: 4 }, peers, calls }
}

const MOVED = { miss: 'other-directory', sharing: { why: '-g', remedy: 'Add -ffile-prefix-map.', needsRecipe: true } }

const BOTTLENECKS: readonly (readonly [
  code: string,
  before: Project,
  advice: RegExp,
  after: Project,
  whyIdle: RegExp,
])[] = [
  ['other-commands', { generator: 40 }, /40\.0 s, before 0\.c/, {}, /not compiling/],
  ['slow-links', { link: 30 }, /30\.0 s for app/, {}, /not compiling/],
  ['long-compile', { sources: [48, ...times(24, 2)] }, /for 0\.c alone/, {}, /too few/],
  ['few-jobs', { jobs: 4, command: 'cargo build' }, /4 compiles at a time.*`-j12`/, {}, /too few/],
  ['few-jobs', { jobs: 1, command: 'make' }, /one compile at a time/, {}, /too few/],
  ['unused-machines', { obstacle: 'no-compiler' }, /pc lacked/, {}, /lacked/],
  ['local-compiles', { facts: { reason: 'unknown-option', cause: '-fodd' } }, /-fodd/, {}, /stayed on mac/],
  ['cache-misses', { facts: MOVED }, /-ffile-prefix-map/, { sources: times(48, 0.01), facts: { cache: 'pc' } }, /^$/],
  ['more-machines', {}, /twice as many/, { peerSlots: 20, jobs: 24 }, /^$/],
]

for (const [code, before, advice, after, whyIdle] of BOTTLENECKS) {
  test(`following the advice ${advice} saves about what it says`, () => {
    const { bestChange, machines } = explainBuild(play(before))
    assert.equal(bestChange?.code, code)
    assert.match(`${bestChange.why} ${bestChange.remedy}`, advice)
    assert.match(machines[1]?.whyIdle ?? '', whyIdle)
    const ratio = (play(before).endedAt - play(after).endedAt) / bestChange.gainMs
    assert.ok(ratio > 0.85 && ratio < 1.15, `it saved ${ratio} times the estimate`)
  })
}

test('there is no advice where no single change helps', () => {
  const projects: Readonly<Record<string, Project>> = {
    'all cached': { sources: times(400, 0.05), facts: { cache: 'local' } },
    'all at once': { sources: times(12, 10) },
    'a chain of dependencies': { jobs: 1, command: 'make -j8' },
    'a chain of crates': { jobs: 1, command: 'cargo build' },
    'nothing to do': { sources: [], generator: 0.1 },
  }
  for (const [name, project] of Object.entries(projects))
    assert.equal(explainBuild(play(project)).bestChange, null, name)
})

test('changed options are blamed only if they changed in the previous build too', () => {
  const build = play({ facts: { miss: 'arguments-changed' } })
  assert.equal(explainBuild({ ...build, previousMisses: ['first-time'] }).bestChange?.code, 'more-machines')
  assert.equal(explainBuild({ ...build, previousMisses: ['arguments-changed'] }).bestChange?.code, 'cache-misses')
})

test('one compile needs no more machines, even if it had to start again', () => {
  const calls = [call('a.c', 0, 9000, { reason: 'peers-busy', phases: { totalMs: 9000, localMs: 4000 } })]
  const build = { ...play({ obstacle: 'paused' }), self: { name: 'mac', cores: 1 }, endedAt: 9000, calls }
  assert.equal(explainBuild(build).bestChange, null)
})

test('a source is not blamed for the time in which a busy peer did other things', () => {
  const adviceFor = (cpuMs: number) => {
    const phases = { totalMs: 9000, remoteMs: 8900, compileMs: 8800, cpuMs }
    return explainBuild({ ...play({}), endedAt: 9000, calls: [call('a.c', 0, 9000, { peer: 'pc', phases })] })
  }
  assert.equal(adviceFor(8000).bestChange?.code, 'long-compile')
  assert.equal(adviceFor(20).bestChange, null)
})

test('cargo with one job needs more jobs before peers can help', () => {
  const facts = { subject: 'src/lib.rs (rustc)', reason: 'unknown-option' }
  const build = { ...play({ jobs: 1, command: 'cargo build -j1', facts }), self: { name: 'mac', cores: 2 } }
  assert.equal(explainBuild(build).bestChange?.code, 'few-jobs')
})

test('a serial build with several links is told to run them at once', () => {
  const links = [0, 1000, 2000].map((at) => call('app', at, at + 1000, { compile: false, link: true }))
  const remedyFor = (calls: RecordedCall[]) =>
    explainBuild({ ...play({ jobs: 1 }), endedAt: 1000 * calls.length, calls }).bestChange?.remedy
  assert.match(remedyFor(links) ?? '', /`-j4`/)
  assert.match(remedyFor(links.slice(0, 1)) ?? '', /^Use a faster linker/)
})

test('a long build without any compiler call says so', () => {
  assert.match(explainBuild({ ...play({}), calls: [] }).bestChange?.why ?? '', /^No compiler call/)
})

test('machines that others keep busy are not called short of work', () => {
  const busy = { slots: 4, running: 0, load: 0, obstacle: null }
  const peers = [
    { ...busy, name: 'mac', self: true, load: 3 },
    { ...busy, name: 'pi', running: 4 },
  ]
  const { machines } = explainBuild({ ...play({ jobs: 1, facts: { peer: 'pc', reason: null } }), peers })
  assert.deepEqual(
    machines.map(({ whyIdle }) => whyIdle),
    ['other programs used its cores', null, 'it worked for other builds'],
  )
})

test('a loaded machine that was full during all compiles was idle only between them', () => {
  const calls = [call('a.c', 0, 4_000, { peer: 'pc' }), call('b.c', 3_000, 6_000, { peer: 'pc' })]
  const peers = [{ name: 'pc', slots: 1, running: 0, load: 2, obstacle: null }]
  const [, pc] = explainBuild({ ...play({}), endedAt: 10_000, calls, peers }).machines
  assert.deepEqual([pc?.busy, pc?.whyIdle], [0.6, 'the build was not compiling'])
})

test('a compile is not called quickest locally if no peer took work', () => {
  const { local } = explainBuild(play({ obstacle: 'paused', facts: { cause: LOCAL_CAUSES.slots } }))
  assert.equal(local[0]?.why, 'it could not be sent: the other machines offer no slots')
})

test('compiles with one reason and different causes are counted by cause', () => {
  const build = play({ sources: times(7, 2) })
  const headers = ['a', 'b', 'b', 'c', 'd', 'e', 'b']
  const calls = build.calls.map((each, index) => ({ ...each, miss: `header-changed: ${headers[index]}.h` }))
  const explanation = explainBuild({ ...build, calls })
  const { count, why, causes } = explanation.misses[0] ?? assert.fail()
  assert.deepEqual([count, why], [7, 'for 3 of them, a header or another file that it reads has changed: b.h'])
  assert.deepEqual(
    causes?.map((cause) => `${cause.count} ${cause.why.slice(-3)}`),
    ['3 b.h', '1 a.h', '1 c.h', '1 d.h'],
  )
  assert.ok(isExplanation(explanation))
  assert.equal(explanation.local[0]?.causes, undefined)
})

test('a sample of a colleague’s compiles stands for the rest, but a single match does not', () => {
  const build = play({ facts: { ...MOVED, miss: 'first-time' } })
  const missesWith = (found: number) => {
    const calls = build.calls.map((each, index) => (index < found ? { ...each, ...MOVED } : each))
    return explainBuild({ ...build, calls }).misses.map(({ code, count }) => `${code} ${count}`)
  }
  assert.deepEqual(missesWith(4), ['other-directory 48'])
  assert.deepEqual(missesWith(1), ['first-time 47', 'other-directory 1'])
})

test('a guess keeps its peer busy, but the build waits only for its call', () => {
  const guess = call('a.c', 0, 0, { peer: 'pc', askedAt: 900, phases: { totalMs: 800, remoteMs: 800, callMs: 10 } })
  const { time, machines } = explainBuild({ ...play({ peerSlots: 1 }), endedAt: 1000, calls: [guess] })
  assert.deepEqual([time.compilesMs, time.noCompilerMs, machines[1]?.busy], [10, 990, 0.8])
})

test('the parts add up to the duration, however the calls overlap or outlast the build', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = new SimRandom(seed)
    const upTo = (max: number) => Math.floor(random.float() * max)
    const calls = Array.from({ length: upTo(30) }, () => {
      const from = 100 * upTo(120) - 1000
      return call('a', from, from + 100 * upTo(20), {
        compile: upTo(2) > 0,
        link: upTo(2) > 0,
        peer: [null, 'pc', 'gone'][upTo(3)] ?? null,
      })
    })
    const endedAt = 1000 * upTo(11)
    const explanation = explainBuild({ ...play({}), endedAt, calls })
    assert.ok(isExplanation(explanation), `seed ${seed}`)
    assert.equal(sumOf(Object.values(explanation.time), Number), endedAt, `seed ${seed}`)
    assert.ok((explanation.bestChange?.gainMs ?? 0) <= endedAt, `seed ${seed}`)
  }
})

test('says what looking ahead gained, or why it gained nothing', () => {
  const early = { startedEarly: true, peer: 'pc', phases: { totalMs: 2_000, callMs: 500 } }
  const gained = explainBuild({ ...play({ sources: times(3, 2), facts: early }), lookAhead: 'not-used' }).lookAhead
  assert.deepEqual(gained, { compiles: 3, startedEarly: 3, sparedMs: 4_500, obstacle: null })
  const queued = { ...early, phases: { totalMs: 2_000, remoteMs: 1_200, queueMs: 200, callMs: 500 } }
  assert.equal(explainBuild(play({ sources: times(3, 2), facts: queued })).lookAhead?.sparedMs, 1_500)
  const unlisted = explainBuild({ ...play({}), lookAhead: 'not-listed' }).lookAhead
  assert.match(unlisted?.obstacle ?? '', /no makefile or other build file/)
  assert.equal(explainBuild(play({})).lookAhead, undefined)
})

test('a build that stopped with guesses under way blames neither them nor its -j', () => {
  const build = { ...play({ jobs: 1, command: 'make' }), lookAhead: 'not-used' }
  const { lookAhead, bestChange, machines } = explainBuild({ ...build, hasStopped: true })
  assert.match(lookAhead?.obstacle ?? '', /stopped before it reached/)
  assert.match(machines[1]?.whyIdle ?? '', /stopped before it used/)
  assert.equal(bestChange, null)
  assert.match(explainBuild(build).lookAhead?.obstacle ?? '', /ran ahead failed/)
})

test('a script is not told to take -j', () => {
  const remedyFor = (command: string) => explainBuild(play({ jobs: 1, command })).bestChange?.remedy ?? ''
  assert.match(remedyFor('sh build.sh'), /^Have the command run more compiles at once/)
  assert.match(remedyFor('cmake --build .'), /^Run more jobs at once/)
})

test('more machines need a larger -j only if looking ahead did not supply the peers', () => {
  const remedyFor = (startedEarly: boolean) => explainBuild(play({ facts: { startedEarly } })).bestChange?.remedy ?? ''
  assert.match(remedyFor(false), /more machines, and raise `-j`/)
  assert.match(remedyFor(true), /more machines\. /)
})

test('says why many compiles did not start early, although some did', () => {
  const build = play({ sources: times(10, 2) })
  const limitWith = (early: number, lookAhead: string) => {
    const calls = build.calls.map((call, at) => ({ ...call, startedEarly: at < early }))
    return explainBuild({ ...build, calls, lookAhead }).lookAhead?.limit
  }
  assert.match(limitWith(4, 'generated-inputs') ?? '', /generated their sources/)
  assert.match(limitWith(4, 'not-used') ?? '', /before another machine had room/)
  assert.equal(limitWith(8, 'generated-inputs'), undefined)
})

test('a result that is never stored is explained by that, and not by the size of the cache', () => {
  const facts = { miss: 'expired', uncached: { reason: 'changed', cause: '/p/stamp.h' } }
  const { misses } = explainBuild(play({ facts }))
  assert.match(misses[0]?.why ?? '', /^its result was not stored, because an input changed .*: \/p\/stamp\.h$/)
})

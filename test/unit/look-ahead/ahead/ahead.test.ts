import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { CompileInvocation } from '../../../../src/tools/cc/calls/invocation.ts'
import { rememberedEnvironment } from '../../../../src/tools/cc/plans/compile-plan.ts'
import { compileOf } from '../../tools/cc/trees/tree-rig.ts'
import { aheadBench, keyAhead, PROJECT } from './ahead-rig.ts'

const SOURCES = ['a.c', 'b.c', 'c.c', 'd.c', 'e.c', 'f.c']
const ERRORS = { end: { kind: 'failed', diagnostics: Buffer.from('a.c:1:1: error: no\n') } } as const

test('a saved source is compiled at once, and nothing else', async () => {
  const { clock, compiled, build, save } = aheadBench()
  await build(SOURCES, ['all.h'])
  save('b.c')
  await clock.run(300)
  assert.deepEqual(compiled, ['b.c'])
  await clock.run(60_000)
  assert.deepEqual(compiled, ['b.c'])
})

test('a source that imports modules is left to the build, but not one that only has a module map', async () => {
  const { clock, compiled, build, save } = aheadBench()
  const buildWith = (invocation: CompileInvocation, headers: readonly string[]) =>
    build([invocation.source], headers, {
      env: rememberedEnvironment(
        invocation,
        headers.map((path) => ({ path })),
        [],
      ),
    })
  const mapped = (source: string) => compileOf(['-fmodules-ts', '-fmodule-mapper=map', '-c', source], PROJECT)
  await buildWith(mapped('a.cc'), ['all.h'])
  await buildWith(mapped('b.cc'), ['all.h', 'm.gcm'])
  await buildWith(compileOf(['-fmodule-file=m=m.pcm', '-c', 'c.cc'], PROJECT, 'clang'), ['all.h'])
  save('all.h')
  await clock.run(2_000)
  assert.deepEqual(compiled, ['a.cc'])
})

test('of a saved header one source comes first, the one called like it, then all others', async () => {
  const { clock, compiled, build, save } = aheadBench({ slots: 2 })
  await build(SOURCES, ['d.h'])
  save('d.h')
  await clock.run(230)
  assert.deepEqual(compiled, ['d.c'])
  await clock.run(1_000)
  assert.deepEqual(compiled.toSorted(), SOURCES)
})

test('the costliest come first', async () => {
  const { clock, compiled, build, save } = aheadBench({ slots: 1 })
  await build(['a.c'], ['all.h'], { costMs: 5 })
  await build(['b.c'], ['all.h'], { costMs: 50 })
  await build(['c.c'], ['all.h'], { costMs: 500 })
  save('all.h')
  await clock.run(2_000)
  assert.deepEqual(compiled, ['a.c', 'c.c', 'b.c'])
})

test('an error costs one compile, until one of the files that it is about is saved', async () => {
  let broken = true
  const { clock, compiled, build, save } = aheadBench({ compile: () => (broken ? ERRORS : {}) })
  await build(SOURCES, ['all.h', 'config.h'])
  await build(['other.c'], [])
  save('all.h')
  await clock.run(5_000)
  assert.equal(compiled.length, 1)
  save('other.c')
  await clock.run(5_000)
  assert.deepEqual(compiled.slice(1), ['other.c'])
  broken = false
  save('config.h')
  await clock.run(5_000)
  assert.deepEqual(compiled.slice(2).toSorted(), SOURCES)
})

test('who watches sees what a change breaks in each source, but an error in the saved file once', async () => {
  const { clock, compiled, build, save, news } = aheadBench({ compile: () => ERRORS })
  await build(SOURCES, ['all.h'])
  await news.since(undefined, 0)
  save('all.h')
  await clock.run(2_000)
  assert.deepEqual(compiled.toSorted(), SOURCES, 'the error is in a.c')
  await news.since(undefined, 0)
  save('a.c')
  await clock.run(2_000)
  const told = await news.since(0, 0)
  assert.equal(told.words.filter(({ kind }) => kind === 'said').length, SOURCES.length + 1)
})

test('a newer save calls off what it outdates, and nothing else', async () => {
  const { clock, compiled, build, save } = aheadBench({ compile: () => ({ ms: 1_000 }) })
  await build(['a.c'], ['a.h'])
  await build(['b.c'], ['b.h'])
  save('a.c')
  save('b.c')
  await clock.run(500)
  save('a.h')
  await clock.run(100)
  assert.deepEqual(compiled, ['a.c called off'])
  await clock.run(5_000)
  assert.deepEqual(compiled, ['a.c called off', 'b.c', 'a.c'])
})

test('a build lets go on what is compiled for it, and ends everything else', async () => {
  for (const [folder, expected] of [
    [PROJECT, ['a.c']],
    [`${PROJECT}/src`, ['a.c']],
    ['/home/ada', ['a.c']],
    ['/home/ada/project2', ['a.c called off']],
  ] as const) {
    const { clock, compiled, ahead, build, save } = aheadBench({ compile: () => ({ ms: 1_000 }) })
    await build(['a.c'], [])
    save('a.c')
    await clock.run(800)
    ahead.buildBegins(folder)
    await clock.run(2_000)
    assert.deepEqual(compiled, expected, folder)
  }
})

test('fifty saves in ten seconds of a header that 200 sources include cost few compiles, and leave none behind', async () => {
  const { clock, compiled, build, save, ahead } = aheadBench({ slots: 16, compile: () => ({ ms: 400 }) })
  const sources = Array.from({ length: 200 }, (_, at) => `s${at}.c`)
  await build(sources, ['all.h'])
  for (let at = 0; at < 50; at += 1) {
    save('all.h')
    await clock.run(200)
  }
  await clock.run(60_000)
  const cancelled = compiled.filter((each) => each.endsWith('called off'))
  assert.ok(cancelled.length <= 2, `${cancelled.length} were called off`)
  assert.deepEqual(compiled.filter((each) => !cancelled.includes(each)).toSorted(), sources.toSorted())
  assert.equal(ahead.running, 0)
})

test('while a build runs nothing begins, and what it compiled itself is left out afterwards', async () => {
  const { clock, compiled, build, save, builds } = aheadBench()
  await build(SOURCES, ['all.h'])
  builds.begins('b')
  save('all.h')
  await clock.run(5_000)
  assert.deepEqual(compiled, [])
  await build(SOURCES.slice(1), ['all.h'])
  builds.ended('b')
  await clock.run(5_000)
  assert.deepEqual(compiled, ['a.c'])
})

test('a build of which nothing is heard any more holds nothing up', async () => {
  const { clock, compiled, build, save, builds } = aheadBench()
  await build(SOURCES, [])
  builds.begins('killed')
  save('a.c')
  await clock.run(60_000)
  assert.deepEqual(compiled, ['a.c'])
})

test('a build that begins ends the round: no further compile is begun', async () => {
  const { clock, compiled, build, save, quiet } = aheadBench({ slots: 1, compile: () => ({ ms: 1_000 }) })
  await build(SOURCES, ['all.h'])
  save('all.h')
  await clock.run(1_500)
  const leave = quiet.enter()
  await clock.run(10_000)
  assert.equal(compiled.length, 2, 'the one that ran then is done')
  leave()
  await clock.run(30_000)
  assert.deepEqual(compiled.toSorted(), SOURCES)
})

test('no more run at once than there are free slots', async () => {
  const { clock, build, save, mostAtOnce } = aheadBench({ slots: 3 })
  await build(SOURCES, ['all.h'])
  save('all.h')
  await clock.run(10_000)
  assert.equal(mostAtOnce(), 3)
})

test('without peers, and on battery, nothing is compiled', async () => {
  for (const bench of [aheadBench({ slots: 0 }), aheadBench({ battery: true })]) {
    await bench.build(SOURCES, ['all.h'])
    bench.save('all.h')
    await bench.clock.run(60_000)
    assert.deepEqual(bench.compiled, [])
    await bench.ahead.stop()
  }
})

test('a compile that suits no machine does not hold up the others', async () => {
  const { clock, compiled, build, save } = aheadBench({ unsuited: ['all.c'] })
  await build(['all.c', 'a.c', 'b.c'], ['all.h'])
  save('all.h')
  await clock.run(10_000)
  assert.deepEqual(compiled.toSorted(), ['a.c', 'b.c'])
})

test('results that builds take are told from those that were of no use', async () => {
  const { clock, build, save, ahead } = aheadBench()
  await build(SOURCES, ['all.h'])
  save('a.c')
  save('b.c')
  await clock.run(1_000)
  const cached = { place: { at: 'cache', name: 'local' } } as const
  assert.deepEqual(await build(['a.c'], ['all.h'], { ...cached, key: keyAhead('a.c') }), [true])
  assert.deepEqual(await build(['b.c'], ['all.h']), [false])
  assert.deepEqual(ahead.totals, { compiles: 2, used: 1, vainMs: 100 })
})

test('a compile whose results are never of use is left to builds', async () => {
  const { clock, compiled, build, save } = aheadBench()
  for (let time = 0; time < 5; time += 1) {
    await build(['a.c', 'b.c'], ['generated.h', 'all.h']) // Its key is another each time: make renews a header first.
    save('all.h')
    await clock.run(10_000)
  }
  assert.equal(compiled.length, 4)
})

test('a stopped node compiles nothing', async () => {
  const { clock, compiled, build, save, ahead } = aheadBench({ compile: () => ({ ms: 60_000 }) })
  await build(SOURCES, ['all.h'])
  save('all.h')
  await clock.run(1_000)
  await ahead.stop()
  save('all.h')
  await clock.run(100_000)
  assert.equal(compiled.length, 1)
})

test('a result that a peer finished after the timeout counts as compiled on save, but one that was already cached does not', async () => {
  const late = new Set(['a.c'])
  const { clock, ahead, compiled, build, save } = aheadBench({
    compile: (source) => ({ timesOut: late.delete(source), end: { cached: true } }),
  })
  await build(SOURCES, ['all.h'])
  save('a.c')
  save('b.c')
  await clock.run(5_000)
  assert.deepEqual(compiled.toSorted(), ['a.c', 'a.c', 'b.c'])
  assert.deepEqual([ahead.hasMade(keyAhead('a.c')), ahead.hasMade(keyAhead('b.c'))], [true, false])
  await build(['a.c'], ['all.h'], { key: keyAhead('a.c') })
  assert.equal(ahead.hasMade(keyAhead('a.c')), false)
})

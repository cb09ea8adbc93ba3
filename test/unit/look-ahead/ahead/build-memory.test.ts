import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import {
  AHEAD_SKIPPED_BUILDS,
  PAST_COMPILES_KEPT_MS,
  WATCHED_FOR_MS,
} from '../../../../src/base/limits/ahead-limits.ts'
import { silentLog } from '../../../../src/base/log.ts'
import { openTables, tablesInMemory } from '../../../../src/base/state/tables-file.ts'
import { QuietTimes } from '../../../../src/cache/store/quiet-times.ts'
import { BuildMemory } from '../../../../src/look-ahead/ahead/build-memory.ts'
import { PAST_COMPILE_TABLES } from '../../../../src/look-ahead/ahead/past-compile.ts'
import { SimClock } from '../../../sim/clock.ts'
import { endedCompile, PROJECT } from './ahead-rig.ts'

function memoryIn(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'recipes-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const clock = new SimClock()
  const quiet = new QuietTimes({ clock })
  const changes: number[] = []
  const open = () => {
    const database = openTables(join(folder, 'recipes.sqlite'), PAST_COMPILE_TABLES, silentLog)
    const built = () => changes.push(clock.now())
    const memory = new BuildMemory({ clock, log: silentLog, quiet, database, built })
    memory.start()
    return memory
  }
  return { clock, quiet, open, changes }
}

const savedNow = (clock: SimClock, ...paths: readonly string[]) =>
  new Map(paths.map((path) => [`${PROJECT}/${path}`, clock.wallTime() + 1]))

test('what it takes to compile a file again outlives the node, without the secrets of its user', async (context) => {
  const { clock, open } = memoryIn(context)
  const first = open()
  first.add(endedCompile(clock, 'a.c', ['all.h', '/usr/include/stdio.h']))
  await first.stop()

  const second = open()
  assert.deepEqual(second.folders(), [PROJECT])
  assert.ok(second.reads(`${PROJECT}/all.h`))
  assert.ok(!second.reads('/usr/include/stdio.h'))
  const [affected] = second.affected(savedNow(clock, 'all.h'))
  assert.equal(affected?.source, `${PROJECT}/a.c`)
  const pastCompile = second.pastCompile(affected.id)
  assert.deepEqual(pastCompile?.hello.args, ['-c', 'a.c', '-o', 'a.o'])
  assert.deepEqual(pastCompile?.hello.env, ['LC_ALL=C.UTF-8'])
  assert.equal(pastCompile?.hello.cwd, PROJECT)
  assert.ok(pastCompile?.reads(`${PROJECT}/a.c`))
  assert.ok(!pastCompile?.reads(`${PROJECT}/b.c`))
  await second.stop()
})

test("the headers of Apple's SDKs and of Homebrew are not watched", async (context) => {
  const { clock, open } = memoryIn(context)
  const memory = open()
  const installed = [
    '/Library/Developer/CommandLineTools/SDKs/MacOSX15.5.sdk/usr/include/stdio.h',
    '/Applications/Xcode.app/Contents/Developer/Toolchains/XcodeDefault.xctoolchain/usr/lib/clang/17/include/stddef.h',
    '/opt/homebrew/Cellar/openssl@3/3.5.0/include/openssl/ssl.h',
  ]
  memory.add(endedCompile(clock, 'a.c', installed))
  memory.write()
  assert.deepEqual(memory.folders(), [PROJECT])
  await memory.stop()
})

test('only compiles that began before the save are affected by it', async (context) => {
  const { clock, open } = memoryIn(context)
  const memory = open()
  memory.add(endedCompile(clock, 'a.c', ['all.h']))
  const saves = savedNow(clock, 'all.h')
  await clock.run(10)
  memory.add(endedCompile(clock, 'b.c', ['all.h']))
  assert.deepEqual(
    memory.affected(saves).map(({ source, saved }) => [source, saved]),
    [[`${PROJECT}/a.c`, [`${PROJECT}/all.h`]]],
  )
  assert.deepEqual(memory.affected(savedNow(clock, 'unknown.h')), [])
  await memory.stop()
})

test('many files saved at once, as by a switch of branches, affect the same as one after the other', async (context) => {
  const { clock, open } = memoryIn(context)
  const memory = open()
  const names = Array.from({ length: 40 }, (_, at) => `s${at}.c`)
  for (const name of names) memory.add(endedCompile(clock, name, ['all.h']))
  const one = names.flatMap((name) => memory.affected(savedNow(clock, name)))
  assert.deepEqual(memory.affected(savedNow(clock, ...names)), one)
  assert.equal(one.length, 40)
  await memory.stop()
})

test('other options make it another compile, whatever was learned of the one before', async (context) => {
  const { clock, open } = memoryIn(context)
  const memory = open()
  const compile = endedCompile(clock, 'a.c')
  for (const _ of [1, 2, 3]) memory.add(compile, 'wasted')
  assert.equal(memory.affected(savedNow(clock, 'a.c')).length, 0)
  memory.add({ ...compile, hello: { ...compile.hello, args: ['-O3', ...compile.hello.args] } })
  const [affected] = memory.affected(savedNow(clock, 'a.c'))
  assert.equal(affected && memory.pastCompile(affected.id)?.hello.args[0], '-O3')
  await memory.stop()
})

test('nothing is written while a build runs', async (context) => {
  const { clock, quiet, open, changes } = memoryIn(context)
  const memory = open()
  const leave = quiet.enter()
  memory.add(endedCompile(clock, 'a.c'))
  await clock.run(60_000)
  assert.deepEqual(changes, [])
  leave()
  await clock.run(2_000)
  assert.equal(changes.length, 1)
  await memory.stop()
})

test('folders are watched for a day after their last build, and compiles forgotten after a week', async (context) => {
  const { clock, open } = memoryIn(context)
  const memory = open()
  memory.add(endedCompile(clock, 'a.c'))
  memory.write()
  await clock.run(WATCHED_FOR_MS + 1)
  assert.deepEqual(memory.folders(), [])
  assert.equal(memory.affected(savedNow(clock, 'a.c')).length, 1)
  await clock.run(PAST_COMPILES_KEPT_MS)
  await memory.stop()
  const later = open()
  assert.equal(later.affected(savedNow(clock, 'a.c')).length, 0)
  await later.stop()
})

test('what was of no use is tried again after some builds', async (context) => {
  const { clock, open } = memoryIn(context)
  const memory = open()
  const compile = endedCompile(clock, 'a.c')
  const isTried = () => memory.affected(savedNow(clock, 'a.c')).length === 1
  memory.add(compile)
  memory.add(compile, 'wasted')
  assert.ok(isTried(), 'once is no rule')
  memory.add(compile, 'wasted')
  for (let build = 0; build < AHEAD_SKIPPED_BUILDS; build += 1) {
    assert.ok(!isTried())
    memory.add(compile)
  }
  assert.ok(isTried())
  await memory.stop()
})

test('a result from the cache says nothing of what its compile costs', async (context) => {
  const { clock, open } = memoryIn(context)
  const memory = open()
  memory.add(endedCompile(clock, 'a.c', [], { costMs: 4_000 }))
  memory.add(endedCompile(clock, 'a.c', [], { costMs: 1, place: { at: 'cache', name: 'local' } }))
  assert.equal(memory.affected(savedNow(clock, 'a.c'))[0]?.costMs, 4_000)
  await memory.stop()
})

function memoryWithTables() {
  const [clock, database] = [new SimClock(), tablesInMemory(PAST_COMPILE_TABLES)]
  const memory = new BuildMemory({ clock, log: silentLog, quiet: new QuietTimes({ clock }), database, built: () => {} })
  return { clock, database, memory }
}

test('a recipe that could not be deleted is not used, and is deleted when there is room', () => {
  const { clock, database, memory } = memoryWithTables()
  memory.add(endedCompile(clock, 'a.c', []))
  const id = memory.affected(savedNow(clock, 'a.c'))[0]?.id ?? assert.fail('it is stored')
  database.all('PRAGMA query_only = ON')
  memory.forget([PROJECT])
  assert.equal(memory.pastCompile(id), undefined)
  database.all('PRAGMA query_only = OFF')
  assert.equal(memory.pastCompile(id), undefined)
  assert.deepEqual(database.all('SELECT id FROM recipes'), [])
})

test('the variables of earlier builds go with the last recipe that used them', () => {
  const { clock, database, memory } = memoryWithTables()
  for (const job of [1, 2, 3]) {
    memory.add({ ...endedCompile(clock, 'a.c', []), variables: [`HG_RECIPE_STORAGE=${job}`] })
    memory.write()
  }
  assert.equal(database.all('SELECT id FROM callers').length, 1)
})

import assert from 'node:assert/strict'
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { type TestContext, test } from 'node:test'
import { silentLog } from '../../../src/base/log.ts'
import { openTables } from '../../../src/base/state/tables-file.ts'
import { QuietTimes } from '../../../src/cache/store/quiet-times.ts'
import { BuildMemory } from '../../../src/look-ahead/ahead/build-memory.ts'
import { PAST_COMPILE_TABLES } from '../../../src/look-ahead/ahead/past-compile.ts'
import { History } from '../../../src/status/history/history.ts'
import { HISTORY_TABLES } from '../../../src/status/history/history-file.ts'
import { SimClock } from '../../sim/clock.ts'
import { SimRandom } from '../../sim/random.ts'
import { endedCompile, PROJECT } from '../look-ahead/ahead/ahead-rig.ts'

const PAGE_BYTES = 4096

/** A user of a database. `use` writes an entry, runs every query, and returns whether it found that entry. */
type Open = (file: string) => { use(name: string): boolean; stop(): Promise<void> }

const openHistory: Open = (file) => {
  const clock = new SimClock()
  const history = new History({
    clock,
    cores: 2,
    log: silentLog,
    database: openTables(file, HISTORY_TABLES, silentLog),
  })
  const use = (name: string) => {
    history.beginBuild({ id: name, command: 'make', cwd: PROJECT })
    const place = { at: 'local', reason: 'no-peers' } as const
    history.add(
      { build: name, startedAt: clock.wallTime(), subject: name, compile: true, place, phases: { totalMs: 1 } },
      { cwd: PROJECT, command: ['cc', name], costMs: 1 },
    )
    for (const { id = 0 } of history.jobsSince(0, 100)) history.job(id)
    for (const { id } of history.builds(0, 100)) history.jobsOf(id, 100)
    history.commandsOf(name)
    history.stats()
    history.endBuild(name, 0)
    history.prune()
    return history.lastOf(name)?.subject === name
  }
  return { use, stop: () => history.stop() }
}

const openPastCompiles: Open = (file) => {
  const clock = new SimClock()
  const database = openTables(file, PAST_COMPILE_TABLES, silentLog)
  const memory = new BuildMemory({ clock, log: silentLog, quiet: new QuietTimes({ clock }), database, built: () => {} })
  memory.start()
  const use = (name: string) => {
    memory.add(endedCompile(clock, name, ['all.h']))
    const affected = memory.affected(new Map([[`${PROJECT}/all.h`, clock.wallTime() + 1]]))
    return affected
      .map(({ id }) => memory.pastCompile(id))
      .some((pastCompile) => pastCompile?.reads(`${PROJECT}/${name}`))
  }
  return { use, stop: () => memory.stop() }
}

async function filled(t: TestContext, open: Open): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'hg-damaged-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'tables.sqlite')
  const user = open(file)
  for (const name of ['a.c', 'b.c', 'c.c']) assert.ok(user.use(name))
  await user.stop()
  return file
}

function overwrite(file: string, at: number, bytes: Uint8Array): void {
  const descriptor = openSync(file, 'r+')
  writeSync(descriptor, bytes, 0, bytes.length, at)
  closeSync(descriptor)
}

for (const [name, open, garble] of [
  ['history', openHistory, `UPDATE jobs SET phases = '{"total'`],
  ['recipes', openPastCompiles, `UPDATE callers SET facts = '{"en'; UPDATE recipes SET reads = x'0200000001'`],
] as const) {
  for (const moment of ['before it is opened', 'while it is open']) {
    test(`${name}: work goes on when any page is damaged ${moment}`, async (t) => {
      const file = await filled(t, open)
      const sound = readFileSync(file)
      for (let at = 0; at < sound.length; at += PAGE_BYTES) {
        const noise = Buffer.from(new SimRandom(at).hex(PAGE_BYTES), 'hex')
        for (const bytes of [Buffer.alloc(PAGE_BYTES), noise]) {
          writeFileSync(file, sound)
          const early = moment === 'while it is open' ? open(file) : undefined
          overwrite(file, at, bytes)
          const user = early ?? open(file)
          user.use('d.c')
          assert.ok(user.use('e.c'), `page at ${at}`)
          await user.stop()
        }
      }
    })
  }

  test(`${name}: a row that cannot be decoded sets the file aside, and the new file is kept`, async (t) => {
    const file = await filled(t, open)
    const database = new DatabaseSync(file)
    database.exec(garble)
    database.close()
    const user = open(file)
    user.use('d.c')
    assert.ok(user.use('e.c'))
    await user.stop()
    assert.ok(existsSync(`${file}.spoilt`))
    assert.ok(readFileSync(file).includes('e.c'))
  })

  test(`${name}: a query after the node has stopped leaves the file alone`, async (t) => {
    const file = await filled(t, open)
    const user = open(file)
    await user.stop()
    assert.equal(user.use('d.c'), false)
    assert.equal(existsSync(`${file}.spoilt`), false)
  })
}

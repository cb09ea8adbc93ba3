import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type JobToken, JobTokens, STALL_MS } from '../../../../src/scheduler/agent/job-tokens.ts'
import { never, SimClock } from '../../../sim/clock.ts'

const { signal } = new AbortController()

/** A `make -j2` whose tokens are all in use, beside a peer with one slot. */
function build(peerSlots = 1) {
  const clock = new SimClock()
  const pipe = {
    count: 0,
    put: () => void pipe.count++,
    take: () => pipe.count > 0 && pipe.count-- > 0,
  }
  const tokens = new JobTokens({ clock, pipe, peerSlots: () => peerSlots }, { jobs: 2 })
  const resumed: string[] = []
  /** A call whose token make has used for another recipe. */
  const lender = () => {
    const token = tokens.begin()
    token.lend()
    assert.ok(pipe.take())
    return token
  }
  const reclaim = (token: JobToken, name: string) => void token.reclaim(signal).then(() => resumed.push(name))
  return { clock, pipe, tokens, resumed, lender, reclaim }
}

test('each call lends once, and no more than two tokens per peer slot are lent', () => {
  const { tokens, pipe } = build(2)
  const first = tokens.begin()
  first.lend()
  first.lend()
  assert.equal(pipe.count, 1)
  for (let call = 0; call < 9; call++) tokens.begin().lend()
  assert.equal(pipe.count, 4)
})

test('nothing is lent until the build has used up its own tokens', async () => {
  const { clock, tokens, pipe } = build()
  pipe.put()
  tokens.begin().lend()
  await clock.run(2 * STALL_MS)
  assert.deepEqual([tokens.hasLent, pipe.count], [false, 1])
  pipe.take()
  await clock.run(100)
  assert.deepEqual([tokens.hasLent, pipe.count], [true, 1])
})

test('without peers nothing is lent', async () => {
  const { tokens } = build(0)
  const token = tokens.begin()
  token.lend()
  await token.reclaim(signal)
  assert.equal(tokens.hasLent, false)
})

test('a call goes on only when a token has come back', async () => {
  const { clock, pipe, resumed, lender, reclaim } = build()
  reclaim(lender(), 'a')
  await clock.run(1_000)
  assert.deepEqual([...resumed], [])
  pipe.put()
  await clock.run(100)
  assert.deepEqual([resumed, pipe.count], [['a'], 0])
})

test('a lent token goes to a finished compile before make or a local compile can take it', async () => {
  const { clock, pipe, tokens, resumed, lender, reclaim } = build()
  const [local, finished] = [lender(), lender()]
  void local.hold(async () => void resumed.push('local'), signal)
  reclaim(finished, 'finished')
  assert.equal(local.localRoom(8), 1)
  assert.equal(local.localRoom(1), 0, 'a call that waits for a token has reserved the idle core')
  tokens.begin().lend()
  await clock.run(100)
  assert.deepEqual([...resumed], ['finished'])
  tokens.begin().lend()
  await clock.run(100)
  assert.deepEqual([resumed, pipe.count, local.localRoom(8)], [['finished', 'local'], 0, 2])
})

test('the token of a killed launcher is taken back once', async () => {
  const { clock, pipe, lender } = build()
  const token = lender()
  const killed = new AbortController()
  const waiting = token.reclaim(killed.signal)
  killed.abort(new Error('killed'))
  await assert.rejects(waiting, /killed/)
  token.end()
  pipe.count = 2
  await clock.run(100)
  assert.equal(pipe.count, 1)
})

test('a lender goes on if recipes that wait for it hold every token, and still owes its token', async () => {
  const { clock, pipe, resumed, lender, reclaim } = build()
  reclaim(lender(), 'a')
  await clock.run(STALL_MS + 100)
  assert.deepEqual(resumed, ['a'])
  pipe.count = 2
  await clock.run(100)
  assert.equal(pipe.count, 1)
})

test('a long local compile is no stall, and closing lets every call go on', async () => {
  const { clock, tokens, resumed, lender, reclaim } = build()
  void tokens.begin().hold(never, signal)
  reclaim(lender(), 'a')
  await clock.run(2 * STALL_MS)
  assert.deepEqual([...resumed], [])
  tokens.close()
  await clock.run(100)
  assert.deepEqual(resumed, ['a'])
})

import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { OVERDUE_LOCAL_TIMES, OVERDUE_MARGIN_MS, OVERDUE_TIMES, STUCK_MS } from '../../../src/base/limits/limits.ts'
import type { ChildRequest, ChildResult } from '../../../src/execution/calls/launcher-connection.ts'
import type { PeerId } from '../../../src/protocols/mesh.ts'
import { SimClock } from '../../sim/clock.ts'
import { type AgentWorld, agentBench, BOX, COMPILE, compiled, PI, preprocessed } from './agent-rig.ts'
import { FakeLauncher, printedLocal } from './fake-launcher.ts'

/** With the 100 ms that places of the bench promise. */
const OVERDUE_MS = OVERDUE_MARGIN_MS + OVERDUE_TIMES * 100

/** A launcher whose compilers take their time, and can be killed. */
class SlowLauncher extends FakeLauncher {
  readonly #clock: SimClock
  readonly #compilesMs: number

  constructor(
    clock: SimClock,
    { compilesMs = 500, stderr = '', exitCode = 0, terminal = false, env = [] as readonly string[] } = {},
  ) {
    const said = { exitCode, stderr: Buffer.from(stderr) }
    super(COMPILE, env, (request) => (request.argv.includes('-E') ? preprocessed(request) : said), terminal)
    this.#clock = clock
    this.#compilesMs = compilesMs
  }

  override async run(request: ChildRequest): Promise<ChildResult | undefined> {
    const result = await super.run(request)
    if (request.argv.includes('-E') || result === undefined) return result
    try {
      await this.#clock.sleep(this.#compilesMs, request.signal)
      return result
    } catch {
      this.verbs.push('killed')
      return { ...result, exitCode: undefined, signal: 15 }
    }
  }
}

/** Compiles while `pi` hangs for so long; what the launcher was told, but for its preprocessor. */
async function compileOverdue({
  launcher: behaviour = {},
  hangsMs = 600_000,
  ...world
}: AgentWorld & { launcher?: ConstructorParameters<typeof SlowLauncher>[1]; hangsMs?: number }) {
  const clock = new SimClock()
  const launcher = new SlowLauncher(clock, behaviour)
  const cancelled: PeerId[] = []
  const compileOn: AgentWorld['compileOn'] = async (peer, _request, _shipment, signal) => {
    signal.addEventListener('abort', () => cancelled.push(peer))
    await clock.sleep(peer === PI ? hangsMs : 100, signal)
    return compiled()
  }
  const { serve, ended, blamed } = agentBench({ clock, compileOn, ...world })
  let endedAt: number | undefined
  const serving = serve(launcher).then(() => {
    endedAt = clock.now()
  })
  await clock.runUntil(() => endedAt !== undefined, 600_000)
  await serving
  return { verbs: launcher.verbs.slice(1), place: ended.at(-1)?.place, cancelled, blamed, endedAt }
}

const DONE_HERE = [`run /usr/bin/gcc ${COMPILE.join(' ')}`, printedLocal('overdue'), 'exit 0']

suite('a compile that hangs at a peer', () => {
  test('is done at another that is idle, and called off', async () => {
    const { verbs, cancelled, blamed, endedAt } = await compileOverdue({ peers: [PI, BOX], freeCores: 1 })
    assert.deepEqual(verbs, ['write main.o OBJECT', 'print stderr [remote box]', 'exit 0'])
    assert.deepEqual([cancelled, blamed, endedAt], [[PI], [], OVERDUE_MS + 100])
  })

  test('is done here when no other peer is, where a core stands idle', async () => {
    const { verbs, place, cancelled, endedAt } = await compileOverdue({ freeCores: 1 })
    assert.deepEqual(verbs, DONE_HERE)
    assert.deepEqual([place, cancelled, endedAt], [{ at: 'local', reason: 'overdue' }, [PI], OVERDUE_MS + 500])
  })

  test('is waited for longer by a node with a larger margin', async () => {
    const { place, endedAt } = await compileOverdue({ freeCores: 1, overdueMarginMs: OVERDUE_MARGIN_MS + 7_000 })
    assert.deepEqual([place, endedAt], [{ at: 'local', reason: 'overdue' }, OVERDUE_MS + 7_000 + 500])
  })

  test('is waited for when nothing stands idle', async () => {
    const hangsMs = OVERDUE_LOCAL_TIMES * OVERDUE_MS - 1
    const { verbs, endedAt } = await compileOverdue({ hangsMs })
    assert.deepEqual([verbs.at(-2), endedAt], ['print stderr [remote pi]', hangsMs])
  })

  test('but not for ever: then it is done on a busy machine, too', async () => {
    const { verbs, cancelled } = await compileOverdue({})
    assert.deepEqual([verbs, cancelled], [DONE_HERE, [PI]])
  })

  test('and ends first all the same is written when the compiler here is gone', async () => {
    const { verbs } = await compileOverdue({ freeCores: 1, hangsMs: OVERDUE_MS + 200 })
    assert.deepEqual(verbs, [DONE_HERE[0], 'killed', 'write main.o OBJECT', 'print stderr [remote pi]', 'exit 0'])
  })

  test('and fails here fails', async () => {
    const { verbs } = await compileOverdue({ freeCores: 1, launcher: { exitCode: 1, stderr: 'main.c:1: error' } })
    assert.deepEqual(verbs.slice(-2), ['print stderr main.c:1: error', 'exit 1'])
  })

  test('is silent at a terminal; if it has diagnostics, it runs again to print them', async () => {
    const silent = await compileOverdue({ freeCores: 1, launcher: { terminal: true } })
    assert.deepEqual(silent.verbs, DONE_HERE)
    const { verbs } = await compileOverdue({ freeCores: 1, launcher: { terminal: true, stderr: 'a warning' } })
    assert.deepEqual(verbs, [...DONE_HERE.slice(0, 2), `exec /usr/bin/gcc ${COMPILE.join(' ')}`])
  })

  test('is not done here with --no-fallback', async () => {
    const { verbs } = await compileOverdue({ freeCores: 1, hangsMs: 60_000, launcher: { env: ['HG_FALLBACK=off'] } })
    assert.deepEqual(verbs.at(-2), 'print stderr [remote pi]')
  })
})

suite('a compile that stands behind others at a peer', () => {
  test('soon moves to another that is idle', async () => {
    const { verbs, cancelled, blamed, endedAt } = await compileOverdue({ peers: [PI, BOX], stuckAt: PI })
    assert.deepEqual(verbs, ['write main.o OBJECT', 'print stderr [remote box]', 'exit 0'])
    assert.deepEqual([cancelled, blamed, endedAt], [[PI], [], STUCK_MS + 100])
  })

  test('does not move here, where the rest of the build is to be done', async () => {
    const { place, endedAt } = await compileOverdue({ freeCores: 1, stuckAt: PI })
    assert.deepEqual([place, endedAt], [{ at: 'local', reason: 'overdue' }, OVERDUE_MS + 500])
  })
})

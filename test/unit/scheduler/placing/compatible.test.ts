import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { sha256 } from '../../../../src/base/data/digest.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import type { CompatibleTerms } from '../../../../src/scheduler/placing/compatible-terms.ts'
import type { PlacementPeer } from '../../../../src/scheduler/placing/peer-loads.ts'
import { place } from '../../../../src/scheduler/placing/placement.ts'
import type { ToolchainId } from '../../../../src/toolchain/toolchain.ts'
import { CompatibleLedger } from '../../../../src/tools/cc/plans/compatible-ledger.ts'
import { SimRandom } from '../../../sim/random.ts'

const APPLE = sha256('apple') as ToolchainId
const DEBIAN = sha256('debian') as ToolchainId
const BUSY = { freeCores: 0, relativeSpeed: 1 }
const IDLE = {
  running: 0,
  queued: 0,
  loadByOthers: 0,
  lent: 0,
  inFlight: 0,
  waitingGuesses: 0,
  remainingMs: 0,
  failures: 0,
}

function peer(id: string, toolchain: ToolchainId, speed: number): PlacementPeer {
  const offer = { toolchains: new Set([toolchain]), slots: 4, roomBytes: 1, latencyMs: 1 }
  return { id: id as PeerId, ...offer, ...IDLE, lends: 'queue', speed, relativeSpeed: speed }
}
const PI = peer('pi', DEBIAN, 0.25)
const PC = peer('pc', DEBIAN, 1)
const MAC = peer('mac', APPLE, 1)

function job(costMs: number, terms: Partial<CompatibleTerms> = {}) {
  const compatible = { toolchains: [DEBIAN], clientMs: 50, slackMs: 1_000, ...terms }
  return { toolchain: APPLE, compatible, costMs, memoryBytes: 1, beforeMs: 0, tried: new Set<PeerId>() }
}

function where(placed: Parameters<typeof place>[0], peers: readonly PlacementPeer[], local = BUSY): string {
  const placement = place(placed, peers, local, new SimRandom(1))
  return placement.to === 'peer' ? placement.peer : placement.to === 'local' ? placement.reason : 'wait'
}

suite('placement on compatible compilers', () => {
  test('needs the build to opt in', () => {
    assert.deepEqual(
      [where(job(500), [PC]), where({ ...job(500), compatible: undefined }, [PC])],
      ['pc', 'no-toolchain'],
    )
  })

  test('leaves out a peer that has only an equivalent of the compiler', () => {
    assert.equal(where(job(500), [{ ...PC, exactOnly: new Set([DEBIAN]) }]), 'no-toolchain')
  })

  test('prefers the identical toolchain at equal speed, even if that peer has more to do', () => {
    assert.equal(where(job(5_000), [PC, { ...MAC, running: 2 }]), 'mac')
    assert.equal(where(job(5_000), [PC, peer('old mac', APPLE, 0.5)]), 'pc')
  })

  test('gives a Pi short compiles, and none while a local core is free', () => {
    assert.deepEqual([where(job(300), [PI]), where(job(3_000), [PI])], ['pi', 'peers-busy'])
    assert.equal(where(job(300), [PI], { ...BUSY, freeCores: 1 }), 'peers-busy')
  })

  test('gives a trial compile to the fastest free peer, although a local core would be quicker', () => {
    const free = { clientMs: 0, slackMs: Number.POSITIVE_INFINITY }
    const trial = (costMs: number, peers: readonly PlacementPeer[]) =>
      where({ ...job(costMs, free), prefersPeer: true }, peers, { ...BUSY, freeCores: 4 })
    assert.deepEqual([trial(1, [PI, PC]), trial(1, [PI]), trial(3_000, [PI])], ['pc', 'pi', 'pi'])
  })

  test('queues a guess for every fourth slot of a full peer that will soon have room', () => {
    const queued = (changes: Partial<PlacementPeer>) =>
      where({ ...job(500), kind: 'guess' }, [{ ...PC, slots: 8, inFlight: 8, remainingMs: 8_000, ...changes }])
    assert.deepEqual([{}, { inFlight: 9 }, { inFlight: 10 }].map(queued), ['pc', 'pc', 'wait'])
    assert.deepEqual([{ remainingMs: 80_000 }, { queued: 1 }].map(queued), ['wait', 'wait'])
  })

  test('gives a Pi no second attempt at a long compile', () => {
    const second = (costMs: number) => where({ ...job(costMs), kind: 'hedge' }, [PI])
    assert.deepEqual([second(300), second(3_000)], ['pi', 'peers-busy'])
  })

  test('keeps a compile that costs little more than preprocessing it', () => {
    assert.deepEqual([where(job(60), [PC]), where(job(60), [PC, MAC])], ['peers-busy', 'mac'])
  })
})

suite('the ledger of compatible compiles', () => {
  function bench() {
    const clock = { ms: 0, now: () => clock.ms }
    return { clock, ledger: new CompatibleLedger({ clock }) }
  }

  test('lets a Pi have longer compiles as the build goes on', () => {
    const { clock, ledger } = bench()
    const placed = () => where(job(3_000, { slackMs: ledger.slackMs('build') }), [PI])
    assert.equal(placed(), 'peers-busy')
    clock.ms = 120_000
    assert.equal(placed(), 'pi')
  })

  test('pauses a compiler whose compiles mostly come back, and tries it again later', () => {
    const { clock, ledger } = bench()
    for (let count = 0; count < 40; count += 1) {
      ledger.noteOutcome('sometimes', count % 4 === 0 ? 'returned' : 'used')
      ledger.noteOutcome('mostly', count % 4 === 0 ? 'used' : 'returned')
      assert.equal(ledger.isPaused('sometimes'), false)
    }
    assert.equal(ledger.isPaused('mostly'), true)
    clock.ms = 61_000
    assert.equal(ledger.isPaused('mostly'), false)
  })

  test('lets elapsed times lower the cost of preprocessing, but not raise it', () => {
    const { ledger } = bench()
    ledger.noteClientCost('c', 100, 'cpu')
    const measured = ledger.clientMs('c')
    assert.ok(measured > 100, "the node's own work counts too")
    ledger.noteClientCost('c', 900, 'elapsed')
    assert.equal(ledger.clientMs('c'), measured)
    ledger.noteClientCost('c', 40, 'elapsed')
    assert.equal(ledger.clientMs('c'), measured - 60)
  })

  test('learns what preprocessing costs, and forgets it when nothing is sent', () => {
    const { clock, ledger } = bench()
    const placed = () => where(job(300, { clientMs: ledger.clientMs('c++') }), [PC])
    for (let count = 0; count < 10; count += 1) ledger.noteClientCost('c++', 400, 'cpu')
    assert.equal(placed(), 'peers-busy')
    clock.ms = 120_000
    assert.equal(placed(), 'pc')
  })
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isSavedLedger, SamplingLedger } from '../../../../src/execution/verification/sampling-ledger.ts'
import { PI } from '../../agent/agent-rig.ts'

/** How many checks become due during so many compiles. */
function checksIn(ledger: SamplingLedger, compiles: number): number {
  let checks = 0
  for (let at = 0; at < compiles; at++) {
    ledger.compiled(PI, 100)
    for (; ledger.weightOf(PI) > 0; checks++) ledger.passed(PI)
  }
  return checks
}

function restarted(ledger: SamplingLedger): SamplingLedger {
  const saved: unknown = structuredClone(ledger.saved())
  assert.ok(isSavedLedger(saved))
  return new SamplingLedger(saved, () => undefined)
}

test('a new worker is checked more often than one that has passed many checks, even after a restart', () => {
  const ledger = new SamplingLedger(undefined, () => undefined)
  assert.deepEqual([checksIn(ledger, 400), checksIn(restarted(ledger), 400)], [100, 4])
  assert.equal(restarted(ledger).balanceMs, ledger.balanceMs)
})

test('an accusation has every compile checked for a while, and counts only once', () => {
  const ledger = new SamplingLedger(undefined, () => undefined)
  checksIn(ledger, 400)
  ledger.accused(PI, 7)
  assert.equal(checksIn(ledger, 100), 50)
  const later = restarted(ledger)
  later.accused(PI, 7)
  assert.equal(checksIn(later, 100), 1)
})

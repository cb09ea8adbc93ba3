import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SpareCores } from '../../../../src/look-ahead/speculation/idle-cores.ts'
import { PI } from '../../agent/agent-rig.ts'

const [AT_PEER, HERE, PLANNED] = [{ at: PI }, { at: 'here' as const }, {}]

function spare(cores: number, jobs: number, calls: readonly Parameters<SpareCores['noteCall']>[0][]): number {
  const spareCores = new SpareCores(cores)
  for (const call of calls) spareCores.noteCall({ ...call })
  return spareCores.count(jobs)
}

test('a core is spare only if the build would use it, and none of its jobs may need it', () => {
  assert.equal(spare(1, 2, [AT_PEER, AT_PEER]), 1)
  for (const other of [[HERE], [PLANNED], []]) assert.equal(spare(1, 2, [AT_PEER, ...other]), 0)
  assert.equal(spare(4, 4, [AT_PEER, AT_PEER, AT_PEER, HERE]), 3)
  assert.equal(spare(16, 2, [AT_PEER, AT_PEER]), 2)
  assert.equal(spare(16, 1, [AT_PEER]), 0)
})

test('a call that has ended leaves no spare core', () => {
  const spareCores = new SpareCores(2)
  const end = spareCores.noteCall(AT_PEER)
  assert.equal(spareCores.count(2), 1)
  end()
  assert.equal(spareCores.count(2), 0)
})

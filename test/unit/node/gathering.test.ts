import assert from 'node:assert/strict'
import { test } from 'node:test'
import { GATHERING_MAX_MS, GATHERING_PAUSE_MAX_MS, GATHERING_PAUSE_MS } from '../../../src/base/limits/idle-limits.ts'
import { gatheringOf } from '../../../src/node/gathering.ts'
import type { MeshListener, PeerId } from '../../../src/protocols/mesh.ts'

function startedNode() {
  const state = { now: 1_000, isDialing: false, listeners: new Set<MeshListener>() }
  const mesh = {
    get isDialing() {
      return state.isDialing
    },
    subscribe: (listener: MeshListener) => {
      state.listeners.add(listener)
      return () => state.listeners.delete(listener)
    },
  }
  const isGathering = gatheringOf({ clock: { now: () => state.now }, mesh })
  const join = () => {
    for (const { connected } of state.listeners) connected?.('peer' as PeerId)
  }
  return { state, isGathering, join }
}

test('a node that finds nobody has no mesh to wait for', () => {
  assert.equal(startedNode().isGathering(), false)
})

test('a mesh is gathering until no new peer has joined for a moment', () => {
  const { state, isGathering, join } = startedNode()
  join()
  assert.equal(isGathering(), true)
  state.now += GATHERING_PAUSE_MS
  assert.equal(isGathering(), false)
})

test('a pending dial extends the wait, but not for ever', () => {
  const { state, isGathering, join } = startedNode()
  join()
  state.isDialing = true
  state.now += GATHERING_PAUSE_MS
  assert.equal(isGathering(), true)
  state.now += GATHERING_PAUSE_MAX_MS
  assert.equal(isGathering(), false)
})

test('peers that come and go for ever are no start', () => {
  const { state, isGathering, join } = startedNode()
  state.now += GATHERING_MAX_MS
  join()
  assert.equal(isGathering(), false)
  assert.equal(state.listeners.size, 0, 'it does not listen any more')
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { planRotation, planText, reportText } from '../../../src/cli/commands/mesh-key-rotate.ts'
import { explainExcluded } from '../../../src/node/make-rotation.ts'
import type { KnownMember } from '../../../src/status/rotation.ts'

const DAY_MS = 86_400_000
const NOW = 100 * DAY_MS

function member(id: string, name: string, more: Partial<KnownMember> = {}): KnownMember {
  return { id, name, first: { name, at: NOW - 30 * DAY_MS }, online: true, blocked: false, excluded: false, ...more }
}

const ids = (members: readonly KnownMember[]) => members.map(({ id }) => id).sort()

test('a name excludes every machine that has it or first had it, and blocked machines are excluded too', () => {
  const members = [
    member('a', 'desk'),
    member('b', 'laptop', { online: false }),
    member('c', 'laptop'),
    member('d', 'server', { first: { name: 'laptop', at: 0 } }),
    member('e', 'pi', { blocked: true }),
    member('f', 'mac', { online: false }),
    member('g', 'desk'),
  ]
  const { recipients, excluded, offline } = planRotation(members, ['laptop', 'g'])
  assert.deepEqual([recipients, excluded, offline].map(ids), [['a'], ['b', 'c', 'd', 'e', 'g'], ['f']])
})

test('an unknown name stops the rotation', () => {
  assert.throws(() => planRotation([member('a', 'laptop')], ['laptop', 'latpop']), /no other machine named latpop/)
})

test('the list shows a new identity, a borrowed name and a changed name', () => {
  const members = [
    member('a', 'desk', { online: false }),
    member('b', 'desk', { first: { name: 'desk', at: NOW - 90_000 } }),
    member('c', 'server', { first: { name: 'laptop', at: NOW - DAY_MS } }),
  ]
  assert.deepEqual(planText(planRotation(members, []), NOW).split('\n'), [
    'the new key goes to:',
    '  desk    b  first met 1 min 30 s ago; another machine has the same name',
    '  server  c  first met 1 d 0 h ago; was named laptop',
    'offline: desk',
    '',
  ])
})

test('the report says why each machine still needs an invitation, and leaves out the excluded ones', () => {
  const members = [
    member('a', 'desk'),
    member('b', 'old', { online: false, version: '0.9.0' }),
    member('c', 'mac', { online: false }),
    member('d', 'lost'),
  ]
  const report = reportText(planRotation(members, ['lost']), [{ id: 'a', outcome: 'accepted' }])
  assert.deepEqual(report.split('\n'), [
    'replaced the mesh key on this machine and on desk',
    '2 machines still need an invitation:',
    '  mac  it is offline',
    '  old  it runs 0.9.0; upgrade it first',
    '',
  ])
})

test('no message advises inviting a machine that an earlier rotation has excluded', () => {
  const members = [member('a', 'lost', { online: false, excluded: true })]
  assert.doesNotMatch(reportText(planRotation(members, []), []), /invitation/)
  const peer = { reason: 'other-key', version: null, address: '', problem: '', hint: 'invite it' }
  const unreached = ['lost', null, 'new'].map((name) => ({ ...peer, name }))
  const invited = (known: readonly KnownMember[]) =>
    explainExcluded(unreached, known).flatMap(({ name, hint }) => (/invite/.test(hint) ? [name] : []))
  assert.deepEqual(invited(members), ['new'])
  assert.deepEqual(invited([]), ['lost', null, 'new'])
})

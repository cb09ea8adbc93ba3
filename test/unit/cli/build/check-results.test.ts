import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { AskAgent } from '../../../../src/cli/agent-client.ts'
import { checkResults } from '../../../../src/cli/build/build-summary.ts'
import { producedObjectsText } from '../../../../src/cli/commands/jobs.ts'
import { faultyNotice } from '../../../../src/cli/peer-notices.ts'
import { faultyPeers } from '../../../../src/status/verification.ts'

const PI = { id: '12D3', name: 'pi', state: 'quarantined', by: null, objects: 40, builds: 2 } as const

function answering(answer: unknown): AskAgent {
  return async (_question, shape) => (shape(answer) ? answer : undefined)
}

test('a summary lists the differences and the new quarantines, and otherwise nothing', async () => {
  const verified = { same: 7, incomparable: 1, different: 2, differences: [{ output: '/p/a.o', from: 'pi' }] }
  assert.deepEqual(await checkResults(answering({ verified, faulty: [PI] }), 'b'), [
    'verified 10 results: 7 equal to a local compile, 2 different, 1 not reproducible or not comparable',
    '  /p/a.o from pi differed; the build got the local one',
    '  and 1 more',
    'warning: pi is quarantined: it returned a wrong result; 40 objects of 2 builds came from it',
    "hint: delete the objects that `hg jobs --from pi` lists and build again; check that machine's memory and compiler, then `hg peer unblock pi`",
  ])
  assert.deepEqual(await checkResults(answering({ verified: null, faulty: [] }), 'b'), [])
})

test('a summary warns of a suspect, and of a peer that another node has quarantined if builds here used it', async () => {
  const listed = (id: string, state: 'blocked' | 'reported') => ({ id, name: id, state, by: 'mac', reason: null })
  const faulty = faultyPeers({
    distrusted: [listed('blocked', 'blocked'), listed('unused', 'reported'), listed('box', 'reported')],
    suspects: ['12D3', 'blocked'],
    nameOf: () => 'pi',
    producedBy: (id) => (id === 'unused' ? [] : [{ build: 'a' }, { build: 'a' }]),
  })
  const hint = (name: string) =>
    `hint: \`hg peer block ${name}\` stops using it and its results; delete the objects that \`hg jobs --from ${name}\` lists and build again`
  assert.deepEqual(await checkResults(answering({ verified: null, faulty }), 'b'), [
    'warning: a result of pi differed from a local compile, but it is still in use; 2 objects of 1 build came from it',
    hint('pi'),
    "warning: mac has quarantined box, which still gets this machine's compiles; 2 objects of 1 build came from it",
    hint('box'),
  ])
})

test('a hint uses the id of a peer whose name a shell would interpret', () => {
  assert.match(faultyNotice({ ...PI, name: "ada's pi" }).hint, /--from 12D3`.*unblock 12D3`/)
})

test("a machine's objects are listed by build", () => {
  const startedAt = new Date(2030, 0, 1, 14, 3).getTime()
  const make = { startedAt, build: 'b', command: 'make', cwd: '/p' }
  const single = { startedAt, build: null, command: null, cwd: null }
  const objects = [make, single, make].map((build, at) => ({ ...build, output: `/p/${at}.o` }))
  assert.equal(
    producedObjectsText(objects, 'pi', startedAt),
    '14:03:00  make in /p\n  /p/0.o\n  /p/2.o\n14:03:00  single compiles\n  /p/1.o\n',
  )
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { LocalReason } from '../../../src/action/local-reason.ts'
import { MeshError, type PeerId } from '../../../src/protocols/mesh.ts'
import { type AgentWorld, agentBench, BOX, COMPILE, compiled, PI, preprocessed, refusal } from './agent-rig.ts'
import { FakeLauncher, printedLocal } from './fake-launcher.ts'

async function serve(launcher: FakeLauncher, world?: AgentWorld) {
  const agent = agentBench(world)
  await agent.serve(launcher)
  return agent
}

test('a compile is preprocessed here, compiled there, and written by the launcher', async () => {
  const launcher = new FakeLauncher(COMPILE, ['HG_BUILD=b1'], preprocessed)
  const { jobs } = await serve(launcher)
  assert.match(launcher.verbs[0] ?? '', /^run \/usr\/bin\/gcc -E .*main\.c$/)
  assert.deepEqual(launcher.verbs.slice(1), ['write main.o OBJECT', 'print stderr [remote pi]', 'exit 0'])
  assert.equal(jobs.build('b1')?.byPeer.get('pi'), 1)
})

test('with HG_QUIET the place of a compile is not printed', async () => {
  const launcher = new FakeLauncher(COMPILE, ['HG_QUIET=1'], preprocessed)
  await serve(launcher)
  assert.equal(
    launcher.verbs.some((verb) => verb.startsWith('print')),
    false,
  )
})

test('a program from one source is compiled there and linked here', async () => {
  const launcher = new FakeLauncher(['main.c', '-o', 'main', '-lm'], [], preprocessed)
  await serve(launcher)
  assert.deepEqual(launcher.verbs.slice(1), [
    'temporary /tmp/hg-X.o',
    'write /tmp/hg-X.o OBJECT',
    'commit',
    launcher.verbs[4] ?? '',
    'print stderr [remote pi]',
    'exit 0',
  ])
  assert.match(launcher.verbs[4] ?? '', /^run \/usr\/bin\/gcc \/tmp\/hg-\w+\.o -o main -lm$/)
})

const EXECUTED = `exec /usr/bin/gcc ${COMPILE.join(' ')}`

const LOCAL_CASES: readonly {
  readonly why: string
  readonly reason: LocalReason
  readonly launcher?: () => FakeLauncher
  readonly mesh?: AgentWorld
}[] = [
  { why: 'nobody is in the mesh', reason: 'no-peers', mesh: { peers: [] } },
  {
    why: 'only a preprocessor could tell which files it sees',
    reason: 'other-files',
    mesh: { fileView: 'mnt:[4] 2:3' },
  },
  {
    why: 'remote is off',
    reason: 'remote-off',
    launcher: () => new FakeLauncher(COMPILE, ['HG_REMOTE=off'], preprocessed),
  },
  {
    why: 'the preprocessor fails',
    reason: 'preprocess-failed',
    launcher: () => new FakeLauncher(COMPILE, [], () => ({ exitCode: 1, stderr: Buffer.from('main.c:1: error') })),
  },
  {
    why: 'the preprocessor warns',
    reason: 'preprocess-failed',
    launcher: () => new FakeLauncher(COMPILE, [], () => ({ stderr: Buffer.from('main.c:1: warning') })),
  },
  {
    why: 'the compile fails there: the local compiler has the last word',
    reason: 'remote-failed',
    mesh: { compileOn: async () => compiled({ exitCode: 1, outputs: new Map() }) },
  },
  {
    why: 'the compiler there printed something',
    reason: 'remote-printed',
    mesh: { compileOn: async () => compiled({ stderr: Buffer.from('warning') }) },
  },
  {
    why: 'the object is missing in the reply',
    reason: 'remote-failed',
    mesh: { compileOn: async () => compiled({ outputs: new Map() }) },
  },
  {
    why: 'the compile is too large for a peer, as it would be for all',
    reason: 'input-too-large',
    mesh: { peers: [PI, BOX], compileOn: async () => Promise.reject(refusal('too-large')) },
  },
  {
    why: 'every peer refuses as busy',
    reason: 'peers-busy',
    mesh: { peers: [PI, BOX], compileOn: async () => Promise.reject(refusal('busy')) },
  },
  {
    why: 'an equivalent compiler would write other debug information',
    reason: 'peers-unable',
    mesh: { compileOn: async () => Promise.reject(refusal('inexact')) },
  },
  {
    why: 'every peer refuses the arguments',
    reason: 'peers-unable',
    mesh: { peers: [PI, BOX], compileOn: async () => Promise.reject(refusal('arguments-refused')) },
  },
  {
    why: 'the only peer that could take it is busy',
    reason: 'peers-busy',
    mesh: {
      peers: [PI, BOX],
      compileOn: async (peer) => Promise.reject(refusal(peer === PI ? 'toolchain-missing' : 'busy')),
    },
  },
  {
    why: 'every peer is lost',
    reason: 'peers-lost',
    mesh: { peers: [PI, BOX], compileOn: async (peer) => Promise.reject(lost(peer)) },
  },
]

for (const {
  why,
  reason,
  launcher: connect = () => new FakeLauncher(COMPILE, [], preprocessed),
  mesh = {},
} of LOCAL_CASES) {
  test(`the local compiler runs, once, when ${why}`, async () => {
    const launcher = connect()
    const { ended } = await serve(launcher, mesh)
    const cause = reason === 'peers-busy' ? 'the other machines had no slot for it' : undefined
    assert.deepEqual(launcher.verbs.slice(-2), [printedLocal(reason) + (cause ? `: ${cause}` : ''), EXECUTED])
    assert.equal(launcher.verbs.filter((verb) => verb.startsWith('write')).length, 0)
    assert.deepEqual(ended.at(-1)?.place, { at: 'local', reason, ...(cause && { cause }) })
  })
}

test('a lost peer is blamed and the next one is asked', async () => {
  const launcher = new FakeLauncher(COMPILE, [], preprocessed)
  const compileOn = async (peer: PeerId) => (peer === PI ? Promise.reject(lost(peer)) : compiled())
  const { blamed } = await serve(launcher, { peers: [PI, BOX], compileOn })
  assert.deepEqual(blamed, [PI])
  assert.ok(launcher.verbs.includes('print stderr [remote box]'))
})

test('a busy peer is not blamed', async () => {
  const launcher = new FakeLauncher(COMPILE, [], preprocessed)
  const busy = refusal('busy')
  const compileOn = async (peer: PeerId) => (peer === PI ? Promise.reject(busy) : compiled())
  const { blamed } = await serve(launcher, { peers: [PI, BOX], compileOn })
  assert.deepEqual(blamed, [])
})

test('outputs that cannot be written are left to the local compiler, which says why', async () => {
  const launcher = new FakeLauncher(COMPILE, [], preprocessed)
  launcher.writeResults.push(false)
  await serve(launcher)
  assert.deepEqual(launcher.verbs.slice(-3), ['exit 0', printedLocal('write-failed'), EXECUTED])
})

test('--no-fallback says why instead of compiling here', async () => {
  const launcher = new FakeLauncher(COMPILE, ['HG_FALLBACK=off'], preprocessed)
  await serve(launcher, { peers: [] })
  assert.match(launcher.verbs.at(-3) ?? '', /error: not compiled in the mesh: .*\(no-peers\)/)
  assert.equal(launcher.verbs.at(-1), 'exit 111')
})

test('--no-fallback waits for a peer that refuses as busy', async () => {
  const launcher = new FakeLauncher(COMPILE, ['HG_FALLBACK=off'], preprocessed)
  let requests = 0
  await serve(launcher, { compileOn: async () => (++requests === 1 ? Promise.reject(refusal('busy')) : compiled()) })
  assert.deepEqual(launcher.verbs.slice(-2), ['print stderr [remote pi]', 'exit 0'])
})

test('--no-fallback still lets the local compiler report an error, and link', async () => {
  const failing = new FakeLauncher(COMPILE, ['HG_FALLBACK=off'], preprocessed)
  await serve(failing, { compileOn: async () => compiled({ exitCode: 1 }) })
  assert.equal(failing.verbs.at(-1), EXECUTED)
  const linking = new FakeLauncher(['a.o', 'b.o', '-o', 'ab'], ['HG_FALLBACK=off'])
  await serve(linking)
  assert.equal(linking.verbs.at(-1), 'exec /usr/bin/gcc a.o b.o -o ab')
})

test('Ctrl-C cancels the compile of the peer, and no other place is sought', async () => {
  const launcher = new FakeLauncher(COMPILE, [], preprocessed)
  let cancelled = false
  const compileOn: NonNullable<AgentWorld['compileOn']> = (_peer, _request, _input, signal) =>
    new Promise((_, reject) => {
      signal.addEventListener('abort', () => {
        cancelled = true
        reject(signal.reason)
      })
      launcher.interrupt()
    })
  const { ended } = await serve(launcher, { compileOn })
  assert.equal(cancelled, true)
  assert.deepEqual(ended, [])
})

function lost(peer: PeerId): MeshError {
  return new MeshError({ code: 'MESH_SESSION_LOST', peer }, 'lost')
}

test('a compile for one peer waits while that peer is busy, and goes to no other', async () => {
  const asked: string[] = []
  const compileOn = async (peer: string) => (asked.push(peer) < 2 ? Promise.reject(refusal('busy')) : compiled())
  const launcher = new FakeLauncher(COMPILE, [`HG_PEER=${BOX}`], preprocessed)
  await agentBench({ peers: [PI, BOX], compileOn }).serve(launcher)
  assert.deepEqual([asked, launcher.verbs.at(-2)], [[BOX, BOX], 'print stderr [remote box]'])
})

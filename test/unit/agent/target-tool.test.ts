import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TARGET_VARIABLE } from '../../../src/base/launcher/launcher-constants.ts'
import type { Announcement } from '../../../src/protocols/announcement.ts'
import { SimClock } from '../../sim/clock.ts'
import { announcementOf } from '../scheduler/peers/announcements.ts'
import { GCC } from '../worker/worker-rig.ts'
import { type AgentWorld, agentBench, BOX, compiled, PI, refusal } from './agent-rig.ts'
import { FakeLauncher } from './fake-launcher.ts'

const LINK = ['hello.c', '-o', 'hello']
const built = (name = 'hello') => compiled({ outputs: new Map([[name, Buffer.from('PROGRAM')]]) })

/** Builds for a target in a mesh whose peers all have a compiler for `triple`. */
async function build(
  world: AgentWorld,
  { target = 'arm64', triple = 'aarch64-linux-gnu', env = [] as string[], files = {} } = {},
) {
  const clock = new SimClock()
  const agent = agentBench({ peers: [PI, BOX], clock, ...world })
  const offer: Partial<Announcement> = { makesPrograms: true, toolchains: [{ ...GCC, target: triple }] }
  Object.assign(agent.components, { peers: () => [PI, BOX].map((id) => ({ id, announcement: announcementOf(offer) })) })
  Object.assign(agent.components.files, files)
  agent.treeFiles.write('/home/ada/project/hello.c', '')
  const launcher = new FakeLauncher(LINK, [`${TARGET_VARIABLE}=${target}`, ...env])
  const serving = agent.serve(launcher)
  await clock.run(10_000)
  await serving
  return { ...agent, launcher, verbs: launcher.verbs }
}

test('a peer builds the program, which can be run', async () => {
  const { verbs, launcher, ended } = await build({ compileOn: async () => built() })
  assert.deepEqual([verbs, launcher.rights], [['write hello PROGRAM', 'print stderr [remote pi]', 'exit 0'], [0o777]])
  assert.deepEqual([ended[0]?.subject, ended[0]?.place.at], ['hello.c', 'peer'])
})

test('a program for Windows gets its suffix', async () => {
  const compileOn: AgentWorld['compileOn'] = async (_peer, { outputs }) => built(outputs[0])
  const { verbs, launcher } = await build({ compileOn }, { target: 'windows', triple: 'x86_64-w64-mingw32' })
  assert.deepEqual([verbs[0], launcher.rights], ['write hello.exe PROGRAM', [0o777]])
})

test('a compile error is reported as the peer printed it, and nothing runs locally', async () => {
  const compileOn = async () => compiled({ exitCode: 1, stderr: Buffer.from('hello.c:1: error'), outputs: new Map() })
  assert.deepEqual((await build({ compileOn })).verbs, [
    'print stderr hello.c:1: error',
    'print stderr [remote pi]',
    'exit 1',
  ])
})

test('a peer that cannot link is passed over without blame', async () => {
  const compileOn: AgentWorld['compileOn'] = async (peer) =>
    peer === PI ? Promise.reject(refusal('toolchain-missing')) : built()
  const { verbs, blamed } = await build({ compileOn })
  assert.deepEqual([verbs[1], blamed], ['print stderr [remote box]', []])
})

test('a busy peer is waited for', async () => {
  let refusals = 5
  const { verbs } = await build({ compileOn: async () => (refusals-- > 0 ? Promise.reject(refusal('busy')) : built()) })
  assert.deepEqual(verbs.slice(1), ['print stderr [remote pi]', 'exit 0'])
})

test('when no peer can, the error names each with its reason', async () => {
  const { verbs } = await build({ compileOn: () => Promise.reject(refusal('time-limit')) })
  assert.match(verbs[0] ?? '', /can build this for arm64: pi took too long; box took too long\n {2}hint: /)
  assert.deepEqual(verbs.slice(1), ['exit 1'])
})

test('with --no-remote no source leaves the machine', async () => {
  const { verbs } = await build({ compileOn: () => assert.fail('it was sent') }, { env: ['HG_REMOTE=off'] })
  assert.match(verbs[0] ?? '', /only another machine can compile for arm64/)
  assert.deepEqual(verbs.slice(1), ['exit 1'])
})

test('an output that is a source under another name is not written', async () => {
  const files = { identify: () => ({ id: 'one file', isRegular: true }) }
  const { verbs } = await build({ compileOn: async () => built() }, { files })
  assert.match(verbs[0] ?? '', /the output hello is the same file as an input/)
  assert.deepEqual(verbs.slice(1), ['exit 1'])
})

test('HG_PEER chooses the peer', async () => {
  assert.equal(
    (await build({ compileOn: async () => built() }, { env: [`HG_PEER=${BOX}`] })).verbs[1],
    'print stderr [remote box]',
  )
})

test('a call from Windows reaches the peer without drives and backslashes', async () => {
  const sent: unknown[] = []
  const agent = agentBench({
    compileOn: async (_peer, { cwd, args }, inputs) => {
      sent.push(cwd, args, inputs.kind === 'project' && inputs.files.map(({ path }) => path))
      return built('out/hello')
    },
  })
  const announcement = announcementOf({ makesPrograms: true, toolchains: [{ ...GCC, target: 'aarch64-linux-gnu' }] })
  Object.assign(agent.components, { peers: () => [{ id: PI, announcement }] })
  agent.treeFiles.write('/X:/code/src/hello.c', '#include <a.h>\n')
  agent.treeFiles.write('/X:/include/a.h', '')
  const launcher = new FakeLauncher(
    ['-IX:\\include', '-DEOL="\\n"', 'src\\hello.c', '-o', 'x:\\code\\out\\hello'],
    [`${TARGET_VARIABLE}=arm64`],
  )
  Object.assign(launcher.hello, { cwd: 'X:\\code' })
  await agent.serve(launcher)
  assert.deepEqual(sent, [
    '/X/code',
    ['-I../include', '-DEOL="\\n"', 'src/hello.c', '-o', 'out/hello'],
    ['src/hello.c', '../include/a.h'],
  ])
  assert.equal(launcher.verbs.at(-1), 'exit 0')
})

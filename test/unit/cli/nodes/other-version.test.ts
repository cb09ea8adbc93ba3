import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { systemClock } from '../../../../src/base/clock.ts'
import { isOlder } from '../../../../src/base/data/versions.ts'
import { type AskAgent, isAnything } from '../../../../src/cli/agent-client.ts'
import {
  askingOnlyOwnRelease,
  endIdleNode,
  isFrozenStatus,
  otherVersionNotice,
} from '../../../../src/cli/nodes/other-version.ts'
import type { JobStatus } from '../../../../src/status/job-listing.ts'
import type { NodeStatus } from '../../../../src/status/snapshot.ts'
import { STATUS } from '../node-status.ts'

/** Beyond what any system gives to a process. */
const ENDED = 2 ** 30

test('versions are compared number by number', () => {
  assert.ok(isOlder('0.9.1', '0.10.0'))
  assert.ok(!isOlder('0.10.0', '0.9.1'))
  assert.ok(!isOlder('1.2.3', '1.2.3'))
})

test('for a node that cannot be replaced, the notice also says what to do after installing at another path', () => {
  const notice = (version: string, platform: NodeJS.Platform) =>
    otherVersionNotice({ name: 'desk', version, pid: ENDED, home: '/none' }, { version: '0.10.0' }, platform) ?? ''
  assert.match(
    notice('0.9.0', 'linux'),
    /^node desk still runs version 0\.9\.0.*: `hg node restart`, or if .*`hg node stop`/,
  )
  assert.match(notice('0.11.0', 'linux'), /^node desk runs version 0\.11\.0/)
  assert.match(notice('0.9.0', 'win32'), /: `hg node stop`, then `hg node start` .*`hg service install`/)
  assert.equal(notice('0.10.0', 'linux'), '')
})

test('a node of another release gets only the frozen queries, and one of another patch gets all', async () => {
  const reaching = async (version: string) => {
    const asked = new Set<string>()
    const node: AskAgent = async (question, shape) => {
      asked.add(question)
      const answer: unknown = { ...STATUS, version }
      return shape(answer) ? answer : undefined
    }
    const ask = askingOnlyOwnRelease(node, '0.10.0')
    assert.equal((await ask('status', isFrozenStatus))?.version, version)
    for (const question of ['stop', 'restart', 'peers'])
      await ask(question, isAnything).catch((error: Error) => assert.match(error.message, /hint: .*`hg node /))
    return [...asked]
  }
  for (const version of ['0.9.0', '0.11.0']) assert.deepEqual(await reaching(version), ['status', 'stop', 'restart'])
  assert.deepEqual(await reaching('0.10.3'), ['status', 'stop', 'restart', 'peers'])
})

suite('a node of another version is ended', () => {
  const job = (startedAt: number): JobStatus => ({
    build: null,
    startedAt,
    subject: 'a.c',
    compile: true,
    peer: null,
    way: null,
    cache: null,
    reason: null,
    miss: null,
    phases: {},
  })
  /** Whether it is told to end, and which process is meant. */
  const toldToEnd = async (facts: Partial<NodeStatus>, jobs: readonly JobStatus[]) => {
    const told: unknown[] = []
    const ask: AskAgent = async (question, shape, args) => {
      if (question === 'stop') told.push(args)
      const answer: unknown = question === 'jobs' ? jobs : {}
      return shape(answer) ? answer : undefined
    }
    const status = { ...STATUS, pid: ENDED, leavesWhenIdle: true, ...facts }
    assert.equal(await endIdleNode({ ask, clock: systemClock }, status), told.length > 0)
    return told
  }

  test('when a build started it and nobody needs it', async () => {
    assert.deepEqual(await toldToEnd({}, []), [{ pid: ENDED }])
    assert.deepEqual(await toldToEnd({}, [job(0)]), [{ pid: ENDED }])
  })

  test('not while it compiles, nor while a build may be between two calls', async () => {
    assert.deepEqual(await toldToEnd({ running: 1 }, []), [])
    assert.deepEqual(await toldToEnd({ queued: 1 }, []), [])
    assert.deepEqual(await toldToEnd({}, [job(systemClock.wallTime())]), [])
  })

  test('not when somebody started it', async () => {
    assert.deepEqual(await toldToEnd({ leavesWhenIdle: false }, []), [])
  })
})

import assert from 'node:assert/strict'
import { totalmem } from 'node:os'
import { test } from 'node:test'
import { memoryLimits } from '../../../../src/base/system/memory-limit.ts'
import { machineMemory, memoryBytes } from '../../../../src/node/machine/machine-memory.ts'
import { SimClock } from '../../../sim/clock.ts'
import { system, VERSION_1, VERSION_2 } from './control-group-files.ts'

/** Each limit, and what is left of it. */
function limitsOf(files: Readonly<Record<string, string>>) {
  return memoryLimits(system(files)).map((limit) => [limit.bytes, limit.freeBytes()])
}

test('version 2: what was read from files counts as left, for the kernel gives it back', () => {
  const limits = limitsOf({
    ...VERSION_2,
    '/sys/fs/cgroup/builds/one/memory.max': '2000\n',
    '/sys/fs/cgroup/builds/one/memory.high': 'max\n',
    '/sys/fs/cgroup/builds/one/memory.current': '1900\n',
    '/sys/fs/cgroup/builds/one/memory.stat':
      'anon 400\nfile 1400\nshmem 100\ninactive_file 600\nactive_file 700\nslab_reclaimable 50\n',
  })
  assert.deepEqual(limits, [[2000, 1450]])
})

test('version 2: groups above count too, and so does where a group is slowed down', () => {
  const limits = limitsOf({
    ...VERSION_2,
    '/sys/fs/cgroup/builds/one/memory.max': 'max\n',
    '/sys/fs/cgroup/builds/one/memory.high': '3000\n',
    '/sys/fs/cgroup/builds/one/memory.current': '1000\n',
    '/sys/fs/cgroup/builds/memory.max': '2500\n',
    '/sys/fs/cgroup/builds/memory.current': '2600\n',
  })
  assert.deepEqual(limits, [
    [3000, 2000],
    [2500, 0],
  ])
})

test('version 1: the totals that include descendant cgroups are used', () => {
  const limits = limitsOf({
    ...VERSION_1,
    '/sys/fs/cgroup/memory/builds/memory.limit_in_bytes': '2000\n',
    '/sys/fs/cgroup/memory/builds/memory.usage_in_bytes': '1500\n',
    '/sys/fs/cgroup/memory/builds/memory.stat':
      'inactive_file 1\nactive_file 2\ntotal_inactive_file 300\ntotal_active_file 400\n',
    '/sys/fs/cgroup/memory/memory.limit_in_bytes': '9223372036854771712\n',
    '/sys/fs/cgroup/memory/memory.usage_in_bytes': '5000\n',
  })
  assert.deepEqual(limits, [[2000, 1200]])
})

test('in a container whose own group is outside of what it sees, the root that it sees counts', () => {
  const limits = limitsOf({
    ...VERSION_1,
    '/sys/fs/cgroup/memory/memory.limit_in_bytes': '2000\n',
    '/sys/fs/cgroup/memory/memory.usage_in_bytes': '500\n',
  })
  assert.deepEqual(limits, [[2000, 1500]])
})

test('there is no limit where no group has one, or the system has no groups', () => {
  assert.deepEqual(limitsOf({}), [])
  assert.deepEqual(limitsOf(VERSION_2), [])
  assert.deepEqual(limitsOf({ ...VERSION_2, '/sys/fs/cgroup/builds/one/memory.max': 'max\n' }), [])
})

test('a machine has as much memory as the tightest of its limits, and as much free', () => {
  const [one, other] = [
    { bytes: 2000, freeBytes: () => 100 },
    { bytes: 1000, freeBytes: () => 900 },
  ]
  assert.deepEqual(machineMemory({ clock: new SimClock() }, [one, other])(), { totalBytes: 1000, freeBytes: 100 })
  assert.equal(memoryBytes([]), totalmem())
})

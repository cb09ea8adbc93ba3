import assert from 'node:assert/strict'
import { test } from 'node:test'
import { scopeManager } from '../../../src/sandbox/background-scope.ts'

const TERMINAL = '/user.slice/user-1000.slice/user@1000.service/app.slice/terminal.scope'
const LOGIN = '/user.slice/user-1000.slice/session-2.scope'
const WEIGHTS = { '/cg/user.slice/cpu.weight': '100\n' }

function managerOf(user: number, group: string, more: Readonly<Record<string, string>> = WEIGHTS) {
  const files: Readonly<Record<string, string>> = {
    '/proc/self/mounts': 'cgroup2 /cg cgroup2 rw 0 0\n',
    '/proc/self/cgroup': `0::${group}\n`,
    ...more,
  }
  return scopeManager(user, (path) => files[path.replaceAll('\\', '/')] ?? assert.fail(path))
}

test('systemd is asked only where it divides the processor and obeys this user', () => {
  assert.equal(managerOf(1000, TERMINAL), 'user')
  assert.equal(managerOf(0, LOGIN), 'system')
  assert.equal(managerOf(1000, LOGIN), undefined)
  assert.equal(managerOf(1000, TERMINAL, {}), undefined)
  assert.equal(managerOf(0, '/', { '/cg/cpu.weight': '100\n' }), undefined)
})

test('compiles stay within the limits that their node was given', () => {
  for (const [name, value] of Object.entries({
    'cpu.max': '50000 100000',
    'memory.max': '1000000000',
    'cpuset.cpus': '0-1',
  })) {
    const files = {
      ...WEIGHTS,
      [`/cg${TERMINAL}/cpu.stat`]: 'usage_usec 1\n',
      [`/cg${TERMINAL}/${name}`]: `${value}\n`,
    }
    assert.equal(managerOf(1000, TERMINAL, files), undefined, name)
  }
})

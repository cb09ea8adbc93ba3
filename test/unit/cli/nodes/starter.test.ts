import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type ProcessOrigin, starterOf } from '../../../../src/cli/nodes/starter.ts'
import { SERVICE_NAME } from '../../../../src/cli/service/service-program.ts'

const STARTS: readonly (readonly [string, string, Record<string, unknown>, Partial<ProcessOrigin>])[] = [
  ['a shell', 'user', {}, {}],
  ['--detach in a shell', 'user', { background: true, 'by-hand': true }, {}],
  ['a terminal that systemd started', 'user', {}, { env: { INVOCATION_ID: '1f' } }],
  ['a container’s entry point', 'user', {}, { isChildOfInit: () => true }],
  ['hgbuild', 'program', { background: true }, {}],
  ['systemd', 'program', {}, { env: { INVOCATION_ID: '1f' }, isChildOfInit: () => true }],
  ['launchd', 'program', {}, { env: { XPC_SERVICE_NAME: SERVICE_NAME } }],
  ['the Task Scheduler', 'program', { detach: true }, { execArgv: ['--require', 'C:\\a\\service-variables.cjs'] }],
]

for (const [who, starter, flags, origin] of STARTS) {
  test(`a start by ${who} is the ${starter}’s`, () => {
    assert.equal(starterOf(flags, { env: {}, execArgv: [], isChildOfInit: () => false, ...origin }), starter)
  })
}

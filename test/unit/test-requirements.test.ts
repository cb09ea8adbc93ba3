import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LEVELS, QUICK_LEVELS } from '../runner/test-levels.ts'
import { requirementsOf } from '../setup/install-test-packages.ts'
import {
  describeInstallation,
  describeUnmet,
  failsRun,
  installRequirements,
  type Requirement,
} from '../setup/test-requirements.ts'

/** Its attempts to install end as `attempts` says, and it takes them from that list. */
function requirement(name: string, attempts: boolean[], obstacle?: string): Requirement {
  return {
    name,
    levels: [],
    install: () => attempts.shift() ?? assert.fail('tried too often'),
    obstacle: () => obstacle,
  }
}

test('an installation that fails twice is reported, and fails a run only in CI', () => {
  const unmet = installRequirements([requirement('wine', [false, false]), requirement('mold', [false, true])])
  assert.deepEqual(unmet, [{ name: 'wine', obstacle: undefined }])
  assert.match(describeUnmet(unmet).join(), /^✖ tests ran without wine: the installation failed/)
  assert.deepEqual([failsRun(unmet, { CI: '1' }), failsRun(unmet, {})], [true, false])
})

test('what cannot be installed on this system is reported, and fails no run', () => {
  const unmet = installRequirements([requirement('wine', [false], 'not root'), requirement('gcc', [true], 'not root')])
  assert.deepEqual(describeUnmet(unmet), ['- tests ran without wine: not root'])
  assert.equal(failsRun(unmet, { CI: '1' }), false)
})

test('each level installs only what it needs, and `npm test` installs nothing', () => {
  assert.deepEqual(requirementsOf(QUICK_LEVELS), [])
  const names = (level: string) => requirementsOf([level]).map(({ name }) => name)
  assert.deepEqual(names('compilers'), ['ip', 'bwrap', 'the newest gcc and clang'])
  assert.match(describeInstallation(requirementsOf(['compilers'])), /\n {2}iproute2 bubblewrap\n.*\n {2}the newest gcc/)
  assert.deepEqual([names('integration').includes('chromium'), names('lan').includes('chromium')], [true, false])
})

test('requirements name only levels that exist', () => {
  const known = LEVELS.map(({ name }) => name)
  const named = requirementsOf(known).flatMap(({ levels }) => levels)
  assert.deepEqual(new Set([...known, ...named]), new Set(known))
})

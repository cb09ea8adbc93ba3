import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { ACTION_PRINTED_MAX_BYTES } from '../../../src/base/limits/cache-limits.ts'
import { type EndedRun, localDate, whyNotLookedUp, whyNotStored } from '../../../src/cache/cacheable.ts'
import { clockUse } from '../../../src/tools/cc/calls/time-macros.ts'

const NONE = { usesDate: false, usesTime: false, usesTimestamp: false }
const ALL = { usesDate: true, usesTime: true, usesTimestamp: true }
const NOON = Date.UTC(2030, 0, 31, 12)
const SECOND = 1_000

/** A cacheable five-second compile, with the given overrides. */
function kept(other: Partial<EndedRun> = {}): EndedRun {
  return {
    clock: NONE,
    exitCode: 0,
    stdoutBytes: 0,
    began: { now: 100, wallTime: NOON },
    ended: { now: 100 + 5 * SECOND, wallTime: NOON + 5 * SECOND },
    ...other,
  }
}

test('a successful compile is stored', () => assert.equal(whyNotStored(kept()), undefined))

describe('a compile is not stored', () => {
  const rows: readonly (readonly [string, Partial<EndedRun>, ReturnType<typeof whyNotStored>])[] = [
    ['that failed', { exitCode: 1 }, 'failed'],
    ['that a signal ended', { exitCode: undefined }, 'failed'],
    ['that prints floods', { stdoutBytes: ACTION_PRINTED_MAX_BYTES + 1 }, 'prints-much'],
    ['that tells the time', { clock: { ...NONE, usesTime: true } }, 'tells-time'],
    ['that tells when a file changed', { clock: { ...NONE, usesTimestamp: true } }, 'tells-timestamp'],
  ]
  for (const [name, other, why] of rows) test(name, () => assert.equal(whyNotStored(kept(other)), why))

  test('that uses the date, over midnight', () => {
    const midnight = Date.UTC(2030, 0, 31, 23)
    const [began, ended] = [
      { now: 0, wallTime: midnight - SECOND },
      { now: 2 * SECOND, wallTime: midnight + SECOND },
    ]
    assert.equal(
      whyNotStored(kept({ clock: { ...NONE, usesDate: true, utcOffsetSeconds: 3_600 }, began, ended })),
      'date-changed',
    )
    assert.equal(whyNotStored(kept({ began, ended })), undefined)
  })
})

test('a compile that uses the date is stored', () =>
  assert.equal(whyNotStored(kept({ clock: { ...NONE, usesDate: true } })), undefined))

describe('the clocks of a compile', () => {
  const used = (inFiles: typeof NONE, ...args: string[]) => {
    const { usesDate, usesTime, usesTimestamp } = clockUse(inFiles, args)
    return [usesDate && 'date', usesTime && 'time', usesTimestamp && 'timestamp'].filter(Boolean).join(' ')
  }

  test('are those of its files', () => {
    assert.equal(used(NONE, '-O2'), '')
    assert.equal(used(ALL, '-O2'), 'date time timestamp')
  })

  test('are none that the command line defines', () => {
    assert.equal(used(ALL, '-D__DATE__="x"', '-D', '__TIME__="y"', '-D__TIMESTAMP__'), '')
    assert.equal(used(ALL, '-D__DATE__='), 'time timestamp')
  })

  test('are those that the command line names', () => {
    assert.equal(used(NONE, '-DBUILT=__TIME__'), 'time')
    assert.equal(used(NONE, '-D', 'BUILT=__DATE__" "__TIME__'), 'date time')
    assert.equal(used(NONE, '-D__DATE__=__TIMESTAMP__'), 'timestamp')
    assert.equal(used(NONE, '-Wp,-DBUILT=__TIME__'), 'time')
  })

  test('are not defined by what only begins like one', () => {
    assert.equal(used(ALL, '-D__DATE__X=1', '-U__TIME__', '-D__TIMESTAMP__(x)=1'), 'date time timestamp')
  })
})

test('only compiles that use neither __TIME__ nor __TIMESTAMP__ are looked up', () => {
  assert.equal(whyNotLookedUp(NONE), undefined)
  assert.equal(whyNotLookedUp({ ...NONE, usesDate: true }), undefined)
  assert.equal(whyNotLookedUp({ ...NONE, usesTime: true }), 'tells-time')
  assert.equal(whyNotLookedUp({ ...NONE, usesTimestamp: true }), 'tells-timestamp')
})

test('the date is that of the place', () =>
  assert.equal(localDate(NOON, { utcOffsetSeconds: 14 * 3_600 }), '2030-02-01'))

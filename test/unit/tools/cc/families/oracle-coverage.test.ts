import assert from 'node:assert/strict'
import { test } from 'node:test'
import { FAMILIES } from '../../../../../src/tools/cc/families/families.ts'
import { CHAPTERS } from '../../../../integration/oracle/chapters.ts'

test('the oracle is called with hundreds of command lines, and with every reason that a command line can give', () => {
  const rows = Object.values(CHAPTERS).flat()
  assert.ok(rows.length > 250)
  const given = new Set(
    rows
      .flatMap(({ place, textPlace }) => [place, textPlace])
      .map((place) => (place.at === 'local' ? place.reason : place.at)),
  )
  const refusing = Object.values(FAMILIES).flatMap(({ driver }) =>
    [...driver.options.whole.values()].flatMap(({ meaning }) => {
      if ('local' in meaning) return meaning.local
      return 'stage' in meaning && meaning.needsTree !== undefined ? meaning.needsTree : []
    }),
  )
  assert.deepEqual(
    [...new Set(refusing)].filter((reason) => !given.has(reason)),
    [],
  )
})

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { namespacesMissing, programsMissing } from '../../lab/support.ts'
import { AdviceRig } from './advice-rig.ts'
import { ADVICE } from './catalogue.ts'
import { ROWS } from './rows.ts'
import {
  ASKS_FOR_A_REPORT,
  ASKS_NOTHING,
  FOLLOWED_BY_COLLEAGUES,
  FOLLOWED_IN_A_LAN,
  NEEDS_ANOTHER_PLATFORM,
} from './without-rows.ts'

const skip = programsMissing('gcc', 'g++', 'clang', 'make', 'openssl') || namespacesMissing()

test('every piece of advice has a row, or is listed as having none', () => {
  const withRows = Object.values(ROWS).flatMap((rows) => rows.flatMap(({ advice }) => advice))
  const explained = [
    ...withRows,
    ...NEEDS_ANOTHER_PLATFORM,
    ...FOLLOWED_BY_COLLEAGUES,
    ...FOLLOWED_IN_A_LAN,
    ...ASKS_FOR_A_REPORT,
  ]
  assert.deepEqual(
    explained.filter((name) => !ADVICE.has(name)),
    [],
  )
  // Several situations may share one text.
  const texts = new Set(explained.map((name) => ADVICE.get(name)))
  const others = [...ADVICE].filter(([, text]) => !texts.has(text) && !ASKS_NOTHING.test(text))
  assert.deepEqual(others, [])
})

suite('following advice helps', { skip }, () => {
  const rig = new AdviceRig()
  before(() => rig.start())
  after(() => rig.stop())

  for (const [heading, rows] of Object.entries(ROWS)) {
    suite(heading, () => {
      for (const row of rows) test(row.advice.join(', '), { skip: row.skip ?? false }, () => rig.follow(row))
    })
  }
})

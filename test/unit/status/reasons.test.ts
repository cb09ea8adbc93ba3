import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { test } from 'node:test'
import { COMMON_REASONS } from '../../../src/action/local-reason.ts'
import { whyText } from '../../../src/cli/commands/why.ts'
import {
  briefMiss,
  briefReason,
  countedReason,
  describeMiss,
  localReason,
  missOfJob,
  reasonsOfJob,
} from '../../../src/status/reasons.ts'
import { LOCAL_REASONS, TOOL_REASONS } from '../../../src/tools/reasons.ts'

const JOB = {
  build: null,
  startedAt: 0,
  subject: 'main.c',
  compile: true,
  peer: null,
  way: null,
  cache: null,
  reason: null,
  miss: null,
  phases: { totalMs: 12 },
}

const MISSES = [
  'first-time',
  'other-directory',
  'compiler-changed',
  'arguments-changed',
  'environment-changed',
  'source-changed',
  'header-changed',
  'date-changed',
  'paths-changed',
  'expired',
  'other-words',
]

test('`hg why` gives each reason for compiling here, and what to do', () => {
  for (const reason of Object.keys(LOCAL_REASONS)) {
    const { why, remedy = '' } = localReason(reason, undefined, 'cc') ?? {}
    const text = whyText({ ...JOB, reason }, 0)
    assert.ok(text.includes(`Why locally: ${why}.\n`), reason)
    assert.match(remedy, /^[A-Z`].{10,}\.$/, reason)
    assert.ok(text.includes(remedy), reason)
  }
})

test('and each reason for a miss', () => {
  for (const miss of MISSES) {
    const { why = '', remedy = '' } = describeMiss(miss, 'cc') ?? {}
    assert.ok(remedy !== '', miss)
    assert.ok(whyText({ ...JOB, peer: 'pi', miss }, 0).includes(`${why}.\n  ${remedy}`), miss)
  }
  assert.match(describeMiss('header-changed: /a.h and 2 more')?.why ?? '', /: \/a\.h and 2 more$/)
})

test('a crate gets no advice for C, and a C source does', () => {
  const aboutC = /`as`|-march|clang|gcc|GCC|__DATE__|CPATH|-D|header|preprocess/
  const crate = { ...JOB, subject: 'src/lib.rs (rustc)' }
  for (const reason of Object.keys({ ...COMMON_REASONS, ...TOOL_REASONS.rustc.own }))
    assert.doesNotMatch(whyText({ ...crate, reason }, 0), aboutC)
  for (const miss of MISSES) assert.doesNotMatch(whyText({ ...crate, miss }, 0), aboutC)
  assert.match(whyText({ ...JOB, reason: 'host-specific', cause: '-march=native' }, 0), /-march=x86/)
})

test('“No action needed” never stands beside an action', () => {
  const advice = { why: '-g', remedy: 'Add a map.', needsRecipe: true }
  for (const reason of Object.keys(LOCAL_REASONS))
    for (const miss of MISSES)
      for (const facts of [{}, { isCached: true }, { sharing: advice }]) {
        const text = whyText({ ...JOB, reason, miss, ...facts }, 0)
        const kinds = text.match(/^ {2}.*/gm)?.map((remedy) => remedy.includes('No action needed'))
        assert.equal(new Set(kinds).size, 1, text)
      }
})

test('no two reasons read the same in a summary, and one of a later version reads as its code', () => {
  const brief = Object.keys(LOCAL_REASONS).map(briefReason)
  assert.equal(new Set(brief).size, brief.length)
  assert.deepEqual([briefReason('moon-phase'), briefMiss('moon-phase')], ['moon phase', 'moon phase'])
  assert.equal(localReason('toString'), undefined)
})

test('a reason reads as English after any count', () => {
  assert.deepEqual(
    [countedReason(1, 'configure-test'), countedReason(2, 'configure-test'), countedReason(1, 'no-peers')],
    ['1 configure test', '2 configure tests', '1 with no other machine'],
  )
})

test('no cache hit is promised for a compile that failed', () => {
  const remedy = (exitCode: number | null, reason = 'no-peers') =>
    missOfJob({ ...JOB, miss: 'first-time', cache: null, exitCode, reason })?.remedy ?? ''
  assert.match(remedy(1), /It failed/)
  assert.match(remedy(null, 'remote-failed'), /It failed/)
})

test('a cache hit is promised only if the cache holds the result', () => {
  const text = (facts: object) => whyText({ ...JOB, miss: 'first-time', exitCode: 0, ...facts }, 0)
  assert.match(text({ isCached: true }), /will be a cache hit/)
  assert.match(text({ isCached: false }), /may run it again/)
  assert.doesNotMatch(text({}), /cache hit|again/)
})

test('a larger cache is advised only for a result that gets stored', () => {
  const advises = (isCached: boolean) =>
    /--cache-size/.test(missOfJob({ ...JOB, miss: 'expired', exitCode: 0, isCached })?.remedy ?? '')
  assert.deepEqual([advises(true), advises(false)], [true, false])
})

test('a remedy that loses its "No action needed" still spells the manual’s paths correctly', () => {
  const remedies = Object.keys(LOCAL_REASONS).map(
    (reason) => reasonsOfJob({ ...JOB, reason, miss: 'arguments-changed' }).local?.remedy ?? '',
  )
  const paths = remedies.flatMap((remedy) => remedy.match(/docs\/[\w/-]+\.md/gi) ?? [])
  assert.ok(paths.includes('docs/cuda.md') && paths.includes('docs/compiler-support.md'))
  for (const path of paths) assert.ok(existsSync(new URL(`../../../${path}`, import.meta.url)), path)
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type ActivityRequest, decodeActivityRequest, encodeActivityRequest } from '../../../src/protocols/activity.ts'

test('what is asked arrives, within a frame of 64 bytes', () => {
  const requests: readonly ActivityRequest[] = [
    { about: 'jobs', since: 1_766_000_000_000, after: 4_711 },
    { about: 'build', id: '9f86d081884c7d65' },
    { about: 'job', id: 12 },
  ]
  for (const request of requests) {
    const frame = encodeActivityRequest(request)
    assert.ok(frame.length <= 64)
    assert.deepEqual(decodeActivityRequest(frame), request)
  }
})

test('anything else is no request', () => {
  for (const text of ['', 'jobs', 'jobs -1 0', 'jobs 1 2 3', 'build ../etc', 'job x', `build ${'a'.repeat(41)}`]) {
    assert.equal(decodeActivityRequest(Buffer.from(text)), undefined, text)
  }
})

test('a request has the bytes that released versions send', () => {
  const sent = (request: ActivityRequest) => Buffer.from(encodeActivityRequest(request)).toString()
  assert.equal(sent({ about: 'jobs', since: 1_766_000_000_000.5, after: 4_711 }), 'jobs 1766000000000 4711')
  assert.equal(sent({ about: 'jobs', since: -1, after: 0 }), 'jobs 0 0')
  assert.equal(sent({ about: 'build', id: '9f86d081884c7d65' }), 'build 9f86d081884c7d65')
  assert.equal(sent({ about: 'job', id: 12 }), 'job 12')
})

test('the schema accepts exactly the requests of the released grammar', () => {
  const released = /^(?:jobs \d{1,15} \d{1,15}|build [\w-]{1,40}|job \d{1,15})$/
  const words = ['jobs', 'job', 'build', 'constructor', '', '0', '1e3', '7\n', 'a-b', '9'.repeat(15), '9'.repeat(16)]
  const extended = (lines: readonly string[]) => lines.flatMap((line) => words.map((word) => `${line} ${word}`))
  const pairs = extended(words)
  const triples = extended(pairs)
  for (const line of [...words, ...pairs, ...triples, ...extended(triples)])
    assert.equal(decodeActivityRequest(Buffer.from(line)) !== undefined, released.test(line), JSON.stringify(line))
})

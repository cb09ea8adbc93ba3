import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../src/base/data/digest.ts'
import { RECORD_VERSIONS_MAX } from '../../../src/base/launcher/record-constants.ts'
import { decodeDetails } from '../../../src/repeats/record-details.ts'
import { newVersion, versionsIn, withVersion } from '../../../src/repeats/record-format.ts'
import { SimRandom } from '../../sim/random.ts'

const NAME = sha256('a call')

function recordOf(...versions: readonly (readonly [identity: string, body: string])[]): Buffer {
  let record: Buffer = Buffer.alloc(0)
  for (const [identity, body] of versions) {
    const version = newVersion(NAME, Buffer.from(body), Buffer.from(sha256(identity), 'hex'), '{}')
    assert(version)
    record = withVersion(versionsIn(NAME, record), version)
  }
  return record
}

const bodies = (record: Buffer, name = NAME) => versionsIn(name, record).map(({ body }) => body.toString())

test('a record keeps its latest versions, and one of each identity', () => {
  assert.deepEqual(bodies(recordOf(['a', '1'], ['b', '2'], ['a', '3'])), ['3', '2'])
  const many = Array.from({ length: RECORD_VERSIONS_MAX + 2 }, (_, at) => [`${at}`, `${at}`] as const)
  assert.deepEqual(bodies(recordOf(...many)), ['5', '4', '3', '2'])
})

test('a record under another name has no versions', () => {
  assert.deepEqual(bodies(recordOf(['a', '1']), sha256('another call')), [])
})

test('a damaged record has only bodies that were written, and its details are read without an error', () => {
  const record = recordOf(['a', 'first'], ['b', 'second'])
  for (let seed = 1; seed <= 500; seed += 1) {
    const random = new SimRandom(seed)
    const damaged = Buffer.from(record.subarray(0, record.length - (seed % 2) * random.float() * record.length))
    damaged[Math.floor(random.float() * damaged.length)] = Math.floor(random.float() * 256)
    for (const version of versionsIn(NAME, damaged)) {
      assert.ok(['first', 'second'].includes(version.body.toString()), `seed ${seed}`)
      assert.equal(decodeDetails(version), undefined)
    }
  }
})

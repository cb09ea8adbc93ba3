import assert from 'node:assert/strict'
import { test } from 'node:test'
import { agreesWith, hasImagesFor, parseDeviceQuery } from '../../../../src/tools/nvcc/native.ts'

function objectWith(...architectures: readonly number[]): Buffer {
  const images = architectures.map((architecture) => {
    const image = Buffer.alloc(80)
    image.writeUInt32LE(64, 4)
    image.writeBigUInt64LE(16n, 8)
    image.writeUInt32LE(architecture, 28)
    return image
  })
  const header = Buffer.from('50ed55ba010010000000000000000000', 'hex')
  header.writeBigUInt64LE(BigInt(80 * images.length), 8)
  return Buffer.concat([Buffer.from('host code'), header, ...images])
}

test('the device query names architectures, fails without a GPU, or is not understood', () => {
  assert.equal(parseDeviceQuery(0, '86,120', ''), '86,120')
  assert.equal(parseDeviceQuery(1, '', ''), 'none')
  for (const stdout of ['', '86\n', 'none']) assert.equal(parseDeviceQuery(0, stdout, ''), undefined)
  assert.equal(parseDeviceQuery(undefined, '86', ''), undefined)
  assert.equal(parseDeviceQuery(0, '86', 'a message'), undefined)
})

test('a dry run agrees if it compiles for every GPU, or warns that there is none', () => {
  const agrees = (answer: string, images: readonly number[], printed = '') =>
    agreesWith({ query: '', answer }, images, printed)
  const warning = "nvcc warning : Cannot find valid GPU for '-arch=native', default arch is used"
  assert(agrees('86,89', [89, 86, 80]) && agrees('none', [75, 75], warning))
  assert(!agrees('86,89', [86]) && !agrees('none', [75]) && !agrees('75', [75, 75], warning))
})

test('an object must have exactly the expected images', () => {
  assert(hasImagesFor(objectWith(120, 86), [86, 120]))
  for (const others of [[], [86], [86, 89], [86, 86, 120]]) assert(!hasImagesFor(objectWith(120, 86), others))
  assert(!hasImagesFor(Buffer.concat([objectWith(86), objectWith(89)]), [86]))
})

test('an object that is cut short is never accepted', () => {
  const object = objectWith(86, 89)
  for (let length = 0; length < object.length; length += 1) assert(!hasImagesFor(object.subarray(0, length), [86, 89]))
})

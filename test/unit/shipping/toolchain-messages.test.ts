import assert from 'node:assert/strict'
import { posix } from 'node:path'
import { test } from 'node:test'
import { sha256 } from '../../../src/base/data/digest.ts'
import { HybridgridError } from '../../../src/base/errors.ts'
import {
  decodeInventory,
  decodeToolchainRequest,
  encodeToolchainMessage,
  type ToolchainRequest,
} from '../../../src/protocols/toolchain-transfer.ts'
import {
  INVENTORY_ENTRIES_MAX,
  isInventory,
  type ToolchainInventory,
} from '../../../src/toolchain/shipping/inventory.ts'
import { SimRandom } from '../../sim/random.ts'
import { seeds } from '../tools/seeds.ts'
import { inventoryOf } from './inventories.ts'

const INVENTORY = inventoryOf('sdk', ['driver', 'cc1'])
const { id, driver } = INVENTORY
const REQUESTS: readonly ToolchainRequest[] = [
  { ask: 'inventory', id, driver },
  { ask: 'file', id, digest: sha256('cc1'), offset: 0 },
]
const NAMES = ['opt', 'sdk', 'bin', 'gcc', 'lib', '0', 'a', 'a', 'b', '..', '.', '', 'proc', 'dev', 'a:b', '\0']
const ODD_VALUES = [null, -1, 0.5, 2 ** 53, '', '..', 'x'.repeat(5000), true, [], {}, [null], sha256('other')]

test('manifests and requests survive encoding, and unknown fields of a manifest are dropped', () => {
  assert.deepEqual(decodeInventory(Buffer.from(JSON.stringify({ ...INVENTORY, later: 1 }))), INVENTORY)
  for (const request of REQUESTS) assert.deepEqual(decodeToolchainRequest(encodeToolchainMessage(request)), request)
})

test('a manifest is refused if its driver is not among its files, or it exceeds a limit', () => {
  const many = Array.from({ length: INVENTORY_ENTRIES_MAX + 1 }, (_, index) => `${index}`)
  const resized = INVENTORY.files.map((file, bytes) => ({ ...file, digest: sha256('same'), bytes }))
  const refused = [
    { ...INVENTORY, driver: '/bin/sh' },
    { ...INVENTORY, links: [{ path: driver, target: driver }] },
    { ...INVENTORY, files: resized },
    { ...INVENTORY, files: INVENTORY.files.map((file) => ({ ...file, bytes: 2 ** 40 })) },
    inventoryOf('sdk', many),
  ]
  assert.deepEqual(refused.filter(isInventory), [])
})

test('no accepted manifest has a path that is unnormalized, is the kernel’s, or leads through a file or link', () => {
  let accepted = 0
  for (const seed of seeds('1-3000')) {
    const random = new SimRandom(seed)
    const name = () => random.pick(NAMES)
    const path = () =>
      `${random.pick(['', '/', '/a/', '/opt/sdk/lib/', '/opt/sdk/bin/gcc/'])}${name()}${random.pick(['', `/${name()}`])}`
    const some = <T>(make: () => T) => Array.from({ length: random.integer(0, 1) }, make)
    const inventory = {
      ...INVENTORY,
      files: [...INVENTORY.files, ...some(() => ({ path: path(), digest: sha256(''), bytes: 0 }))],
      links: [...INVENTORY.links, ...some(() => ({ path: path(), target: path() }))],
      folders: some(path),
      libraryFolders: some(path),
    }
    if (!isInventory(inventory)) continue
    accepted += 1
    assertSafe(inventory, seed)
  }
  assert(accepted > 0)
})

test('a damaged message is either valid or refused with our own error', () => {
  for (const seed of seeds('1-1000')) {
    const random = new SimRandom(seed)
    const inventory = decoded(decodeInventory, damaged(INVENTORY, random), seed)
    if (inventory !== undefined) assertSafe(inventory, seed)
    const request = decoded(decodeToolchainRequest, damaged(random.pick(REQUESTS), random), seed)
    if (request?.ask === 'inventory') assert.equal(posix.resolve('/', request.driver), request.driver, `seed ${seed}`)
    if (request?.ask !== 'file') continue
    assert.match(request.digest, /^[0-9a-f]{64}$/, `seed ${seed}`)
    assert(Number.isSafeInteger(request.offset) && request.offset >= 0, `seed ${seed}`)
  }
})

function assertSafe({ files, links, folders, libraryFolders }: ToolchainInventory, seed: number): void {
  const taken = [...files, ...links].map(({ path }) => path)
  assert.equal(new Set(taken).size, taken.length, `seed ${seed}`)
  for (const path of [...taken, ...folders]) {
    assert.equal(posix.resolve('/', path), path, `seed ${seed}`)
    assert.doesNotMatch(path, /^\/(?:proc|dev|sys)(?:\/|$)|\0/, `seed ${seed}`)
    assert(!taken.some((above) => path.startsWith(`${above}/`)), `seed ${seed}: ${path}`)
  }
  for (const { digest } of files) assert.match(digest, /^[0-9a-f]{64}$/, `seed ${seed}`)
  assert.doesNotMatch(libraryFolders.join(), /[:;$]/, `seed ${seed}`)
}

/** A message with one value replaced, one byte changed, or its end cut off. */
function damaged(message: object, random: SimRandom): Uint8Array {
  let countdown = random.integer(0, 'ask' in message ? 8 : 45)
  const frame = Buffer.from(
    JSON.stringify(message, (_, value) => (countdown-- === 0 ? random.pick(ODD_VALUES) : value)),
  )
  if (countdown < 0) return frame
  frame[random.integer(0, frame.length - 1)] = random.integer(0, 255)
  return random.float() < 0.2 ? frame.subarray(0, random.integer(0, frame.length)) : frame
}

function decoded<T>(decode: (frame: Uint8Array) => T, frame: Uint8Array, seed: number): T | undefined {
  try {
    return decode(frame)
  } catch (error) {
    assert(error instanceof HybridgridError, `seed ${seed}: ${error}`)
    return undefined
  }
}

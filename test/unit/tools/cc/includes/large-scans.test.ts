import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import { LARGE_SCAN_MIN_BYTES } from '../../../../../src/inputs/path-table.ts'
import { type ScanLarge, scansInThreads } from '../../../../../src/tools/cc/includes/large-scans.ts'
import { treeBench, treeBenchOver } from '../trees/tree-rig.ts'
import { scanOf } from './scan-of.ts'

const LARGE = `#include "x.h"\n${' '.repeat(LARGE_SCAN_MIN_BYTES)}`
const scanned = (text: string) => ({ digest: sha256(text), bytes: Buffer.byteLength(text), scan: scanOf(text) })

function project(scanLarge: ScanLarge) {
  const { files } = treeBench({ '/ws/a.c': '#include "large.h"\n', '/ws/large.h': LARGE, '/ws/x.h': '', '/ws/y.h': '' })
  const bench = treeBenchOver(files, undefined, { scanLarge })
  return { files, lastHeader: async () => (await bench.tree('-c', 'a.c')).tree.files.at(-1)?.path }
}

test('a thread gives the digest and the scan of a file', async () => {
  assert.deepEqual(await scansInThreads()(import.meta.filename), scanned(readFileSync(import.meta.filename, 'utf8')))
})

test('a large header is scanned once for all who wait, and the main thread does not read it', async ({ mock }) => {
  const scanLarge = mock.fn(async () => scanned(LARGE))
  const { files, lastHeader } = project(scanLarge)
  const read = mock.method(files, 'read')
  assert.deepEqual(await Promise.all([lastHeader(), lastHeader()]), ['/ws/x.h', '/ws/x.h'])
  assert.equal(scanLarge.mock.callCount(), 1)
  assert.ok(read.mock.calls.every((call) => call.arguments[0] !== '/ws/large.h'))
})

test('the scan of a file that changed meanwhile is not used', async () => {
  const { files, lastHeader } = project(async () => {
    files.write('/ws/large.h', LARGE.replace('x.h', 'y.h'))
    return scanned(LARGE)
  })
  assert.equal(await lastHeader(), '/ws/y.h')
})

test('if the thread fails, the main thread scans', async () => {
  assert.equal(await project(async () => undefined).lastHeader(), '/ws/x.h')
})

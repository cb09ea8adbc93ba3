import assert from 'node:assert/strict'
import { test } from 'node:test'
import { compress, decompress } from '../../../../src/protocols/compression.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import type { ExpectedOutput } from '../../../../src/toolchain/formats/outputs.ts'
import { defectiveOutput } from '../../../../src/toolchain/formats/outputs.ts'
import { lacksOptionalOutput } from '../../../../src/tools/cc/calls/expected-outputs.ts'
import { compiled, REQUEST, shipmentOf, workerBench } from '../../worker/worker-rig.ts'

/** A WebAssembly module with one empty custom section: the shortest complete object. */
const OBJECT = '\0asm\x01\0\0\0\0\x01\0'
const RULE = 'main.o: main.c \\\n a.h\n'
const EXPECTED: readonly ExpectedOutput[] = [
  { path: 'main.o', kind: 'object' },
  { path: 'main.d', kind: 'text' },
]

function filesOf(files: Readonly<Record<string, string>>) {
  return new Map(Object.entries(files).map(([path, text]) => [path, Buffer.from(text, 'latin1')]))
}

function answerWith(files: Readonly<Record<string, string>>, exitCode = 0, stderr = '') {
  const outputs = [...filesOf(files)].map(([path, bytes]) => ({ path, bytes }))
  const { client } = workerBench({ run: async () => compiled({ exitCode, outputs, stderr: Buffer.from(stderr) }) })
  const request = { ...REQUEST, args: ['-MD', ...REQUEST.args], outputs: ['main.o', 'main.d'] }
  const inputs = shipmentOf({ '/home/ada/project/main.c': '' })
  return client('ada')('worker' as PeerId, request, inputs, new AbortController().signal, EXPECTED)
}

test('a complete answer is accepted, and so is a failure without outputs', async () => {
  assert.equal((await answerWith({ 'main.o': OBJECT, 'main.d': RULE })).outputs.size, 2)
  assert.equal((await answerWith({}, 1)).exitCode, 1)
})

test('a driver that writes nothing and says why is not blamed', async () => {
  assert.equal((await answerWith({}, 0, "clang: warning: n.sx: 'linker' input unused")).outputs.size, 0)
})

for (const [what, files] of Object.entries({
  'nothing at all': {},
  'no object': { 'main.d': RULE },
  'an empty object': { 'main.o': '', 'main.d': RULE },
  'a truncated object': { 'main.o': OBJECT.slice(0, -1), 'main.d': RULE },
  'something else for an object': { 'main.o': 'No space left on device\n', 'main.d': RULE },
  'no dependency file': { 'main.o': OBJECT },
  'an empty dependency file': { 'main.o': OBJECT, 'main.d': '' },
  'a dependency file that ends within a line': { 'main.o': OBJECT, 'main.d': RULE.slice(0, -2) },
  'a dependency file that ends within a rule': { 'main.o': OBJECT, 'main.d': RULE.slice(0, -5) },
})) {
  test(`success with ${what} is a malformed answer`, async () => {
    await assert.rejects(answerWith(files), { reason: { code: 'REMOTE_MALFORMED' } })
  })
}

test('extra outputs are checked against the format that their extension stands for', () => {
  const isDefective = (path: string, text: string) =>
    defectiveOutput([{ path, kind: 'optional' }], filesOf({ [path]: text })) !== undefined
  for (const [path, sound, ...defective] of [
    ['a.dwo', OBJECT, '', '\0'.repeat(64)],
    ['a.gcno', 'oncg*22B\0\0\0\0', '', 'oncg'],
    ['a.su', '', 'a.c:1:5:f\t16\tsta'],
    ['a.lst', 'GAS LISTING\n', '\0'.repeat(64)],
  ] as const) {
    assert.equal(isDefective(path, sound), false, path)
    for (const text of defective) assert.equal(isDefective(path, text), true, `${path}: ${JSON.stringify(text)}`)
  }
})

test('a frame with fewer bytes than announced is malformed', async () => {
  const frame = await compress(Buffer.alloc(100, 'object'))
  await assert.rejects(decompress(frame, 101), { reason: { code: 'COMPRESSION_MALFORMED' } })
})

test('a `.dwo` may be absent only if the object names none, and other optional outputs never silently', () => {
  const lacks = (path: string, object: string) =>
    lacksOptionalOutput(
      [
        { path: 'main.o', kind: 'object' },
        { path, kind: 'optional' },
      ],
      filesOf({ 'main.o': object }),
    )
  assert.deepEqual(
    [lacks('main.dwo', '.text'), lacks('main.dwo', 'main.dwo'), lacks('main.su', '.text')],
    [false, true, true],
  )
})

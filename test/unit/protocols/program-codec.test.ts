import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { encode } from 'cborg'
import { INPUT_MAX_BYTES, PROGRAM_FILES_MAX } from '../../../src/base/limits/limits.ts'
import {
  decodeProgramRequest,
  encodeProgramRequest,
  ProgramCodecError,
  type ProgramRequest,
} from '../../../src/protocols/program.ts'
import { seededBuffer } from '../launcher/seeded-bytes.ts'

const REQUEST: ProgramRequest = {
  target: 'arm64',
  tool: 'g++-12',
  args: ['hello.cc', '-o', 'hello'],
  cwd: '/home/ada',
  env: ['LANG=C'],
  folders: ['src'],
  files: [{ path: 'hello.cc', bytes: 10 }],
  sentBytes: 12,
  outputs: ['hello'],
}

test('a request comes out as it went in', () => {
  assert.deepEqual(decodeProgramRequest(encodeProgramRequest(REQUEST)), REQUEST)
})

suite('a request that is none is refused', () => {
  const bad: Readonly<Record<string, Record<string, unknown>>> = {
    'a tool with a folder': { tool: '../gcc' },
    'a tool that is an option': { tool: '-gcc' },
    'a target that is none': { target: 'a/b' },
    'a folder that is not absolute': { cwd: 'home' },
    'a path with a NUL': { files: [{ path: 'a\0', bytes: 1 }] },
    'a file without a size': { files: [{ path: 'a' }] },
    'files beyond the bound together': { files: ['a', 'b'].map((path) => ({ path, bytes: INPUT_MAX_BYTES })) },
    'more files than are taken': {
      files: Array.from({ length: PROGRAM_FILES_MAX + 1 }, () => ({ path: 'a', bytes: 0 })),
    },
    'more bytes on the wire than files can be packed into': { sentBytes: 2 ** 20 },
    'more outputs than come back': { outputs: Array.from({ length: 17 }, (_, index) => `${index}`) },
    'arguments that are no list': { args: 'hello.cc' },
  }
  for (const [why, changes] of Object.entries(bad)) {
    test(why, () => assert.throws(() => decodeProgramRequest(encode({ ...REQUEST, ...changes })), ProgramCodecError))
  }
  test('and whatever else', () => {
    for (let seed = 0; seed < 500; seed += 1) {
      const frame = seededBuffer(seed, seed % 80)
      assert.throws(() => decodeProgramRequest(frame), ProgramCodecError, `seed ${seed}`)
    }
  })
})

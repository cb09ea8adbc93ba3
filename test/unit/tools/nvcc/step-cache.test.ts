import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bytesOf } from '../../../../src/base/data/content.ts'
import { sha256 } from '../../../../src/base/data/digest.ts'
import type { ToolchainId } from '../../../../src/toolchain/toolchain.ts'
import { parseDeviceStep } from '../../../../src/tools/nvcc/steps/device-step.ts'
import { stepIdentity } from '../../../../src/tools/nvcc/steps/step-identity.ts'

const cicc = (stem: string) =>
  `cicc -arch compute_80 --include_file_name ${stem}-3_a.fatbin.c --stub_file_name /tmp/${stem}-6_a.stub.c /tmp/${stem}-8_a.ii -o /tmp/${stem}-6_a.ptx`
const ptxas = (stem: string) => `ptxas -arch=sm_80 /tmp/${stem}-6_a.ptx -o /tmp/${stem}-9_a.cubin`
const [FIRST, SECOND] = ['tmpxft_00000001_00000000', 'tmpxft_0000beef_00000000']

function identityOf(command: string, { input = 'code', cwd = '/p', toolchain = 'a' } = {}) {
  const step = parseDeviceStep(command.split(' ')) ?? assert.fail(command)
  const bytes = Buffer.from(input)
  const files = step.inputs.map((path) => ({ path, digest: sha256(bytes), bytes: bytes.length, mtimeSeconds: 0 }))
  return stepIdentity({ step, toolchain: toolchain as ToolchainId, cwd, files, contents: [bytes] })
}

function resultOf(outputs: Record<string, string>, stderr = '') {
  const files = new Map(Object.entries(outputs).map(([name, text]) => [name, Buffer.from(text)]))
  return { outputs: files, stdout: Buffer.alloc(0), stderr: Buffer.from(stderr) }
}

test("a step's key covers its code, options and toolkit, but not the names of its files", () => {
  const key = identityOf(cicc(FIRST))?.key ?? assert.fail()
  assert.equal(identityOf(cicc(SECOND))?.key, key)
  assert.notEqual(identityOf(`${cicc(FIRST)} -ftz=1`)?.key, key)
  for (const change of [{ input: 'other' }, { cwd: '/q' }, { toolchain: 'b' }])
    assert.notEqual(identityOf(cicc(FIRST), change)?.key, key, JSON.stringify(change))
  assert.equal(identityOf(ptxas(SECOND), { cwd: '/q' })?.key, identityOf(ptxas(FIRST))?.key ?? assert.fail())
})

test('a hit has the temporary names of its own call', () => {
  const written = (stem: string) =>
    resultOf(
      { [`/tmp/${stem}-6_a.stub.c`]: `#include "${stem}-3_a.fatbin.c"\n`, [`/tmp/${stem}-6_a.ptx`]: 'ret;' },
      `/tmp/${stem}-8_a.ii: warning\n`,
    )
  const stored = identityOf(cicc(FIRST))?.toStored(written(FIRST)) ?? assert.fail()
  const { outputs, stderr } = identityOf(cicc(SECOND))?.fromStored(stored) ?? assert.fail()
  const expected = written(SECOND)
  assert.deepEqual(new Map([...outputs].map(([name, content]) => [name, bytesOf(content)])), expected.outputs)
  assert.deepEqual(stderr, expected.stderr)
})

test('a step is not cached if a temporary name could be more than text', () => {
  assert.equal(identityOf(cicc(FIRST), { input: `char name[] = "${FIRST}";` }), undefined)
  assert.equal(identityOf(`${cicc(FIRST)} -olto /tmp/${FIRST}-7_a.ltoir`), undefined)
  assert.equal(identityOf('ptxas -arch=sm_80 /tmp/a.ptx -o /tmp/a.cubin'), undefined)
  const cubin = (text: string) => identityOf(ptxas(FIRST))?.toStored(resultOf({ [`/tmp/${FIRST}-9_a.cubin`]: text }))
  assert.notEqual(cubin('\x7fELF\0'), undefined)
  assert.equal(cubin(`\x7fELF\0${FIRST}-6_a.ptx`), undefined)
  for (const text of [`${FIRST}-1_unknown`, 'a\0b'])
    assert.equal(identityOf(cicc(FIRST))?.toStored(resultOf({ [`/tmp/${FIRST}-6_a.ptx`]: text })), undefined)
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { binaryPlatform, fitsPlatform } from '../../../../src/cli/selftest/compile-checks.ts'
import { SimRandom } from '../../../sim/random.ts'
import { elfHeader } from './fake-mesh.ts'

const MACH_O = Buffer.concat([Buffer.from('cffaedfe0c000001', 'hex'), Buffer.alloc(56)])
const PE = Buffer.concat([Buffer.from('MZ'), Buffer.alloc(58), Buffer.from('40000000504500006486', 'hex')])

test('a program fits only the system and the processor that its header names', () => {
  const machines = ['linux arm64', 'linux x64', 'darwin arm64', 'darwin x64', 'win32 x64', 'win32 arm64']
  const fitting = (bytes: Buffer) =>
    machines.filter((machine) => {
      const [os = '', arch = ''] = machine.split(' ')
      const binary = binaryPlatform(bytes)
      return binary !== undefined && fitsPlatform(binary, { os, arch })
    })
  assert.deepEqual([elfHeader(183), MACH_O, PE, Buffer.alloc(64)].map(fitting), [
    ['linux arm64'],
    ['darwin arm64'],
    ['win32 x64'],
    [],
  ])
})

test('a damaged or truncated header is never read past its end', () => {
  for (let seed = 1; seed <= 300; seed++) {
    const random = new SimRandom(seed)
    const below = (bound: number) => Math.floor(random.float() * bound)
    const bytes = Buffer.from([elfHeader(62), MACH_O, PE][seed % 3] ?? [])
    bytes[below(bytes.length)] = below(256)
    assert.doesNotThrow(() => binaryPlatform(bytes.subarray(0, bytes.length - below(8))), `seed ${seed}`)
  }
})

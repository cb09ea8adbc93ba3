import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { type Command, clangCommands, driverCommands } from '../../../../../src/tools/cc/toolchain/driver-commands.ts'

const SEEDED = { seed: 1, numRuns: 500 }

const argument = fc.string({ unit: fc.constantFrom(...'as-/.=() \t\r"\\$\'é', '(in-process)') })
const commands = fc.array(fc.array(argument, { minLength: 1 }))

const quoted = (arg: string) => `"${arg.replace(/["\\$]/g, '\\$&')}"`
/** As `execute` in gcc's driver does. */
const quotedIfNeeded = (arg: string) => (/^[\w/.-]+$/.test(arg) ? arg : quoted(arg))

function printed(all: readonly Command[], quote: (arg: string) => string, before: string, lineEnd: string): string {
  const lines = all.flatMap((command) => [before, ` ${command.map(quote).join(' ')}`])
  return ['Target: x86_64-linux-gnu', ...lines, ''].join(lineEnd)
}

test('the commands that gcc and clang print are read back exactly', () => {
  const property = fc.property(commands, fc.constantFrom('\n', '\r\n'), (all, lineEnd) => {
    const expected = all.map((command) => [...command])
    const ofClang = printed(all, quoted, ' (in-process)', lineEnd)
    assert.deepEqual(driverCommands(printed(all, quotedIfNeeded, "COLLECT_GCC_OPTIONS='-c'", lineEnd)), expected)
    assert.deepEqual(driverCommands(ofClang), expected)
    assert.deepEqual(clangCommands(ofClang), expected)
  })
  fc.assert(property, SEEDED)
})

test('a backslash outside quotes is literal, as in what gcc prints for -v on Windows', () => {
  assert.deepEqual(driverCommands(' C:\\gcc\\cc1.exe -I dir\\ a.s\r\n'), [['C:\\gcc\\cc1.exe', '-I', 'dir\\', 'a.s']])
})

test("gcc's commands are not taken for clang's", () => {
  assert.deepEqual(clangCommands(' /gcc/collect2 "-fuse-ld=lld"\n'), [])
})

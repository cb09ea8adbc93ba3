import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { PaddedSource } from '../../../../../src/tools/cc/incremental/padded-source.ts'

const bytesOf = (text: string) => Buffer.from(text, 'latin1')

/** `|` marks the place of the padding, if there is one. */
const SOURCES = [
  '#include <a>\n|\nint n;\n',
  '\xef\xbb\xbf// a\n/* b\n#include <no> */\n#include "a"\r\n\r\n  #  include <b>\r\n|\r\nint n;',
  '#ifdef A\n#include <a>\n#endif\n#define B \\\n1\n|\nint n;\n',
  '#include <a> /* b\n\n*/\n|\nint n;\n',
  '#include "a/*b"\nint n;|\n/* */\n',
  '#include <a>\n|\nint n;\n#include <late>\n\nint m;\n',
  'int n;\n#include <a>\n\nint m;\n',
  '#include <a>\n\n',
  '#include <a>\nauto s = R"(\n)";\n',
  '#include <a>\nint a\\\nb;\n',
]

for (const marked of SOURCES)
  test(`the padding of ${JSON.stringify(marked)}`, () => {
    const padded = PaddedSource.of(bytesOf(marked.replace('|', '')))
    assert.equal(padded?.prefix.length ?? -1, marked.indexOf('|'))
  })

test('padding only adds spaces at the end of one line', () => {
  const pieces = ['#include <a>', '#if 1', '\n', '\n', '\r\n', '\\', '/*', '*/', '//', '"', '<', ' ', 'int n;', 'R"(']
  const texts = fc.array(fc.constantFrom(...pieces), { maxLength: 30 }).map((all) => `#include <a>${all.join('')}`)
  const linesOf = (bytes: Buffer) => `${bytes}`.split(/\r?\n/).map((line) => line.trimEnd())
  const property = fc.property(texts, (text) => {
    const source = bytesOf(text)
    const padded = PaddedSource.of(source)
    if (padded === undefined) return
    assert.equal(padded.pad(source).length, padded.bytes)
    assert.deepEqual(linesOf(padded.pad(source)), linesOf(source))
    assert.doesNotMatch(`${padded.prefix}`, /R"|\\\s*$/)
  })
  fc.assert(property, { seed: 1, numRuns: 500 })
})

test('a version fits only with the same beginning and last byte, and within the size', () => {
  const padded = PaddedSource.of(bytesOf('#include <a>\n\nint n;\n'))
  const fitting = ['\nlong m;\n', 'int n;\n', '\nint n;', `\n${'x'.repeat(100_000)}\n`, '\n\n'].map((rest) =>
    padded?.fits(bytesOf(`#include <a>\n${rest}`)),
  )
  assert.deepEqual(fitting, [true, false, false, false, false])
})

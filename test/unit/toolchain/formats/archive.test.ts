import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { readArchive } from '../../../../src/toolchain/formats/archive.ts'
import { readLinkPart } from '../../../../src/tools/cc/links/link-part.ts'
import { quotedSources } from '../../../../src/tools/cc/links/quoted-sources.ts'

const header = (name: string, size: number, time = 0) =>
  `${name.padEnd(16)}${String(time).padEnd(12)}0     0     644     ${String(size).padEnd(10)}\`\n`
const archive = (name: string, contents: string, time: number) =>
  Buffer.from(`!<arch>\n${header('/', 4, time)}\0\0\0\0${header(name, 3, time)}${contents}\n`)
const thin = (field: string) =>
  Buffer.from(`!<thin>\n${header('//', 14)}../a.o/\n/b.o/\n${header(field, 900)}${header('/8', 7)}`)

describe('an archive', () => {
  test('has a digest that covers names and contents, but not times', () => {
    const archives = [
      archive('a.o/', 'abc', 1),
      archive('a.o/', 'abc', 2),
      archive('b.o/', 'abc', 1),
      archive('a.o/', 'abd', 1),
    ]
    const digests = archives.map((bytes) => readArchive(bytes)?.digest())
    assert.deepEqual(
      digests.map((digest) => digests.indexOf(digest)),
      [0, 0, 2, 3],
    )
  })

  test('names its members if it is thin, unless they are in another archive', () => {
    assert.deepEqual(readArchive(thin('/0'))?.paths, ['../a.o', '/b.o'])
    assert.equal(readArchive(thin('/0:68')), undefined)
  })

  test('is read without an error whichever byte is damaged or missing', () => {
    for (const bytes of [archive('a.o/', 'abc', 1), thin('/0')]) {
      for (let at = 0; at < bytes.length; at += 1) {
        for (const damaged of [
          bytes.subarray(0, at),
          ...[0, 0x20, 0x2f, 0x39, 0xff].map((byte) => Buffer.from(bytes).fill(byte, at, at + 1)),
        ])
          assert.doesNotThrow(() => readLinkPart(damaged), `byte ${at}`)
      }
    }
  })
})

test('the sources that a link quotes are those that its messages locate', () => {
  const messages =
    "In function 'f',\n    inlined from 'g' at b.c:3:1:\n\x1b[01m\x1b[Kmy dir/a.c:1:28:\x1b[m\x1b[K warning: x\n    1 | a:1:\n/c.h:2: note: y\n"
  assert.deepEqual(quotedSources(Buffer.from(messages)), ['/c.h', 'my dir/a.c'])
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { deflateSync, zstdCompressSync } from 'node:zlib'
import { elfSections } from '../../../../../src/toolchain/formats/elf.ts'
import { readLtoObject } from '../../../../../src/tools/cc/lto/lto-object.ts'
import { SimRandom } from '../../../../sim/random.ts'
import { seeds } from '../../seeds.ts'

type Sections = Readonly<Record<string, string | Buffer>>

/** A little-endian ELF file of 64 bits. */
function elf(given: Sections): Buffer {
  const names = ['', ...Object.keys(given), '.shstrtab']
  const contents = ['', ...Object.values(given), `${names.join('\0')}\0`].map((each) => Buffer.from(each))
  const headers = Buffer.alloc(64 * (1 + names.length))
  headers.write('\x7fELF\x02\x01', 'latin1')
  headers.writeUInt32LE(64, 0x28)
  headers.writeUInt16LE(names.length, 0x3c)
  headers.writeUInt16LE(names.length - 1, 0x3e)
  let [nameAt, offset] = [0, headers.length]
  for (const [index, { length }] of contents.entries()) {
    const at = 64 * (index + 1)
    headers.writeUInt32LE(nameAt, at)
    headers.writeUInt32LE(offset, at + 0x18)
    headers.writeUInt32LE(length, at + 0x20)
    nameAt += (names[index]?.length ?? 0) + 1
    offset += length
  }
  return Buffer.concat([headers, ...contents])
}

const partition = (unit: string, { code = 'code', name = 'f.1', options = "'-O2'" } = {}) =>
  elf({
    [`.gnu.lto_${name}.${unit}`]: code,
    [`.gnu.lto_.decls.${unit}`]: 'decls',
    '.gnu.lto_.opts': `${options} '-fltrans-output-list=/tmp/cc${unit}.ltrans.out'`,
  })

test('the digest ignores what differs in every link, and nothing else', () => {
  const digestOf = (bytes: Buffer) => readLtoObject(bytes)?.digest
  assert.equal(digestOf(partition('fd12a61bd94599c6')), digestOf(partition('1a2b')))
  const others = [{}, { code: 'edoc' }, { name: 'f.2' }, { options: "'-O3'" }].map((change) => partition('1a', change))
  // Since gcc 15 there is no suffix, and the last number orders the functions.
  const unsuffixed = ['1', '2'].map((order) => elf({ [`.gnu.lto_f.${order}`]: 'code', '.gnu.lto_.decls': 'decls' }))
  assert.equal(new Set([...others, ...unsuffixed].map(digestOf)).size, 6)
})

test('assembly that reads files is found in plain and in compressed sections', () => {
  for (const pack of [Buffer.from, deflateSync, zstdCompressSync] as readonly ((text: string) => Buffer)[]) {
    const reads = (text: string) => readLtoObject(elf({ '.gnu.lto_f.1': pack(text) }))?.readsFiles
    for (const text of ['.incbin "x"', '\t.INCLUDE"x.s"', '.inc\\what "x"']) assert.equal(reads(text), true, text)
    for (const text of ['config.include_dirs', 'table.inc\0']) assert.equal(reads(text), false, text)
  }
  assert.equal(readLtoObject(elf({ '.gnu.lto_f.1': Buffer.from(`28b52ffd${'ff'.repeat(40)}`, 'hex') })), undefined)
})

test('sources are listed without the length that precedes their names', () => {
  const text = '\0\x0b/src/a b.c\0/../é/b.hpp\0A/usr/include/c.h\0\x04d.c\0'
  assert.deepEqual(readLtoObject(elf({ '.gnu.lto_.decls': text }))?.sources, [
    '/src/a b.c',
    '../é/b.hpp',
    '/usr/include/c.h',
  ])
})

test('random sections are read back, and damaged files never throw', () => {
  for (const seed of seeds('1-300')) {
    const random = new SimRandom(seed)
    const sections = Array.from({ length: random.integer(0, 5) }, (_, index) => ({
      name: `.gnu.lto_${index}.${random.hex(2)}`,
      bytes: Buffer.from(random.hex(random.integer(0, 40)), 'hex'),
    }))
    const file = elf(Object.fromEntries(sections.map(({ name, bytes }) => [name, bytes])))
    assert.deepEqual(elfSections(file), sections, `seed ${seed}`)
    assert.equal(readLtoObject(file.subarray(0, random.integer(0, file.length - 1))), undefined, `seed ${seed}`)
    for (let left = 8; left > 0; left -= 1) file[random.integer(4, file.length - 1)] = random.integer(0, 255)
    assert.doesNotThrow(() => readLtoObject(file), `seed ${seed}`)
  }
})

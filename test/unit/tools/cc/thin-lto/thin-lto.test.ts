import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BitWriter, RECORD_WIDTH } from '../../../../../src/toolchain/formats/bitstream.ts'
import { mayAssembleFiles } from '../../../../../src/tools/cc/links/hidden-inputs.ts'
import {
  areBackendArgs,
  backendArgs,
  moduleName,
  REMOTE_INDEX,
  REMOTE_OUTPUT,
} from '../../../../../src/tools/cc/thin-lto/backend-args.ts'
import { readBitcodeModule } from '../../../../../src/tools/cc/thin-lto/bitcode-module.ts'
import { parseDistributorJobs } from '../../../../../src/tools/cc/thin-lto/distributor-jobs.ts'
import { parseLldCommand } from '../../../../../src/tools/cc/thin-lto/lld-command.ts'
import { parseModuleIndex } from '../../../../../src/tools/cc/thin-lto/module-index.ts'
import { inProcessOrder } from '../../../../../src/tools/cc/thin-lto/module-order.ts'
import { sortedSummaries } from '../../../../../src/tools/cc/thin-lto/sorted-summaries.ts'
import { SimRandom } from '../../../../sim/random.ts'

/** From lld 22, for a.o, which imports from a member of l.a. */
const INDEX = Buffer.from(
  'QkPA3iEMAAA2AAAACwIhEwMAAAAYAAAAIgMImSCRAYRMjsgAQoYyBQQKgUKgECgECgMMgO98atoVWpxYKTNX1zLhmcm64mK/oKsBF9sVRoldb1CYDrrhUi6ZSxbL3Vzvj1oOGDmu8GgUZl9lUsYd1DCAMGYAAAAAoSAAABgAAACjBMxQQTgGQkKQESgECgpsyCq39asbz0kwd31hl1z/8he2gBAhMoSIECJChIgREtOAECEyRkhKBEKEyBASk4MQESJGSMoQIkSMUAUAgIMAYgAAgCCAUAIB4BDQGAAAAAAAAAAAXQwAAAIAAAASA5QAAAAAAA==',
  'base64',
)
const SEED = 22

test('an index keeps any paths that it is given, and forgets the old ones', () => {
  const index = parseModuleIndex(INDEX)
  assert.ok(index)
  assert.match(index.paths.join('|'), /^a\.o\|l\.a\(b\.o at \d+\)\.2\.\w+\.o$/)
  const random = new SimRandom(SEED)
  const numbered = (paths: readonly string[]) => (path: string) => moduleName(paths.indexOf(path))
  for (let round = 0; round < 50; round++) {
    const paths: string[] = index.paths.map((_, at) => `é/${at} ${random.hex(random.integer(0, 80))}`)
    const renamed = parseModuleIndex(index.renamed((path) => paths[index.paths.indexOf(path)] ?? ''))
    assert.deepEqual(renamed?.paths, paths, `seed ${SEED}, round ${round}`)
    assert.deepEqual(renamed?.renamed(numbered(paths)), index.renamed(numbered(index.paths)))
  }
})

test('summaries sort alike however their values were numbered, unless a record is unknown', () => {
  /** A function that refers to a variable and calls an alias of itself. Counts and flags look like numbers of values. */
  const index = (f: number, v: number, a: number) => [
    [10, 12],
    [16, a, 7, 1],
    [16, f, 7, 2],
    [16, v, 8, 0],
    ...[
      [5, f, 0, 1, 2, 3, 0, 1, 0, 0, v, a, 1],
      [6, v, 0, 1, 2, f],
    ].sort((x, y) => (x[1] ?? 0) - (y[1] ?? 0)),
    [8, a, 0, 1, f],
  ]
  assert.deepEqual(sortedSummaries(index(3, 1, 2)), index(2, 3, 1))
  assert.deepEqual(sortedSummaries(index(1, 2, 3)), index(2, 3, 1))
  assert.equal(sortedSummaries([...index(1, 2, 3), [11, 1]]), undefined)
})

test('damaged bitcode is refused or read, and never throws', () => {
  const random = new SimRandom(SEED)
  for (let round = 0; round < 500; round++) {
    const bytes = Buffer.from(INDEX.subarray(0, round % 4 === 0 ? random.integer(0, INDEX.length) : undefined))
    bytes[random.integer(0, 150)] = random.integer(0, 255)
    const renamed = parseModuleIndex(bytes)?.renamed(() => 'x')
    const paths = (renamed && parseModuleIndex(renamed)?.paths) ?? []
    assert.ok(
      paths.every((path) => path === 'x'),
      `seed ${SEED}, round ${round}`,
    )
    assert.equal(readBitcodeModule(bytes), undefined, `seed ${SEED}, round ${round}`)
  }
})

test('assembly is found at every bit offset, in any case', () => {
  const record = (shift: number, text: string) => {
    const writer = new BitWriter()
    writer.fixed(2 ** shift - 1, shift)
    for (const code of Buffer.from(text)) writer.variable(code, RECORD_WIDTH)
    return writer.bytes()
  }
  for (let shift = 0; shift < 16; shift++)
    assert.deepEqual(
      ['.incbin "x"', '.IncBin "x"', '.INCLUDE "x"', '.int 1; incl'].map((text) =>
        mayAssembleFiles(record(shift, text)),
      ),
      [true, true, true, false],
    )
})

const COMMON = '/bin/clang -c --target=x86_64-pc-linux-gnu -O2 -faddrsig -ffunction-sections -fdata-sections -fpic'
const JSON_TEXT = JSON.stringify({
  common: { args: [...COMMON.split(' '), '-Wno-unused-command-line-argument'], inputs: [] },
  jobs: [{ args: ['a.o', '-fthinlto-index=a.bc', '-o', 'n.o'], inputs: ['a.o', 'a.bc'], outputs: ['n.o'] }],
})
const REMOTE = { module: moduleName(3), index: REMOTE_INDEX, output: REMOTE_OUTPUT }

test("lld's description is understood only without further options, inputs or outputs", () => {
  assert.deepEqual(parseDistributorJobs(JSON_TEXT), {
    options: { triple: 'x86_64-pc-linux-gnu', level: '2', isPic: true },
    jobs: [{ module: 'a.o', index: 'a.bc', output: 'n.o' }],
  })
  for (const [from, to] of [
    ['"-fpic"', '"-fpic","-mllvm"'],
    ['"inputs":[]', '"inputs":["profile"]'],
    ['["n.o"]', '["n.o","n.dwo"]'],
    ['-O2', '-O1'],
    ['linux-gnu', 'windows-msvc'],
  ] as const)
    assert.equal(parseDistributorJobs(JSON_TEXT.replace(from, to)), undefined, to)
})

test('whatever is accepted of a damaged description gives arguments that workers accept', () => {
  const random = new SimRandom(SEED)
  for (let round = 0; round < 2000; round++) {
    const at = random.integer(0, JSON_TEXT.length)
    const put = random.pick(['', '"', ',', '1', 'null', '[]', '","', '\\u0000', ' '])
    const parsed = parseDistributorJobs(JSON_TEXT.slice(0, at) + put + JSON_TEXT.slice(at + random.integer(0, 8)))
    const args = parsed && backendArgs({ ...parsed.options, passed: [] }, REMOTE)
    assert.ok(args === undefined || areBackendArgs(args), `seed ${SEED}, round ${round}`)
  }
})

test('a worker refuses any further argument, and any other file', () => {
  const passed = ['-target-cpu', 'generic', '-enable-tlsdesc']
  const args = backendArgs({ triple: 'aarch64-unknown-linux-gnu', level: '3', isPic: false, passed }, REMOTE)
  assert.ok(areBackendArgs(args))
  for (let at = 0; at < args.length; at++)
    for (const word of ['-load', '@file', '../x'])
      for (const removed of [0, 1]) assert.equal(areBackendArgs(args.toSpliced(at, removed, word)), false)
})

test("lld's options must all be known", () => {
  const parse = (line: string) => parseLldCommand(line.split(' '))
  assert.deepEqual(
    parse('-z now -o p --build-id=sha1 a.o -L d -L/e -lm -soname=s -plugin-opt=mcpu=znver3 -plugin-opt=O3'),
    {
      inputs: ['a.o'],
      libraries: ['m'],
      folders: ['d', '/e'],
      passed: ['-target-cpu', 'znver3'],
    },
  )
  const refused = `--thinlto-cache-dir=c|--save-temps|-lto-O1|--opt-remarks-filename r|-plugin-opt=sample-profile=p|-mllvm -x
    |-plugin-opt=O1|-plugin-opt=dwo_dir=d|-Map=m|-T s|-r|@more|-o /dev/null|-L=/lib|-load-pass-plugin=p`
  for (const line of refused.split(/\s*\|/)) assert.equal(parse(`a.o ${line}`), undefined, line)
})

test('members of archives sort by the paths of their archives, if those are certain', () => {
  const files = { exists: (path: string) => path === 'a/libz.a', thinArchive: () => undefined }
  const order = (inputs: readonly string[], ...paths: readonly string[]) =>
    inProcessOrder(paths, { inputs, libraries: ['z'], folders: ['b', 'a/'], passed: [] }, files)?.map(
      ({ name }) => name,
    )
  const [x, z] = ['out/x.a(x.o at 8).2.1F.o', 'out/libz.a(z.o at 8).3.1F.o']
  assert.deepEqual(order(['m.o', 'z/x.a'], 'm.o', x, z), ['a/libz.a(z.o at 8)', 'm.o', 'z/x.a(x.o at 8)'])
  assert.equal(order(['y/x.a', 'z/x.a'], x), undefined)
  assert.equal(order(['m.o'], 'other.o'), undefined)
})

test('members of thin archives are named by their offsets', () => {
  const header = (name: string, bytes: number) => `${name.padEnd(48)}${String(bytes).padEnd(10)}\`\n`
  const table = '../y.o/\n/abs/x.o/\n'
  const archive = `!<thin>\n${header('/', 4)}\0\0\0\0${header('//', table.length)}${table}${header('/0', 9)}${header('/8', 9)}`
  const files = { exists: () => false, thinArchive: () => Buffer.from(archive) }
  const command = { inputs: ['lib/t.a'], libraries: [], folders: [], passed: [] }
  assert.deepEqual(inProcessOrder(['y.o', '/abs/x.o'], command, files), [
    { path: '/abs/x.o', origin: 'lib/t.a', name: 'lib/t.a(x.o at 210)' },
    { path: 'y.o', origin: 'lib/t.a', name: 'lib/t.a(y.o at 150)' },
  ])
})

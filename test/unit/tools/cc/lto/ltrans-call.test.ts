import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  isPortableLtrans,
  ltransArgs,
  ltransObjection,
  PORTABLE_FILES,
  parseLtransCall,
  partitionFiles,
} from '../../../../../src/tools/cc/lto/ltrans-call.ts'
import { SimRandom } from '../../../../sim/random.ts'
import { seeds } from '../../seeds.ts'

const OPTIONS =
  '-fno-openmp -fno-openacc -fPIC -fcf-protection=none -g -march=x86-64 -O3 -L /x -pthread -rdynamic'.split(' ')
const FILES = '-fltrans -o /tmp/cc1.ltrans12.ltrans.o /tmp/cc1.ltrans12.o'

const parsed = (rest: string) => parseLtransCall(['-xlto', '-c', ...OPTIONS, ...rest.split(' ')])

test('the calls of gcc 10, 12 and 15 are read alike', () => {
  for (const rest of [
    `-dumpdir ./ -dumpbase app.ltrans12 ${FILES}`,
    `-dumpdir bin/app. -dumpbase bin/app.ltrans12.ltrans ${FILES}`,
    `-dumpdir app. -dumpbase ./app.ltrans12.ltrans ${FILES} -truncate /tmp/cc1.ltrans12.o`,
  ])
    assert.deepEqual(parsed(rest), { options: OPTIONS, prefix: '/tmp/cc1', number: 12, program: 'app' })
})

test('other calls are no partitions', () => {
  for (const rest of [
    '-fltrans-output-list=/tmp/cc1.ltrans.out -fwpa a.o',
    '-fltrans -o /tmp/other.o /tmp/cc1.ltrans0.o',
    '-fltrans -o /tmp/cc1.ltrans01.ltrans.o /tmp/cc1.ltrans01.o',
    `${FILES} b.o`,
  ])
    assert.equal(parsed(rest), undefined, rest)
})

test('options that use further files or this machine keep a partition local', () => {
  assert.equal(ltransObjection(OPTIONS), undefined)
  for (const [options, reason] of Object.entries({
    '-fstack-usage': 'extra-output',
    '-gsplit-dwarf': 'extra-output',
    '-fdump-tree-all': 'extra-output',
    '-march=native': 'host-specific',
    '-B/tmp': 'host-specific',
    '-wrapper sh': 'host-specific',
    '-fplugin=x.so': 'plugin',
    '-fprofile-use': 'profile',
    '@more': 'unknown-option',
    '-MD': 'unknown-option',
    '-S': 'unknown-option',
    '-x c': 'unknown-option',
    '-o x': 'unknown-option',
    '-L': 'unknown-option',
    'other.o': 'unknown-option',
  }))
    assert.equal(ltransObjection([...OPTIONS, ...options.split(' ')]), reason, options)
})

test('random calls are read back as they were written, and a worker accepts no other input or output', () => {
  const words = [...OPTIONS, ...FILES.split(' '), '-dumpbase', '-truncate', '-xlto', '-c', '', '--', 'a.c']
  for (const seed of seeds('1-300')) {
    const random = new SimRandom(seed)
    const options = Array.from({ length: random.integer(0, 4) }, () => random.pick(words))
    const [prefix, number] = [`/tmp/${random.pick(['a b', 'x.ltrans1', 'é'])}`, random.integer(0, 999)]
    const call = parseLtransCall(ltransArgs(options, partitionFiles(prefix, number)))
    assert.deepEqual([call?.prefix, call?.number], [prefix, number], `seed ${seed}`)
    assert.equal(isPortableLtrans(ltransArgs(options, partitionFiles(prefix, number))), false, `seed ${seed}`)
    if (!isPortableLtrans(ltransArgs(options, PORTABLE_FILES))) continue
    const values = options.filter((option, at) => !OPTIONS.includes(option) && options[at - 1] !== '-L')
    assert.deepEqual(values, [], `seed ${seed}`)
  }
})

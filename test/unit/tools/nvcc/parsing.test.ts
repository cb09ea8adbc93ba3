import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PLACEHOLDERS, parseDryRun } from '../../../../src/tools/nvcc/dry-run.ts'
import { parseNvccCommand } from '../../../../src/tools/nvcc/nvcc-command.ts'
import { nvccPaths, readArguments } from '../../../../src/tools/nvcc/options.ts'
import { shellWords } from '../../../../src/tools/nvcc/shell-words.ts'
import { keyedVariables, refusedNvccVariable } from '../../../../src/tools/nvcc/variables.ts'
import { SimRandom } from '../../../sim/random.ts'

const SEEDS = Array.from({ length: 300 }, (_, at) => at + 1)

function parse(line: string, files: Record<string, string> = {}, env: Record<string, string> = {}) {
  return parseNvccCommand(line.split(' '), { env: new Map(Object.entries(env)), read: (path) => files[path] })
}

function reasonOf(...call: Parameters<typeof parse>): string | undefined {
  const command = parse(...call)
  return 'reason' in command ? command.reason : undefined
}

function drawn(random: SimRandom, choices: readonly string[], max: number): string[] {
  return Array.from({ length: random.integer(0, max) }, () => choices[random.integer(0, choices.length - 1)] ?? '')
}

test("CMake's command line is a compile with a dependency file", () => {
  const options = '-forward-unknown-to-host-compiler -ccbin=g++ --options-file i.rsp -O3 -fPIC -x cu'
  assert.deepEqual(parse(`${options} -MD -MT a.o -MF a.o.d -c a.cpp -o a.o`, { 'i.rsp': '-I"a b"\n' }), {
    source: 'a.cpp',
    output: 'a.o',
    dependencies: { path: 'a.o.d', listsAll: true },
    product: 'object',
    modes: ['-c'],
    options: options.split(' '),
    optionsFiles: [{ path: 'i.rsp', text: '-I"a b"\n' }],
    forwarded: ['-fPIC'],
    hostCompiler: 'g++',
    recordsTimes: false,
    hasDeviceDebug: false,
    isNative: false,
    hasThreads: false,
    printsStatistics: false,
  })
})

test('calls whose inputs or outputs are not known are refused', () => {
  const refused = {
    'not-a-compile': ['a.cu', '-dlink a.o', '-E a.cu', '--version'],
    'unknown-language': ['-c a.ptx'],
    'cuda-host-source': ['-c a.cpp', '-c -x c++ a.cu'],
    'several-sources': ['-c a.cu b.cu'],
    'response-file': ['-c a.cu -optf absent'],
    'no-source': ['-c', '-c $a.cu'],
    'unknown-option': [
      ...['--keep', '-ltoir', '-lib', '-odir x', '-E', '-fdevice-time-trace=x', '-Xptxas -o,x', '-Xcudafe --x'],
      ...['-o a.o -o b.o', '-MF a.d', '-M -MD', '-ptx -cubin', '-std=$(id)', '-I'],
    ].map((option) => `-c a.cu ${option}`),
  }
  for (const [reason, lines] of Object.entries(refused))
    for (const line of lines) assert.equal(reasonOf(line), reason, line)
})

test('options may be repeated, and threads are left out of the dry run', () => {
  const command = parse('-c -c -dc -MD -MD -x cu -x=cu --threads 4 -t2 -Xfatbin=--compress-level=3 a.cu')
  assert('modes' in command)
  assert.deepEqual(command.modes, ['-c', '-c', '-dc'])
  assert.deepEqual(command.options, ['-x', 'cu', '-x=cu', '-Xfatbin=--compress-level=3'])
})

test('the allowlist also applies to options files and variables', () => {
  for (const text of ['--keep', '-o b.o', 'b.cu', '-MD', '-optf more', "-D'a'", '-I$HOME']) {
    assert(reasonOf('-c a.cu -optf file', { file: text, more: '-optf more' }), text)
    assert(reasonOf('-c a.cu', { more: '-optf more' }, { NVCC_PREPEND_FLAGS: text }), text)
    assert(reasonOf('-c a.cu', { more: '-optf more' }, { NVCC_APPEND_FLAGS: text }), text)
  }
})

test('-arch=native is noticed wherever it is given', () => {
  for (const command of [
    parse('-c a.cu --gpu-architecture native'),
    parse('-c a.cu -optf file', { file: '-arch=native' }),
    parse('-c a.cu', {}, { NVCC_APPEND_FLAGS: '-arch=native' }),
  ])
    assert('isNative' in command && command.isNative)
})

test('variables are part of the key if nvcc or its profile reads them', () => {
  const env = new Map(['PATH', 'HOME', 'SDK', 'NVCC_CCBIN'].map((name) => [name, 'x']))
  assert.deepEqual(keyedVariables(env, 'PATH += $(SDK)/bin:'), ['NVCC_CCBIN', 'SDK'])
  assert.equal(refusedNvccVariable(env), undefined)
  assert.equal(refusedNvccVariable(env.set('PTXAS_FLAGS', '-O0')), 'PTXAS_FLAGS')
})

test('privacy learns the paths behind long options and lists', () => {
  const paths = nvccPaths('-dc a.cu --output-file=o/a.o -I=x,y -isystem=z -optf more -Xcompiler -Iw,-g'.split(' '))
  assert.deepEqual(paths.folders.filter(Boolean), ['.', 'o', 'x', 'y', 'z', 'w'])
  assert.deepEqual([paths.inputs, paths.outputs, paths.responseFiles], [['a.cu'], ['o/a.o'], ['more']])
})

const DRY_RUN = [
  '#$ PATH=/cuda/bin:/bin',
  '#$ PTXAS_FLAGS=',
  '#$ NVCC_APPEND_FLAGS="-O2"',
  `#$ "/opt/bin"/g++ -E -x c++ -D "NAME=\\"a b\\"" '-fPIC' "${PLACEHOLDERS.source}" -o "/tmp/1.ii"  > /tmp/1_stdout 2>/tmp/1_stderr`,
  '#$ "$CICC_PATH/cicc" "/tmp/1.ii" -o "/tmp/1.ptx"',
  '#$ fatbinary "--image3=kind=elf,sm=86,file=/tmp/1.cubin" "--image=profile=compute_80,file=/tmp/1.ptx"',
  `#$ "/opt/bin"/g++ -c -x c++ "/tmp/1.cpp" -o "${PLACEHOLDERS.output}" `,
]

test('a dry run tells how the host compiler is called, unless it has an unknown step', () => {
  const { variables: _, ...run } = parseDryRun(DRY_RUN.join('\n')) ?? assert.fail()
  const preprocessing = [['-x', 'c++', '-D', 'NAME="a b"', '-fPIC']]
  assert.deepEqual(run, { hostCompiler: '/opt/bin/g++', preprocessing, compiling: ['-x', 'c++'], images: [86, 80] })
  for (const line of [
    '#$ newtool "/tmp/1.ii" -o "/tmp/2"',
    '#$ PTXAS_FLAGS=-O0',
    'more',
    DRY_RUN[3]?.replace('g++', 'cc'),
  ])
    assert.equal(parseDryRun([...DRY_RUN, line].join('\n')), undefined, line)
})

test('quoted words are split back into the same words, and nothing that a shell expands is accepted', () => {
  const quotings = [
    (word: string) => `'${word.replaceAll("'", `'\\''`)}'`,
    (word: string) => `"${word.replace(/["$`\\]/g, '\\$&')}"`,
    (word: string) => word.replace(/./g, '\\$&') || '""',
  ]
  for (const seed of SEEDS) {
    const random = new SimRandom(seed)
    const words = Array.from({ length: 4 }, () => drawn(random, [...'ab é"\'\\$`*;#~'], 5).join(''))
    const line = words.map((word) => quotings[random.integer(0, 2)]?.(word)).join(' ')
    assert.deepEqual(shellWords(line), words, `seed ${seed}`)
    for (const end of ['$a', '"$a"', '`a`', '*', ';a', '>a', '"', '\na', '~', '{a,b}'])
      assert.equal(shellWords(`${line} ${end}`), undefined, `seed ${seed}: ${end}`)
  }
})

test('no argument of a random command line is lost, and a forbidden option is never accepted', () => {
  const words = '-c a.cu -o a.o -I -Ix -D -MD -MF -O3 -x cu --keep -arch=sm_80 -Xptxas -v -optf = -  -fPIC'.split(' ')
  let accepted = 0
  for (const seed of SEEDS) {
    const args = ['-c', 'b.cu', ...drawn(new SimRandom(seed), words, 4)]
    const read = readArguments(args)
    assert.deepEqual(
      read.flatMap((each) => each.words),
      args,
      `seed ${seed}`,
    )
    nvccPaths(args)
    if (reasonOf(args.join(' ')) !== undefined) continue
    accepted += 1
    assert(!read.some((each) => each.words[0] === '--keep'), `seed ${seed}`)
  }
  assert(accepted > SEEDS.length / 10)
})

test('a dry run that is cut short is never accepted', () => {
  const text = DRY_RUN.join('\n')
  for (const seed of SEEDS) {
    const cut = text.slice(0, new SimRandom(seed).integer(0, text.length - 2))
    assert.equal(parseDryRun(cut), undefined, `seed ${seed}`)
  }
})

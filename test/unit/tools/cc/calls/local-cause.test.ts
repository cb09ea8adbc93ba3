import assert from 'node:assert/strict'
import { test } from 'node:test'
import { announcedReason } from '../../../../../src/action/local-reason.ts'
import { COMPILE_ARGUMENTS_MAX_BYTES } from '../../../../../src/base/limits/limits.ts'
import { localReason } from '../../../../../src/status/reasons.ts'
import { parseInvocation } from '../../../../../src/tools/cc/calls/parse-invocation.ts'
import { treeCauses } from '../../../../../src/tools/cc/calls/tree-needs.ts'
import { reasonText } from '../../../../../src/tools/reasons.ts'
import { filesOf } from './command-table.ts'

function causeOf(line: string, variables: Readonly<Record<string, string>> = {}): string | undefined {
  const env = new Map(Object.entries(variables))
  const call = { family: 'clang', tool: 'clang', args: line.split(' '), cwd: '/w', env } as const
  const invocation = parseInvocation(call, filesOf(new Map()))
  assert(invocation.kind === 'local', line)
  return invocation.cause
}

test('the first option that keeps a compile local is named, with its value', () => {
  for (const option of ['-fnew-idea=3', '-mllvm -stats', '-Xclang -load', '-Wa,--new', '-save-temps', '-MJ a.json'])
    assert.equal(causeOf(`-O2 ${option} -fplugin=x.so -c a.c`), option)
  assert.equal(causeOf('-MD -MMD -c a.c'), '-MD -MMD')
})

test('no option is blamed for a source in another language', () => {
  for (const line of ['-c -O2 a.f90', '--offload-arch=gfx906 -nogpulib -x hip -c a.hip', '-fnew-idea -c a.cu']) {
    assert.equal(causeOf(line), undefined)
    assert.match(explained(line), /language.*HIP.*--cache-commands/)
  }
})

test('a variable is named without its value', () => {
  const long = 'x'.repeat(COMPILE_ARGUMENTS_MAX_BYTES + 1)
  const variables = { COMPILER_PATH: '/x', PWD: '/w/.', SDKROOT: '/x', CPATH: long }
  for (const [name, value] of Object.entries(variables)) assert.equal(causeOf('-c a.c', { [name]: value }), name)
  assert.equal(causeOf('-c a.c', { LD_PRELOAD: 'libfakeroot.so:/x/libfaketime.so' }), 'LD_PRELOAD (libfaketime.so)')
})

/** What `hg why` says of a call that stays local, or would if peers took no input trees. */
function explained(line: string, variables: Readonly<Record<string, string>> = {}): string {
  const env = new Map(Object.entries(variables))
  const call = { family: 'clang', tool: 'clang', args: line.split(' '), cwd: '/w', env } as const
  const parsed = parseInvocation(call, filesOf(new Map()))
  const [reason = '', cause] =
    parsed.kind === 'local' ? [parsed.reason, parsed.cause] : (Object.entries(treeCauses(parsed))[0] ?? [])
  const text = localReason(reason, cause, 'cc')
  return `${text?.why}. ${text?.remedy}`
}

test('the advice fits the option', () => {
  const expected: readonly (readonly [string, RegExp])[] = [
    ['-march=native', /: -march=native\. .*-march=x86-64-v3/],
    ['-mcpu=native', /: -mcpu=native\. .*-mcpu=cortex/],
    ['-fno-integrated-as', /: -fno-integrated-as\. Use clang’s integrated assembler/],
    ['-specs x.specs', /: -specs x.specs\. .*specs file/],
    ['-Btools', /not part of the compiler: -Btools\./],
    ['-working-directory x', /: -working-directory x\. Drop the option/],
    ['-fopenmp-targets=nvptx64', /accelerator: -fopenmp-targets=nvptx64\./],
    ['-arch arm64 -arch x86_64', /: -arch x86_64\. Compile for one architecture/],
    ['-fembed-bitcode', /: -fembed-bitcode\. Build without that option/],
    ['@absent', /: @absent\. Check that the file exists/],
    ['@absent --rsp-quoting=windows', /: --rsp-quoting=windows\. Write the arguments/],
    ['-o /sys/a.o', /: \/sys\/a.o\. To distribute it, keep the sources/],
  ]
  for (const [option, advice] of expected) {
    assert.match(explained(`${option} -c a.c`), advice)
    assert.equal(explained(`${option} -c a.c`).includes('native'), option.includes('native'), option)
  }
})

test('the advice fits the variable', () => {
  assert.match(explained('-c a.c', { PWD: '/w/.' }), /working directory.*: PWD\. Set PWD/)
  assert.match(
    explained('-c a.c', { LD_PRELOAD: 'libfaketime.so' }),
    /preloaded library.*: LD_PRELOAD \(libfaketime\.so\)\./,
  )
  assert.match(explained('-c a.c', { COMPILER_PATH: '/x' }), /: COMPILER_PATH\. Unset that variable/)
  assert.match(localReason('environment', 'CPATH', 'cc')?.why ?? '', /too long to send: CPATH$/)
})

test('what rules out preprocessed mode is named, and the advice is about the peers', () => {
  const options = ['--coverage', '-mllvm -inline-threshold=9', '-fsanitize=address', '-imacros m.h', '-isysroot /sdk']
  for (const option of options)
    assert.ok(explained(`-O2 ${option} -c a.c`).includes(`: ${option} needs the original files. Peers need`), option)
  assert.match(explained('-c a.S'), /: assembly needs the original files\. Peers need/)
})

test('the message is one short line, whatever the option holds', () => {
  const message = announcedReason(
    'unknown-option',
    reasonText('unknown-option', 'cc'),
    causeOf(`-fnew\n${'x'.repeat(9_000)} -c a.c`),
  )
  assert.match(message, /^\[local unknown-option\] .*: -fnew.{1,150}\n$/)
})

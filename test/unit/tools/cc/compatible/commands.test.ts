import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { plainArguments } from '../../../../../src/sandbox/plain-arguments.ts'
import { withDeploymentTarget } from '../../../../../src/tools/cc/calls/call-target.ts'
import { NO_FILES } from '../../../../../src/tools/cc/calls/local-files.ts'
import { parseInvocation } from '../../../../../src/tools/cc/calls/parse-invocation.ts'
import { preprocessArgs, workerCommand } from '../../../../../src/tools/cc/compatible/commands.ts'
import { compatibleText } from '../../../../../src/tools/cc/compatible/compatible-text.ts'
import { driverDefaults } from '../../../../../src/tools/cc/compatible/driver-defaults.ts'
import { compileNeeds } from '../../../../../src/tools/cc/compatible/options.ts'
import { diagnosticsVerdict } from '../../../../../src/tools/cc/plans/compatible-plan.ts'
import { checkRemoteArguments } from '../../../../../src/tools/cc/preprocessed/text-arguments.ts'

const CWD = '/Users/ada/project'
const MAC = { family: 'clang', tool: 'cc', toolchain: { target: 'arm64-apple-darwin24.0.0' }, cwd: CWD } as const
const FILES = NO_FILES

/** The options that Apple's clang 16 gives its compiler proper, without paths and most features. */
const APPLE_CC1 =
  `clang -cc1 -triple arm64-apple-macosx15.0.0 -Wundef-prefix=TARGET_OS_ -Werror=implicit-function-declaration
-emit-obj -mrelocation-model pic -pic-level 2 -mframe-pointer=non-leaf -fno-strict-return -ffp-contract=on -funwind-tables=1
-fobjc-msgsend-selector-stubs -target-sdk-version=15.0 -target-cpu apple-m1 -target-feature +v8.5a -target-abi darwinpcs
-debug-info-kind=standalone -dwarf-version=4 -Wno-elaborated-enum-base -stack-protector 1 -fstack-check
-mdarwin-stkchk-strong-link -fblocks -fgnuc-version=4.2.1 -fmax-type-align=16 -fcommon
-clang-vendor-feature=+thisNoAlignAttr -mllvm -disable-aligned-alloc-awareness=1`.split(/\s+/)
const C = '#define __STDC_VERSION__ 201710L\n'
const CXX = '#define __cplusplus 199711L\n'

function compile(line: string) {
  const invocation = parseInvocation({ ...MAC, args: line.split(' '), env: new Map() }, FILES)
  assert.ok(invocation.kind === 'compile', line)
  return invocation
}

function defaultsOf(macros: string, ...more: string[]) {
  return driverDefaults([...APPLE_CC1, ...more], macros) ?? assert.fail('no defaults')
}

const LINE =
  '-arch arm64 -isysroot /SDK -mmacosx-version-min=15 -Iinc -DX -g -O3 -Wall -Werror -pedantic-errors -MMD -c a.c'
const commandFor = (llvmMajor: number, line = LINE, defaults = defaultsOf(C)) =>
  workerCommand(compile(line), defaults, llvmMajor, CWD)

suite("the worker's command for Apple's clang", () => {
  test('has the target and the defaults that upstream clang lacks', () => {
    const { args } = commandFor(17)
    const wanted =
      `--target=arm64-apple-macosx15.0.0 -mcpu=apple-m1 -std=gnu17 -fPIC -fcommon -fno-strict-return -fsigned-char
      -fstack-protector -fdebug-default-version=4 -fdebug-compilation-dir=${CWD} --no-default-config
      -Wno-elaborated-enum-base -undef -g -O3 -Wall -pedantic`.split(/\s+/)
    assert.deepEqual(
      wanted.filter((arg) => !args.includes(arg)),
      [],
    )
  })

  test('makes no group of warnings fatal', () => {
    const { args } = commandFor(17, '-Wfatal-errors=shadow -c a.c')
    assert.ok(args.includes('-Wshadow') && !args.includes('-Wfatal-errors=shadow'))
  })

  test("has nothing of the SDK, the preprocessor or Apple's own options, and makes no warning an error", () => {
    const unwanted =
      /^-(?:arch|isysroot|mmacosx|I|D|MMD|Werror|pedantic-errors|fstack-check|mdarwin|clang-vendor|mllvm)/
    assert.deepEqual(
      commandFor(17).args.filter((arg) => unwanted.test(arg)),
      [],
    )
  })

  test('has no option that its version of LLVM lacks', () => {
    assert.ok(!commandFor(15).args.includes('--no-default-config'))
  })

  test("keeps another vendor's clang from assuming more than the client's", () => {
    const defaults = defaultsOf(CXX, '-fno-assume-unique-vtables', '-no-pointer-tbaa')
    const { args } = commandFor(21, '-c a.cc', defaults)
    const wanted = ['-std=gnu++98', '-fno-sized-deallocation', '-fno-pointer-tbaa', '-fno-assume-unique-vtables']
    assert.deepEqual(
      wanted.filter((arg) => !args.includes(arg)),
      [],
    )
  })

  test('passes the allowlist, and runs unchanged without a sandbox', () => {
    for (const version of [14, 19, 22]) {
      const { inputPath, ...command } = commandFor(version, `${LINE} -ffile-prefix-map=${CWD}=.`)
      assert.deepEqual(checkRemoteArguments('clang', command.args), { ok: true, inputPath, output: command.outputs[0] })
      const files = [{ path: inputPath, bytes: new Uint8Array() }]
      assert.deepEqual(plainArguments({ ...command, files }, 'C:/tmp/job', command), command.args)
    }
  })
})

test('the client preprocesses with all its options, and writes the dependency file', () => {
  const args = preprocessArgs(compile(LINE))
  assert.deepEqual(
    ['-E', '-MMD', 'a.d', '/SDK', '-DX', '-Werror'].filter((arg) => !args.includes(arg)),
    [],
  )
})

test('targets with unknown defaults get no command', () => {
  for (const triple of ['arm64e-apple-macosx15.0.0', 'armv7-unknown-linux-gnueabihf'])
    assert.equal(driverDefaults([...APPLE_CC1, '-triple', triple], C), undefined, triple)
})

test('a compile states its language and kind of LTO, unless it needs the identical compiler', () => {
  assert.deepEqual(compileNeeds(compile('-flto -c a.c')), { language: 'c', lto: 'full' })
  assert.deepEqual(compileNeeds(compile('-flto=thin -c a.cc')), { language: 'c++', lto: 'thin' })
  const ofCmake = '-Xclang -flto-visibility-public-std -Xclang --dependent-lib=libcmtd'
  assert.deepEqual(compileNeeds(compile(`${ofCmake} -c a.c`)), { language: 'c', lto: 'none' })
  assert.deepEqual(compileNeeds(compile('-flto -fno-lto -c a.c')), { language: 'c', lto: 'none' })
  const identicalOnly = [
    '-fsanitize=undefined',
    '--coverage',
    '-fprofile-instr-generate',
    '-include-pch a.pch',
    '-fopenmp',
    '-gsplit-dwarf',
    '-x objective-c',
    '-S',
  ]
  for (const option of identicalOnly) assert.equal(compileNeeds(compile(`${option} -c a.c`)), undefined, option)
})

test('text stays local if a pragma may name a macro', () => {
  const fate = (text: string) => {
    const result = compatibleText(Buffer.from(text), 'x86_64-w64-windows-gnu')
    return result.kind === 'text' ? Buffer.from(result.bytes).toString() : result.reason
  }
  assert.equal(fate('#pragma pack(push, 4)\n#pragma pack(pop)\n'), '#pragma pack(push, 4)\n#pragma pack(pop)\n')
  assert.equal(fate('#pragma pack(push,_CRT_PACKING)\n'), '#pragma pack(push,8)\n')
  assert.equal(fate('#pragma pack(push, ALIGNMENT)\n'), 'text-unfit')
})

test('an object is doubtful if its compiler ignored something', () => {
  const verdicts = [
    '',
    'In file included from a.c:1:\r\na.h:2:3: warning: extraneous parentheses [-Wparentheses-equality]\r\na.h:2:3: note: remove them\r\n',
    "a.c:1:1: warning: unknown attribute 'x' ignored [-Wunknown-attributes]\n",
    "'+x' is not a recognized feature for this target (ignoring feature)\n",
  ].map((text) => diagnosticsVerdict(Buffer.from(text)))
  assert.deepEqual(verdicts, ['silent', 'warnings', 'doubtful', 'doubtful'])
})

test('MACOSX_DEPLOYMENT_TARGET becomes an option, unless one overrides it', () => {
  const env = new Map([['MACOSX_DEPLOYMENT_TARGET', '13.4']])
  const read = (line: string) => {
    const args = withDeploymentTarget({ ...MAC, args: line.split(' '), env })
    return [args[0], parseInvocation({ ...MAC, args, env }, FILES).kind]
  }
  assert.deepEqual(read('-c a.c'), ['-mmacosx-version-min=13.4', 'compile'])
  assert.deepEqual(read('-c a.c -mmacos-version-min=12'), ['-c', 'compile'])
  assert.deepEqual(read('-c a.c --target=arm64-apple-macos14'), ['-c', 'compile'])
  assert.deepEqual(read('-c a.c --target=arm64-apple-ios17'), ['-c', 'local'])
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { includeOptions } from '../../../../../src/tools/cc/includes/include-options.ts'
import { compileOf } from '../calls/compile-of.ts'

const COMMANDS = {
  Emscripten: `clang -target wasm32-unknown-emscripten -fignore-exceptions -fvisibility=default
    -mllvm -combiner-global-alias-analysis=false -mllvm -enable-emscripten-sjlj -mllvm -disable-lsr
    -mllvm -enable-emscripten-cxx-exceptions --sysroot=/sdk -Xclang -iwithsysroot/include/compat`,
  'the NDK': `clang --target=aarch64-none-linux-android24 --gcc-toolchain=/ndk --sysroot=/ndk/sysroot -g -fdata-sections
    -funwind-tables -no-canonical-prefixes -fno-addrsig -Wa,--noexecstack -fno-limit-debug-info -stdlib=libc++`,
  Chromium: `clang -fcrash-diagnostics-dir=../crashes -mllvm -instcombine-lower-dbg-declare=0
    -mllvm -split-threshold-for-reg-with-hint=0 -Wa,--crel,--allow-experimental-crel -fextend-variable-liveness=none
    -fcomplete-member-pointers -ffile-compilation-dir=. -fno-unique-section-names -gsimple-template-names
    -gdwarf-aranges -Xclang -fuse-ctor-homing --param=ssp-buffer-size=4`,
  'Linux with gcc': `gcc -nostdinc -fshort-wchar -fno-PIE -mcmodel=kernel -mindirect-branch=thunk-extern -fconserve-stack
    -fno-allow-store-data-races -fpatchable-function-entry=16,16 -fno-stack-check -Wa,-march=armv8.5-a -pg -mfentry
    -fno-var-tracking-assignments -Wa,--fatal-warnings`,
  'Linux with clang': `clang --target=x86_64-linux-gnu -fintegrated-as -mretpoline-external-thunk -ffixed-x18
    -ftrivial-auto-var-init=zero -enable-trivial-auto-var-init-zero-knowing-it-will-be-removed-from-clang`,
}

for (const [name, command] of Object.entries(COMMANDS)) {
  test(`the options of ${name} are distributed, and allow a hit in another directory`, () => {
    const { options } = compileOf(`${command.replace(/\s+/g, ' ')} -c a.c`)
    assert.equal(includeOptions(options).unsupported, undefined)
    assert.deepEqual(
      options.filter(({ paths }) => paths === undefined),
      [],
    )
  })
}

test('a file of suppressed warnings is an input', () => {
  for (const option of ['--warning-suppression-mappings=w.txt', '-Xclang --warning-suppression-mappings=w.txt'])
    assert.deepEqual(compileOf(`clang ${option} -c a.c`).extraInputs, ['w.txt'])
})

test('-Xclang -iwithsysroot is searched after -isystem, and needs a known sysroot', () => {
  const searched = (more: string) => includeOptions(compileOf(`clang -Xclang -iwithsysroot/x ${more} -c a.c`).options)
  assert.deepEqual(searched('-isystem y --sysroot=/sdk').system, ['y', '/sdk/x'])
  assert.equal(searched('-isystem y').unsupported, '-iwithsysroot')
})

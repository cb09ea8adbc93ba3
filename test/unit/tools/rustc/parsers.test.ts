import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseLog } from '../../../../src/observer/observer-log.ts'
import { parseDepInfo } from '../../../../src/tools/rustc/crate-files.ts'
import { crateFolders, targetFolderOf } from '../../../../src/tools/rustc/crate-folders.ts'
import { readMacroLibrary } from '../../../../src/tools/rustc/macro-library.ts'
import { parseRustcCommand, splitOptions } from '../../../../src/tools/rustc/rustc-command.ts'
import { RUSTC_RULES } from '../../../../src/tools/rustc/rustc-rules.ts'
import { decodeInputs } from '../../../../src/tools/shared/input-lists.ts'
import { seededBuffer, seededBytes } from '../../launcher/seeded-bytes.ts'

const CALL = '--crate-name a src/lib.rs --error-format=json --json=artifacts --out-dir /t -C extra-filename=-1'
const LIBRARY = '--crate-type lib --emit=dep-info,metadata,link'
const argsOf = (more: string) => `${CALL} ${more}`.split(' ')

test('the outputs follow from the crate type and from what is emitted', () => {
  const rows = {
    [LIBRARY]: [['a-1.d', 'liba-1.rmeta', 'liba-1.rlib'], false, 'liba-1.rmeta'],
    '--crate-type bin --emit=dep-info,metadata': [['a-1.d', 'liba-1.rmeta'], false, undefined],
    '--test --emit=dep-info,link': [['a-1.d', 'a-1'], true, undefined],
    '--crate-type cdylib --crate-type rlib --emit=dep-info,link': [
      ['a-1.d', 'liba-1.so', 'liba-1.rlib'],
      true,
      undefined,
    ],
  }
  for (const [more, expected] of Object.entries(rows)) {
    const command = parseRustcCommand(argsOf(more))
    assert.deepEqual('reason' in command || [command.outputs, command.links, command.earlyOutput], expected)
  }
})

test('an allowed unstable option is also allowed as a codegen option', () => {
  for (const option of ['-Z embed-metadata=no', '-C embed-metadata=no', '-Cshare-generics'])
    assert.ok('outputs' in parseRustcCommand(argsOf(`${LIBRARY} ${option}`)), option)
})

test('what reads, writes or runs more is refused in every spelling', () => {
  const options = `-Zthreads=2;-Z threads=2;-Cprofile-use=x;-C profile_use=x;--codegen save-temps;-o x
    --sysroot=/x;--target x.json;--emit=asm;--emit=link=/x;@more;other.rs;--extern b;-Clinker=./script;--print cfg
    -Cextra-filename=/../x;-Clink-arg=-Wl,--build-id=uuid;-g -Csplit-debuginfo=unpacked -Ccodegen-units=256;-Cincremental=x;-Cllvm-args=-x;-gZx`
  for (const option of options.split(/;|\n +/))
    assert.ok('reason' in parseRustcCommand(argsOf(`${LIBRARY} ${option}`)), option)
})

test('the target directory follows from the output directory, in both layouts', () => {
  const hash = '0123456789abcdef'
  for (const below of ['deps', 'examples', `build/a-${hash}`, `build/a/${hash}/out`, `build/build/${hash}/deps`]) {
    assert.equal(targetFolderOf({ outDir: `/build/t/debug/${below}`, target: undefined }), '/build/t', below)
    assert.equal(targetFolderOf({ outDir: `/t/wasm32-wasip1/debug/${below}`, target: 'wasm32-wasip1' }), '/t', below)
  }
  assert.equal(targetFolderOf({ outDir: '/t/debug/units/a', target: undefined }), undefined)
})

test('a remapped directory moves only if no output can keep a part of its path', () => {
  const rows = {
    '%/h/a/=/x %/h/a/p=/y %/c=': ['/h/a', '/c'],
    '%/h/a=/x %/=/y': [],
    '%/h/a=/x %=/y': [],
    '%/h/a=/x --remap-path-scope=macro': [],
    '%/h/a=/x -Crpath': [],
  }
  for (const [more, expected] of Object.entries(rows)) {
    const command = parseRustcCommand(argsOf(`${LIBRARY} ${more.replaceAll('%', '--remap-path-prefix=')}`))
    assert.ok(!('reason' in command))
    assert.deepEqual(
      crateFolders('/h/a/p', command, '/r').remapped.map(([folder]) => folder),
      expected,
      more,
    )
  }
})

test('a worker takes only libraries without macros, with their own outputs and harmless variables', () => {
  const request = {
    args: argsOf(LIBRARY),
    env: ['OUT_DIR=/t'],
    input: { kind: 'tree' },
    outputs: ['/t/a-1.d', '/t/liba-1.rmeta', '/t/liba-1.rlib'],
  }
  const refusal = (changes: object) => Reflect.apply(RUSTC_RULES.refusal, undefined, [{ ...request, ...changes }])
  assert.equal(refusal({}), undefined)
  const refused = [
    { args: argsOf(`${LIBRARY} --extern m=/t/libm.so`) },
    { args: argsOf('--test --emit=dep-info,link'), outputs: ['/t/a-1.d', '/t/a-1'] },
    { outputs: [...request.outputs, '/usr/bin/cc'] },
    { input: { kind: 'text' } },
    { args: argsOf(`${LIBRARY} -Ctarget_cpu=native`) },
    ...['LD_PRELOAD=/t/x', 'LD_LIBRARY_PATH=/t', 'RUSTC_LOG=debug', '=x'].map((variable) => ({ env: [variable] })),
  ]
  for (const changes of refused) assert.equal(refusal(changes), 'arguments-refused', JSON.stringify(changes))
})

test('a log without its end, and a list with files of the kernel, are refused', () => {
  assert.deepEqual(parseLog(Buffer.from('ofa.rs\0s-/dev/null/variable/m.so/A\0i-environ\0e-\0'), '/w'), {
    accesses: [{ kind: 'open', found: 'file', path: '/w/a.rs' }],
    reports: [{ topic: 'variable', library: 'm.so', detail: 'A', next: 1 }],
    usedImports: ['environ'],
    remaining: [],
    isHindered: false,
    isComplete: true,
  })
  assert.equal(parseLog(Buffer.from('ofa.rs\0'), '/w').isComplete, false)
  assert.deepEqual(decodeInputs(Buffer.from('["file:/a"]')), ['file:/a'])
  for (const input of ['file:/a/../proc/kmsg', 'run:/a', 1])
    assert.equal(decodeInputs(Buffer.from(JSON.stringify([input]))), undefined)
})

test('random input: options lose no argument, dependency files read back, and noise is refused', () => {
  for (let seed = 1; seed <= 300; seed += 1) {
    const next = seededBytes(seed)
    const draw = (parts: readonly string[]) =>
      Array.from({ length: 1 + (next() % 6) }, () => parts[next() % parts.length] ?? '')
    const args = draw(['-C', '-Cx=y', '--cfg', '--cfg=', '-', '--', '', 'a\n', '-L', '--test'])
    assert.deepEqual(
      splitOptions(args).flatMap((option) => option.args),
      args,
    )
    const [source, value] = [draw([...'a /:é$#']).join(''), draw([...'n\\\n\r=: '])].map((each) =>
      [...each].join(''),
    ) as [string, string]
    const file = `${source.replaceAll(' ', '\\ ')}:\n\n# env-dep:A=${JSON.stringify(value).slice(1, -1)}\n# env-dep:B\n`
    assert.deepEqual(parseDepInfo(Buffer.from(file)), {
      sources: [source],
      variables: new Map([
        ['A', value],
        ['B', undefined],
      ]),
    })
    const noise = seededBuffer(seed, seed)
    assert.deepEqual([parseLog(noise, '/').isComplete, decodeInputs(noise)], [false, undefined])
    assert.throws(() => readMacroLibrary(Buffer.concat([Buffer.from('\x7fELF\x02\x01'), noise])))
  }
})

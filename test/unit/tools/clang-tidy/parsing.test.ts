import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NO_FILES } from '../../../../src/tools/cc/calls/local-files.ts'
import { splitCommand } from '../../../../src/tools/clang-tidy/compilation-database.ts'
import { findingsOf } from '../../../../src/tools/clang-tidy/findings.ts'
import {
  compileOf,
  parseTidyCommand,
  requestArgs,
  requestedAction,
  type TidyAction,
} from '../../../../src/tools/clang-tidy/tidy-action.ts'
import { namesAnalyzerFiles, parseConfig } from '../../../../src/tools/clang-tidy/tidy-config.ts'
import { decodeReport, encodeReport, reportOf } from '../../../../src/tools/clang-tidy/tidy-report.ts'
import { seededBytes } from '../../launcher/seeded-bytes.ts'
import { seeds } from '../seeds.ts'

test('options may have one dash or two, and their value in the next argument', () => {
  assert.deepEqual(parseTidyCommand(['-checks', '-*', 'a.c', '-p', 'b', '-quiet', '--export-fixes=f', '--', '-DX']), {
    options: ['--checks=-*', '--quiet'],
    sources: ['a.c'],
    buildPath: 'b',
    exportFixes: 'f',
    flags: ['-DX'],
  })
})

test('a worker refuses options that write files or load code', () => {
  for (const option of ['--fix', '--load=x.so', '--export-fixes=x', '-p=/etc', '--vfsoverlay=x', '@file', 'b.c'])
    assert.equal(requestedAction([option, 'a.c', '--']), undefined, option)
})

function reasonFor(
  compile: string,
  extraArgs: readonly string[] = [],
  options: readonly string[] = [],
  removedArgs: readonly string[] = [],
): unknown {
  const action = { options, source: '/w/a.c', entry: { directory: '/w', file: 'a.c', arguments: compile.split(' ') } }
  const toolchain = { target: 'x86_64-pc-linux-gnu', version: 'clang-tidy 19.1.7' }
  const init = { toolchain, config: { extraArgs, extraArgsBefore: [], removedArgs }, cwd: '/w', env: new Map() }
  const result = compileOf(action, init, NO_FILES)
  return typeof result === 'string' ? result : result.invocation.language
}

test("clang's allowlist applies to the entry, to extra arguments and to those of the configuration", () => {
  assert.equal(reasonFor('ccache cc -MD -MF a.d -o a.o -c a.c'), 'c')
  assert.equal(reasonFor('/usr/bin/g++-14 -c a.c'), 'c++')
  assert.equal(reasonFor('cc -fplugin=x.so -c a.c'), 'plugin')
  assert.equal(reasonFor('cc -c a.c', [], ['--extra-arg=-fplugin=x.so']), 'plugin')
  assert.equal(reasonFor('cc -c a.c', ['-fplugin=x.so']), 'plugin')
  assert.equal(reasonFor('cc -c a.c', ['-MD']), 'extra-output')
  assert.equal(reasonFor('cc -c other.c'), 'no-source')
  assert.equal(reasonFor('cl.exe /c a.c'), 'unknown-compiler')
})

test('extra arguments are read from the printed configuration, or it is refused', () => {
  const config = parseConfig("---\nExtraArgs:\n  - '-DX=it''s'\n  - plain\nExtraArgsBefore: []\nUseColor: false\n...\n")
  assert.deepEqual(
    [config?.extraArgs, config?.extraArgsBefore, config?.decidesColours],
    [["-DX=it's", 'plain'], [], true],
  )
  assert.equal(parseConfig('---\nExtraArgs:\n  - "\\x2DDX"\n...\n'), undefined)
  assert.equal(parseConfig("---\nExtraArgs:\n  - '-DX\n\n-fplugin=x'\n...\n"), undefined)
})

test('a configuration with an unknown key is refused', () => {
  assert.deepEqual(parseConfig("---\nCheckOptions:\n  a.B: c\nRemovedArgs:\n  - '-Ia'\n...\n")?.removedArgs, ['-Ia'])
  assert.equal(parseConfig("---\nChecks: '*'\nCustomChecks:\n  - Name: x\n...\n"), undefined)
})

test("arguments are removed before the configuration's own are added", () => {
  const plugin = ['-fplugin=x.so']
  assert.equal(reasonFor('cc -fplugin=x.so -c a.c', [], ['--extra-arg=-fplugin=x.so'], plugin), 'c')
  assert.equal(reasonFor('cc -c a.c', plugin, [], plugin), 'plugin')
  assert.equal(reasonFor('c++ -c a.c', [], [], ['--driver-mode=g++']), 'tidy-config')
})

test('options that name files for the analyzer are noticed, and its checks are not', () => {
  assert.ok(namesAnalyzerFiles('clang-analyzer-optin.taint.TaintPropagation:Config: taint.yaml'))
  assert.ok(namesAnalyzerFiles('- key: clang-analyzer-model-path'))
  assert.ok(!namesAnalyzerFiles("Checks: 'clang-analyzer-*,-clang-analyzer-security.insecureAPI.strcpy'"))
})

for (const seed of seeds('1-3')) {
  const next = seededBytes(seed)
  const drawn = (pieces: readonly string[]) =>
    Array.from({ length: next() % 8 }, () => pieces[next() % pieces.length]).join('')

  test(`a quoted command is split into its arguments, and they survive a request (seed ${seed})`, () => {
    const quotings = [
      (arg: string) => `"${arg.replace(/["\\]/g, '\\$&')}"`,
      (arg: string) => `'${arg.replaceAll("'", "'\\''")}'`,
      (arg: string) => `''${arg.replace(/[ "'\\]/g, '\\$&')}`,
    ]
    for (let round = 0; round < 500; round += 1) {
      const args = [1, 2, 3].map(() => drawn(['a', ' ', '"', "'", '\\', '\t', '--', '--entry', '$']))
      const command = args.map((arg) => quotings[next() % quotings.length]?.(arg)).join('  ')
      assert.deepEqual(splitCommand(command), args, command)
      const action: TidyAction = {
        options: ['--quiet'],
        source: 'a.c',
        entry: { directory: '/w', file: 'a.c', arguments: args },
      }
      assert.deepEqual(requestedAction(requestArgs(action)), action)
    }
  })

  test(`a report keeps every byte that was printed, and garbage has no findings (seed ${seed})`, () => {
    const pieces = [
      '---\nMainSourceFile:',
      '  - DiagnosticName: x\n',
      'Suppressed 1 warnings',
      '\n',
      '\xff',
      '\0',
      'error: x [x]\n',
    ]
    for (let round = 0; round < 500; round += 1) {
      const [stdout, stderr] = [drawn(pieces), drawn(pieces)]
      const run = { exitCode: 1, stdout: Buffer.from(stdout, 'latin1'), stderr: Buffer.from(stderr, 'latin1') }
      const report = decodeReport(encodeReport(reportOf(run) ?? assert.fail(stderr))) ?? assert.fail(stdout)
      assert.deepEqual([report.findings + report.fixes, report.progress + report.totals], [stdout, stderr])
      assert.deepEqual(findingsOf(report) ?? [], [])
    }
  })
}

import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, beforeEach, test } from 'node:test'
import { buildNativePrograms } from '../../../scripts/native-programs.ts'
import { runCommand } from '../../lab/command.ts'

// Repeats the tests of the C programs in a copy of the package, where they are built with sanitizers.

const REPOSITORY = join(import.meta.dirname, '../../..')
const copy = realpathSync(mkdtempSync(join(tmpdir(), 'hg-sanitizers-')))
const REPORTS = join(copy, 'reports')
const REPORTS_BYTES = 65_536

const PROGRAM_FLAGS = [
  ...['-g', '-fsanitize=address,undefined', '-static-libasan', '-static-libubsan'],
  // Older runtimes clash with the addresses that newer kernels choose for position-independent programs.
  '-no-pie',
  '-w', // gcc warns about the code that it adds.
  `-DREPORTS="${REPORTS}"`,
  join(import.meta.dirname, 'reports.c'),
]
/** A library is loaded into programs without a sanitizer's runtime. A trap kills such a program, and so fails its build. */
const LIBRARY_FLAGS = ['-fsanitize=undefined', '-fsanitize-undefined-trap-on-error']

/** Test files, each with the options that select the tests of C code. */
const SUITES: readonly (readonly [string, ...string[]])[] = [
  ['launcher'],
  ['launcher-slots'],
  ['known-builds'],
  ['repeats/changed-inputs'],
  ['repeats/damaged-records'],
  ['packs/strangers'],
  ['sandbox'],
  ['sandbox-changes'],
  ['sandbox-hostile'],
  ['sandbox-kernels'],
  ['rust/traced-inputs'],
  ['rust/rust-cache', "--test-name-pattern=a macro's files|a macro with an effect"],
]

before(async () => {
  chmodSync(copy, 0o755)
  for (const part of ['bin', 'dist', 'scripts', 'src', 'test', 'package.json'])
    cpSync(join(REPOSITORY, part), join(copy, part), { recursive: true, preserveTimestamps: true })
  symlinkSync(join(REPOSITORY, 'node_modules'), join(copy, 'node_modules'))
  const compilers = { program: [['gcc', ...PROGRAM_FLAGS]], library: [['gcc', ...LIBRARY_FLAGS]] }
  await buildNativePrograms(copy, join(copy, 'dist'), assert.fail, { platform: 'linux', compilers })
})

beforeEach(() => {
  writeFileSync(REPORTS, Buffer.alloc(REPORTS_BYTES))
  chmodSync(REPORTS, 0o666)
})

after(() => rmSync(copy, { recursive: true, force: true }))

function reports(): string {
  return readFileSync(REPORTS).subarray(Uint32Array.BYTES_PER_ELEMENT).toString().replaceAll('\0', '')
}

test('reports arrive from a process whose messages and exit code nobody sees', () => {
  const input = 'int main(int n, char **v) { char *p = __builtin_malloc(n); n += 0x7fffffff; return p[1] + n; }'
  execFileSync('gcc', [...PROGRAM_FLAGS, '-xc', '-', '-o', join(copy, 'faulty')], { input })
  spawnSync(join(copy, 'faulty'), { stdio: 'ignore', env: {} })
  assert.match(reports(), /signed integer overflow.*heap-buffer-overflow/s)
})

for (const [name, ...options] of SUITES) {
  test(`the tests of ${name} pass without a sanitizer's report`, async () => {
    const { NODE_TEST_CONTEXT: _, ...inherited } = process.env
    const env = { ...inherited, HG_TEST_SANITIZER_FLAGS: JSON.stringify(PROGRAM_FLAGS) }
    const argv = [process.execPath, '--test-reporter=spec', ...options, `test/integration/${name}.test.ts`]
    const { exitCode, stdout, stderr } = await runCommand(argv, { cwd: copy, env, timeoutMs: 900_000 })
    assert.equal(reports(), '')
    assert.equal(exitCode, 0, stdout + stderr)
    assert.match(stdout, /^[✔﹣]/m, 'no test was selected')
  })
}

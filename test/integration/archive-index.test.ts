import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { systemSyncFiles } from '../../src/base/files/system-sync-files.ts'
import { PathTable } from '../../src/inputs/path-table.ts'
import { withSymbolIndex } from '../../src/tools/cc/programs/archive-index.ts'
import { readProgramCall } from '../../src/tools/cc/programs/program-call.ts'
import { programFiles } from '../../src/tools/cc/programs/program-inputs.ts'
import { SimRandom } from '../sim/random.ts'

// Static libraries that the client's `ar` could not index, on their way to a peer that links for `--target`.

const cwd = mkdtempSync(join(tmpdir(), 'hg-archive-'))
after(() => rmSync(cwd, { recursive: true }))
const run = (program: string, ...args: readonly string[]) => execFileSync(program, args, { cwd, encoding: 'utf8' })
const read = (name: string) => readFileSync(join(cwd, name))

const LONG = 'an object with a long name.o'
const SOURCES = {
  'one.c': 'extern int shared; static int own; int a_function_with_a_long_name(void) { return shared + own; }',
  'two.c': 'int shared = 7; int common;',
  'main.c': 'int a_function_with_a_long_name(void); int main(void) { return a_function_with_a_long_name() - 7; }',
}

/** As Apple's `ar` writes it: BSD names, and an empty table of contents. */
function appleArchive(...names: readonly string[]): Buffer {
  const members = [['__.SYMDEF SORTED', Buffer.alloc(8)] as const, ...names.map((name) => [name, read(name)] as const)]
  const entries = members.flatMap(([name, bytes]) => {
    const body = Buffer.concat([Buffer.from(name.padEnd(36, '\0')), bytes])
    const header = `${'#1/36'.padEnd(16)}${'0'.padEnd(32)}${String(body.length).padEnd(10)}\`\n`
    return [Buffer.from(header), body, Buffer.from('\n'.repeat(body.length % 2))]
  })
  return Buffer.concat([Buffer.from('!<arch>\n'), ...entries])
}

const indexOf = (archive: string) => run('nm', '-s', archive).split('\n\n')[0]

suite('a static library without an index', { skip: process.platform !== 'linux' && 'needs GNU binutils' }, () => {
  before(() => {
    for (const [name, text] of Object.entries(SOURCES)) writeFileSync(join(cwd, name), text)
  })

  function compile(compiler: string, ...options: readonly string[]): void {
    run(compiler, ...options, '-fcommon', '-c', 'one.c', '-o', LONG)
    run(compiler, ...options, '-fcommon', '-c', 'two.c')
    for (const name of ['plain.a', 'indexed.a']) rmSync(join(cwd, name), { force: true })
    run('ar', 'rcS', 'plain.a', LONG, 'two.o')
    run('ar', 'rcs', 'indexed.a', LONG, 'two.o')
  }

  test('is sent so that GNU ld links it', () => {
    compile('gcc')
    writeFileSync(join(cwd, 'libx.a'), appleArchive(LONG, 'two.o'))
    const args = ['main.c', '-L.', '-lx', '-o', 'program']
    const call = readProgramCall('gcc', 'gcc', args)
    assert.ok(!('refused' in call))
    const table = new PathTable({ files: systemSyncFiles(), clock: systemClock })
    const inputs = programFiles(table, call, { family: 'gcc', cwd, env: new Map() })
    assert.ok('files' in inputs)
    for (const { path, bytes } of inputs.files) writeFileSync(join(cwd, path), bytes)
    run('gcc', ...args)
    run('./program')
  })

  for (const target of ['aarch64-linux-gnu', 'arm-linux-gnueabihf', 's390x-linux-gnu', 'x86_64-w64-mingw32']) {
    test(`gets the index that GNU ar writes, for ${target}`, {
      skip: spawnSync('clang', ['--version']).status !== 0 && 'clang is not installed',
    }, () => {
      compile('clang', `--target=${target}`)
      assert.match(indexOf('indexed.a') ?? '', /shared in two\.o/)
      for (const archive of [read('plain.a'), appleArchive(LONG, 'two.o')]) {
        writeFileSync(join(cwd, 'ours.a'), withSymbolIndex(archive))
        assert.equal(indexOf('ours.a'), indexOf('indexed.a'))
      }
    })
  }

  test('is the only kind of file that is changed, and may be damaged in any way', () => {
    compile('gcc')
    for (const file of [read('indexed.a'), read('two.o'), appleArchive('main.c')])
      assert.equal(withSymbolIndex(file), file)
    for (let seed = 1; seed <= 500; seed++) {
      const random = new SimRandom(seed)
      const damaged = seed % 2 === 0 ? read('plain.a') : appleArchive(LONG, 'two.o')
      for (let count = 0; count < 8; count++) damaged[random.integer(0, damaged.length - 1)] = random.integer(0, 255)
      assert.doesNotThrow(() => withSymbolIndex(damaged), `seed ${seed}`)
    }
  })
})

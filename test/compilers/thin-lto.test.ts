import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { sha256 } from '../../src/base/data/digest.ts'
import { MARKER_NAME } from '../../src/execution/privacy/marker.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from '../integration/oracle/oracle-mesh.ts'
import { mustRun, runCommand } from '../lab/command.ts'

// This needs clang and lld 22, so it runs in the Debian of test/setup/newest-compilers.ts.

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const WAIT_MS = 120_000

/** `main` imports from modules in three archives, whose directories sort differently from their names. */
const SOURCES = {
  main: `int a(int), b(int), c(int); extern __thread int t; asm(".p2align 6");
    int main(int n, char **v) { for (int i = 0; i < 8; i++) n += a(n) + c(i); return b(n) + t; }`,
  a: 'int puts(const char *); __thread int t; int a(int x) { return x + puts("a"); }',
  b: 'int putchar(int); int b(int x) { return putchar(x); }',
  c: 'int getchar(void); int c(int x) { return x * getchar(); }',
  missing: 'int nowhere(void); int main(void) { return nowhere(); }',
  warns: 'asm(".warning \\"from the backend\\"");',
  reads: 'asm(".data; .incbin \\"blob\\"; .text");',
}
const INPUTS = ['main.o', 'z/liba.a', '-Ly', '-lb', 'x/thin.a']

const cwd = mkdtempSync(join(tmpdir(), 'hg-thin-lto-test-'))
let mesh: OracleMesh
let builds = 0

before(async () => {
  for (const [name, text] of Object.entries(SOURCES)) writeFileSync(join(cwd, `${name}.c`), text)
  for (const folder of ['x', 'y', 'z', 'out']) mkdirSync(join(cwd, folder))
  const archives = 'ar rcs z/liba.a a.o; ar rcs y/libb.a b.o; ar rcsT x/thin.a c.o; ar rcs missing.a missing.o'
  writeFileSync(join(cwd, 'blob'), 'first')
  await mustRun(['sh', '-ec', `clang -O2 -g -flto=thin -march=native -c *.c; ${archives}`], { cwd })
  mesh = await startOracleMesh('trees')
})
after(async () => {
  await mesh?.stop()
  rmSync(cwd, { recursive: true })
})

/** Links with and without hgbuild, compares all that they leave, and returns where the backends ran. */
async function link(args: readonly string[], options: readonly string[] = []): Promise<string[]> {
  const build = `thin-${builds++}`
  const env = { ...machineEnvironment(), ...mesh.env, HG_BUILD: build }
  const outcome = async (...prefix: readonly string[]) => {
    const command = [...prefix, 'clang', '-flto=thin', '-fuse-ld=lld', '-o', 'out/p', ...args]
    const { exitCode, stdout, stderr } = await runCommand(command, { cwd, env, timeoutMs: WAIT_MS })
    const files = readdirSync(join(cwd, 'out')).map((name) => {
      const digest = sha256(readFileSync(join(cwd, 'out', name)))
      rmSync(join(cwd, 'out', name))
      return [name, digest]
    })
    return { exitCode, stdout, stderr, files }
  }
  assert.deepEqual(await outcome(HGBUILD, '--quiet', ...options), await outcome())
  return (await mesh.jobsOf(build))
    .filter(({ subject }) => subject.endsWith('(ThinLTO)'))
    .map(({ peer, cache }) => (cache !== null ? 'cache' : peer !== null ? 'peer' : 'local'))
}

test('backends run on a peer, and are then cached although lld names its files anew', async () => {
  const args = ['-O2', '-Wl,--dependency-file=out/p.d', ...INPUTS]
  // On a busy machine, backends may stay local, and results may be stored late.
  let places: readonly string[] = []
  for (let left = 10; left > 0 && !places.includes('peer'); left--) places = await link(args, ['--recache'])
  assert.ok(places.includes('peer'))
  // Another option keeps the link as a whole from being a cache hit.
  for (let left = 10; left > 0 && places.some((at) => at !== 'cache'); left--)
    places = await link([...args, `-Wl,-rpath,/${left}`])
  assert.deepEqual(places, ['cache', 'cache', 'cache', 'cache'])
})

for (const options of ['-Os', '-O3 -march=native -ggdb', '-no-pie', '-static -Wl,--gc-sections']) {
  test(`the program is the same with ${options}`, async () => {
    assert.equal((await link([...options.split(' '), ...INPUTS])).length, 4)
  })
}

test('errors and warnings are those of the plain link', async () => {
  await link(['missing.a', '-Ly', '-lb'])
  await link([...INPUTS, 'warns.o'])
})

test('a module that reads a file is neither sent nor cached', async () => {
  await link([...INPUTS, 'reads.o'])
  writeFileSync(join(cwd, 'blob'), 'second')
  assert.ok((await link([...INPUTS, 'reads.o'])).includes('local'))
})

test('a link with its own cache, a map or little optimization is left alone', async () => {
  for (const option of ['-Wl,--thinlto-cache-dir=cache', '-Wl,-Map=out/map', '-O1'])
    assert.deepEqual(await link([option, ...INPUTS]), [])
  assert.ok(existsSync(join(cwd, 'cache')))
})

// This comes last, since the node then leaves all links alone.
test('code from the header of a local-only project does not leave the machine as bitcode', async () => {
  mkdirSync(join(cwd, 'secret'))
  writeFileSync(join(cwd, 'secret', MARKER_NAME), '')
  writeFileSync(join(cwd, 'secret/key.h'), 'int key = 42;')
  writeFileSync(join(cwd, 'user.c'), '#include "secret/key.h"')
  await mustRun([HGBUILD, 'clang', '-flto=thin', '-c', 'user.c'], {
    cwd,
    env: { ...machineEnvironment(), ...mesh.env },
  })
  assert.deepEqual(await link([...INPUTS, 'user.o']), [])
})

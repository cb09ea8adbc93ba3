import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { disk } from '../../src/inputs/reads.ts'
import { isWorkerList } from '../../src/status/snapshot.ts'
import { parseInvocation } from '../../src/tools/cc/calls/parse-invocation.ts'
import { isReproducible, mayBeRedirected, redirected } from '../../src/tools/cc/plans/comparison.ts'
import { runCommand } from '../lab/command.ts'
import { machineEnvironment, startOracleMesh } from './oracle/oracle-mesh.ts'

const BIN = join(import.meta.dirname, '../../bin')
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-verification-')))
after(() => rmSync(folder, { recursive: true, force: true }))

function project(name: string, files: Readonly<Record<string, string>>): string {
  const cwd = join(folder, name)
  mkdirSync(join(cwd, 'out'), { recursive: true })
  for (const [file, text] of Object.entries(files)) writeFileSync(join(cwd, file), text)
  return cwd
}

const SOURCES = {
  'a.h': '#define LIMIT 3\n',
  'a.c': '#include "a.h"\nconst char *name = __FILE__;\nint main(void) { int unused; return LIMIT - 3; }\n',
  'b.cpp': 'namespace { struct S { S() {} } s; }\nint f(int x) { return [x] { return x + 1; }(); }\n',
  'c.S': '#include "a.h"\n.data\n.long LIMIT\n',
}

// A difference between these two ways to compile would quarantine an honest worker.
for (const family of ['gcc', 'clang'] as const) {
  test(`${family} writes the same bytes into a scratch directory as in the build`, async () => {
    const cwd = project(family, SOURCES)
    const env = { ...machineEnvironment(), PWD: cwd }
    for (const line of [
      '-c a.c',
      '-g3 -O2 -Wall -MD -MP -c a.c -o out/x.o -DX=1 -fPIC',
      `-gdwarf-4 -ffile-prefix-map=${cwd}=. -Wp,-MMD,out/rule.d -c -o ${cwd}/out/y.o ${cwd}/a.c`,
      '-g -fsanitize=address,undefined -MMD -MT other -MF out/other.d -c b.cpp -o out/b.o',
      '-g -x c++ -S a.c -o out/a.s',
      '-c c.S -o out/c.o',
      ...(family === 'clang' ? ['-g -flto=thin -c b.cpp -o out/thin.o'] : []),
    ]) {
      const args = line.split(' ')
      const variables = new Map(Object.entries(env))
      const invocation = parseInvocation({ family, tool: family, args, cwd, env: variables }, disk)
      assert.ok(
        invocation.kind === 'compile' && isReproducible(invocation) && mayBeRedirected(invocation, 'linux'),
        line,
      )
      const before = readdirSync(cwd, { recursive: true })
      const elsewhere = redirected(invocation, join(mkdtempSync(join(folder, 'scratch-')), 'output'))
      const scratch = await runCommand([family, ...elsewhere.args], { cwd, env })
      assert.deepEqual(readdirSync(cwd, { recursive: true }), before, line)
      const { stderr } = await runCommand([family, ...args], { cwd, env })
      const names = [invocation.output, ...(invocation.dependency ? [invocation.dependency.path] : [])]
      const contents = names.map((name) => readFileSync(name.startsWith('/') ? name : join(cwd, name)))
      const found = { contents: elsewhere.paths.map((path) => readFileSync(path)), stderr: scratch.stderr }
      assert.deepEqual(found, { contents, stderr }, line)
    }
  })
}

test("gcc's optimized split DWARF is not compared, because two plain compiles of it differ", () => {
  const isCompared = (level: string) => {
    const args = [level, '-g', '-gsplit-dwarf', '-c', 'b.cpp']
    const invocation = parseInvocation({ family: 'gcc', tool: 'g++', args, cwd: folder, env: new Map() }, disk)
    return invocation.kind === 'compile' && isReproducible(invocation)
  }
  assert.deepEqual(['-O0', '-O2'].map(isCompared), [true, false])
})

const MAKEFILE = `all: a.o b.o lto.o program
a.o: a.c ; gcc -g -Wall -MMD -c a.c -o $@
b.o: b.cpp ; g++ -g -gsplit-dwarf -c b.cpp -o $@
lto.o: a.c ; gcc -flto -c a.c -o $@
program: a.c ; gcc a.c -o $@
`

test('hgbuild --verify checks remote and cached results, and changes neither files nor messages', async (t) => {
  const mesh = await startOracleMesh('trees')
  t.after(() => mesh.stop())
  const cwd = project('build', { ...SOURCES, Makefile: MAKEFILE })
  const peers = await agentOf(mesh.env['HG_HOME'] ?? '', systemClock)('peers', isWorkerList)
  const worker = peers?.find(({ self }) => !self)
  const env = { ...machineEnvironment(), ...mesh.env, HG_MDNS: 'off', HG_PEER: worker?.id ?? '' }
  const outputs = () => ['a.o', 'a.d', 'b.o', 'b.dwo', 'program'].map((name) => readFileSync(join(cwd, name)))
  const plain = await runCommand(['make', '-B', '-j1'], { cwd, env })
  const expected = outputs()
  for (let time = 0; time < 2; time++) {
    const { stdout, stderr } = await runCommand([join(BIN, 'hgbuild'), '--verify', 'make', '-B', '-j1'], { cwd, env })
    assert.deepEqual([stdout, stderr.replace(/^hybridgrid: .*\n/gm, '')], [plain.stdout, plain.stderr])
    assert.deepEqual(outputs(), expected)
    assert.match(stderr, /verified 4 results: 3 equal to a local compile, 0 different, 1 not reproducible/)
  }
})

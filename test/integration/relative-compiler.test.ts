import assert from 'node:assert/strict'
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { findInPath } from '../../src/toolchain/toolchain-driver.ts'
import { runCommand } from '../lab/command.ts'
import { flushCalls, toolchainsFetched } from '../lab/nodes.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from './oracle/oracle-mesh.ts'

// Chromium calls clang by a relative path, which -no-canonical-prefixes lets into all outputs.

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const { PATH = '' } = machineEnvironment()
const [CLANG, NINJA] = ['clang-19', 'ninja'].map((name) => findInPath(name, PATH.split(delimiter)))
const skip = (process.platform !== 'linux' || !CLANG || !NINJA) && 'it needs Linux, clang-19 and ninja'
const RELATIVE = '../../llvm/bin/clang++'
const OPTIONS = '-no-canonical-prefixes -g -MD -c ../../a.cc'
const HEADER = 'llvm/lib/clang/19/include/own.h'

suite('a compiler that is called by a relative path', { skip }, () => {
  let mesh: OracleMesh
  let root = ''

  function write(name: string, text: string): void {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }

  async function run(argv: readonly string[]) {
    const cwd = join(root, 'out/release')
    for (const name of ['a.o', 'a.d']) rmSync(join(cwd, name), { force: true })
    const { exitCode, stderr } = await runCommand(argv, { cwd, env: { ...machineEnvironment(), ...mesh.env } })
    const outputs = exitCode === 0 ? ['a.o', 'a.d'].map((name) => readFileSync(join(cwd, name), 'latin1')) : []
    return { exitCode, stderr, outputs }
  }

  /** Asserts that a command ends as it does without `launcher`. Resolves to where it ran. */
  async function compile(command: string, launcher: readonly string[] = [HGBUILD]): Promise<string> {
    const plain = await run(command.split(' '))
    const ours = await run([...launcher, '-v', ...command.split(' ')])
    const [line = '', place = ''] = /^\[(.*?)\].*\n/m.exec(ours.stderr) ?? []
    assert.deepEqual({ ...ours, stderr: ours.stderr.replace(line, '') }, plain)
    return place
  }

  before(async () => {
    root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-relative-')))
    write(HEADER, '#warning built in\nconst char *name = __FILE__;\n')
    write('a.cc', '#include <own.h>\n')
    write('out/release/options', `${OPTIONS} -DIN_FILE`)
    write('out/release/build.ninja', `rule cxx\n  command = ${RELATIVE} ${OPTIONS} -DNINJA\nbuild a.o: cxx\n`)
    mkdirSync(join(root, 'llvm/bin'))
    copyFileSync(realpathSync(CLANG ?? ''), join(root, 'llvm/bin/clang'))
    symlinkSync('clang', join(root, 'llvm/bin/clang++'))
    mesh = await startOracleMesh('trees')
    await compile(`${RELATIVE} ${OPTIONS}`, [HGBUILD, '--no-cache'])
    await toolchainsFetched(mesh)
  })

  after(async () => {
    await mesh?.stop()
    rmSync(root, { recursive: true, force: true })
  })

  test('runs on a peer and is cached, also with a response file', async () => {
    assert.equal(await compile(`${RELATIVE} @options`), 'remote worker')
    await flushCalls(mesh)
    assert.equal(await compile(`${RELATIVE} @options`), 'cache local')
  })

  test('is caught when ninja starts it', async () => {
    const [plain, ours] = [await run(['ninja']), await run([HGBUILD, 'ninja'])]
    assert.deepEqual(ours.outputs, plain.outputs)
    assert.match(ours.stderr, /1 compile: 1 on worker/)
  })

  test('keeps its path in every fallback', async () => {
    assert.equal(await compile(`${RELATIVE} ${OPTIONS} -Dname=1`), 'local remote-failed')
    assert.match(await compile(`${RELATIVE} ${OPTIONS} -Xclang -fno-validate-pch -mllvm -stats=0`), /^local/)
    assert.equal(await compile(`${RELATIVE} ${OPTIONS}`, ['env', `HG_HOME=${root}/none`, HGBUILD]), 'local no-node')
  })

  test('shares no result with its absolute path, and follows its built-in headers', async () => {
    const locally = [HGBUILD, '--no-remote']
    await compile(`${RELATIVE} ${OPTIONS}`, locally)
    await flushCalls(mesh)
    assert.equal(await compile(`${RELATIVE} ${OPTIONS}`, locally), 'cache local')
    assert.match(await compile(`${root}/out/release/${RELATIVE} ${OPTIONS}`, locally), /^local/)
    write(HEADER, 'int changed;\n')
    assert.match(await compile(`${RELATIVE} ${OPTIONS}`, locally), /^local/)
  })
})

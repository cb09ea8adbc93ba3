import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { runCommand } from '../lab/command.ts'
import { machineEnvironment, startOracleMesh } from './oracle/oracle-mesh.ts'

const BIN = join(import.meta.dirname, '../../bin')

test('hg doctor shows a compile that fails only on a peer, and none that fails everywhere', async (t) => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-peer-failures-')))
  // A worker that gets preprocessed source lacks the files that the assembler reads, if their directive is hidden.
  const mesh = await startOracleMesh('text')
  t.after(() => mesh.stop().then(() => rmSync(cwd, { recursive: true })))
  writeFileSync(join(cwd, 'data'), 'x')
  const hidden = '#define FIRST "."\n#define REST "incbin \\"data\\""\n__asm__(FIRST REST);\n'
  writeFileSync(join(cwd, 'hidden.c'), `${hidden}int main(void) { return 0; }\n`)
  writeFileSync(join(cwd, 'wrong.c'), 'int wrong = missing;\n')
  const run = (program: string, ...args: readonly string[]) =>
    runCommand([join(BIN, program), ...args], { cwd, env: { ...machineEnvironment(), ...mesh.env, HG_MDNS: 'off' } })
  const failsOnPeer = async (source: string, exitCode: number, ...options: readonly string[]) => {
    const ended = await run('hgbuild', '-v', '--no-cache', 'gcc', source, ...options)
    assert.match(ended.stderr, /^\[local remote-failed\]/)
    assert.equal(ended.exitCode, exitCode)
  }

  await failsOnPeer('hidden.c', 0, '-c', '-o', 'a.o')
  await failsOnPeer('hidden.c', 0)
  await failsOnPeer('wrong.c', 1, '-c', '-o', 'a.o')
  const shown =
    /^ *warn remote compiles: 2 compiles with \S+ failed on worker but succeeded locally, most recently \S+hidden\.c; worker said: .*Error: file not found: data$/m
  assert.match((await run('hg', 'doctor')).stdout, shown)
  assert.match((await run('hg', 'doctor', '--report')).stdout, shown)
})

import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { describeResult, runCommand } from '../lab/command.ts'
import { programsMissing } from '../lab/support.ts'
import { machineEnvironment, startOracleMesh } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')

test('a compiler that a project links to runs on a worker', { skip: programsMissing('gcc', 'clang++') }, async (t) => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-linked-')))
  undo(t, () => rmSync(cwd, { recursive: true, force: true }))
  const mesh = await startOracleMesh('trees')
  undo(t, () => mesh.stop())
  const run = async (script: string) => {
    const result = await runCommand(['sh', '-ec', script], { cwd, env: { ...machineEnvironment(), ...mesh.env } })
    assert.equal(result.exitCode, 0, describeResult(result))
    return [result.stdout, result.stderr]
  }
  // With a warning, only an input tree gives a remote result.
  writeFileSync(join(cwd, 'a.c'), '#include <stddef.h>\nsize_t f(void) { int unused; return 1; }\n')
  await run('mkdir bin out; ln -s "$(command -v gcc)" bin; ln -s "$(command -v clang++)" .')
  for (const compiler of ['bin/gcc', 'out/../bin/gcc', '$PWD/clang++', 'gcc']) {
    const call = `${compiler} -g -Wall -MD -c a.c; sha256sum a.o a.d`
    assert.deepEqual(await run(`HG_BUILD=linked ${HGBUILD} -q --no-cache --no-fallback ${call}`), await run(call))
  }
  const places = (await mesh.jobsOf('linked')).map(({ peer, reason }) => peer ?? reason)
  assert.deepEqual(places, ['worker', 'worker', 'worker', 'worker'])
})

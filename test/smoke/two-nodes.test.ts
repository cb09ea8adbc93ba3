import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { machineEnvironment, startOracleMesh } from '../integration/oracle/oracle-mesh.ts'
import { undo } from '../integration/undo.ts'
import { describeResult, runCommand } from '../lab/command.ts'
import { namespacesMissing } from '../lab/support.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')

/** Otherwise the worker gets preprocessed source, which changes clang's debug information. */
const TAKES_TREES = !namespacesMissing()

const PROJECT = {
  Makefile: `CFLAGS = ${TAKES_TREES ? '-g' : ''} -O1 -Wall\nanswer: answer.o six.o seven.o\n`,
  'numbers.h': 'int six(void);\nint seven(void);\n',
  'six.c': '#include "numbers.h"\nint six(void) { int unused; return 6; }\n',
  'seven.c': '#include "numbers.h"\nint seven(void) { return 7; }\n',
  'answer.c':
    '#include <stdio.h>\n#include "numbers.h"\nint main(void) { return printf("%d", six() * seven()) < 0; }\n',
}
const OBJECTS = ['answer.o', 'six.o', 'seven.o']

test('make compiles on a second node, then hits the cache, and always ends as a plain build does', async (t) => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-smoke-')))
  undo(t, () => rmSync(cwd, { recursive: true, force: true }))
  for (const [name, text] of Object.entries(PROJECT)) writeFileSync(join(cwd, name), text)
  const mesh = await startOracleMesh(TAKES_TREES ? 'trees' : 'text')
  undo(t, () => mesh.stop())

  const run = async (...words: readonly string[]) => {
    const result = await runCommand(words, { cwd, env: { ...machineEnvironment(), ...mesh.env } })
    assert.equal(result.exitCode, 0, describeResult(result))
    return result
  }
  const build = async (...prefix: readonly string[]) => {
    for (const name of [...OBJECTS, 'answer']) rmSync(join(cwd, name), { force: true })
    const { stdout, stderr } = await run(...prefix, 'make', '-j1')
    return { stdout, stderr, objects: OBJECTS.map((name) => readFileSync(join(cwd, name))) }
  }

  const plain = await build()
  assert.match(plain.stderr, /unused/)
  const ours = await build(HGBUILD, '--no-fallback')
  const [messages, summary = ''] = ours.stderr.split(/^hybridgrid: /m)
  // In preprocessed mode, the source with a warning is compiled again locally.
  assert.match(
    summary,
    TAKES_TREES ? /^3 compiles: 3 on worker\b/ : /^3 compiles: 2 on worker, 1 here \(1 with warnings\)/,
  )
  assert.deepEqual({ ...ours, stderr: messages }, plain)
  assert.equal((await run('./answer')).stdout, '42')

  const again = await build(HGBUILD)
  assert.match(again.stderr, /^hybridgrid: 3 compiles: 3 cached/m)
  assert.deepEqual({ ...again, stderr: again.stderr.split(/^hybridgrid: /m)[0] }, plain)

  writeFileSync(join(cwd, 'numbers.h'), 'int broken = ;\n')
  const failure = async (...prefix: readonly string[]) => {
    const env = { ...machineEnvironment(), ...mesh.env }
    const { exitCode, stdout, stderr } = await runCommand([...prefix, 'make', '-B'], { cwd, env })
    return { exitCode, stdout, stderr }
  }
  assert.deepEqual(await failure(HGBUILD, '--quiet'), { ...(await failure()), exitCode: 2 })
})

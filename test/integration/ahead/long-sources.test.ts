import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { runCommand } from '../../lab/command.ts'
import { machineEnvironment, startOracleMesh } from '../oracle/oracle-mesh.ts'

const HGBUILD = join(import.meta.dirname, '../../../bin/hgbuild')
const SHORT = [...'abcdefgh']
const MAKEFILE = `CFLAGS = -g -Wall -MMD
all: ${SHORT.map((stem) => `${stem}.o`).join(' ')} warned.o tuned.o generated.o
tuned.o: CFLAGS += -DTUNED
generated.o: header
header: ; echo '#define VALUE 2' >value.h
`
const LONG = {
  warned: 'static int unused;',
  tuned: '#ifdef TUNED\nint tuned;\n#endif',
  generated: '#include "value.h"\nint value = VALUE;',
  foreign: '#error no part of this build',
}

test('a build whose long sources come last ends as without hgbuild, whatever is guessed of them', async (context) => {
  const mesh = await startOracleMesh('trees')
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-long-sources-')))
  context.after(async () => {
    await mesh.stop()
    rmSync(cwd, { recursive: true })
  })
  writeFileSync(join(cwd, 'Makefile'), MAKEFILE)
  for (const stem of SHORT) writeFileSync(join(cwd, `${stem}.c`), `int ${stem};\n`)
  for (const [stem, text] of Object.entries(LONG)) writeFileSync(join(cwd, `${stem}.c`), text + '\n'.repeat(100_000))
  const build = async (...words: readonly string[]) => {
    writeFileSync(join(cwd, 'value.h'), '#define VALUE 1\n')
    const env = { ...machineEnvironment(), ...mesh.env, HG_MDNS: 'off' }
    const { exitCode, stdout, stderr } = await runCommand([...words, 'make', '-j1'], { cwd, env })
    const made = readdirSync(cwd).filter((name) => /\.[od]$/.test(name))
    const files = new Map(made.map((name) => [name, readFileSync(join(cwd, name), 'latin1')]))
    for (const name of made) rmSync(join(cwd, name))
    return { exitCode, stdout, stderr, files }
  }
  const plain = await build()
  assert.equal(plain.exitCode, 0, plain.stderr)
  assert.deepEqual(await build(HGBUILD, '--quiet'), plain)
  assert.deepEqual(await build(HGBUILD, '--quiet'), plain, 'from the cache')
})

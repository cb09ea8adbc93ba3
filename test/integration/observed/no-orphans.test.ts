import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { mustRun } from '../../lab/command.ts'
import { bringKnownCompilers } from '../../lab/known-compilers.ts'
import { namespacesMissing, programsMissing } from '../../lab/support.ts'
import { machineEnvironment } from '../oracle/oracle-mesh.ts'
import { ComparedProject, HGBUILD } from './compared-project.ts'

const skip = namespacesMissing() || programsMissing('gcc', 'make')
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-orphans-')))
after(() => rmSync(root, { recursive: true, force: true }))

/** As in a CI job's container, the first process never waits. It ends with the script's output. */
const IN_CONTAINER = [
  ...['unshare', ...(process.getuid?.() === 0 ? [] : ['--map-root-user']), '--pid', '--kill-child', '--mount-proc'],
  ...['sh', '-c', 'mkfifo output; sh script > output 2>&1 & exec cat output'],
]

const SCRIPT = `
hg node start >/dev/null 2>&1 &
until hg node status >/dev/null 2>&1; do sleep 0.2; done
until hgbuild -v gcc -c a.c -o first.o 2>&1 | grep -q '^.cache'; do sleep 0.2; done
hgbuild -q make -s -k CC=gcc CFLAGS=--signed-char a.o broken.o 2>/dev/null
rm a.o; hgbuild make -s CC=gcc CFLAGS=--signed-char a.o
hg doctor | grep observer
hg node stop >/dev/null 2>&1; wait
echo orphans:
for status in /proc/[0-9]*/status; do [ $status != /proc/$$/status ] && grep -qs '^PPid:.1$' $status && head -1 $status; done
`

test('a node and its observed compiles leave no process behind where nothing reaps orphans', { skip }, async () => {
  const HG_HOME = join(root, 'node')
  mkdirSync(HG_HOME)
  bringKnownCompilers(HG_HOME)
  const machine = machineEnvironment()
  const PATH = `${join(HGBUILD, '..')}:${machine['PATH']}`
  const env = { ...machine, PATH, HG_HOME, HG_PORT: '0', HG_HTTP_PORT: '0', HG_MDNS: 'off' }
  const { cwd } = new ComparedProject(root, { env }, { 'a.c': 'int a;\n', 'broken.c': 'int b(', script: SCRIPT })

  const output = await mustRun(IN_CONTAINER, { cwd, env })

  assert.match(output, /1 compile: 1 cached/)
  assert.match(output, /it sees what compilers/)
  assert.match(output, /orphans:\n$/)
})

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mustRun, startCommand } from '../lab/command.ts'
import { keepKnownCompilers } from '../lab/known-compilers.ts'
import { flushNodes, nodesReady } from '../lab/nodes.ts'
import { programsMissing } from '../lab/support.ts'

// Before the tests, one node identifies all compilers of this machine, so that the tests' nodes need not.

const BIN = join(import.meta.dirname, '../../bin')
/** A node identifies these names only at their first call, and may have to hash all of clang again for each. */
const LINKED_NAMES = ['clang', 'clang++'].flatMap((name) => [name, `${name}-19`, `${name}-22`])

const directory = mkdtempSync(join(tmpdir(), 'hg-compilers-'))
const home = join(directory, 'home')
const env = { ...process.env, HG_HOME: home }
const options = ['--no-mdns', '--port', '0', '--http-port', '0', '--slots', '0']
const node = startCommand([join(BIN, 'hg'), 'node', 'start', ...options], {
  env,
  timeoutMs: 600_000,
})
try {
  await nodesReady(home)
  writeFileSync(join(directory, 'empty.c'), '')
  for (const name of LINKED_NAMES.filter((name) => !programsMissing(name)))
    await mustRun([join(BIN, 'hgbuild'), name, '-c', 'empty.c'], { cwd: directory, env })
  await flushNodes(home)
  keepKnownCompilers(home)
} finally {
  node.kill('SIGTERM')
  console.log((await node.ended).stderr)
  rmSync(directory, { recursive: true, force: true })
}

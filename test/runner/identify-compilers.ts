import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCommand } from '../lab/command.ts'
import { keepKnownCompilers } from '../lab/known-compilers.ts'
import { nodesReady } from '../lab/nodes.ts'

// Before the tests, one node identifies all compilers of this machine, so that the tests' nodes need not.

const directory = mkdtempSync(join(tmpdir(), 'hg-compilers-'))
const home = join(directory, 'home')
const options = ['--no-mdns', '--port', '0', '--http-port', '0', '--slots', '0']
const node = startCommand([join(import.meta.dirname, '../../bin/hg'), 'node', 'start', ...options], {
  env: { ...process.env, HG_HOME: home },
  timeoutMs: 600_000,
})
try {
  await nodesReady(home)
  keepKnownCompilers(home)
} finally {
  node.kill('SIGTERM')
  console.log((await node.ended).stderr)
  rmSync(directory, { recursive: true, force: true })
}

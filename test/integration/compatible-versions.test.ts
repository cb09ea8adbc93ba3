import assert from 'node:assert/strict'
import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { isProbeListing } from '../../src/tools/cc/compatible/probe-listing.ts'
import { runCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { flushNodes, workersOf } from '../lab/nodes.ts'
import { labMissing, programsMissing } from '../lab/support.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const PATIENCE_MS = 30_000
/** Hides the file $1, and puts the directory $2 into PATH. */
const WITHOUT_CLANG = 'mount --bind /dev/null "$1" && PATH=$2:$PATH && shift 2 && exec "$@"'

const skip = labMissing() || programsMissing('clang-14', 'clang-19')

test('a worker with another version of clang helps once the right one is installed, without a restart', {
  skip,
}, async (t) => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-versions-')))
  const nodes: LoopbackNode[] = []
  t.after(async () => {
    await stopLoopbackNodes(nodes)
    rmSync(cwd, { recursive: true, force: true })
  })
  const [clang, bin] = [realpathSync('/usr/bin/clang-19'), join(cwd, 'llvm/bin')]
  mkdirSync(bin, { recursive: true })
  writeFileSync(join(cwd, 'a.c'), 'int a;\n')
  writeFileSync(join(cwd, 'Makefile'), 'a.o: a.c ; clang-19 -c a.c\n')
  const client = await startLoopbackNode(cwd, 'client', { flags: ['--slots', '0', '--no-ship-toolchains'] })
  nodes.push(client)
  const prefix = ['unshare', '--mount', '--propagation', 'private', 'sh', '-c', WITHOUT_CLANG, 'sh', clang, bin]
  nodes.push(await startLoopbackNode(cwd, 'worker', { others: [client], prefix, flags: ['--slots', '16'] }))
  const ask = agentOf(client.env['HG_HOME'] ?? '', systemClock)
  const build = async (...options: string[]) =>
    (await runCommand([HGBUILD, '--compatible', '--no-cache', ...options, 'make', '-B'], { cwd, env: client.env }))
      .stderr

  const offersClang = async (major: number) =>
    (await workersOf(client)).find(({ self }) => !self)?.toolchains.some(({ llvmMajor }) => llvmMajor === major)
  assert.ok(await offersClang(14))
  const hint = /could help with clang 19; run `sudo apt install clang-19 [^`]+` on worker/
  assert.match(await build(), hint)
  assert.deepEqual((await ask('compatible-probes', isProbeListing, {}))?.probes, [])

  const otherBuild = join(cwd, 'other-build')
  copyFileSync(clang, otherBuild)
  appendFileSync(otherBuild, '\n')
  symlinkSync(join(dirname(clang), '../lib'), join(bin, '../lib'))
  renameSync(otherBuild, join(bin, 'clang'))
  await eventually('the worker finds clang 19', PATIENCE_MS, () => offersClang(19))
  await build() // Starts the probe.
  await flushNodes(client)
  assert.match(await build('--no-fallback'), /1 on worker .*\n.*1 object from compatible/)
  const comment = await runCommand(['readelf', '-p', '.comment', 'a.o'], { cwd })
  assert.match(comment.stdout, /clang version 19\./)
})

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
import { delimiter, join } from 'node:path'
import { test } from 'node:test'
import { findInPath } from '../../src/toolchain/toolchain-driver.ts'
import { runCommand, startCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { makeMember } from '../lab/mesh-member.ts'
import { nodeListens, nodesReady } from '../lab/nodes.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

const BIN = join(import.meta.dirname, '../../bin')
const WITHIN_MS = 120_000
const { PATH = '' } = machineEnvironment()
const GCC = findInPath('gcc', PATH.split(delimiter))

test('compiles leave this machine again after the compiler was upgraded under the nodes', {
  skip: GCC === undefined && 'no gcc here',
}, async (t) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-upgrade-')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  const gcc = join(folder, 'tools/bin/gcc')
  mkdirSync(join(folder, 'tools/bin'), { recursive: true })
  copyFileSync(realpathSync(GCC ?? ''), gcc)
  // Where it looks for its other parts, from where it is itself.
  for (const name of ['lib', 'libexec']) symlinkSync(`/usr/${name}`, join(folder, 'tools', name))
  const env = {
    ...machineEnvironment(),
    PATH: `${folder}/tools/bin:${PATH}`,
    HG_MDNS: 'off',
    HG_PORT: '0',
    HG_HTTP_PORT: '0',
  }
  const start = async (name: string, ...options: readonly string[]) => {
    const home = join(folder, name)
    makeMember(home)
    bringKnownCompilers(home)
    const words = ['node', 'start', '--name', name, '--idle-exit-ms', '60000', ...options]
    const node = startCommand([join(BIN, 'hg'), ...words], { env: { ...env, HG_HOME: home } })
    undo(t, async () => {
      node.kill('SIGTERM')
      await node.ended
    })
    return nodeListens(home)
  }
  const client = await start('client', '--slots', '0')
  const worker = await start('worker', '--slots', '2', '--peer', `127.0.0.1:${client.port}`)

  let sources = 0
  const compilesRemotely = async () => {
    sources += 1
    writeFileSync(join(folder, 'a.c'), `int number_${sources};\n`) // Another each time: what is known need not leave.
    const command = [join(BIN, 'hgbuild'), '--no-fallback', gcc, '-c', 'a.c']
    const { exitCode } = await runCommand(command, { cwd: folder, env: { ...env, HG_HOME: client.home } })
    return exitCode === 0
  }
  await nodesReady(client.home, worker.home)
  assert.ok(await compilesRemotely())

  copyFileSync(gcc, `${gcc}.new`)
  appendFileSync(`${gcc}.new`, 'upgraded')
  renameSync(`${gcc}.new`, gcc)
  await eventually('it does so with the new compiler', WITHIN_MS, compilesRemotely)
})

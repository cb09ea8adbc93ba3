import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { describeResult } from '../lab/command.ts'
import { compilerSeen } from '../lab/compiler-seen.ts'
import { eventually } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { launchNode, peersOf } from '../lab/mesh.ts'
import { MACH_O_ARM64, macMissing } from '../lab/simulated-mac.ts'
import { PC_TARGET, pcMissing } from '../lab/simulated-pc.ts'

const PATIENCE_MS = 60_000

suite('a simulated Mac beside a simulated PC', { skip: macMissing() || pcMissing() }, () => {
  let lab: Lab
  let mac: Host
  before(async () => {
    lab = createLab({ hosts: 2, macs: [1], pcs: [2] })
    mac = lab.host(1)
    writeFileSync(join(mac.home, 'config.toml'), 'compatible = true\n')
    for (const host of lab.hosts) launchNode(host)
    await compilerSeen(mac, 'h2', 'clang 19', PATIENCE_MS)
  })
  after(() => lab.destroy())

  const compile = (source: string) => {
    writeFileSync(join(mac.folder, 'test.c'), source)
    return mac.run(['hgbuild', '-v', '--no-fallback', 'cc', '-c', 'test.c'], { stderr: 'pipe' })
  }

  async function assertCompiledOnPc(source: string): Promise<void> {
    const result = await compile(source)
    assert.match(result.stderr, /remote h2/, describeResult(result))
    assert.equal(readFileSync(join(mac.folder, 'test.o')).toString('hex', 0, 8), MACH_O_ARM64)
  }

  test('the PC has no sandbox, and its clang targets MSVC', async () => {
    const pc = (await peersOf(mac)).find(({ self }) => !self)
    const targets = pc?.toolchains.filter(({ version }) => version.startsWith('clang ')).map(({ target }) => target)
    assert.deepEqual([pc?.os, pc?.sandboxed, new Set(targets)], ['win32', false, new Set([PC_TARGET])])
  })

  test('it compiles for the Mac', async () => {
    let count = 0
    await eventually('it has qualified', PATIENCE_MS, () => assertCompiledOnPc(`int a${count++};\n`).then(() => true))
  })
})

import assert from 'node:assert/strict'
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { COMPILE_FAILURES_DOUBTFUL } from '../../src/base/limits/limits.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { probesOf } from '../../src/cli/cc/compatible-hints.ts'
import type { WorkerStatus } from '../../src/status/snapshot.ts'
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
  let pc: WorkerStatus | undefined
  before(async () => {
    lab = createLab({ hosts: 2, macs: [1], pcs: [2] })
    mac = lab.host(1)
    writeFileSync(join(mac.home, 'config.toml'), 'compatible = true\n')
    await mac.run(['hg', 'mesh', 'key', 'new'])
    copyFileSync(join(mac.home, 'mesh.key'), join(lab.host(2).home, 'mesh.key'))
    for (const host of lab.hosts) launchNode(host)
    await compilerSeen(mac, 'h2', 'clang 19', PATIENCE_MS)
    pc = (await peersOf(mac)).find(({ self }) => !self)
  })
  after(() => lab.destroy())

  const compile = (source: string) => {
    writeFileSync(join(mac.folder, 'test.c'), source)
    return mac.run(['hgbuild', 'cc', '-c', 'test.c'], { stderr: 'pipe', env: { HG_PEER: pc?.id ?? '' } })
  }

  async function assertCompiledOnPc(source: string): Promise<void> {
    const result = await compile(source)
    assert.match(result.stderr, /remote h2/, describeResult(result))
    assert.equal(readFileSync(join(mac.folder, 'test.o')).toString('hex', 0, 8), MACH_O_ARM64)
  }

  test('the PC has no sandbox, and its clang targets MSVC', () => {
    const targets = pc?.toolchains.filter(({ version }) => version.startsWith('clang ')).map(({ target }) => target)
    assert.deepEqual([pc?.os, pc?.sandboxed, new Set(targets)], ['win32', false, new Set([PC_TARGET])])
  })

  test('its clang is probed before any build, and compiles the very first call', async () => {
    await eventually('it has qualified', PATIENCE_MS, async () => {
      const { probes } = await probesOf(agentOf(mac.home, systemClock))
      return probes?.some(({ language, state }) => language === 'c' && state === 'passed')
    })
    await assertCompiledOnPc('int first;\n')
  })

  test('it keeps helping after sources with errors', async () => {
    for (let count = 0; count <= COMPILE_FAILURES_DOUBTFUL; count += 1)
      assert.equal((await compile(`int a${count} = missing;\n`)).exitCode, 1)
    await assertCompiledOnPc('int last;\n')
  })
})

import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { describeResult } from '../lab/command.ts'
import { compilerSeen } from '../lab/compiler-seen.ts'
import type { Host } from '../lab/host.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { compilesDuring, launchNode } from '../lab/mesh.ts'
import { sdkOf, shimmedMac } from '../lab/shimmed-mac.ts'
import { macMissing } from '../lab/simulated-mac.ts'

const PATIENCE_MS = 120_000

suite('a simulated Mac whose compilers are shims', { skip: macMissing() }, () => {
  let lab: Lab
  let mac: Host
  before(async () => {
    lab = createLab({ hosts: 1, systems: [shimmedMac] })
    mac = lab.host(1)
    launchNode(mac)
    await compilerSeen(mac, mac.name, 'clang 19', PATIENCE_MS)
  })
  after(() => lab.destroy())

  async function run(script: string, settings = {}): Promise<string> {
    const result = await mac.run(['sh', '-ec', script], { ...settings, timeoutMs: PATIENCE_MS })
    assert.equal(result.exitCode, 0, describeResult(result))
    return result.stdout
  }

  for (const named of ['the shim', 'SDKROOT', '-isysroot', 'SDKROOT and -isysroot']) {
    test(`a build is equal and cached with the SDK from ${named}`, async () => {
      const cwd = join(mac.folder, named.replaceAll(/\W/g, '_'))
      const settings = { cwd, env: named.includes('SDKROOT') ? { SDKROOT: sdkOf(mac) } : {} }
      const flags = named.includes('-isysroot') ? `-isysroot ${sdkOf(mac)}` : ''
      mkdirSync(cwd)
      for (const name of ['a', 'b'])
        writeFileSync(join(cwd, `${name}.c`), `#include <stdio.h>\nint ${name}(void) { return puts("${named}"); }\n`)
      writeFileSync(join(cwd, 'Makefile'), `CFLAGS = -O2 -MD ${flags}\nall: a.o b.o\n`)
      const commands = await run(`cc ${flags} -### -c a.c 2>&1`, settings)
      assert.equal(commands.includes('"-I/usr/local/include"'), named === 'the shim')

      const build = (prefix: string) => run(`${prefix} make -s -j4; cksum *.o *.d; rm *.o *.d`, settings)
      const plain = await build('')
      for (const expected of [0, 2]) {
        const { compiles, cached, told } = await compilesDuring(mac, async () => {
          assert.equal(await build('hgbuild'), plain)
        })
        assert.deepEqual({ compiles, cached }, { compiles: 2, cached: expected }, told)
      }
    })
  }

  test('a bug report says what its make and its compiler do by themselves', async () => {
    const env = { SDKROOT: sdkOf(mac), CPATH: '/usr/local/include' }
    const report = await run('hg doctor --report', { env })
    assert.match(report, /^ +make sets SDKROOT: no$/m)
    assert.match(report, /^ +cc searches \/usr\/local\/include despite -isysroot: no$/m)
  })
})

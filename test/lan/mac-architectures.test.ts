import assert from 'node:assert/strict'
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { describeResult } from '../lab/command.ts'
import { compilerSeen } from '../lab/compiler-seen.ts'
import { eventually, NotYet } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { launchNode } from '../lab/mesh.ts'
import { macMissing } from '../lab/simulated-mac.ts'

const PATIENCE_MS = 90_000
const LIPO = '/usr/lib/llvm-19/bin/llvm-lipo'
const SOURCE = '#include <stdio.h>\nint main(void) { return puts(NAME); }\n'
const OPTIONS = `-arch x86_64 -arch arm64 -Xarch_x86_64 -DNAME='"on intel"' -Xarch_arm64 -DNAME='"on arm"' -O2 -MD -c a.c`

suite('a universal object on a simulated Mac', { skip: macMissing() }, () => {
  let lab: Lab
  let mac: Host
  let cwd = ''
  const [LINUX, MAC] = [1, 2]

  before(async () => {
    lab = createLab({ hosts: 2, macs: [MAC] })
    mac = lab.host(MAC)
    cwd = join(mac.folder, 'project')
    mkdirSync(join(cwd, 'bin'), { recursive: true })
    symlinkSync(LIPO, join(cwd, 'bin/lipo'))
    writeFileSync(join(cwd, 'a.c'), SOURCE)
    launchNode(lab.host(LINUX))
    launchNode(mac, '--slots', '0')
    await compilerSeen(mac, lab.host(LINUX).name, 'clang 19', PATIENCE_MS)
  })
  after(() => lab.destroy())

  async function shell(script: string): Promise<string> {
    const result = await mac.run(['sh', '-ec', `PATH=$PWD/bin:$PATH; ${script}`], { cwd, stderr: 'pipe' })
    assert.equal(result.exitCode, 0, describeResult(result))
    return result.stderr
  }

  async function compile(command: string) {
    const stderr = await shell(`rm -f a.o a.d; ${command} ${OPTIONS}`)
    await shell('lipo a.o -thin x86_64 -output intel.o; lipo a.o -thin arm64 -output arm.o')
    const read = (name: string) => readFileSync(join(cwd, name), 'latin1')
    return { stderr, intel: read('intel.o'), arm: read('arm.o'), dependencies: read('a.d') }
  }

  // This Mac cannot run programs for x86_64, so no compiler qualifies for them.
  test('with --compatible, only the architecture that has qualified is compiled by the Linux node', async () => {
    const plain = await compile('cc')
    const ours = await eventually('a compiler qualifies', PATIENCE_MS, async () => {
      const result = await compile('hgbuild -v --compatible --no-cache cc')
      assert.deepEqual([result.intel, result.dependencies], [plain.intel, plain.dependencies])
      return result.stderr.includes('[remote') ? result : new NotYet(result.stderr)
    })
    assert.deepEqual(ours.stderr.match(/^\[\w+/gm), ['[local', '[remote'], ours.stderr)
    assert.match(ours.arm, /on arm/)
    assert.deepEqual(readdirSync(cwd).toSorted(), ['a.c', 'a.d', 'a.o', 'arm.o', 'bin', 'intel.o'])
  })
})

import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { ANSWER_OUTSIDE_BUILD_MS } from '../../src/base/launcher/record-constants.ts'
import { describeResult } from '../lab/command.ts'
import { countedDriver } from '../lab/counted-driver.ts'
import type { Host } from '../lab/host.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { launchNode, statsOf } from '../lab/mesh.ts'
import { flushNodes, nodesReady } from '../lab/nodes.ts'
import { shimmedMac, toolsOf } from '../lab/shimmed-mac.ts'
import { macMissing } from '../lab/simulated-mac.ts'

const PATIENCE_MS = 180_000
const DIRECTORIES = Array.from({ length: 20 }, (_, at) => `d${at}`)
const COMPILE = 'c++ -idirafter ../fallback -c a.cc'

suite('the runs of the driver on a simulated Mac with SDKROOT', { skip: macMissing() }, () => {
  let lab: Lab
  let mac: Host
  let cwd = ''
  let runsDuring: ReturnType<typeof countedDriver>

  function write(name: string, text: string): void {
    mkdirSync(dirname(join(cwd, name)), { recursive: true })
    writeFileSync(join(cwd, name), text)
  }

  const installSdk = (name: string, Version: string) =>
    write(`${name}/SDKSettings.json`, JSON.stringify({ Version, MaximumDeploymentTarget: `${Version}.99` }))

  async function shell(script: string): Promise<void> {
    const command = ['sh', '-ec', `export SDKROOT=$PWD/MacOSX.sdk; ${script}`]
    const result = await mac.run(command, { cwd, timeoutMs: PATIENCE_MS })
    assert.equal(result.exitCode, 0, describeResult(result))
  }

  /** Every call must be a hit, so that only queries are counted. */
  async function runsOfHits(script: string, calls: number): Promise<number> {
    await flushNodes(mac.home)
    const before = await statsOf(mac)
    const runs = await runsDuring(() => shell(script).then(() => flushNodes(mac.home)))
    assert.equal((await statsOf(mac)).cached - before.cached, calls)
    return runs
  }

  before(async () => {
    lab = createLab({ hosts: 1, systems: [shimmedMac] })
    mac = lab.host(1)
    cwd = join(mac.folder, 'project')
    for (const name of DIRECTORIES) write(`${name}/a.cc`, `#include <version>\nint ${name} = RELEASE;\n`)
    write('fallback/version', '#define RELEASE 0\n')
    write('Makefile', `all:\n${DIRECTORIES.map((name) => `\t$(MAKE) -C ${name} -f ../one.mk\n`).join('')}`)
    write('one.mk', `all:\n\t${COMPILE}\n`)
    installSdk('15.sdk', '15.0')
    const driver = join(toolsOf(mac), 'usr/bin/clang++')
    renameSync(driver, `${driver}-19`)
    runsDuring = countedDriver(driver, `${driver}-19`, join(cwd, 'runs'))
    launchNode(mac)
    await nodesReady(mac.home)
    await shell('ln -s 15.sdk MacOSX.sdk; hgbuild make -s')
  })
  after(() => lab.destroy())

  test('a cached rebuild of twenty directories starts the driver at most twice', async () => {
    const runs = await runsOfHits('hgbuild make -s', DIRECTORIES.length)
    // A guess may have another environment than the call that it stands for.
    assert.ok(runs <= 2, `${runs} runs`)
  })

  test('a typed hit starts the driver once', async () => {
    const typed = `cd d0; hgbuild ${COMPILE}`
    await shell(typed)
    await flushNodes(mac.home)
    await setTimeout(ANSWER_OUTSIDE_BUILD_MS)
    const before = await statsOf(mac)
    assert.equal(await runsDuring(() => shell(typed)), 1)
    await flushNodes(mac.home)
    assert.equal((await statsOf(mac)).cached - before.cached, 1)
  })

  const INSTALLATIONS = {
    'a libc++ in the SDK': async () => write('15.sdk/usr/include/c++/v1/version', '#define RELEASE 1\n'),
    'another SDK': async () => {
      installSdk('16.sdk', '16.0')
      await shell('ln -sfn 16.sdk MacOSX.sdk')
    },
  }
  for (const [what, install] of Object.entries(INSTALLATIONS)) {
    test(`the next build notices ${what}, and later ones start the driver once again`, async () => {
      const object = () => readFileSync(join(cwd, 'd0/a.o'))
      const build = `sh -c 'cd d0; ${COMPILE}'`
      const before = object()
      await install()
      await shell(build)
      const plain = object()
      assert.notDeepEqual(plain, before)
      await shell(`rm d0/a.o; hgbuild ${build}`)
      assert.deepEqual(object(), plain)
      assert.equal(await runsOfHits(`hgbuild ${build}`, 1), 1)
    })
  }
})

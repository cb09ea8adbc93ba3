import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { describeResult } from '../lab/command.ts'
import { compilerSeen } from '../lab/compiler-seen.ts'
import { createLab } from '../lab/lab.ts'
import { launchNode, statsOf } from '../lab/mesh.ts'
import { nodesReady } from '../lab/nodes.ts'
import { macMissing } from '../lab/simulated-mac.ts'
import { SLOW } from '../lab/slow-tests.ts'

const PATIENCE_MS = 120_000

test('a Mac preprocesses in groups for another Mac, and gets the files of a plain build', {
  skip: SLOW || macMissing(),
}, async (t) => {
  const lab = createLab({ hosts: 2, macs: [1, 2] })
  t.after(() => lab.destroy())
  for (const host of lab.hosts) launchNode(host)
  const mac = lab.host(1)
  await compilerSeen(mac, lab.host(2).name, 'clang 19', PATIENCE_MS)
  // That may be another clang than the one behind `cc`.
  await nodesReady(mac.home, lab.host(2).home)
  const objects = Array.from({ length: 30 }, (_, at) => {
    const headers = ['stdio.h', 'stdlib.h', 'pthread.h', 'sys/socket.h'].map((name) => `#include <${name}>\n`)
    writeFileSync(join(mac.folder, `s${at}.c`), `${headers.join('')}int s${at}(void) { return puts(__FILE__); }\n`)
    return `s${at}.o`
  })
  writeFileSync(join(mac.folder, 'Makefile'), `CFLAGS = -O2 -MD -MP\nall: ${objects.join(' ')}\n`)
  const build = async (prefix: string) => {
    const result = await mac.run(['sh', '-c', `${prefix} make -s && cksum *.o *.d && rm *.o *.d`], {
      timeoutMs: PATIENCE_MS,
    })
    assert.equal(result.exitCode, 0, describeResult(result))
    return result.stdout
  }
  assert.equal(await build('hgbuild --no-fallback'), await build(''))
  const { remote, lookAhead } = await statsOf(mac)
  t.diagnostic(JSON.stringify(lookAhead))
  assert.deepEqual([remote, Boolean(lookAhead?.['grouped'])], [objects.length, true])
})

import assert from 'node:assert/strict'
import { cpSync, globSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { describeResult } from '../lab/command.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { createLab } from '../lab/lab.ts'
import { flushNodes, nodesReady } from '../lab/nodes.ts'
import { RUNNER_ENVIRONMENT } from '../lab/runner-environment.ts'
import { labMissing } from '../lab/support.ts'

/** Other tests give their nodes more slots and longer deadlines. */
const AS_TYPED = ['env', ...Object.keys(RUNNER_ENVIRONMENT).flatMap((name) => ['-u', name]), 'sh', '-ec']

test('two machines with every default share a build, and cache it', { skip: labMissing() }, async (t) => {
  const lab = createLab({ hosts: 2 })
  t.after(() => lab.destroy())
  for (const host of lab.hosts) {
    bringKnownCompilers(host.home)
    host.spawn([...AS_TYPED, 'exec hg node start'], { log: join(host.folder, 'node.log'), timeoutMs: 600_000 })
  }
  await nodesReady(...lab.hosts.map(({ home }) => home))

  const cwd = join(lab.host(1).folder, 'example')
  cpSync(join(import.meta.dirname, '../../examples/hello-mesh'), cwd, { recursive: true })
  const build = async (command: string) => {
    const script = `make -s clean; ${command} >/dev/null; find . -type f | sort | xargs sha256sum`
    const result = await lab.host(1).run([...AS_TYPED, script], { cwd })
    assert.equal(result.exitCode, 0, describeResult(result))
    await flushNodes(lab.host(1).home)
    return { files: result.stdout, summary: result.stderr }
  }
  const plain = await build('make -j4')
  const [first, second] = [await build('hgbuild make -j4'), await build('hgbuild make -j4')]
  assert.deepEqual([first.files, second.files], [plain.files, plain.files])
  assert.match(first.summary, /\d on h2\b/)
  assert.match(second.summary, /compiles: .*\d cached/)
  await lab.host(1).run([...AS_TYPED, 'hg peers'])
  assert.notDeepEqual(globSync('.cache/hybridgrid/code/*/*', { cwd: lab.host(1).folder }), [], 'bytecode is kept')
})

import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { describeResult } from '../lab/command.ts'
import { asInDocker } from '../lab/container.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { createLab } from '../lab/lab.ts'
import { compilesDuring, launchNode, peersOf } from '../lab/mesh.ts'
import { nodesReady } from '../lab/nodes.ts'
import { labMissing, programsMissing } from '../lab/support.ts'

const skip = labMissing() || programsMissing('setpriv', 'gcc', 'clang')

test('a worker that is restricted as by Docker compiles for its peer, and says what to allow', { skip }, async (t) => {
  const lab = createLab({ hosts: 2 })
  t.after(() => lab.destroy())
  const [client, worker] = [lab.host(1), lab.host(2)]
  for (const { home } of lab.hosts) bringKnownCompilers(home)
  const container = asInDocker(worker.folder)
  launchNode(client, '--slots', '0')
  worker.spawn([...container, 'hg', 'node', 'start', '--slots', '4'], { log: join(worker.folder, 'node.log') })
  await nodesReady(client.home, worker.home)
  assert.equal((await peersOf(client)).find(({ name }) => name === worker.name)?.sandboxed, false)

  const succeeds = async (...argv: readonly string[]) => {
    const result = await client.run(argv)
    assert.equal(result.exitCode, 0, describeResult(result))
  }
  const object = () => readFileSync(join(client.folder, 'a.o'))
  writeFileSync(join(client.folder, 'a.c'), '#include <stdio.h>\nint show(void) { return printf("%d", 1); }\n')
  for (const compiler of ['gcc', 'clang']) {
    const call = [compiler, '-O2', '-c', 'a.c']
    const counted = await compilesDuring(client, () => succeeds('hgbuild', ...call))
    assert.equal(counted.remote, 1, counted.told)
    const remote = object()
    await succeeds(...call)
    assert.deepEqual(remote, object())
  }

  const doctor = await worker.run([...container, 'hg', 'doctor'], { env: { KUBERNETES_SERVICE_HOST: '127.0.0.1' } })
  assert.match(doctor.stdout, /making a user namespace: EPERM.*seccompProfile: \{type: Unconfined\}/s)
})

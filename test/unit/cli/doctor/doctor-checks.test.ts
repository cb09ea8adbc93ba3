import assert from 'node:assert/strict'
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { systemClock } from '../../../../src/base/clock.ts'
import { AgentError, type AskAgent } from '../../../../src/cli/agent-client.ts'
import { CHECKS } from '../../../../src/cli/doctor/doctor-checks.ts'
import { resolveSettings } from '../../../../src/node/settings/settings.ts'

/** A check's result on a machine that has a compiler, when its node answers like this. */
async function finding(t: TestContext, name: string, ask: AskAgent) {
  const folder = mkdtempSync(join(tmpdir(), 'doctor-'))
  t.after(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'cc'), '#!/bin/sh\necho cc 12\n')
  chmodSync(join(folder, 'cc'), 0o755)
  const machine = { hostname: 'here', cores: 1 }
  const settings = resolveSettings({ flags: {}, env: {}, file: undefined, machine, cwd: folder })
  const check = CHECKS.find((each) => each.name === name)
  return [
    await check?.run({ ask, clock: systemClock, cwd: folder, stateDirectory: folder, env: { PATH: folder }, settings }),
  ].flat()[0]
}

/** A node that gives this answer. */
function nodeWith(answer: unknown): AskAgent {
  return async (question, shape) => {
    if (shape(answer)) return answer
    throw new AgentError({ code: 'AGENT_REFUSED', question }, 'it does not know')
  }
}

test('a compiler that the node cannot use is reported with the reason', async (t) => {
  const ask = nodeWith([
    { path: '/usr/bin/gcc', why: 'no answer' },
    { path: '/usr/bin/clang', why: 'broken' },
  ])
  const found = await finding(t, 'compiler', ask)
  assert.equal(found?.verdict, 'warn')
  assert.match(found.found, /^cc is cc 12, but the node cannot use \/usr\/bin\/gcc \(and 1 other\): no answer$/)
})

test('compilers are fine where the node has no trouble, does not run, or gives no valid answer', async (t) => {
  for (const ask of [nodeWith([]), async () => undefined, nodeWith(null)]) {
    assert.deepEqual(await finding(t, 'compiler', ask), { verdict: 'ok', found: 'cc is cc 12' })
  }
})

test('a node that offers nothing because memory is short says so', async (t) => {
  const nodeWithFree = (freeMemoryBytes: number) => nodeWith([{ ...OWN, freeMemoryBytes }])
  const short = await finding(t, 'memory', nodeWithFree(100 * 1024 ** 2))
  assert.equal(short?.verdict, 'warn')
  assert.match(short.found, /^100 MiB of .* are free, too little to compile for others$/)
  for (const ask of [nodeWithFree(64 * 1024 ** 3), async () => undefined]) {
    assert.equal((await finding(t, 'memory', ask))?.verdict, 'ok')
  }
})

test('directories that cannot be watched are reported once, with the limit to raise', async (t) => {
  const status = { on: true, folders: 3, refused: null, running: 0 }
  assert.equal((await finding(t, 'saved files', nodeWith(status)))?.verdict, 'ok')
  const refused = await finding(t, 'saved files', nodeWith({ ...status, refused: 'ENOSPC' }))
  assert.equal(refused?.verdict, 'warn')
  assert.match(refused?.todo ?? '', process.platform === 'linux' ? /max_user_watches/ : /close other programs/)
  for (const ask of [nodeWith({ ...status, on: false }), nodeWith(null), async () => undefined]) {
    assert.equal(await finding(t, 'saved files', ask), undefined)
  }
})

const OWN = {
  ...{ name: 'here', id: '12D3', arch: 'x64', os: 'linux', slots: 0, running: 0, queued: 0, load: 0, toolchains: [] },
  ...{ role: 'worker', coordinator: false, coordinatorRole: false, sandboxed: true, latencyMs: null },
  ...{ upMs: 1, cacheBytes: 1, version: '0.1.0', self: true },
  ...{ joined: true, fetchedPercent: null, failing: false, foundBy: null, foundInMs: null },
}

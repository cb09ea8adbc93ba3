import assert from 'node:assert/strict'
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import type { JobStatus } from '../../src/status/job-listing.ts'
import { createLab } from '../lab/lab.ts'
import { launchNode } from '../lab/mesh.ts'
import { flushNodes, nodesReady } from '../lab/nodes.ts'
import { macMissing } from '../lab/simulated-mac.ts'

const TIDY = '/usr/lib/llvm-19/bin/clang-tidy'
const skip = macMissing() || (!existsSync(TIDY) && 'needs clang-tidy-19')

test('on the simulated Mac, clang-tidy runs locally and is cached', { skip }, async (t) => {
  const lab = createLab({ hosts: 1, macs: [1] })
  t.after(() => lab.destroy())
  const mac = lab.host(1)
  launchNode(mac)
  await nodesReady(mac.home)
  const cwd = join(mac.folder, 'project')
  mkdirSync(join(cwd, 'llvm'), { recursive: true })
  symlinkSync(TIDY, join(cwd, 'llvm/clang-tidy'))
  writeFileSync(join(cwd, 'main.c'), 'int main(int count, char **args) { if (count) return 1; return !args; }\n')
  const check = async (prefix: string) => {
    const script = `PATH=$PWD/llvm:$PATH; ${prefix} clang-tidy --checks='readability-*' main.c --`
    const { exitCode, stdout, stderr } = await mac.run(['sh', '-c', script], { cwd })
    return { exitCode, stdout, stderr }
  }

  const plain = await check('')
  assert.match(plain.stdout, /should be inside braces/)
  for (const call of ['first', 'second']) {
    assert.deepEqual(await check('hgbuild --quiet'), plain, call)
    await flushNodes(mac.home)
  }
  const jobs: JobStatus[] = JSON.parse((await mac.run(['hg', 'jobs', '--json'])).stdout).jobs
  assert.equal(jobs.filter(({ cache }) => cache === 'local').length, 1, JSON.stringify(jobs))
  assert.ok(jobs.some(({ subject, reason }) => subject === 'main.c (clang-tidy)' && reason === 'no-peers'))
})

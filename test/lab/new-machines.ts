import assert from 'node:assert/strict'
import type { TestContext } from 'node:test'
import { describeResult } from './command.ts'
import type { Host } from './host.ts'
import { bringKnownCompilers } from './known-compilers.ts'
import { createLab, type Lab } from './lab.ts'
import { makeStranger } from './mesh-member.ts'

/** A lab whose hosts have no mesh key, and which ends with the test. */
export function newMachines(t: TestContext, hosts: number): Lab {
  const lab = createLab({ hosts })
  t.after(() => lab.destroy())
  for (const { home } of lab.hosts) {
    makeStranger(home)
    bringKnownCompilers(home)
  }
  return lab
}

/** Runs a script without a terminal, and returns all that it prints. It must succeed. */
export async function succeeds(host: Host, script: string): Promise<string> {
  const result = await host.run(['sh', '-ec', `exec 2>&1\n${script}`], { stderr: 'pipe' })
  assert.equal(result.exitCode, 0, describeResult(result))
  return result.stdout.trim()
}

/** The same for a script that must fail. */
export async function fails(host: Host, script: string): Promise<string> {
  const result = await host.run(['sh', '-ec', `exec 2>&1\n${script}`], { stderr: 'pipe' })
  assert.notEqual(result.exitCode, 0, describeResult(result))
  return result.stdout.trim()
}

/** The different keys that these hosts have. */
export async function keysOf(hosts: readonly Host[]): Promise<readonly string[]> {
  return [...new Set(await Promise.all(hosts.map((host) => succeeds(host, 'hg mesh key show'))))]
}

import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { type AskAgent, agentOf } from '../../../src/cli/agent-client.ts'
import type { NodeStatus } from '../../../src/status/snapshot.ts'
import { readToolchainCache } from '../../../src/toolchain/toolchain-cache.ts'
import { type CommandResult, describeResult, mustRun, runCommand, startCommand } from '../../lab/command.ts'
import { eventually, NotYet } from '../../lab/eventually.ts'
import { bringKnownCompilers } from '../../lab/known-compilers.ts'
import { flushNodes, nodeListens, type TestNode, workersOf } from '../../lab/nodes.ts'
import { machineEnvironment } from '../oracle/oracle-mesh.ts'
import { undo } from '../undo.ts'

/** A node of some version. */
export interface VersionNode {
  readonly home: string
  readonly status: NodeStatus
  readonly ask: AskAgent
  stop(): Promise<void>
}

export const PRESENT = join(import.meta.dirname, '../../..')

/** Until a node has told the other of all its compilers. */
export const KNOWN_MAX_MS = 60_000
/** Ends the nodes of a test run that was killed. */
const IDLE_EXIT_MS = '60000'

/** Starts the node of the package in `program`, on free ports and without mDNS. */
export async function startVersion(
  t: TestContext,
  program: string,
  { home, options = [] }: { readonly home: string; readonly options?: readonly string[] },
): Promise<VersionNode> {
  mkdirSync(home, { recursive: true })
  // A release identifies compilers itself, so that tests notice if its IDs differ from ours.
  if (program === PRESENT) bringKnownCompilers(home)
  const node = startCommand([join(program, 'bin/hg'), 'node', 'start', '--idle-exit-ms', IDLE_EXIT_MS, ...options], {
    env: homeEnvironment(home),
    log: join(home, 'test.log'),
  })
  const stop = async () => {
    node.kill('SIGTERM')
    await node.ended
  }
  undo(t, stop)
  const ask = agentOf(home, systemClock)
  const status = await nodeListens(home)
  return { home, status, ask, stop }
}

/** Runs `hg` or `hgbuild` of the package in `program` at the node with this state folder. */
export function runVersion(
  program: string,
  words: readonly [program: 'hg' | 'hgbuild', ...args: string[]],
  { home, cwd = home }: { readonly home: string; readonly cwd?: string },
): Promise<CommandResult> {
  const [name, ...args] = words
  return runCommand([join(program, 'bin', name), ...args], { cwd, env: homeEnvironment(home) })
}

/** Of programs that are to find the node with this state folder. */
export function homeEnvironment(home: string): Readonly<Record<string, string>> {
  return { ...machineEnvironment(), HG_HOME: home, HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' }
}

/** Waits until two nodes see each other with slots and this compiler. A release cannot be asked to finish its scan. */
export async function bothOffer(compiler: string, presentHome: string, old: TestNode): Promise<void> {
  await flushNodes(presentHome)
  const known = await readToolchainCache(join(presentHome, 'toolchains.json'))
  const program = realpathSync(`/usr/bin/${compiler}`)
  const ids = known.filter(({ path }) => realpathSync(path) === program).map(({ toolchain }) => toolchain.id)
  assert.notDeepEqual(ids, [], `${compiler} is identified`)
  await eventually(`both nodes offer ${compiler}`, KNOWN_MAX_MS, async () => {
    const seen = (await Promise.all([presentHome, old].map(workersOf))).flat()
    const offering = seen.filter(
      ({ slots, toolchains }) => slots > 0 && ids.every((id) => toolchains.some((each) => each.id === id)),
    )
    return offering.length === 4 || new NotYet(JSON.stringify(seen))
  })
}

interface Compile {
  /** Whose launcher is called. */
  readonly program: string
  readonly node: VersionNode
  readonly folder: string
  readonly compiler: string
}

/** Asserts that `peer` compiles a source that no node has seen, to the object that a plain call gives. */
export async function compilesAt(peer: string, { program, node, folder, compiler }: Compile): Promise<void> {
  const name = `${compiler}-at-${peer}`
  writeFileSync(join(folder, `${name}.c`), `#include <stdio.h>\nint main(void) { return puts("${name}"); }\n`)
  const call = [compiler, '-c', `${name}.c`]
  const compiled = await runVersion(program, ['hgbuild', '-v', '--no-fallback', ...call], {
    home: node.home,
    cwd: folder,
  })
  assert.equal(compiled.exitCode, 0, describeResult(compiled))
  assert.match(compiled.stderr, new RegExp(`\\[remote ${peer}\\]`))
  const remote = readFileSync(join(folder, `${name}.o`))
  await mustRun(call, { cwd: folder, env: machineEnvironment() })
  assert.deepEqual(remote, readFileSync(join(folder, `${name}.o`)))
}

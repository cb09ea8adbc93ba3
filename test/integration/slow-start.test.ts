import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { ifThere } from '../../src/base/files/if-there.ts'
import { NODE_START_MS } from '../../src/base/launcher/launcher-constants.ts'
import { systemRandom } from '../../src/base/random.ts'
import { AgentError, type AskAgent, agentOf } from '../../src/cli/agent-client.ts'
import { EXIT } from '../../src/cli/exit-codes.ts'
import { ensureNode } from '../../src/cli/nodes/ensure-node.ts'
import { processAlive } from '../../src/cli/nodes/processes.ts'
import { runNode } from '../../src/cli/nodes/start-node.ts'
import { packageVersion } from '../../src/cli/package-folder.ts'
import { resolveSettings } from '../../src/node/settings/settings.ts'
import { isNodeStatus } from '../../src/status/snapshot.ts'
import { describeResult, runCommand, startCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { nodeListens } from '../lab/nodes.ts'
import { SimClock } from '../sim/clock.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

const HG = join(import.meta.dirname, '../../bin/hg')
const START_MAX_MS = 120_000

/** A state folder, and what a node over it is started with. Whatever runs there in the end is ended. */
function ownHome(t: TestContext) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-slow-')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  const home = join(folder, 'home')
  mkdirSync(home)
  bringKnownCompilers(home)
  const env = { ...machineEnvironment(), HG_HOME: home, HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' }
  undo(t, () => runCommand([HG, 'node', 'stop'], { env }))
  return { folder, home, env, ask: agentOf(home, systemClock) }
}

test('a build does not wait for a node that starts slowly, and the node is there for the next', async (t) => {
  const { folder, home, env, ask } = ownHome(t)
  const told: number[] = []
  const init = {
    stateDirectory: home,
    env,
    cwd: folder,
    version: packageVersion,
    waiting: (pid: number) => told.push(pid),
  }
  const clock = new SimClock()
  const first = ensureNode({ clock, ask: async () => undefined }, init)
  await eventually('the build waits for the node', START_MAX_MS, () => clock.pending === 2) // Its patience, and its next look.
  await clock.run(NODE_START_MS)
  assert.deepEqual(await first, { kind: 'none', why: 'it is still starting', late: true })
  const served = await nodeListens(home)
  const next = await ensureNode({ clock: systemClock, ask }, init)
  assert.deepEqual([next.kind === 'running' && next.status.pid, told], [served.pid, [served.pid]])
})

test('a node that is too busy to answer itself runs on', async (t) => {
  const { folder, home } = ownHome(t)
  const interruption = new AbortController()
  let asked = 0
  const ask: AskAgent = async () => {
    asked += 1
    if (asked === 1) return undefined // Nobody is there before it starts.
    throw new AgentError({ code: 'AGENT_SILENT' }, 'the node did not answer within 5 s')
  }
  const flags = { name: 'busy', port: '0', 'http-port': '0', slots: '0', mdns: false }
  const machine = { hostname: 'busy', cores: 1 }
  const settings = resolveSettings({ flags, env: {}, file: undefined, machine, cwd: folder })
  const banner = Promise.withResolvers<string>()
  const ended = runNode(settings, {
    ask,
    stateDirectory: home,
    env: {},
    cwd: folder,
    clock: systemClock,
    random: systemRandom,
    interrupted: interruption.signal,
    terminal: { out: () => undefined, err: (text) => banner.resolve(text), columns: undefined },
  })
  assert.match(await Promise.race([banner.promise, ended.then(String)]), /^node busy is running\n/)
  interruption.abort(new Error('SIGINT'))
  assert.equal(await ended, EXIT.ok)
})

test('a node ends at once although a compiler has not answered it', async (t) => {
  const { folder, env } = ownHome(t)
  const source = join(folder, 'silent.c')
  const pidFile = join(folder, 'pid')
  writeFileSync(source, SILENT_COMPILER)
  execFileSync('cc', [source, `-DPID_FILE="${pidFile}"`, '-o', join(folder, 'gcc')])
  const asking = { ...env, PATH: `${folder}:${machineEnvironment()['PATH']}` }
  const started = await runCommand([HG, 'node', 'start', '--detach'], { env: asking })
  assert.equal(started.exitCode, 0, describeResult(started))
  const asked = await eventually(
    'the compiler is asked',
    START_MAX_MS,
    () => Number(ifThere(() => readFileSync(pidFile, 'utf8'))) || undefined,
  )
  assert.ok(processAlive(asked))
  const stopped = await runCommand([HG, 'node', 'stop'], { env })
  assert.equal(stopped.exitCode, 0, describeResult(stopped))
  assert.equal(processAlive(asked), false)
})

const SILENT_COMPILER = `
#include <stdio.h>
#include <unistd.h>
const char marker[] = "executing gcc version"; /* Only a file that looks like a driver is asked. */
int main(void) {
  FILE *file = fopen(PID_FILE, "w");
  fprintf(file, "%d", (int)getpid());
  fclose(file);
  for (;;) pause();
}
`

test('a node that is still starting can be ended', async (t) => {
  const { home, env } = ownHome(t)
  const node = startCommand([HG, 'node', 'start'], { env })
  undo(t, () => node.kill('SIGKILL'))
  await eventually('it is starting', START_MAX_MS, async () => {
    const { exitCode } = await runCommand([HG, 'node', 'stop'], { env })
    return exitCode === EXIT.ok
  })
  await node.ended
  assert.equal(await agentOf(home, systemClock)('status', isNodeStatus), undefined)
})

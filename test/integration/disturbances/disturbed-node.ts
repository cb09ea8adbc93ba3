import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { systemClock } from '../../../src/base/clock.ts'
import { type AskAgent, agentOf } from '../../../src/cli/agent-client.ts'
import { isMeshActivity } from '../../../src/status/activity.ts'
import { isNodeStatus, type NodeStatus } from '../../../src/status/snapshot.ts'
import { type Running, startCommand } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { bringKnownCompilers } from '../../lab/known-compilers.ts'
import { askNode, nodeListens } from '../../lab/nodes.ts'

/** Observed compiles go to peers only in a closed mesh. */
const MESH_KEY = randomBytes(32).toString('hex')
const DAY_MS = 86_400_000

/** A node on loopback that can be stopped or killed, and then started again with its state. */
export class DisturbedNode {
  readonly home: string
  readonly env: Record<string, string>
  readonly ask: AskAgent
  #running: Running | undefined
  #status: NodeStatus | undefined

  constructor(root: string, name: string, env: Record<string, string>) {
    this.home = join(root, name)
    this.env = { ...env, HG_HOME: this.home, HG_NAME: name, HG_HTTP_PORT: '0' }
    this.ask = agentOf(this.home, systemClock)
    mkdirSync(this.home)
    writeFileSync(join(this.home, 'mesh.key'), MESH_KEY, { mode: 0o600 })
    bringKnownCompilers(this.home)
  }

  get address(): string | undefined {
    return this.#running?.alive() ? `127.0.0.1:${this.#status?.port}` : undefined
  }

  /** Does nothing if it is running. */
  async start(peer?: DisturbedNode): Promise<void> {
    if (this.#running?.alive()) return
    const dialed = peer?.address === undefined ? [] : ['--peer', peer.address]
    const options = { env: this.env, log: `${this.home}.log`, timeoutMs: DAY_MS }
    this.#running = startCommand(['hg', 'node', 'start', '--port', '0', ...dialed], options)
    this.#status = await nodeListens(this)
    if (dialed.length > 0)
      await eventually('it has a peer', 30_000, async () => (await askNode(this, 'status', isNodeStatus)).peers === 1)
  }

  async signal(signal: 'SIGSTOP' | 'SIGCONT' | 'SIGTERM' | 'SIGKILL'): Promise<void> {
    if (this.#status === undefined || !this.#running?.alive()) return
    process.kill(this.#status.pid, signal)
    if (signal === 'SIGTERM' || signal === 'SIGKILL') await this.#running.ended
  }

  /** The jobs that it holds, as a client and as a worker. */
  async jobs(): Promise<number> {
    const { id, running = Number.NaN, queued = 0 } = (await this.ask('status', isNodeStatus)) ?? {}
    const nodes = await this.ask('activity', isMeshActivity, { since: Date.now() })
    return running + queued + (nodes?.find((node) => node.id === id)?.running.length ?? Number.NaN)
  }
}

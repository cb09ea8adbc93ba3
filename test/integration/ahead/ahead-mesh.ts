import assert from 'node:assert/strict'
import { join } from 'node:path'
import { isAheadStatus } from '../../../src/status/ahead-status.ts'
import { isStats, type Stats } from '../../../src/status/job-listing.ts'
import { type CommandResult, type Running, runCommand, startCommand } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { askNode, flushNodes } from '../../lab/nodes.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from '../oracle/oracle-mesh.ts'
import type { Edited } from './edited-project.ts'

const BIN = join(import.meta.dirname, '../../../bin')
const DONE_MAX_MS = 60_000

/** Two nodes, and somebody who builds at one of them. */
export class AheadMesh {
  readonly env: Readonly<Record<string, string>>
  readonly #mesh: OracleMesh

  constructor(mesh: OracleMesh) {
    this.#mesh = mesh
    this.env = { ...machineEnvironment(), ...mesh.env, HG_MDNS: 'off' }
  }

  static async start(): Promise<AheadMesh> {
    return new AheadMesh(await startOracleMesh('trees'))
  }

  stop(): Promise<void> {
    return this.#mesh.stop()
  }

  make({ path, build }: Pick<Edited, 'path' | 'build'>): Promise<CommandResult> {
    return runCommand([join(BIN, 'hgbuild'), 'make', '-j4', ...build], { cwd: path, env: this.env })
  }

  watch(cwd: string, log: string): Running {
    return startCommand([join(BIN, 'hg'), 'watch'], { cwd, env: this.env, log })
  }

  async ahead(): Promise<NonNullable<Stats['ahead']>> {
    return (await askNode(this, 'stats', isStats)).ahead ?? {}
  }

  /** Waits until what builds compiled is remembered, and its folders are watched. */
  async watching(): Promise<void> {
    await flushNodes(this)
    assert.notEqual((await askNode(this, 'ahead', isAheadStatus)).folders, 0)
  }

  /** Waits until so many compiles were done ahead since the node started. */
  async compiled(count: number): Promise<void> {
    await eventually(`${count} compiles are done ahead`, DONE_MAX_MS, async () => {
      return ((await this.ahead())['compiles'] ?? 0) >= count
    })
  }
}

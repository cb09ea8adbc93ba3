import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { systemClock } from '../../src/base/clock.ts'
import { added, counts, fields, number } from '../../src/base/data/shape.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { ExplanationCheck } from '../builds/explanation-check.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh, type Way } from '../integration/oracle/oracle-mesh.ts'
import { InputAudit } from '../integration/oracle/unaccounted-files.ts'
import { mustRun } from '../lab/command.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { BUILD_TOOLS_FOLDER } from '../setup/build-tools.ts'
import type { Bench } from './judge.ts'

export interface OpenWorkbench extends Bench {
  readonly mesh: OracleMesh
  /** Where the client's compiles have run so far. */
  work(): Promise<Work>
  /** Lets the nodes forget all that was compiled. */
  forget(): Promise<void>
  close(): Promise<void>
}

export interface Work {
  compiles: number
  remote: number
  cached: number
  guesses: number
  guessesUsed: number
  grouped: number
}

const isStats = fields({ compiles: number, remote: number, cached: number, lookAhead: added(counts) })

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const HG = join(import.meta.dirname, '../../bin/hg')

/** Starts nodes with empty caches, and makes a folder for scenarios. */
export async function openWorkbench(way: Way): Promise<OpenWorkbench> {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-projects-')))
  const mesh = await startOracleMesh(way)
  const plainEnv = { ...machineEnvironment(), TOOLS: BUILD_TOOLS_FOLDER }
  const ask = agentOf(mesh.homes[0] ?? '', systemClock)
  const explanations = new ExplanationCheck(ask)
  bringKnownCompilers(root)
  const audit = new InputAudit(root)
  return {
    mesh,
    audit,
    explanations,
    folder: join(root, 'work'),
    plainEnv,
    gridEnv: { ...plainEnv, ...mesh.env, HG_MDNS: 'off' },
    grid: `${HGBUILD} --quiet`,
    async work() {
      const stats = await ask('stats', isStats)
      if (stats === undefined) throw new Error("the client's node has stopped")
      const { compiles, remote, cached, lookAhead } = stats
      const { started: guesses = 0, used: guessesUsed = 0, grouped = 0 } = lookAhead ?? {}
      return { compiles, remote, cached, guesses, guessesUsed, grouped }
    },
    async forget() {
      explanations.forgetPromises()
      for (const HG_HOME of mesh.homes) await mustRun([HG, 'cache', 'clear'], { env: { ...plainEnv, HG_HOME } })
    },
    async close() {
      await Promise.all([mesh.stop(), audit.stop()])
      rmSync(root, { recursive: true, force: true })
    },
  }
}

import { join } from 'node:path'
import { Machine } from './machine.ts'
import { copyProgram, PROGRAM, startAlone, UNDER_HGBUILD } from './nodes.ts'
import { buildPackage } from './package-build.ts'
import { prepare } from './prepare.ts'
import type { Trial } from './trial.ts'

export interface AloneSeconds {
  readonly plain: number
  readonly alone: number
}

/**
 * Times a package's build without hgbuild, and with a node that has no peers and an empty cache. The order is plain,
 * alone, alone, plain, which cancels a steady drift in the machine's speed.
 */
export async function timeAlone(trial: Trial, work: string): Promise<AloneSeconds> {
  const layers = await prepare(trial, work)
  const mounts = { [PROGRAM]: join(work, 'program') }
  copyProgram(join(work, 'program'))
  const machine = await Machine.boot({ folder: join(work, 'client'), layers, network: 'own', mounts })
  const log = join(work, 'build.log')
  const seconds = { plain: 0, alone: 0 }
  try {
    for (const kind of ['plain', 'alone', 'alone', 'plain'] as const) {
      const stopNode = kind === 'alone' ? await startAlone(machine, trial) : undefined
      const { wallSeconds } = await buildPackage(machine, trial, { log, ...(stopNode && { under: UNDER_HGBUILD }) })
      seconds[kind] += wallSeconds / 2
      await stopNode?.()
    }
    return seconds
  } finally {
    await machine.stop()
  }
}

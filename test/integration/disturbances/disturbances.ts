import { setTimeout } from 'node:timers/promises'
import { ifThere } from '../../../src/base/files/if-there.ts'
import { LAUNCHER_SILENCE_MS } from '../../../src/base/limits/limits.ts'
import type { DisturbedNode } from './disturbed-node.ts'

export interface Scene {
  readonly launcherPid: number
  readonly tracerPid: number | undefined
  readonly buildPid: number
  /** The client, or its worker. */
  readonly node: DisturbedNode
  /** Runs a script in the project, with the input's name in `$INPUT`. */
  shell(script: string): void
}

export interface Disturbance {
  readonly name: string
  readonly of: 'input' | 'launcher' | 'node'
  /** How often it is drawn, compared with the others. Those that take seconds are rare. */
  readonly weight: number
  apply(scene: Scene): unknown
  /** A script that restores the project. */
  readonly undo?: string
}

function ofInput(name: string, script: string, undo = script): Disturbance {
  return { name, of: 'input', weight: 20, apply: ({ shell }) => shell(script), undo }
}

function signalled(whom: 'launcher' | 'build', signal: NodeJS.Signals): Disturbance {
  const apply = ({ launcherPid, buildPid }: Scene) =>
    ifThere(() => process.kill(whom === 'build' ? -buildPid : launcherPid, signal))
  return { name: `${signal} to the ${whom}`, of: 'launcher', weight: 20, apply }
}

function paused(ms: number, weight: number): Disturbance {
  const apply = async ({ node }: Scene) => {
    await node.signal('SIGSTOP')
    await setTimeout(ms)
    await node.signal('SIGCONT')
  }
  return { name: `a node pauses for ${ms} ms`, of: 'node', weight, apply }
}

export const DISTURBANCES: readonly Disturbance[] = [
  ofInput('the input is edited', 'cp -p one/$INPUT saved; cat two/$INPUT > one/$INPUT', 'cp -p saved one/$INPUT'),
  ofInput('the input is removed', 'mv one/$INPUT saved', 'mv saved one/$INPUT'),
  ofInput('the input is swapped', 'mv one/$INPUT saved; mv two/$INPUT one; mv saved two/$INPUT'),
  ofInput('the input is shadowed', 'cp two/$INPUT first', 'rm first/$INPUT'),
  ofInput('its directory is swapped', 'mv one saved; mv two one; mv saved two'),
  ofInput('the link is switched', 'ln -sfn two board', 'ln -sfn one board'),
  ofInput('the link is removed', 'rm board', 'ln -s one board'),
  signalled('build', 'SIGINT'),
  signalled('launcher', 'SIGTERM'),
  signalled('launcher', 'SIGKILL'),
  paused(200, 10),
  paused(LAUNCHER_SILENCE_MS + 1_000, 1),
  { name: 'a node is stopped', of: 'node', weight: 4, apply: ({ node }) => node.signal('SIGTERM') },
  { name: 'a node is killed', of: 'node', weight: 8, apply: ({ node }) => node.signal('SIGKILL') },
]

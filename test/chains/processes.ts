import { readdirSync, readFileSync } from 'node:fs'
import { runCommand } from '../lab/command.ts'
import type { Container } from './container.ts'

export interface Process {
  readonly pid: number
  readonly parent: number
  readonly name: string
  readonly isZombie: boolean
}

/** The processes of a container, with the ids that they have inside. */
export function processesOf({ proc }: Container): readonly Process[] {
  return readdirSync(proc)
    .filter((entry) => /^\d+$/.test(entry))
    .flatMap((pid) => {
      const [, name, state, parent] = /\((.*)\) (\S) (\d+)/s.exec(statOf(`${proc}/${pid}`)) ?? []
      return name === undefined ? [] : [{ pid: Number(pid), parent: Number(parent), name, isZombie: state === 'Z' }]
    })
}

function statOf(directory: string): string {
  try {
    return readFileSync(`${directory}/stat`, 'utf8')
  } catch {
    return '' // It has ended meanwhile.
  }
}

/** The orphans that have appeared since `before`, running or not. The nodes and their children are no orphans. */
export function newOrphans(container: Container, before: readonly Process[]): readonly Process[] {
  const known = new Set(before.flatMap(({ pid, parent }) => (parent === 1 ? [pid] : [])))
  return processesOf(container).filter(({ pid, parent }) => parent === 1 && !known.has(pid))
}

/** Ends the new orphans that still run, and then those that they leave. */
export async function killNewOrphans(container: Container, before: readonly Process[]): Promise<void> {
  for (;;) {
    const pids = newOrphans(container, before).flatMap(({ pid, isZombie }) => (isZombie ? [] : [`${pid}`]))
    if (pids.length === 0) return
    await runCommand([...container.enter('/'), 'sh', '-c', 'kill -KILL "$@"', 'sh', ...pids])
  }
}

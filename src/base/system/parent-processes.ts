import { readFileSync, readlinkSync } from 'node:fs'
import { ifThere } from '../files/if-there.ts'

export interface ParentProcess {
  readonly words: readonly string[]
  readonly cwd: string
  /** The `NAME=value` pairs that it started with. */
  readonly env: readonly string[]
}

/** Enough for a shell, libtool and ccache between a build tool and its compiler. */
const LEVELS_MAX = 6

/** The nearest ancestor of a process whose program `matches`. Undefined if one has exited, or without Linux's /proc. */
export function findParent(pid: number, matches: (program: string) => boolean): ParentProcess | undefined {
  if (process.platform !== 'linux') return undefined
  return ifThere(() => {
    let directory = `/proc/${pid}`
    const strings = (name: string) => readFileSync(`${directory}/${name}`, 'utf8').split('\0').slice(0, -1)
    for (let level = 0; level < LEVELS_MAX; level += 1) {
      directory = `/proc/${/^PPid:\s*(\d+)/m.exec(readFileSync(`${directory}/status`, 'latin1'))?.[1]}`
      const words = strings('cmdline')
      if (matches(words[0] ?? '')) return { words, cwd: readlinkSync(`${directory}/cwd`), env: strings('environ') }
    }
    return undefined
  })
}

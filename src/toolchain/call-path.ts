import { delimiter } from 'node:path'
import { isNormalPath } from '../base/paths/normal-path.ts'
import { noting, unnoted } from '../inputs/dependencies.ts'
import { disk } from '../inputs/reads.ts'
import { Variables } from '../inputs/variables.ts'
import { pathFolders } from './program-folders.ts'
import { findInPath } from './toolchain-driver.ts'

/** Like `findInPath`, but where possible the answer depends on what the search finds, and not on the value of PATH. */
export function findInCallPath(name: string, env: ReadonlyMap<string, string>, cwd: string): string | undefined {
  const directories = process.platform === 'win32' ? [] : (Variables.unnoted(env).get('PATH')?.split(delimiter) ?? [])
  const paths = directories.map((directory) => (directory === '' ? name : `${directory}/${name}`))
  const path = unnoted(() => paths.find((each) => !isNormalPath(each) || disk.stat(each) !== undefined))
  if (path === undefined || !isNormalPath(path) || !disk.isExecutable(path))
    return findInPath(name, pathFolders(env.get('PATH'), cwd))
  noting()?.add({ kind: 'first-in-path', path })
  return path
}

/** The directories of a call's PATH that have this name, in order. It notes as little as `findInCallPath`. */
export function directoriesWith(name: string, env: ReadonlyMap<string, string>, cwd: string): readonly string[] {
  const has = (directory: string) => disk.exists(`${directory}/${name}`)
  const found = unnoted(() => plainPath(env.get('PATH'))?.filter((each) => disk.stat(`${each}/${name}`) !== undefined))
  if (found === undefined || !found.every(has)) return pathFolders(env.get('PATH'), cwd).filter(has)
  noting()?.programs.set(
    name,
    found.map((directory) => `${directory}/${name}`),
  )
  return found
}

/** The directories of PATH, if a launcher and a driver would spell them all as the node does. */
export function plainPath(path: string | undefined): readonly string[] | undefined {
  const directories = process.platform === 'win32' ? undefined : path?.split(delimiter)
  return directories?.every((directory) => isNormalPath(directory)) ? directories : undefined
}

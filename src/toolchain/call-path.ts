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

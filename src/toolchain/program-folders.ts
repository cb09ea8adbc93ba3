import { delimiter, dirname, resolve, win32 } from 'node:path'
import { isNormalPath } from '../base/paths/normal-path.ts'
import type { Toolchain } from './toolchain.ts'

/** What determines where a driver finds its programs. */
export type DriverLocation = Pick<Toolchain, 'driver' | 'assemblerFolder'>

/** The PATH in which a driver finds the assembler when compiling for peers. Independent of the node's environment. */
export function programFolders(
  { driver, assemblerFolder }: DriverLocation,
  platform: NodeJS.Platform = process.platform,
): readonly string[] {
  if (platform === 'win32') return [win32.dirname(driver)]
  const usual = [dirname(driver), '/usr/local/bin', '/usr/bin', '/bin']
  return assemblerFolder === undefined ? usual : [assemblerFolder, ...usual]
}

/** Splits a local call's PATH into absolute directories. An empty entry means `cwd`. */
export function pathFolders(path: string | undefined, cwd: string): readonly string[] {
  const isPosix = process.platform !== 'win32'
  return (path ?? DEFAULT_PATH)
    .split(delimiter)
    .map((folder) => (isPosix && isNormalPath(folder) ? folder : resolve(cwd, folder)))
}

/** What the C library searches when PATH is not set. */
const DEFAULT_PATH = '/bin:/usr/bin'

/** Parses a driver's own search directories from its `-print-search-dirs` output, in order and not normalized. */
export function driverFolders(printed: string, kind: 'programs' | 'libraries'): readonly string[] {
  const line = new RegExp(`^${kind}: =(.*)$`, 'm').exec(printed)?.[1] ?? ''
  return line.split(delimiter).filter((folder) => folder !== '')
}

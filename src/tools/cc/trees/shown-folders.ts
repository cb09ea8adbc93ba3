import { dirname } from 'node:path'

/**
 * Where a worker's sandbox may expose its own files beneath a client's tree: the parts of its compiler and, in `/opt`,
 * of other compilers too.
 */
const MAY_BE_SHOWN = [
  '/usr/',
  '/bin/',
  '/sbin/',
  '/lib',
  '/etc/alternatives/',
  '/nix/store/',
  '/gnu/store/',
  '/opt/',
] as const
/** Subdirectories of those that are never exposed, because the client's headers go there. */
const NEVER_SHOWN = ['/usr/include/', '/usr/local/include/', '/usr/src/', '/usr/local/src/'] as const

/**
 * Whether a worker's sandbox may expose its own file at `path` (a directory path ends with `/`). Elsewhere the sandbox
 * holds only the tree and compilers installed under a custom prefix, which is derived from the path `compiler`.
 */
export function mayBeShown(path: string, compiler: string): boolean {
  const installation = `${dirname(dirname(compiler))}/`
  return (
    (MAY_BE_SHOWN.some((folder) => path.startsWith(folder)) &&
      !NEVER_SHOWN.some((folder) => path.startsWith(folder))) ||
    (installation !== '/' && installation !== '/usr/' && path.startsWith(installation))
  )
}

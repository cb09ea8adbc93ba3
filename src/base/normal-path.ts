const NORMAL = /^(?:\/(?!\.\.?(?:\/|$))[^/]+)+$/

/**
 * Whether a POSIX path is absolute and has no `.`, `..` or needless slash. The functions of `node:path` take ten times
 * as long to return such a path unchanged, which adds up in a cache hit.
 */
export function isNormalPath(path: string): boolean {
  return NORMAL.test(path)
}

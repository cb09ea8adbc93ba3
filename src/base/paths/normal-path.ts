const NORMAL = /^(?:\/(?!\.\.?(?:\/|$))[^/]+)+$/

/**
 * Whether a POSIX path is absolute and has no `.`, `..` or needless slash. The functions of `node:path` would return such
 * a path unchanged, but slowly enough to show in the profile of a cache hit.
 */
export function isNormalPath(path: string): boolean {
  return NORMAL.test(path)
}

import { mkdirSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'

/**
 * Creates a directory and its missing parents. Returns the topmost one created, or undefined if all existed. Node's own
 * `recursive` option loops forever if mkdir fails with ENOENT although the parent exists, as it does under `/proc` or
 * when an automounter refuses. This function throws instead.
 */
export function makeFolder(folder: string, mode = 0o777): string | undefined {
  const path = resolve(folder)
  if (isFolder(path)) return undefined
  const parent = dirname(path)
  const first = parent === path || isFolder(parent) ? undefined : makeFolder(parent, mode)
  try {
    mkdirSync(path, { mode })
    return first ?? path
  } catch (error) {
    if (isFolder(path)) return first // Another process created it first.
    throw error
  }
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false
}

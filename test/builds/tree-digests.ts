import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { join } from 'node:path'
import { sha256 } from '../../src/base/data/digest.ts'

/** The type, mode and contents of each file, directory and symlink of a tree, by its relative path. */
export type TreeDigests = ReadonlyMap<string, string>

export function treeDigests(tree: string): TreeDigests {
  const digests = new Map<string, string>()
  const visit = (directory: string) => {
    for (const name of readdirSync(join(tree, directory))) {
      const path = join(directory, name)
      const file = join(tree, path)
      const stats = lstatSync(file)
      const contents = stats.isFile() ? sha256(readFileSync(file)) : stats.isSymbolicLink() ? readlinkSync(file) : ''
      digests.set(path, `${stats.mode.toString(8)} ${contents}`)
      if (stats.isDirectory()) visit(path)
    }
  }
  visit('.')
  return digests
}

/** The paths that differ, or that only one tree has. */
export function differentPaths(one: TreeDigests, other: TreeDigests): readonly string[] {
  return [...new Set([...one.keys(), ...other.keys()])].filter((path) => one.get(path) !== other.get(path)).sort()
}

/** The paths in which a tree differs from the references. Where those disagree with each other, it only has to exist. */
export function unexpectedPaths(tree: TreeDigests, references: readonly TreeDigests[]): readonly string[] {
  const [first = new Map(), ...others] = references
  const varies = (path: string) => others.some((other) => other.get(path) !== first.get(path))
  const isLost = (path: string) => !tree.has(path) && references.every((reference) => reference.has(path))
  return differentPaths(first, tree).filter((path) => !varies(path) || isLost(path))
}

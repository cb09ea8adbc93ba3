import { lstatSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import { linkInto, namesIn } from './mirror.ts'
import type { Wrappers } from './wrapper-trees.ts'

// Many environments bring their own ninja or make, and no compiler. The tree for such a PATH has only the directories that lead
// to those tools. For all else it links to the tree of the compilers.

/** Links the entries of `shared` into the directories that lead to `tools`, which must exist in `top`. */
export function linkSharedTree(top: string, shared: string, tools: Wrappers, compilers: Wrappers): void {
  // `/bin/../lib` leads to the top.
  const reachesTop = [...compilers.keys()].some((name) => foldersAbove(name).length === 1)
  const atTop = namesIn(shared).filter((name) => isOwnFolder(join(shared, name)) || (reachesTop && name !== 'hgbuild'))
  linkInto(top, shared, atTop)
  for (const below of new Set([...tools.keys()].flatMap(foldersAbove))) {
    const isInShared = [below, ...foldersAbove(below)].every((each) => isOwnFolder(join(shared, each)))
    if (isInShared) linkInto(join(top, below), join(shared, below), namesIn(join(shared, below)))
  }
}

/** Leaves out the wrappers that a tree reaches through a link. They are another tree's. */
export function ownWrappers(top: string, wrappers: Wrappers): Wrappers {
  const isLink = (below: string) => ifThere(() => lstatSync(join(top, below)).isSymbolicLink()) === true
  const linked = new Set([...new Set([...wrappers.keys()].flatMap(foldersAbove))].filter(isLink))
  return new Map([...wrappers].filter(([name]) => !foldersAbove(name).some((below) => linked.has(below))))
}

/** `usr/bin/gcc` → `usr/bin`, `usr`. */
function foldersAbove(name: string): readonly string[] {
  const folder = dirname(name)
  return folder === '.' || folder === name ? [] : [folder, ...foldersAbove(folder)]
}

function isOwnFolder(path: string): boolean {
  return ifThere(() => lstatSync(path).isDirectory()) ?? false
}

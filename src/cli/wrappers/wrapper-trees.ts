import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { text } from '../../base/data/shape.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { isScanDeps } from '../../toolchain/compiler-names.ts'
import { isWrappedName } from './compiler-commands.ts'
import { isProgram } from './programs-in-path.ts'

/** Maps each wrapper's name to the compilers of that name, in PATH order. */
export type Wrappers = ReadonlyMap<string, readonly string[]>

export interface WrapperTree {
  readonly top: string
  readonly wrappers: Wrappers
  /** Set if the tree is obsolete: those of its wrappers that still have a use. */
  readonly remaining?: Wrappers
}

/** A tree that has lost compilers is kept this long after its last use, because a disk may be unmounted for a while. */
const OBSOLETE_AFTER_MS = 30 * 86_400_000
/** CI jobs with compilers in temporary directories leave one each. Refreshing this many takes about 0.1 s. */
export const INCOMPLETE_TREES_MAX = 16

/** Lists the trees of wrappers in a directory, and decides which are obsolete. */
export function wrapperTrees(root: string, wallTime: number): readonly WrapperTree[] {
  const trees = (ifThere(() => readdirSync(root, { withFileTypes: true })) ?? [])
    .filter((entry) => entry.isDirectory() && /^(path|abs)-/.test(entry.name))
    .map(({ name }) => join(root, name))
    .map((top) => ({ top, usedAt: ifThere(() => statSync(top).mtimeMs) ?? wallTime }))
    .sort((a, b) => b.usedAt - a.usedAt)
  let incomplete = 0
  return trees.map(({ top, usedAt }) => {
    const wrappers = readRecord(top)
    const remaining = remainingOf(wrappers)
    if (remaining.size === wrappers.size) return { top, wrappers }
    incomplete += 1
    const isObsolete = incomplete > INCOMPLETE_TREES_MAX || wallTime - usedAt > OBSOLETE_AFTER_MS
    return { top, wrappers, ...(isObsolete && { remaining }) }
  })
}

/** Leaves out the directories that are gone. Empty if no compiler is left. */
function remainingOf(wrappers: Wrappers): Wrappers {
  const compilers = [...wrappers].flatMap(([name, files]) => (isWrappedName(name) || isScanDeps(name) ? files : []))
  if (compilers.length > 0 && !compilers.some(isProgram)) return new Map()
  const hasFolder = (file: string) => existsSync(dirname(file))
  const left = [...wrappers].filter(([, [file = '']]) => hasFolder(file))
  return new Map(left.map(([name, files]) => [name, files.filter(hasFolder)]))
}

/** The file in each tree that lists its wrappers and their compilers. */
export const RECORD = '.compilers.json'

/** Empty for a tree from an older version, whose wrappers are then linked to the launcher itself. */
export function readRecord(folder: string): Wrappers {
  const record: unknown = ifThere(() => JSON.parse(readFileSync(join(folder, RECORD), 'utf8')))
  return new Map(Array.isArray(record) ? record.filter(isEntry) : [])
}

function isEntry(value: unknown): value is readonly [string, readonly string[]] {
  return Array.isArray(value) && text(value[0]) && Array.isArray(value[1]) && value[1].every(text)
}

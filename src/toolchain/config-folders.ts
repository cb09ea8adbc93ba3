import { disk, type Reads } from '../inputs/reads.ts'

const CLANG_CONFIG = '.cfg'

/** A directory in which a new or removed entry changes a compiler, and the names of the entries found in it. */
export interface ConfigFolder {
  readonly path: string
  /** Only the names with this ending count. The default selects clang's configuration files. */
  readonly suffix?: string | undefined
  readonly names: readonly string[]
}

/**
 * Lists a directory's configuration files. Which ones clang reads depends on each call's target, so all of them count.
 */
export function listConfigFolder(path: string): ConfigFolder {
  return { path, names: disk.namesEndingIn(path, CLANG_CONFIG) }
}

export function listBySuffix(path: string, suffix: string): ConfigFolder {
  return { path, suffix, names: disk.namesEndingIn(path, suffix) }
}

/** Whether no entry that counts was added or removed. */
export function haveSameConfigFiles(table: Reads, folders: readonly ConfigFolder[]): boolean {
  return folders.every(
    ({ path, suffix = CLANG_CONFIG, names }) => table.namesEndingIn(path, suffix).join('/') === names.join('/'),
  )
}

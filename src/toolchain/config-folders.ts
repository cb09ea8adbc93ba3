import { disk, type Reads } from '../inputs/reads.ts'

/** A directory that clang searches for configuration files, and the names of the files found in it. */
export interface ConfigFolder {
  readonly path: string
  readonly names: readonly string[]
}

/**
 * Lists a directory's configuration files. Which ones clang reads depends on each call's target, so all of them count.
 */
export function listConfigFolder(path: string): ConfigFolder {
  return { path, names: disk.namesEndingIn(path, '.cfg') }
}

/** Whether no configuration file was added or removed. */
export function haveSameConfigFiles(table: Reads, folders: readonly ConfigFolder[]): boolean {
  return folders.every(({ path, names }) => table.namesEndingIn(path, '.cfg').join('/') === names.join('/'))
}

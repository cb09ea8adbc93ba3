import { isAbsolute, join } from 'node:path'
import { CONDA_ENVIRONMENTS_MAX } from '../../../base/limits/limits.ts'
import { disk } from '../../../inputs/reads.ts'

/**
 * The `bin` directories of the conda environments registered in the given home directories. An environment is in PATH
 * only while it is active, which is rarely the case when a node starts.
 */
export function condaFolders(homes: readonly string[]): readonly string[] {
  const environments = [...new Set(homes)].flatMap(environmentsOf).filter(isAbsolute)
  // The newest environments are listed last and are the most likely to be in use.
  return [...new Set(environments)].slice(-CONDA_ENVIRONMENTS_MAX).map((environment) => join(environment, 'bin'))
}

function environmentsOf(home: string): readonly string[] {
  const listed = disk.read(join(home, '.conda/environments.txt'))?.toString() ?? ''
  return listed.split('\n').map((line) => line.trim())
}

/** Where Homebrew and Arch Linux install other versions of LLVM than their current one. */
const PARENTS = ['/opt/homebrew/opt', '/usr/local/opt', '/usr/lib']
/** Debian's `llvm-19` is left out, because its compilers also have names in /usr/bin. */
const VERSIONED = /^llvm@?\d+$/

/** The `bin` directories of versions of LLVM that are installed outside PATH, such as `llvm@21`. */
export function versionedLlvmFolders(parents: readonly string[] = PARENTS): readonly string[] {
  return parents.flatMap((parent) =>
    disk.namesIn(parent).flatMap((name) => (VERSIONED.test(name) ? join(parent, name, 'bin') : [])),
  )
}

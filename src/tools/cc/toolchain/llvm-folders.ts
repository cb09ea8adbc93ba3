import { join } from 'node:path'
import { namesIn } from '../../../base/names-in.ts'

/** Where Homebrew and Arch Linux install other versions of LLVM than their current one. */
const PARENTS = ['/opt/homebrew/opt', '/usr/local/opt', '/usr/lib']
/** Debian's `llvm-19` is left out, because its compilers also have names in /usr/bin. */
const VERSIONED = /^llvm@?\d+$/

/** The `bin` directories of versions of LLVM that are installed outside PATH, such as `llvm@21`. */
export function versionedLlvmFolders(parents: readonly string[] = PARENTS): readonly string[] {
  return parents.flatMap((parent) =>
    namesIn(parent).flatMap((name) => (VERSIONED.test(name) ? join(parent, name, 'bin') : [])),
  )
}

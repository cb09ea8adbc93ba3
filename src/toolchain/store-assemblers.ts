import { basename, dirname } from 'node:path'
import { disk } from '../inputs/reads.ts'
import { findInPath, pathFolders } from './toolchain-driver.ts'

/**
 * Remembers which assembler belongs to the compilers of a package store. Nix's gcc has none in its own directories, and
 * only the PATH of a call names it. The first such call decides; one with another assembler stays local.
 */
export class StoreAssemblers {
  readonly #stores: readonly string[]
  /** The assembler's directory, by the directory of the drivers. */
  readonly #folders = new Map<string, string>()

  constructor(stores: readonly string[]) {
    this.#stores = stores
  }

  folderFor(driver: string): string | undefined {
    return this.#folders.get(dirname(driver))
  }

  remember(driver: string, assemblerFolder: string): void {
    this.#folders.set(dirname(driver), assemblerFolder)
  }

  /** Takes the assembler from a call's PATH unless one is known. Returns whether it did. */
  learn(compiler: string, cwd: string, env: ReadonlyMap<string, string>): boolean {
    if (!this.#isInStore(compiler)) return false
    const known = this.folderFor(compiler)
    if (known !== undefined && findInPath(ASSEMBLER, [known]) !== undefined) return false
    const folder = realFolderOf(findInPath(ASSEMBLER, pathFolders(env.get('PATH'), cwd)))
    if (folder === undefined || !this.#isInStore(folder)) return false
    this.remember(compiler, folder)
    return true
  }

  #isInStore(path: string): boolean {
    return this.#stores.some((store) => path.startsWith(`${store}/`))
  }
}

const ASSEMBLER = 'as'

/** Prefers the assembler's own package to a user's profile that links to it, which changes more often. */
function realFolderOf(assembler: string | undefined): string | undefined {
  if (assembler === undefined) return undefined
  const real = disk.realPath(assembler)
  return real && (basename(real) === ASSEMBLER ? dirname(real) : disk.realPath(dirname(assembler)))
}

import { STORES } from '../../../action/shown-paths.ts'
import { pathFolders } from '../../../toolchain/program-folders.ts'
import { findBehindWrappers, findInPath } from '../../../toolchain/toolchain-driver.ts'
import type { ToolchainRegistry } from '../../../toolchain/toolchain-registry.ts'
import type { CompatibleClient, CompilerUse } from './qualified-compilers.ts'

const NAMES = [
  ['cc', 'c'],
  ['clang', 'c'],
  ['c++', 'c++'],
  ['clang++', 'c++'],
] as const

/** The compilers that a build in this environment would most likely call, for their default target. */
export async function defaultCompilers(
  toolchains: Pick<ToolchainRegistry, 'knows' | 'byDriver'>,
  { cwd, env }: Pick<CompatibleClient, 'cwd' | 'env'>,
): Promise<readonly CompilerUse[]> {
  // A compiler in a package store gets its assembler from the first call's PATH, which must be a build's.
  const isInStore = (folder: string) => STORES.some((store) => folder.startsWith(store))
  const folders = pathFolders(env.get('PATH') ?? '', cwd).filter((folder) => !isInStore(folder))
  const uses: CompilerUse[] = []
  for (const [name, language] of NAMES) {
    const path = findInPath(name, folders)
    const found = path === undefined ? undefined : findBehindWrappers(path, folders)
    if (found === undefined || !toolchains.knows(found.driver)) continue
    const toolchain = await toolchains.byDriver(found.called, { cwd, env })
    if (toolchain !== undefined)
      uses.push({ client: { toolchain, compiler: found.called, targetArgs: [], cwd, env }, language })
  }
  return uses
}

import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { amongNewestCompilers, installNewestCompilers } from '../setup/newest-compilers.ts'

/** The C++ compiler of each build of `module-project.ts`. */
export const MODULE_BUILDS: Readonly<Record<string, string>> = { 'modules-gcc': 'g++', 'modules-clang': 'clang++' }

/** Modules need CMake 3.28, and gcc 14 or clang 16. */
const TOOLS = ['cmake', 'ninja-build']

/** Runs `module-rounds.ts` among the newest compilers, where it prints its results. Returns whether all was equal. */
export function buildModules(compiler: string): boolean {
  const command = ['node', join(import.meta.dirname, 'module-rounds.ts'), compiler]
  const [program, ...args] = (installNewestCompilers(TOOLS) && amongNewestCompilers(command, TOOLS)) || []
  return program !== undefined && spawnSync(program, args, { stdio: 'inherit' }).status === 0
}

import { parseCompilerName } from '../base/programs/compiler-name.ts'
import type { CompilerFamily } from './toolchain.ts'

/** `cc` and `c++` are missing because they can link to either family; resolve them first. */
const FAMILIES: ReadonlyMap<string, CompilerFamily> = new Map([
  ['gcc', 'gcc'],
  ['g++', 'gcc'],
  ['clang', 'clang'],
  ['clang++', 'clang'],
])

const CXX_DRIVERS: ReadonlySet<string> = new Set(['c++', 'g++', 'clang++'])

/** The family that a compiler's file name indicates: `gcc` for `/usr/bin/x86_64-linux-gnu-g++-12`. */
export function compilerFamily(tool: string): CompilerFamily | undefined {
  return FAMILIES.get(plainName(tool))
}

/** Whether a driver of this name compiles C sources as C++. */
export function isCxxDriver(tool: string): boolean {
  return CXX_DRIVERS.has(plainName(tool))
}

/** clang's scanner for module dependencies. */
export const SCAN_DEPS = 'clang-scan-deps'
const SCAN_DEPS_PATH = new RegExp(`(?:^|/)${SCAN_DEPS}(?:-[\\d.]+)?$`)

export function isScanDeps(tool: string): boolean {
  return SCAN_DEPS_PATH.test(tool)
}

/** Strips the directory, target, version and extension: `/usr/bin/aarch64-linux-gnu-g++-12.exe` becomes `g++`. */
function plainName(tool: string): string {
  const name = tool.slice(Math.max(tool.lastIndexOf('/'), tool.lastIndexOf('\\')) + 1)
  return parseCompilerName(name.replace(/\.exe$/i, ''))?.driver ?? name
}

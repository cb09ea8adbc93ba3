import { realpathSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import { isTargetTriple } from '../../base/programs/compiler-name.ts'
import { compilerFamily } from '../../toolchain/compiler-names.ts'
import { MODULE_SCANNERS } from '../../tools/cc/families/module-scanners.ts'
import { hasDriverMarkerSync } from '../../tools/cc/toolchain/driver-marker.ts'
import { targetPrefix } from '../wrappers/compiler-commands.ts'
import { isProgram } from '../wrappers/programs-in-path.ts'

/** The paths at which CMake finds `clang-scan-deps` for these compilers: beside each clang, or beside its real file. */
export function moduleScanners(compilers: readonly string[]): readonly string[] {
  const candidates = compilers.flatMap((compiler) => {
    const family = compilerFamily(compiler)
    const scanner = family && MODULE_SCANNERS[family]
    if (scanner === undefined) return []
    return [compiler, ifThere(() => realpathSync(compiler)) ?? compiler].flatMap((file) => {
      const [version = ''] = /-[\d.]+$/.exec(basename(file)) ?? []
      return ['', version].map((suffix) => join(dirname(file), scanner + suffix))
    })
  })
  return [...new Set(candidates)].filter(isProgram).sort()
}

/**
 * Whether a program is only named like a cross compiler. A prefix that is no triple may be a target, as in `avr-gcc`, so the
 * file decides. Programs such as `c99-gcc` and `afl-clang` call a compiler, and so reach a wrapper anyway.
 */
export function isOtherProgram(program: string): boolean {
  const prefix = targetPrefix(program)
  return prefix !== undefined && !isTargetTriple(prefix) && !hasDriverMarkerSync(program)
}

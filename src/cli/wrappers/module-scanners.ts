import { realpathSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { ifThere } from '../../base/if-there.ts'
import { compilerFamily } from '../../toolchain/compiler-names.ts'
import { FAMILIES } from '../../tools/cc/families/families.ts'
import { isProgram } from './programs-in-path.ts'

/** The paths at which CMake finds `clang-scan-deps` for these compilers: beside each clang, or beside its real file. */
export function moduleScanners(compilers: readonly string[]): readonly string[] {
  const candidates = compilers.flatMap((compiler) => {
    const family = compilerFamily(compiler)
    const scanner = family && FAMILIES[family].driver.moduleScanner
    if (scanner === undefined) return []
    return [compiler, ifThere(() => realpathSync(compiler)) ?? compiler].flatMap((file) => {
      const [version = ''] = /-[\d.]+$/.exec(basename(file)) ?? []
      return ['', version].map((suffix) => join(dirname(file), scanner + suffix))
    })
  })
  return [...new Set(candidates)].filter(isProgram).sort()
}

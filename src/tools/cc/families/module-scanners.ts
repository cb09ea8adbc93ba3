import type { CompilerFamily } from '../../../toolchain/toolchain.ts'

/**
 * The program that lists the modules of a source, unless the driver does that itself. It is kept apart from the other traits,
 * so that `hgbuild` need not load the option tables.
 */
export const MODULE_SCANNERS: Readonly<Record<CompilerFamily, string | undefined>> = {
  clang: 'clang-scan-deps',
  gcc: undefined,
}

import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { CLANG } from './clang.ts'
import type { Family } from './family.ts'
import { GCC } from './gcc.ts'

/** The traits of each compiler family. Code asks these instead of comparing a family's name. */
export const FAMILIES: Readonly<Record<CompilerFamily, Family>> = { gcc: GCC, clang: CLANG }

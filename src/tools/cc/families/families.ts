import type { CompilerFamily } from '../calls/invocation.ts'
import { CLANG } from './clang.ts'
import type { Family } from './family.ts'
import { GCC } from './gcc.ts'

/** The traits of each compiler family. Code asks these instead of comparing a family's name. */
export const FAMILIES: Readonly<Record<CompilerFamily, Family>> = { gcc: GCC, clang: CLANG }

/** In the order in which to recognize them: some builds of clang also print a gcc version. */
export const FAMILY_NAMES = ['clang', 'gcc'] as const satisfies readonly CompilerFamily[]

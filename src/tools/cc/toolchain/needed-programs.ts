import { oncePerObject } from '../../../base/collections/memoize.ts'
import { isCxxDriver } from '../../../toolchain/compiler-names.ts'
import type { ToolchainInventory } from '../../../toolchain/shipping/inventory.ts'
import { parseCommandLine } from '../calls/command-line.ts'
import type { ClassifiedOption, CompileInvocation } from '../calls/invocation.ts'
import { argsOf } from '../calls/shared-options.ts'
import { FAMILIES } from '../families/families.ts'

/** The programs that this compile and the link of its object start, of those that are shipped only when needed. */
export function programsFor(invocation: CompileInvocation): readonly string[] {
  const { compilers } = FAMILIES[invocation.family].shipping
  const compiler = invocation.language.includes('++') ? compilers?.cxx : compilers?.c
  return [compiler, ltoCompilerFor(invocation)].filter((program) => program !== undefined)
}

/** Whether a worker's copy has the compiler for a command line. That for C++ arrives only after a client has needed it. */
export function hasCompilerFor({ family, driver, omitted }: ToolchainInventory, args: readonly string[]): boolean {
  if (family === undefined) return false
  const cxx = FAMILIES[family].shipping.compilers?.cxx
  if (cxx === undefined || !omitted?.includes(cxx)) return true
  return !parseCommandLine(family, args, isCxxDriver(driver)).sources.some(({ language }) => language?.includes('++'))
}

/** The separate program that generates code when this compile's object is linked, if there is one. */
export function ltoCompilerFor({ family, options }: CompileInvocation): string | undefined {
  return usesLto(options) ? FAMILIES[family].shipping.ltoCompiler : undefined
}

const usesLto = oncePerObject((options: readonly ClassifiedOption[]) =>
  argsOf(options).some((arg) => arg === '-flto' || arg.startsWith('-flto=')),
)

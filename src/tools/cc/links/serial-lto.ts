import type { CompilerCall } from '../calls/invocation.ts'
import { FAMILIES } from '../families/families.ts'

/** Whether a link asks for full LTO, which runs on one core, from a compiler that also has ThinLTO. */
export function hasSerialLto(family: CompilerCall['family'], args: readonly string[]): boolean {
  const option = args.findLast((arg) => /^-f(?:no-)?lto(?:=|$)/.test(arg)) ?? '-fno-lto'
  return FAMILIES[family].driver.ltoInterface === 'distributor' && option !== '-fno-lto' && option !== '-flto=thin'
}

import { parseCommandLine } from '../calls/command-line.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { FAMILIES } from '../families/families.ts'
import { isCxxDriver } from '../toolchain/compiler-names.ts'
import type { Toolchain } from '../toolchain/toolchain.ts'
import type { ToolchainFile, ToolchainManifest } from './manifest.ts'

/** The programs that this compile and the link of its object start, of those that are shipped only when needed. */
export function programsFor(invocation: CompileInvocation): readonly string[] {
  const { compilers } = FAMILIES[invocation.family].shipping
  const compiler = invocation.language.includes('++') ? compilers?.cxx : compilers?.c
  return [compiler ?? [], ltoCompilerFor(invocation) ?? []].flat()
}

/** Whether a worker's copy has the compiler for a command line. That for C++ arrives only after a client has needed it. */
export function hasCompilerFor({ family, driver, omitted }: ToolchainManifest, args: readonly string[]): boolean {
  const cxx = FAMILIES[family].shipping.compilers?.cxx
  if (cxx === undefined || !omitted?.includes(cxx)) return true
  return !parseCommandLine(family, args, isCxxDriver(driver)).sources.some(({ language }) => language?.includes('++'))
}

/** The separate program that generates code when this compile's object is linked, if there is one. */
export function ltoCompilerFor({ family, args }: CompileInvocation): string | undefined {
  const usesLto = args.some((arg) => arg === '-flto' || arg.startsWith('-flto='))
  return usesLto ? FAMILIES[family].shipping.ltoCompiler : undefined
}

/** The programs that a worker can do without. The probe is C, so even g++ needs the compiler for that. */
export function optionalPrograms({ family }: Pick<Toolchain, 'family'>): readonly string[] {
  const { compilers, ltoCompiler } = FAMILIES[family].shipping
  return [compilers?.cxx ?? [], ltoCompiler ?? []].flat()
}

/** The part of a client's manifest that a worker keeps: all but the optional programs that nobody needs. */
export function withPrograms(manifest: ToolchainManifest, needed: readonly string[]): ToolchainManifest {
  const omitted = manifest.files.flatMap(({ optional }) => (optional && !needed.includes(optional) ? optional : []))
  const files = manifest.files.filter(({ optional }) => !optional || needed.includes(optional))
  return omitted.length === 0 ? manifest : { ...manifest, files, omitted }
}

/** The optional programs that a manifest has. */
export function programsIn({ files }: ToolchainManifest): readonly string[] {
  return files.flatMap(({ optional }) => optional ?? [])
}

/** The file that generates code during links; undefined if the toolchain needs none, or this copy lacks it. */
export function ltoCompilerIn({ family, files }: ToolchainManifest): ToolchainFile | undefined {
  const { ltoCompiler } = FAMILIES[family].shipping
  return ltoCompiler === undefined ? undefined : files.find(({ optional }) => optional === ltoCompiler)
}

export function servesLto(manifest: ToolchainManifest): boolean {
  return FAMILIES[manifest.family].shipping.ltoCompiler === undefined || ltoCompilerIn(manifest) !== undefined
}

export function omitsAny({ omitted = [] }: ToolchainManifest, needed: readonly string[]): boolean {
  return omitted.some((name) => needed.includes(name))
}

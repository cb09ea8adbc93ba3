import type { CompileInvocation } from '../calls/invocation.ts'
import { FAMILIES } from '../families/families.ts'
import type { Toolchain } from '../toolchain/toolchain.ts'
import type { ToolchainManifest } from './manifest.ts'

/** The programs that the driver starts for this compile, of those that are shipped only when they are needed. */
export function programsFor({ family, language }: Pick<CompileInvocation, 'family' | 'language'>): readonly string[] {
  const { compilers } = FAMILIES[family].shipping
  return compilers === undefined ? [] : [language.includes('++') ? compilers.cxx : compilers.c]
}

/** The programs that a worker can do without. The compiler of the driver's own language runs the probe. */
export function optionalPrograms({ family, cxx }: Pick<Toolchain, 'family' | 'cxx'>): readonly string[] {
  const { compilers } = FAMILIES[family].shipping
  return compilers === undefined || cxx === undefined ? [] : [cxx ? compilers.c : compilers.cxx]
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

export function omitsAny({ omitted = [] }: ToolchainManifest, needed: readonly string[]): boolean {
  return omitted.some((name) => needed.includes(name))
}

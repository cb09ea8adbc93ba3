import { FAMILIES } from '../../tools/cc/families/families.ts'
import type { AnyToolchain } from '../toolchain.ts'
import type { ToolchainFile, ToolchainManifest } from './manifest.ts'

/** The programs that a worker can do without. The probe is C, so even g++ needs the compiler for that. */
export function optionalPrograms({ family }: Pick<AnyToolchain, 'family'>): readonly string[] {
  const { compilers, ltoCompiler } = family ? FAMILIES[family].shipping : {}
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
  const { ltoCompiler } = family ? FAMILIES[family].shipping : {}
  return ltoCompiler === undefined ? undefined : files.find(({ optional }) => optional === ltoCompiler)
}

export function servesLto(manifest: ToolchainManifest): boolean {
  if (manifest.family === undefined) return false
  return FAMILIES[manifest.family].shipping.ltoCompiler === undefined || ltoCompilerIn(manifest) !== undefined
}

export function omitsAny({ omitted = [] }: ToolchainManifest, needed: readonly string[]): boolean {
  return omitted.some((name) => needed.includes(name))
}

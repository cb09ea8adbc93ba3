import type { ToolchainManifest } from './manifest.ts'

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

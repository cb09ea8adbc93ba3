import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { ifThere, namesIn } from '../../base/files/if-there.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import type { Reads } from '../../inputs/reads.ts'

type Files = Pick<Reads, 'read'>
type Variables = ReadonlyMap<string, string>

/** Where cargo keeps what a script has printed, seen from OUT_DIR: in its old layout, and in its new one. */
const PRINTED = ['../output', '../run/stdout']

/** The values of one kind of instruction that the build script of a crate with this environment has given to cargo. */
export function instructions(files: Files, env: Variables, name: string): readonly string[] {
  const outDir = env.get('OUT_DIR')
  const printed = outDir === undefined ? [] : PRINTED.map((path) => textOf(files, join(outDir, path)))
  const lines = printed.join('\n').matchAll(new RegExp(`^[ \\t]*cargo::?${name}=(.*)$`, 'gm'))
  return Array.from(lines, ([, value = '']) => value.trimEnd())
}

/**
 * A build script runs unobserved, so all that it hands to its crate counts as made from these files: its program, the inputs
 * that it declares, and the objects that it has had compiled.
 */
export function buildScriptFiles(files: Files, env: Variables, target: string | undefined): readonly string[] {
  const outDir = env.get('OUT_DIR')
  if (outDir === undefined) return []
  const declared = instructions(files, env, 'rerun-if-changed').map((path) =>
    inFolder(env.get('CARGO_MANIFEST_DIR') ?? '.', path),
  )
  const written = ifThere(() => readdirSync(outDir, { recursive: true, withFileTypes: true })) ?? []
  return [
    ...programFiles(target === undefined ? outDir : outDir.replace(`/${target}/`, '/')),
    // Any entry stands for its directory.
    ...declared.map((path) => join(path, namesIn(path)[0] ?? '')),
    ...written.flatMap(({ name, parentPath }) => (name.endsWith('.o') ? join(parentPath, name) : [])),
  ]
}

/** The program has another hash than its run. They are in `build/NAME-HASH` or, in the new layout, `build/NAME/HASH/out`. */
function programFiles(outDir: string): readonly string[] {
  const [, parent, prefix = ''] = /^(.*)\/([^/]+-)?[\da-f]{16}\/out$/.exec(outDir) ?? []
  if (parent === undefined) return []
  const units = namesIn(parent).filter((name) => name.replace(/[\da-f]{16}$/, '') === prefix)
  return units
    .map((name) => join(parent, name, prefix === '' ? 'out' : ''))
    .flatMap((folder) =>
      namesIn(folder).flatMap((name) => (name.startsWith('build_script_') ? join(folder, name) : [])),
    )
}

/** Empty if the file cannot be read. */
export function textOf(files: Files, path: string): string {
  return files.read(path, PRINTED_MAX_BYTES)?.toString() ?? ''
}

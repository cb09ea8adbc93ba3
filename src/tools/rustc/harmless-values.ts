import { dirname, isAbsolute, join, resolve } from 'node:path'
import { inFolder } from '../../base/paths/file-name.ts'
import { withAncestors } from '../../execution/privacy/marker.ts'
import type { Reads } from '../../inputs/reads.ts'
import { textOf } from './build-script.ts'
import type { Crate } from './crate.ts'

/** What cargo tells every build script about the profile and the target, and what answers a question. */
const COMMON = 'true false debug release unix windows macos little big stable beta nightly'

export interface PublicFacts {
  /** The absolute path of a source of the package. */
  readonly source: string
  /** Text that peers see anyway, such as the target and the compiler's version. */
  readonly known: readonly string[]
}

/** For the package that `source` belongs to, which is the crate's own or a dependency. */
export function publicFacts({ cwd, command, toolchain }: Crate, source = command.source): PublicFacts {
  return { source: inFolder(cwd, source), known: [toolchain.version, toolchain.target, command.target ?? ''] }
}

/**
 * Whether a value from a build script reveals nothing. The script may have read it anywhere, so that has to be shown: it is the
 * path of a file, or it has only words from the script's source, the manifest and `known`, and numbers below 100.
 */
export function isHarmless(
  files: Pick<Reads, 'read' | 'exists'>,
  value: string,
  { source, known }: PublicFacts,
): boolean {
  if (isAbsolute(value) && files.exists(value)) return true
  const allowed = new Set([COMMON, ...known, ...packageTexts(files, source)].flatMap(wordsOf))
  const others = wordsOf(value).filter((word) => !allowed.has(word))
  return others.length <= NUMBERS_MAX && others.every((word) => /^\d\d?$/.test(word))
}

/** As in a version. */
const NUMBERS_MAX = 3

/** The manifest of a source's package, and the main source of its build script. */
export function packageTexts(files: Pick<Reads, 'read' | 'exists'>, source: string): readonly string[] {
  for (const folder of withAncestors([dirname(source)])) {
    const manifest = textOf(files, join(folder, 'Cargo.toml'))
    const [, script = 'build.rs'] = /^build\s*=\s*["']([^"']+)/m.exec(manifest) ?? []
    if (manifest !== '') return [manifest, textOf(files, resolve(folder, script))]
  }
  return []
}

function wordsOf(text: string): readonly string[] {
  return text.match(/[\p{L}\p{N}]+/gu) ?? []
}

import { count, fields, list, text } from '../../../base/data/shape.ts'
import { MANIFEST_MAX_BYTES, type RecentManifests } from '../../../cache/manifests.ts'
import { decodeAs } from '../../../protocols/cbor.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import type { Layout } from './layout.ts'
import { namedDirectories } from './named-directories.ts'

/** A compile's preprocessed text. Undefined unless it shows what the compiler sees in the files of the key. Never rejects. */
export type Preprocess = () => Promise<string | undefined>

export interface FileMacroCheckInit {
  readonly layout: Layout
  /** The directories of the layout that `__FILE__` may name, as far as the scanner knows. */
  readonly suspects: readonly string[]
  readonly family: CompilerFamily
  readonly preprocess: Preprocess | undefined
}

/** `named` has indices into a layout's directories. */
const isFinding = fields({ digest: text, named: list(count, MANIFEST_MAX_BYTES) })

/** Asks the preprocessor, once for each layout digest, which directories `__FILE__` really names. */
export function fileMacroCheck({ layout, suspects, family, preprocess }: FileMacroCheckInit) {
  const { directories } = layout
  // Change the number with the rules of `namedDirectories` and `hiddenFromText`.
  const digest = `named 3 ${layout.digest}`
  const finding = (recent: RecentManifests | undefined) => {
    const bytes = recent?.get(digest)
    return bytes && decodeAs(isFinding, bytes)
  }
  let running: Promise<void> | undefined

  return {
    /** Whether the code is the same as in an earlier layout. Undefined if only `run` can tell. */
    allows(earlier: Layout, recent: RecentManifests | undefined): boolean | undefined {
      const hasMoved = (at: number) => directories[at] !== earlier.directories[at]
      if (!suspects.some((directory) => hasMoved(directories.indexOf(directory)))) return true
      return finding(recent)?.named.every((at) => !hasMoved(at))
    },

    /** Never rejects. */
    async run(recent: RecentManifests | undefined): Promise<void> {
      if (recent === undefined || finding(recent) !== undefined) return
      running ??= preprocess?.().then((output) => {
        if (output === undefined) return
        const named = namedDirectories(output, family, suspects).map((directory) => directories.indexOf(directory))
        recent.remember({ digest, named })
      })
      await running
    },
  }
}

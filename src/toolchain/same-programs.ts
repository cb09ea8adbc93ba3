import { readFileSync } from 'node:fs'
import { AgingMap } from '../base/aging-map.ts'
import { ifThere } from '../base/if-there.ts'
import { getOrInsert } from '../base/memoize.ts'
import { type FileStamp, isSameStamp } from './toolchain-files.ts'

/** Checks whether two programs are identical, and caches the result. */
export class SamePrograms {
  /** Keyed by both stamps, so the files are read again only when one changes. */
  readonly #cache = new AgingMap<string, boolean>(COPIES_MAX / 2)

  /** Whether two stamps refer to the same file or to files with the same content. */
  are(one: FileStamp | undefined, other: FileStamp | undefined): boolean {
    if (one === undefined || other === undefined) return false
    if (isSameStamp(one, other)) return true
    if (one.size !== other.size) return false
    const key = JSON.stringify([one, other])
    return getOrInsert(this.#cache, key, () => haveSameBytes(one.path, other.path))
  }
}

/** Ample, since the programs compared are assemblers and a machine has only one or two. */
const COPIES_MAX = 32

function haveSameBytes(one: string, other: string): boolean {
  return ifThere(() => readFileSync(one).equals(readFileSync(other))) ?? false
}

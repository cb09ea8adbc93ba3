import { existsSync, linkSync, rmSync, type Stats, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { headOf, ifThere, namesIn } from '../../base/files/if-there.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import type { Random } from '../../base/random.ts'
import type { Mirror } from './mirror.ts'
import { copyWithTime, putInPlace, stampOf } from './wrapper-files.ts'

/**
 * Puts the DLLs and other data files of a compiler's directory beside its wrappers on Windows, where symlinks need
 * privileges. Projects copy `libstdc++-6.dll` from there. Files that an upgrade has changed or removed are updated.
 */
export function mirrorDataFiles({ random }: { readonly random: Random }, { top, mirror, real }: Mirror): void {
  const names = (folder: string) => namesIn(folder).filter((name) => HAS_SUFFIX.test(name) && !PROGRAM.test(name))
  for (const name of new Set([...names(real), ...names(mirror)])) {
    const [original, file] = [join(real, name), join(mirror, name)]
    const [wanted, present] = [original, file].map((path) => ifThere(() => statSync(path)))
    if (present?.isDirectory() || (wanted && present && areAlike(wanted, present))) continue
    if (wanted === undefined || !isData(original, wanted)) {
      if (present !== undefined) ifThere(() => rmSync(file))
      continue
    }
    const temporary = join(mirror, `.${random.hex(6)}`)
    // One unreadable file must not cost a build the mesh.
    ifThere(() => {
      linkOrCopy(original, temporary, dirname(top))
      putInPlace(temporary, file)
    })
    rmSync(temporary, { force: true })
  }
}

const HAS_SUFFIX = /^[^.].*\./
/** The mirror is in PATH, and a program or script that was started there would miss the programs beside it. */
const PROGRAM = /\.(?:exe|com|bat|cmd|ps1|vb[se]|jse?|ws[fh]|msc|pyw?|pl|sh)$/i
/** A compiler may lie among downloads or disk images, which are not worth copying. DLLs have no limit. */
const DATA_MAX_BYTES = 16 * 2 ** 20

function isData(file: string, stats: Stats): boolean {
  if (!stats.isFile()) return false
  return /\.dll$/i.test(file) || (stats.size <= DATA_MAX_BYTES && headOf(file, 2).toString('latin1') !== '#!')
}

/** A copy's time is rounded to milliseconds. */
function areAlike(one: Stats, other: Stats): boolean {
  return one.size === other.size && Math.abs(one.mtimeMs - other.mtimeMs) < 1
}

/** Users cannot link files on another drive or in Program Files. The trees in `root` then share one copy. */
function linkOrCopy(original: string, file: string, root: string): void {
  const shared = join(root, `copy-${stampOf([original]).slice(0, 16)}`, 'file')
  for (const source of [original, shared]) {
    ifThere(() => linkSync(source, file))
    if (existsSync(file)) return
  }
  copyWithTime(original, file)
  makeFolder(dirname(shared), 0o700)
  ifThere(() => linkSync(file, shared))
}

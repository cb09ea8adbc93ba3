import { globSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { zipSync } from 'fflate'
import { linkPrograms, makeDebianPackage } from './debian-package.ts'
import { fillPackage } from './fill-package.ts'
import { PACKAGE_TARGETS } from './package-targets.ts'
import { MODIFIED_AT, tarEntries, tarGzipped } from './tar.ts'

export interface PackagePlaces {
  /** A checkout that has been built. */
  readonly source: string
  readonly out: string
}

/** Writes a target's archive and, for Linux, its Debian package. Returns their paths in that order. */
export async function makePackage(target: string, { source, out }: PackagePlaces): Promise<readonly string[]> {
  const described = PACKAGE_TARGETS[target]
  if (described === undefined)
    throw new Error(`no package for ${target}, but for ${Object.keys(PACKAGE_TARGETS).join(', ')}`)
  const { platform, debian } = described
  const { name, version } = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8'))
  const title = `${name}-${version}-${target}`
  const scratch = join(out, '.fresh')
  rmSync(scratch, { recursive: true, force: true })
  try {
    await fillPackage(source, join(scratch, title), described)
    const archive = join(out, `${title}.${platform === 'win32' ? 'zip' : 'tar.gz'}`)
    writeFileSync(archive, platform === 'win32' ? zipOf(scratch) : await tarGzipped(tarEntries(scratch, title)))
    if (debian === undefined) return [archive]
    const root = join(scratch, 'root')
    mkdirSync(join(root, 'usr/lib'), { recursive: true })
    renameSync(join(scratch, title), join(root, 'usr/lib', name))
    linkPrograms(root, `lib/${name}`)
    const file = join(out, `${name}_${version}_${debian}.deb`)
    await makeDebianPackage({ version, architecture: debian, root, file })
    return [archive, file]
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
}

function zipOf(folder: string): Uint8Array {
  const names = globSync('**', { cwd: folder }).filter((name) => statSync(join(folder, name)).isFile())
  const files = names.sort().map((name) => [name, readFileSync(join(folder, name))])
  return zipSync(Object.fromEntries(files), { mtime: MODIFIED_AT })
}

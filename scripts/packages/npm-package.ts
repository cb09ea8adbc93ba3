import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { downloading } from './downloading.ts'
import { keepFolder } from './keep-folder.ts'
import { run } from './run.ts'

/** A package of the npm registry that is unpacked, not installed: it may be meant for another machine. */
export interface NpmPackage {
  readonly name: string
  readonly version: string
  /** As the registry tells it: what comes is held against it. */
  readonly integrity: string
}

/** What was unpacked stays for the next time. */
export const PACKAGES_CACHE = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'hybridgrid-packages')

/** The folder of an unpacked package, or of one file of it. Throws where it cannot be had, or is another than it was. */
export function unpackedPackage({ name, version, integrity }: NpmPackage, only?: string): string {
  const folder = join(PACKAGES_CACHE, [name.replace(/^@.*\//, ''), version, ...(only ? [only] : [])].join('-'))
  if (existsSync(folder)) return folder
  const fresh = `${folder}.${process.pid}`
  mkdirSync(fresh, { recursive: true })
  try {
    const archive = downloadedPackage({ name, version, integrity }, fresh)
    run(
      ['tar', '-xzf', archive, '--strip-components=1', '--no-same-owner', ...(only ? [`package/${only}`] : [])],
      fresh,
    )
    rmSync(archive)
    keepFolder(fresh, folder)
    return folder
  } finally {
    rmSync(fresh, { recursive: true, force: true })
  }
}

/** The archive of a package, put into an empty folder. */
export function downloadedPackage({ name, version, integrity }: NpmPackage, folder: string): string {
  run(downloading(['npm', 'pack', '--silent', `${name}@${version}`]), folder)
  const archive = join(folder, readdirSync(folder)[0] ?? '')
  const digest = `sha512-${createHash('sha512').update(readFileSync(archive)).digest('base64')}`
  if (digest !== integrity) throw new Error(`${name}@${version} is another package than it was: ${digest}`)
  return archive
}

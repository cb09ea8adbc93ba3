import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { downloading } from '../../../scripts/packages/downloading.ts'
import { keepFolder } from '../../../scripts/packages/keep-folder.ts'
import { mustRun } from '../../lab/command.ts'
import { cacheFolder } from '../../lan/builds/debian-source.ts'

/** The version that people have: what it stored must open whole. */
export const LAST_RELEASE = { version: '0.9.0', commit: 'fd887ce5c9f5b3c17cf03e0dfc276c7b0f1f00e5' } as const

const ROOT = join(import.meta.dirname, '../../..')

/** Why the released version cannot be had here; false when it can. */
export function releasedMissing(commit: string = LAST_RELEASE.commit): string | false {
  const asked = spawnSync('git', ['-C', ROOT, 'cat-file', '-e', `${commit}^{commit}`], { encoding: 'utf8' })
  if (asked.status === 0) return false
  const why = asked.error?.message ?? asked.stderr.trim()
  return `the history here lacks commit ${commit.slice(0, 7)}, as a shallow clone does (${why})`
}

/** A built copy of a release, to be removed after use. The build itself is kept in the tests' cache. */
export async function buildReleased(commit: string = LAST_RELEASE.commit): Promise<string> {
  const kept = join(cacheFolder(), `release-${commit}-${process.arch}`)
  if (!existsSync(kept)) await buildInto(kept, commit)
  const copy = realpathSync(mkdtempSync(join(tmpdir(), 'hg-released-')))
  cpSync(kept, copy, { recursive: true })
  symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'))
  return copy
}

async function buildInto(kept: string, commit: string): Promise<void> {
  mkdirSync(cacheFolder(), { recursive: true })
  const folder = mkdtempSync(`${kept}.`)
  try {
    const archive = join(folder, 'released.tar')
    await mustRun(['git', '-C', ROOT, 'archive', '--output', archive, commit])
    await mustRun(['tar', '-xf', archive, '-C', folder])
    if (needsWhatWeHave(folder)) symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
    else await mustRun(downloading(['npm', 'ci', '--ignore-scripts', '--no-audit', '--no-fund']), { cwd: folder })
    await mustRun([process.execPath, join(folder, 'scripts/build.ts')], { cwd: folder })
    for (const unused of ['node_modules', 'released.tar', 'test', 'bench'])
      rmSync(join(folder, unused), { recursive: true, force: true })
    keepFolder(folder, kept)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

interface LockedPackage {
  readonly integrity?: string
  readonly dev?: boolean
}

/** Whether all that goes into its programs is installed here in the very same versions. */
function needsWhatWeHave(folder: string): boolean {
  const ours = lockedPackages(ROOT)
  return Object.entries(lockedPackages(folder))
    .filter(([name, { dev }]) => name !== '' && (dev !== true || name === 'node_modules/esbuild'))
    .every(([name, { integrity }]) => ours[name]?.integrity === integrity)
}

function lockedPackages(folder: string): Readonly<Record<string, LockedPackage>> {
  return JSON.parse(readFileSync(join(folder, 'package-lock.json'), 'utf8')).packages
}

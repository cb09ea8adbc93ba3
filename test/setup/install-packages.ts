import { spawnSync } from 'node:child_process'
import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { delimiter, isAbsolute, join } from 'node:path'

/** The keys of `packages` that are not installed: programs, or absolute paths of other files. */
export function missingPrograms(packages: Readonly<Record<string, string>>): readonly string[] {
  return Object.keys(packages).filter((program) => !installed(program))
}

/** Why packages cannot be installed here; undefined where they can. */
export function installObstacle(): string | undefined {
  if (process.getuid?.() !== 0) return 'not root'
  return installed('apt-get') ? undefined : 'no apt-get'
}

/** Why these Debian packages cannot be installed here; undefined if they can. Ask after an attempt has updated apt's lists. */
export function packagesObstacle(packages: readonly string[]): string | undefined {
  const obstacle = installObstacle()
  if (obstacle !== undefined) return `${obstacle} (on Debian, apt install ${packages.join(' ')})`
  // If apt lists no packages at all, the download of its lists has failed.
  const lacking = isListed('base-files') ? packages.filter((name) => !isListed(name)) : []
  return lacking.length > 0 ? `this release has no package ${lacking.join(', ')}` : undefined
}

function isListed(name: string): boolean {
  const { stdout } = spawnSync('apt-cache', ['madison', name], { encoding: 'utf8' })
  return (stdout ?? '').split('\n').some((line) => line.split('|')[0]?.trim() === name)
}

/** Whether apt's lists are fresh. A failed installation has them updated again. */
let isUpdated = false

/** Installs Debian packages, without starting the services that some of them bring. Returns false when apt failed. */
export function installPackages(packages: readonly string[]): boolean {
  if (packages.length === 0) return true
  // Debian asks this program whether a package may start its service; one that is there already is the owner's word.
  const ours = !existsSync(POLICY)
  if (ours) writeFileSync(POLICY, '#!/bin/sh\nexit 101\n', { mode: 0o755 })
  try {
    isUpdated = (isUpdated || apt('update')) && apt('install', '-y', '--no-install-recommends', ...packages)
    return isUpdated
  } finally {
    if (ours) rmSync(POLICY, { force: true })
  }
}

const POLICY = '/usr/sbin/policy-rc.d'

function apt(...args: string[]): boolean {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' }
  return spawnSync('apt-get', ['-q', ...args], { stdio: ['ignore', 'inherit', 'inherit'], env }).status === 0
}

function installed(program: string): boolean {
  if (isAbsolute(program)) return existsSync(program)
  const folders = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin', '/sbin']
  return folders.some((folder) => existsSync(join(folder, program)))
}

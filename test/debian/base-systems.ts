import { existsSync } from 'node:fs'
import { mkdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { mustRun } from '../lab/command.ts'
import { cacheFolder } from '../lan/builds/debian-source.ts'
import { debianMirror } from '../setup/unpacked-packages.ts'

/** Debian 12 and 13. */
export const SUITES = ['bookworm', 'trixie'] as const
export type Suite = (typeof SUITES)[number]

/** Where base systems, results and the machines of running builds are kept. */
export const DEBIAN_FOLDER = join(cacheFolder(), 'debian')

/** The ordinary user of every base system. */
export const USER = { name: 'builder', id: 1000 } as const

/** Besides build-essential: what most packages need, and `accton`. */
const BUILD_TOOLS = ['acct', 'clang', 'cmake', 'debhelper', 'fakeroot', 'pkgconf']
const BOOTSTRAP_MAX_MS = 1_200_000

/** Why packages cannot be rebuilt on this machine; false if they can. */
export function rebuildingMissing(): string | false {
  if (process.getuid?.() !== 0) return 'it needs root for its namespaces'
  if (debianMirror() === undefined) return 'it needs a Debian mirror in the sources of apt'
  if (!existsSync('/proc/sys/kernel/acct')) return 'it needs a kernel with process accounting'
  return !existsSync('/usr/bin/mmdebstrap') && 'it needs mmdebstrap: apt-get install mmdebstrap'
}

/** The root directory of a system with the usual build tools and apt's lists. Made once. */
export function buildSystem(suite: Suite): Promise<string> {
  return bootstrap(suite, suite, [
    '--variant=buildd',
    `--include=${BUILD_TOOLS.join(',')}`,
    '--skip=cleanup/apt/lists,cleanup/apt/cache',
    '--dpkgopt=force-unsafe-io',
    '--aptopt=APT::Install-Recommends "false"',
    '--customize-hook=rm -f "$1"/var/lib/man-db/auto-update "$1"/var/cache/apt/archives/*.deb',
    '--customize-hook=chroot "$1" apt-cache gencaches',
  ])
}

/** The root directory of a system without compiler, assembler or headers. Node.js needs libatomic. Made once. */
export function bareSystem(): Promise<string> {
  return bootstrap('bare', 'bookworm', ['--variant=apt', '--include=acct,libatomic1,mount,passwd'])
}

async function bootstrap(name: string, suite: Suite, options: readonly string[]): Promise<string> {
  const root = join(DEBIAN_FOLDER, 'systems', name)
  if (existsSync(root)) return root
  const fresh = `${root}.${process.pid}`
  const sources = ['deb', 'deb-src'].map((type) => `${type} ${debianMirror()} ${suite} main`)
  const addUser = `--customize-hook=chroot "$1" useradd --create-home --uid ${USER.id} ${USER.name}`
  await mkdir(fresh, { recursive: true })
  try {
    await mustRun(['mmdebstrap', ...options, addUser, suite, fresh, ...sources], { timeoutMs: BOOTSTRAP_MAX_MS })
    await rename(fresh, root)
  } finally {
    await rm(fresh, { recursive: true, force: true })
  }
  return root
}

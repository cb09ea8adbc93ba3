import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { run } from '../../scripts/packages/run.ts'
import { fillFolder } from './fill-folder.ts'

/** Versions that treat jobservers differently: make 4.4 has named pipes, and ninja 1.13 is a client. */
export const BUILD_TOOL_VERSIONS = { make: ['4.3', '4.4'], ninja: ['1.11', '1.13'] } as const

/** Has a directory for each version, such as `make-4.4`, with the program in its `bin`. */
export const BUILD_TOOLS_FOLDER = join(PACKAGES_CACHE, 'build-tools')

const WANTED = Object.entries(BUILD_TOOL_VERSIONS).flatMap(([tool, versions]) =>
  versions.map((version) => ({ tool, version, folder: join(BUILD_TOOLS_FOLDER, `${tool}-${version}`) })),
)

export function hasBuildTools(): boolean {
  return WANTED.every(({ folder }) => existsSync(folder))
}

/** Installs the missing versions from conda-forge, which needs micromamba. Returns whether all are there now. */
export function installBuildTools(): boolean {
  for (const { tool, version, folder } of WANTED.filter(({ folder }) => !existsSync(folder)))
    installFromCondaForge(folder, [`${tool}=${version}`])
  return hasBuildTools()
}

/** Why the tests' programs cannot be installed from conda-forge here; undefined if they can. */
export function condaForgeObstacle(): string | undefined {
  if (process.platform !== 'linux') return 'not Linux'
  return spawnSync('micromamba', ['--version']).status === 0 ? undefined : 'no micromamba'
}

/** Fills a directory with packages and their dependencies. Says on stderr why it could not. */
export function installFromCondaForge(folder: string, packages: readonly string[]): void {
  const downloads = `${folder}.downloads.${process.pid}`
  mkdirSync(dirname(folder), { recursive: true })
  fillFolder(folder, (fresh) => {
    const options = ['--root-prefix', downloads, '--prefix', fresh, '--override-channels', '--channel', 'conda-forge']
    run(['micromamba', 'create', '--yes', '--quiet', '--always-copy', ...options, ...packages], '/')
  })
  rmSync(downloads, { recursive: true, force: true })
}

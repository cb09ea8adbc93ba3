import { existsSync, globSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { downloading } from '../../scripts/packages/downloading.ts'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { condaForgeObstacle, installFromCondaForge } from './build-tools.ts'
import { fillFolder } from './fill-folder.ts'
import { run, unpackingObstacle, unpackPackages } from './unpacked-packages.ts'

/** Programs for test/chains that would change the machine's compilers or its sudoers if they were installed. */
export const CHAIN_TOOLS_FOLDER = join(PACKAGES_CACHE, 'chain-tools')

/** How to fill each subdirectory. */
const TOOLS: Readonly<Record<string, (folder: string) => void>> = {
  'old-glibc': (folder) => installFromCondaForge(folder, ['sysroot_linux-64=2.17', 'gxx=12', 'make=4.3']),
  openmpi: (folder) => installFromCondaForge(folder, ['openmpi=4.1']),
  i386: (folder) => fillFolder(folder, unpackI386),
  sudo: (folder) => fillFolder(folder, unpackSudo),
}

export function hasChainTools(): boolean {
  return Object.keys(TOOLS).every((name) => existsSync(join(CHAIN_TOOLS_FOLDER, name)))
}

/** Installs the missing ones, and returns whether all are there now. */
export function installChainTools(): boolean {
  mkdirSync(CHAIN_TOOLS_FOLDER, { recursive: true })
  for (const [name, install] of Object.entries(TOOLS)) {
    if (!existsSync(join(CHAIN_TOOLS_FOLDER, name))) install(join(CHAIN_TOOLS_FOLDER, name))
  }
  return hasChainTools()
}

/** Why they cannot be installed here; undefined if they can. */
export function chainToolsObstacle(): string | undefined {
  return process.arch === 'x64' ? (condaForgeObstacle() ?? unpackingObstacle()) : 'not x64'
}

function unpackI386(folder: string): void {
  const suite = /^VERSION_CODENAME=(\w+)/m.exec(readFileSync('/etc/os-release', 'utf8'))?.[1] ?? 'sid'
  unpackPackages(folder, { suite, packages: ['libc6-dev'], architecture: 'i386' })
}

/** The machine's own version, which runs with the machine's libraries. */
function unpackSudo(folder: string): void {
  mkdirSync(folder)
  run(folder, downloading(['apt-get', '-q', '-o', 'APT::Sandbox::User=root', 'download', 'sudo']))
  for (const file of globSync('*.deb', { cwd: folder })) run(folder, ['dpkg-deb', '-x', file, 'root'])
}

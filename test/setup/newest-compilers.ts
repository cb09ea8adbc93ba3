import { spawnSync } from 'node:child_process'
import { symlinkSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { fillFolder } from './fill-folder.ts'
import { unpackingObstacle, unpackPackages } from './unpacked-packages.ts'

/** Newer ones than any release of Debian has as its own. */
const GCC = 'g++-16'
const CLANG = 'clang-22'
const LLD = 'lld-22'
/** What the tests of compilers call besides. */
const PROGRAMS = ['base-files', 'binutils', 'bsdutils', 'coreutils', 'dash', 'findutils', 'grep', 'libc-bin', 'sed']

/** Outside of the project: 160 MB that a fresh clone need not bring again. */
const CACHE = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache')
const PROJECT = join(import.meta.dirname, '../..')

/**
 * Prepares a small Debian that has the newest gcc and clang. Nothing on the machine changes. Returns whether it is there now;
 * else it says why on stderr. With `more` packages it is another such Debian.
 */
export function installNewestCompilers(more: readonly string[] = []): boolean {
  if (amongNewestCompilers(['true'], more) !== undefined) return true
  const obstacle = newestCompilersObstacle()
  if (obstacle !== undefined) {
    console.error(obstacle)
    return false
  }
  fillFolder(folderWith(more), (fresh) => {
    unpackPackages(fresh, { suite: 'sid', packages: [GCC, CLANG, LLD, ...PROGRAMS, ...more] })
    for (const [name, program] of NAMES) symlinkSync(program, join(fresh, 'root/usr/bin', name))
    writeFileSync(join(fresh, 'root/etc/passwd'), 'root:x:0:0:root:/root:/bin/sh\n')
  })
  return amongNewestCompilers(['true'], more) !== undefined
}

/** Why that Debian cannot be prepared here; undefined if it can. */
export function newestCompilersObstacle(): string | undefined {
  return succeeds(['bwrap', '--bind', '/', '/', ...RIGHTS, 'true']) ? unpackingObstacle() : 'bwrap does not work here'
}

function folderWith(more: readonly string[]): string {
  return join(CACHE, 'hybridgrid-tests', [GCC, CLANG, LLD, ...more].join('-'))
}

/** The sandbox of a worker, which is tested in there, makes namespaces of its own. */
const RIGHTS = ['--cap-add', 'ALL', '--die-with-parent']

const NAMES = [
  ['gcc', 'gcc-16'],
  ['g++', GCC],
  ['clang', CLANG],
  ['clang++', 'clang++-22'],
] as const

/** The same command in that Debian, where the newest compilers are `gcc` and `clang`; undefined where it is not there. */
export function amongNewestCompilers(
  command: readonly string[],
  more: readonly string[] = [],
): readonly string[] | undefined {
  const root = join(folderWith(more), 'root')
  const shown = ['--bind', root, '/', '--dev', '/dev', '--proc', '/proc', '--ro-bind', '/sys', '/sys']
  const places = ['--tmpfs', '/tmp', '--tmpfs', '/var/tmp', '--bind', PROJECT, PROJECT, '--chdir', PROJECT]
  const path = [join(PROJECT, 'node_modules/.bin'), '/usr/bin', '/usr/sbin'].join(':')
  const inside = ['bwrap', ...shown, ...places, ...RIGHTS, '--setenv', 'PATH', path]
  const areThere = succeeds([...inside, 'sh', '-c', `gcc --version && clang --version && ld.${LLD} --version`])
  return areThere ? [...inside, ...command] : undefined
}

function succeeds([program = '', ...args]: readonly string[]): boolean {
  return spawnSync(program, args).status === 0
}

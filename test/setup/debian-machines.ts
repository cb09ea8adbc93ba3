import { spawnSync } from 'node:child_process'
import { lstatSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { fillFolder } from './fill-folder.ts'
import { unpackingObstacle, unpackPackages } from './unpacked-packages.ts'

/** The first release whose gcc for arm64 is the same on an arm64 machine and, as a cross compiler, on an amd64 one. */
const SUITE = 'trixie'

/** What is done on each: it runs a node, and compiles. */
const PROGRAMS = ['base-files', 'bash', 'clang', 'coreutils', 'dash', 'gcc', 'libc-bin', 'make', 'sed']
const PACKAGES = {
  amd64: [...PROGRAMS, 'gcc-aarch64-linux-gnu', 'g++-aarch64-linux-gnu'],
  arm64: [...PROGRAMS, 'g++'],
} as const

const EMULATOR = 'qemu-aarch64'

/** A small Debian machine, as Debian names its architecture. */
export type DebianMachine = keyof typeof PACKAGES

/** Outside of the project: 1.5 GB that a fresh clone need not bring again. */
const CACHE = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache')
const FOLDER = join(CACHE, 'hybridgrid-tests', `machines-${SUITE}`)

/**
 * Prepares a machine of each kind, and an emulator to run one on the other. Nothing on this machine changes. Returns whether they are
 * there now; else it says why on stderr.
 */
export function installDebianMachines(): boolean {
  if (debianMachinesMissing() === false) return true
  const obstacle = debianMachinesObstacle()
  if (obstacle !== undefined) {
    console.error(obstacle)
    return false
  }
  fillFolder(FOLDER, (fresh) => {
    unpackPackages(join(fresh, 'qemu'), { suite: SUITE, packages: ['qemu-user'] })
    renameSync(join(fresh, 'qemu/root/usr/bin', EMULATOR), join(fresh, EMULATOR))
    rmSync(join(fresh, 'qemu'), { recursive: true }) // Those for twenty other kinds of machines.
    for (const machine of ['amd64', 'arm64'] as const) prepare(fresh, machine)
  })
  return debianMachinesMissing() === false
}

/** Why they cannot be prepared here; undefined if they can. */
export function debianMachinesObstacle(): string | undefined {
  if (process.arch !== 'x64') return 'not an x64 machine'
  if (registersEmulators()) return unpackingObstacle()
  return 'users cannot register emulators here: that needs Linux 6.7 and user namespaces'
}

/** Why there are none, for a test's `skip`; false where they are. */
export function debianMachinesMissing(): string | false {
  const works = ['amd64', 'arm64'].every((machine) => {
    const [program = '', ...args] = onDebian(machine as DebianMachine, ['gcc', '--version'], {
      home: FOLDER,
      program: FOLDER,
    })
    return spawnSync(program, args).status === 0
  })
  return !works && 'needs machines of two kinds: see test/setup/debian-machines.ts'
}

/** Asked before anything is downloaded. */
function registersEmulators(): boolean {
  const mount = ['mount', '-t', 'binfmt_misc', 'hybridgrid', '/proc/sys/fs/binfmt_misc']
  return spawnSync('unshare', ['--user', '--map-root-user', '--mount', ...mount]).status === 0
}

function prepare(folder: string, machine: DebianMachine): void {
  const root = join(folder, machine, 'root')
  unpackPackages(join(folder, machine), { suite: SUITE, packages: PACKAGES[machine], architecture: machine })
  for (const [name, program] of NAMES) {
    const path = join(root, 'usr/bin', name)
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) symlinkSync(program, path)
  }
  writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0:root:/root:/bin/sh\n')
  for (const name of ['dev', 'proc', 'sys', 'tmp', 'home', 'hybridgrid'])
    mkdirSync(join(root, name), { recursive: true })
}

/** What Debian's packages link when they are configured. */
const NAMES = [
  ['cc', 'gcc'],
  ['sh', 'dash'],
] as const

/** Lets a kernel run programs for arm64 by the emulator $1, in namespaces of its own. */
const EMULATE = `
mount -t binfmt_misc hybridgrid /proc/sys/fs/binfmt_misc
printf '%s' ":arm64:M::${String.raw`\x7fELF\x02\x01\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x02\x00\xb7\x00`}:${String.raw`\xff\xff\xff\xff\xff\xff\xff\x00\xff\xff\xff\xff\xff\xff\xff\xff\xfe\xff\xff\xff`}:$1:F" >/proc/sys/fs/binfmt_misc/register`

/** Becomes a command on the machine in $2: there $3 is /hybridgrid, and $4 is /home. */
const ENTER = `
root=$2 program=$3 home=$4
shift 4
mount --rbind "$root" "$root"
for each in dev proc sys; do mount --rbind "/$each" "$root/$each"; done
mount -t tmpfs tmp "$root/tmp"
mount --bind "$program" "$root/hybridgrid"
mount --bind "$home" "$root/home"
cd "$root/home"
exec chroot "$root" /usr/bin/env --chdir=/home PATH=/hybridgrid/bin:/usr/bin:/usr/sbin HOME=/home "$@"`

/** The root directory of a machine. */
export function debianRoot(machine: DebianMachine): string {
  return join(FOLDER, machine, 'root')
}

export interface DebianFolders {
  /** Its /home, and working folder. */
  readonly home: string
  /** What is installed there as /hybridgrid. */
  readonly program: string
}

/** A command as it is run on a machine. */
export function onDebian(
  machine: DebianMachine,
  command: readonly string[],
  { home, program }: DebianFolders,
): readonly string[] {
  const script = ['set -e', ...(machine === 'arm64' ? [EMULATE] : []), ENTER].join('\n')
  const folders = [join(FOLDER, EMULATOR), debianRoot(machine), program, home]
  return ['unshare', '--user', '--map-root-user', '--mount', 'sh', '-c', script, 'sh', ...folders, ...command]
}

import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'

const REFUSE_CALLS = join(import.meta.dirname, '../integration/refuse-calls.c')
const EPERM = 1

/** The capabilities that Docker leaves to root. */
export const DOCKER_RIGHTS: readonly string[] =
  'chown,dac_override,fowner,fsetid,kill,setgid,setuid,setpcap,net_bind_service,net_raw,sys_chroot,mknod,audit_write,setfcap'.split(
    ',',
  )

/** The calls for namespaces and mounts that Docker's default seccomp profile refuses without CAP_SYS_ADMIN. */
export const REFUSED_BY_DOCKER = ['unshare', 'setns', 'mount', 'umount2', 'pivot_root']

/** A command prefix that leaves root only these capabilities. */
export function withRights(...rights: readonly string[]): readonly string[] {
  return ['setpriv', `--bounding-set=${['-all', ...rights.map((right) => `+${right}`)].join()}`]
}

/** A command prefix with which root is restricted as in a Docker container with default settings. */
export function asInDocker(folder: string): readonly string[] {
  return [...withRights(...DOCKER_RIGHTS), ...refusing(folder, REFUSED_BY_DOCKER)]
}

/** A command prefix under which neither namespaces nor Landlock can be used. */
export function withoutConfinement(folder: string): readonly string[] {
  return refusing(folder, [...REFUSED_BY_DOCKER, 'landlock_create_ruleset'])
}

/** A command prefix under which these system calls fail with EPERM. */
export function refusing(folder: string, calls: readonly string[]): readonly string[] {
  const input = `#include <sys/syscall.h>\n${calls.map((name) => `SYS_${name}`).join(' ')}\n`
  const numbers = execFileSync('cc', ['-E', '-P', '-'], { input, encoding: 'utf8' }).trim().split(/\s+/)
  return [buildRefuseCalls(folder), `${EPERM}`, ...numbers, '--']
}

/** Builds refuse-calls.c in a directory, and returns the program. */
export function buildRefuseCalls(folder: string): string {
  const program = join(folder, 'refuse-calls')
  execFileSync('cc', [REFUSE_CALLS, '-o', program])
  return program
}

/** Asks the kernel itself, so that a sandbox that fails to notice Landlock cannot make its own tests skip. */
export function hasLandlock(folder: string): boolean {
  const program = join(folder, 'has-landlock')
  const input = '#include <unistd.h>\nint main(void) { return syscall(444, 0L, 0L, 1L) < 1; }\n'
  execFileSync('cc', ['-x', 'c', '-', '-o', program], { input })
  return spawnSync(program).status === 0
}

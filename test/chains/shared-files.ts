import { cpSync, mkdirSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { mustRun } from '../lab/command.ts'
import { CHAIN_TOOLS_FOLDER } from '../setup/chain-tools.ts'

const PROGRAMS = join(import.meta.dirname, 'programs')

/**
 * Fills the directory that every root of a container has at the same path:
 *
 * - `bin`, `sdk`, `shims` and `spack` have programs for chains, and `tools` is the mount point of the installed ones.
 * - `home` is root's home directory, and `etc` overlays /etc.
 * - `work` has the project, and `records` what the programs of a build have recorded.
 */
export async function writeSharedFiles(shared: string): Promise<void> {
  const files = {
    'shims/gcc': shim(shared, 'shims', ''),
    'spack/gcc': shim(shared, 'spack', '/usr/bin/'),
    'etc/passwd': readFileSync('/etc/passwd', 'utf8').replace(/^(root(?::[^:]*){4}):[^:]*/m, `$1:${shared}/home`),
    'etc/sudoers': 'Defaults env_reset, !fqdn, !syslog, secure_path=/usr/sbin:/usr/bin:/bin\nroot ALL=(ALL:ALL) ALL\n',
    'home/.config/ccache/ccache.conf': `cache_dir = ${shared}/records/cache\nstats_log = ${shared}/records/ccache\n`,
  }
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(shared, name)), { recursive: true })
    writeFileSync(join(shared, name), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 })
  }
  for (const name of ['shims/g++', 'shims/ld', 'spack/g++', 'spack/ld']) symlinkSync('gcc', join(shared, name))
  for (const name of ['bin', 'tools']) mkdirSync(join(shared, name))
  cpSync(realpathSync('/bin/sh'), join(shared, 'sdk/sh'))
  await buildPrograms(shared)
}

/** Takes its own directory out of PATH, and starts the program of its name. Spack's start compilers by path. */
function shim(shared: string, directory: string, compilerPrefix: string): string {
  return `#!/bin/sh
name=\${0##*/}
case "$name $*" in ld*-o\\ app* | *main.c | *twice.cpp | *extra.c | *twice.o*) echo "${directory}/$name" >>${shared}/records/runs ;; esac
export SHIM_DEPTH=x$SHIM_DEPTH
[ \${#SHIM_DEPTH} -lt 10 ] || { echo "the shim $name keeps finding itself" >&2; exit 1; }
rest=; IFS=:
for entry in $PATH; do [ "$entry" = ${shared}/${directory} ] || rest=\${rest:+$rest:}$entry; done
PATH=$rest
[ "$name" = ld ] || name=${compilerPrefix}$name
exec "$name" "$@"
`
}

async function buildPrograms(shared: string): Promise<void> {
  const runs = join(shared, 'records/runs')
  const commands: Readonly<Record<string, readonly string[]>> = {
    'start-dynamic': ['gcc', 'start.c'],
    'start-static': ['gcc', '-static', 'start.c'],
    'start-asan': ['gcc', '-fsanitize=address', 'start.c'],
    'start-musl': ['musl-gcc', 'start.c'],
    'start-i386': ['gcc', ...i386Options(shared, 'start.c')],
    'compile-for-board': ['gcc', '-DARGV0=argv[0]', '-DCLANG="clang"', 'compile-for-board.c'],
    'pose-as-compiler': ['gcc', '-DARGV0="/usr/bin/cc"', '-DCLANG="/usr/bin/clang"', 'compile-for-board.c'],
    'plugin.so': ['gcc', '-shared', '-fPIC', 'plugin.c'],
  }
  for (const [name, command] of Object.entries(commands))
    await mustRun([...command, `-DRUNS="${runs}"`, '-o', join(shared, 'bin', name)], { cwd: PROGRAMS })
  await mustRun(['go', 'build', `-ldflags=-X main.runs=${runs}`, '-o', join(shared, 'bin/start-go'), 'start.go'], {
    cwd: PROGRAMS,
    env: { PATH: process.env['PATH'] ?? '', GOCACHE: join(CHAIN_TOOLS_FOLDER, 'go-cache'), CGO_ENABLED: '0' },
  })
}

/** Links with the unpacked glibc, because the machine's gcc has no 32-bit libraries. */
function i386Options(shared: string, source: string): readonly string[] {
  const root = join(CHAIN_TOOLS_FOLDER, 'i386/root')
  const libraries = 'lib/i386-linux-gnu'
  const [start, init, end] = ['Scrt1.o', 'crti.o', 'crtn.o'].map((name) => `${root}/usr/${libraries}/${name}`)
  const mounted = join(shared, 'tools/i386/root', libraries)
  return [
    ...['-m32', '-nostdlib', `--sysroot=${root}`, `-I${root}/usr/include/i386-linux-gnu`],
    ...[`${start}`, `${init}`, source, `${root}/${libraries}/libc.so.6`, `${end}`],
    `-Wl,-rpath-link,${root}/${libraries},-rpath,${mounted},--dynamic-linker,${mounted}/ld-linux.so.2`,
  ]
}

import { execFileSync } from 'node:child_process'
import { copyFileSync, globSync, mkdirSync, readdirSync, readlinkSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { MAC_TOOLS, macToolsMissing } from '../setup/mac-tools.ts'
import type { HostSystem } from './host.ts'
import { copyPackage, REPOSITORY } from './package-copy.ts'
import { labMissing } from './support.ts'

/** Why a lab cannot have a simulated Mac here, for a test's `skip`; false where it can. */
export function macMissing(): string | false {
  return labMissing() || macToolsMissing()
}

/** The magic number and CPU type of a Mach-O file for arm64. */
export const MACH_O_ARM64 = 'cffaedfe0c000001'

/** The rows of `hg selftest` that can pass on the Mac, because they run no program. */
export const ROWS_WITHOUT_PROGRAMS = ['connectivity', 'discovery', 'target', 'cache', 'syntaxError', 'latency']

/** For the environment of a command on the Mac: its Node programs lack the Local Network permission. */
export const LOCAL_NETWORK_DENIED = { SIMULATED_LOCAL_NETWORK: 'denied' } as const

/** For the environment of a node on the Mac: no other program seems to use its cores. */
export const IDLE_CORES = { SIMULATED_LOAD: 'idle' } as const

/**
 * Sets up a host's folder as an arm64 Mac, as far as we know the differences; tests get one with `createLab({ hosts, macs })`.
 *
 * - hybridgrid's Node programs see darwin/arm64 and Darwin's socket errors, and its launcher is built from the code for macOS.
 * - There is no preload library, no sandbox and no HG_HOME: the state directory is `~/Library/Application Support/hybridgrid`.
 * - /usr/bin has a `cc` that builds Mach-O, a make that passes for 3.81, Darwin's `uname`, and none of Linux's compilers.
 * - The terminal is iTerm2.
 *
 * The kernel, the shell and the other programs remain Linux's. The compiler is Debian's clang, and what it links cannot be run.
 * darwin.js therefore fakes the run of the probes that qualify a compatible compiler.
 *
 * With the `shim` of command-line-tools.ts, the compiler is a current clang that also has a C++ library.
 */
export function simulatedMac(folder: string, shim?: string): HostSystem {
  const system = join(folder, '.system')
  const program = installHybridgrid(join(system, 'hybridgrid'))
  return {
    home: join(folder, 'Library/Application Support/hybridgrid'),
    env: { PATH: `${program}/bin:/usr/bin:/bin:/usr/sbin:/sbin`, ...ITERM2 },
    mounts: replaceUsrBin(system, shim),
  }
}

/**
 * A host on which only hybridgrid takes itself for a Mac. Its compilers remain Linux's, so what it builds can run.
 * `launcherFlags` are further options for compiling its launcher, and `program` is its own copy of the package.
 */
export function macCodePath(
  folder: string,
  launcherFlags: readonly string[],
  checkout?: string,
): HostSystem & { readonly program: string } {
  const program = installHybridgrid(join(folder, '.system/hybridgrid'), launcherFlags, checkout)
  return {
    home: join(folder, 'Library/Application Support/hybridgrid'),
    env: { PATH: `${program}/bin:/usr/bin:/bin:/usr/sbin:/sbin` },
    mounts: [],
    program,
  }
}

const ITERM2 = {
  TERM: 'xterm-256color',
  TERM_PROGRAM: 'iTerm.app',
  TERM_PROGRAM_VERSION: '3.5.14',
  TERMINFO_DIRS: '/Applications/iTerm.app/Contents/Resources/terminfo:/usr/share/terminfo',
  COLORTERM: 'truecolor',
  LC_TERMINAL: 'iTerm2',
  ITERM_PROFILE: 'Default',
  ITERM_SESSION_ID: 'w0t0p0:6F1D0C52-8A0B-4B5E-9C3D-2E7A1B4C5D6E',
  __CFBundleIdentifier: 'com.googlecode.iterm2',
} as const

const DARWIN = join(import.meta.dirname, 'mac')

/** A copy of the built package that takes itself for a Mac's. */
function installHybridgrid(folder: string, launcherFlags: readonly string[] = [], checkout = REPOSITORY): string {
  const dist = join(copyPackage(folder, join(DARWIN, 'darwin.js'), checkout), 'dist')
  const sources = [...globSync(join(checkout, 'src/launcher/{,records/}*.c')), join(DARWIN, 'darwin.c')]
  const asDarwin = ['-U__linux__', '-D__APPLE__', `-I${DARWIN}`, '-include', 'mach-o/dyld.h', '-Wl,--wrap=wait4']
  execFileSync('gcc', ['-std=c11', ...asDarwin, ...launcherFlags, ...sources, '-o', join(dist, 'launcher')])
  return folder
}

/** Compilers for any target, and what caches or links for them. */
const LINUX_TOOLCHAIN =
  /(^|-)(gcc|g\+\+|cc|c\+\+|cpp|clang|clang\+\+|c89|c99|ld|as|gmake|ccache|sccache)([-.]|$)|-linux-|-mingw32-/

const COMPILERS = ['cc', 'c++', 'gcc', 'g++', 'clang', 'clang++']

/** Fills a folder with links to this machine's programs and the Mac's tools. Returns the mounts that put it at /usr/bin. */
function replaceUsrBin(system: string, shim: string | undefined): HostSystem['mounts'] {
  const [bin, original] = [join(system, 'bin'), join(system, 'linux-bin')]
  for (const folder of [bin, original]) mkdirSync(folder)
  const links = new Map<string, string>()
  for (const entry of readdirSync('/usr/bin', { withFileTypes: true })) {
    const { name } = entry
    if (LINUX_TOOLCHAIN.test(name)) continue
    links.set(name, entry.isSymbolicLink() ? readlinkSync(join('/usr/bin', name)) : join(original, name))
  }
  for (const name of readdirSync(join(MAC_TOOLS, 'bin'))) {
    if (!name.endsWith('.cfg')) links.set(name, join(MAC_TOOLS, 'bin', name))
  }
  for (const [name, target] of links) {
    if (shim !== undefined && COMPILERS.includes(name)) copyFileSync(shim, join(bin, name))
    else symlinkSync(target, join(bin, name))
  }
  return [
    ['/usr/bin', original],
    [bin, '/usr/bin'],
  ]
}

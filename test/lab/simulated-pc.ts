import { execFileSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { debianMachinesMissing, debianRoot } from '../setup/debian-machines.ts'
import { withoutConfinement } from './container.ts'
import type { HostSystem } from './host.ts'
import { copyPackage, REPOSITORY } from './package-copy.ts'
import { labMissing } from './support.ts'

/** The default target of LLVM's release for Windows. */
export const PC_TARGET = 'x86_64-pc-windows-msvc'

/** Why a lab cannot have a simulated PC here, for a test's `skip`; false where it can. */
export function pcMissing(): string | false {
  return labMissing() || debianMachinesMissing()
}

/**
 * Sets up a host's folder as a Windows PC that works for peers; tests get one with `createLab({ hosts, pcs })`.
 *
 * - Its node announces win32, and runs compilers with limits, but without namespaces and input trees.
 * - Its clang 19 is another build than this machine's, and targets MSVC unless a call names a target.
 * - Its only other compiler is MinGW's gcc, if this machine has that.
 *
 * Paths, line ends and the cost of a process remain Linux's. The tests under Wine cover the first two.
 */
export function simulatedPc(folder: string): HostSystem {
  const bin = join(folder, LAYER, 'bin')
  mkdirSync(bin, { recursive: true })
  for (const name of new Set([DEBIAN_13, '/usr'].flatMap((usr) => readdirSync(join(usr, 'bin')))))
    if (COMPILER.test(name) && !ON_PC.test(name)) symlinkSync('/nonexistent', join(bin, name))
  // Debian's is a link to a name that ends in the thread model, unlike MSYS2's.
  if (existsSync(join('/usr/bin', MINGW))) copyFileSync(join('/usr/bin', MINGW), join(bin, MINGW))
  return pcWithLinuxCompilers(folder)
}

/** The simulated PC, which also keeps this machine's other compilers. `program` is its own copy of the package. */
export function pcWithLinuxCompilers(folder: string, checkout = REPOSITORY): HostSystem & { readonly program: string } {
  const llvm = join(folder, LAYER, 'lib/llvm-19/bin')
  mkdirSync(llvm, { recursive: true })
  for (const name of ['clang.cfg', 'clang++.cfg']) writeFileSync(join(llvm, name), `--target=${PC_TARGET}\n`)
  const program = copyPackage(join(folder, '.system/hybridgrid'), join(import.meta.dirname, 'pc/windows.js'), checkout)
  // Like the supervisor of Windows, it then only limits compiles and measures their CPU time.
  const supervisor = [...withoutConfinement(program), join(checkout, 'dist/sandbox')]
    .map((word) => `'${word}'`)
    .join(' ')
  writeFileSync(join(program, 'dist/sandbox'), `#!/bin/sh\nexec ${supervisor} "$@"\n`, { mode: 0o755 })
  const system = withDebian13(folder, [join(folder, LAYER)])
  return { ...system, env: { ...system.env, PATH: `${program}/bin:/usr/bin:/bin:/usr/sbin:/sbin` }, program }
}

/** Lays the programs and libraries of Debian 13, with its build of clang 19, over this machine's, and `layers` on top. */
export function withDebian13(folder: string, layers: readonly string[] = []): HostSystem {
  const [usr, home] = [join(folder, '.usr'), join(folder, 'home')]
  mkdirSync(usr)
  execFileSync('mount', ['-t', 'overlay', '-o', `lowerdir=${[...layers, DEBIAN_13, '/usr'].join(':')}`, 'overlay', usr])
  return { home, env: { HG_HOME: home }, mounts: [[usr, '/usr']] }
}

const DEBIAN_13 = join(debianRoot('amd64'), 'usr')
/** What the PC adds to /usr. */
const LAYER = '.system/usr'
const MINGW = 'x86_64-w64-mingw32-gcc'
const COMPILER = /(^|-)(gcc|g\+\+|cc|c\+\+|clang|clang\+\+)(-|$)/
const ON_PC = /^clang(\+\+)?(-19)?$|-mingw32-/

import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import { makePackage } from '../../scripts/packages/make-package.ts'
import { type Said, WindowsMachine, windowsMissing } from '../integration/windows/wine.ts'
import { COMMAND_LINE_TOOLS } from '../setup/command-line-tools.ts'
import { PI_IMAGE } from '../setup/pi-image.ts'
import { mustRun } from './command.ts'
import { EmulatedPi } from './emulated-pi.ts'
import type { Host } from './host.ts'
import { createLab, type Lab } from './lab.ts'
import { macMissing, simulatedMac } from './simulated-mac.ts'
import { programsMissing } from './support.ts'
import { installWindowsClang } from './windows-clang.ts'

/** The three machines of docs/mixed-desk.md, with hybridgrid installed and no node running. */
export interface Desk {
  readonly lab: Lab
  readonly mac: Host
  readonly pc: WindowsMachine
  readonly pi: EmulatedPi
}

/** Why there can be no desk here, for a test's `skip`; false where there can. */
export function deskMissing(): string | false {
  if (![PI_IMAGE, COMMAND_LINE_TOOLS].every(existsSync)) return 'needs the machines that `npm test -- desk` installs'
  return (
    macMissing() ||
    windowsMissing() ||
    programsMissing('qemu-system-aarch64', 'cpio', 'unzip', 'x86_64-w64-mingw32-gcc')
  )
}

/** Makes the packages for the PC and the Pi, and installs them. The Mac runs the checkout. */
export async function createDesk(): Promise<Desk> {
  const lab = createLab({ hosts: 3, systems: [(folder) => simulatedMac(folder, join(COMMAND_LINE_TOOLS, 'shim'))] })
  const places = { source: join(import.meta.dirname, '../..'), out: lab.shared }
  try {
    const [, deb = ''] = await makePackage('linux-arm64', places)
    const [zip = ''] = await makePackage('win-x64', places)
    const [pc, pi] = await Promise.all([installPc(lab.host(2), zip), installPi(lab.host(3), deb)])
    return { lab, mac: lab.host(1), pc, pi }
  } catch (error) {
    lab.destroy()
    throw error
  }
}

async function installPc(host: Host, zip: string): Promise<WindowsMachine> {
  await mustRun(['unzip', '-q', zip], { cwd: host.folder })
  const pc = await WindowsMachine.make({ host, program: join(host.folder, basename(zip, '.zip')) })
  await installWindowsClang(pc.programFiles)
  return pc
}

async function installPi(host: Host, deb: string): Promise<EmulatedPi> {
  const pi = await EmulatedPi.boot(host, deb)
  // The system was only unpacked, so dpkg does not know its packages.
  await outputOf(pi.run('dpkg --force-depends --install /hybridgrid_*_arm64.deb', 'root'))
  await outputOf(pi.run('mkdir /root/clang && mv /usr/bin/clang* /root/clang', 'root'))
  return pi
}

/** Puts Debian's clang into the Pi's PATH. Until then, the Pi has only gcc. */
export async function installClang(pi: EmulatedPi): Promise<void> {
  await outputOf(pi.run('mv /root/clang/* /usr/bin', 'root'))
}

/** The stdout of a command that must succeed. */
export async function outputOf(command: Promise<Said>): Promise<string> {
  const { exitCode, stdout, stderr } = await command
  assert.equal(exitCode, 0, stdout + stderr)
  return stdout.trim()
}

import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { debianRoot } from '../setup/debian-machines.ts'
import type { HostSystem } from './host.ts'
import { withDebian13 } from './simulated-pc.ts'

const TARGET = 'aarch64-linux-gnu'
const COMPILER = /(^|-)(gcc|g\+\+|cc|c\+\+|clang|clang\+\+)(-|$)/
const ON_PI = /^clang(\+\+)?(-19)?$|^aarch64-linux-gnu-gcc/

/** A host with a Raspberry Pi's compilers: gcc and Debian 13's clang 19, both for arm64. Its processor is not emulated. */
export function simulatedPi(folder: string): HostSystem {
  const layer = join(folder, '.system/usr')
  const [bin, llvm] = [join(layer, 'bin'), join(layer, 'lib/llvm-19/bin')]
  for (const each of [bin, llvm]) mkdirSync(each, { recursive: true })
  for (const name of new Set([debianRoot('amd64'), '/'].flatMap((root) => readdirSync(join(root, 'usr/bin')))))
    if (COMPILER.test(name) && !ON_PI.test(name)) symlinkSync('/nonexistent', join(bin, name))
  for (const name of ['clang.cfg', 'clang++.cfg']) writeFileSync(join(llvm, name), `--target=${TARGET}\n`)
  return withDebian13(folder, [layer])
}

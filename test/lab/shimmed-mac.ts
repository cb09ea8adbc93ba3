import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildShim } from '../setup/command-line-tools.ts'
import { MAC_TOOLS } from '../setup/mac-tools.ts'
import type { HostSystem } from './host.ts'
import { simulatedMac } from './simulated-mac.ts'

/** The command line tools of a host with `shimmedMac`. They are the host's own, so a test may change them. */
export function toolsOf({ folder }: { readonly folder: string }): string {
  return join(folder, '.system/CommandLineTools')
}

/** Its default SDK, which is a symlink. */
export function sdkOf(host: { readonly folder: string }): string {
  return join(toolsOf(host), 'SDKs/MacOSX.sdk')
}

/**
 * A simulated Mac whose compilers in /usr/bin are shims, as Apple's are. Tests get one with
 * `createLab({ hosts, systems: [shimmedMac] })`. Unlike the desk's Mac, it needs only the tools of mac-tools.ts.
 */
export function shimmedMac(folder: string): HostSystem {
  const tools = toolsOf({ folder })
  for (const part of ['usr/bin', 'usr/lib', 'SDKs']) mkdirSync(join(tools, part), { recursive: true })
  copyFileSync(join(MAC_TOOLS, 'bin/clang'), join(tools, 'usr/bin/clang'))
  symlinkSync('clang', join(tools, 'usr/bin/clang++'))
  for (const part of ['bin/ld64.lld', 'lib/clang']) symlinkSync(join(MAC_TOOLS, part), join(tools, 'usr', part))
  symlinkSync(join(MAC_TOOLS, 'SDK'), sdkOf({ folder }))
  const system = simulatedMac(folder, buildShim(tools, tools))
  const xcrun = `#!/bin/sh\n[ "$*" = --show-sdk-path ] && echo "\${SDKROOT-${sdkOf({ folder })}}"\n`
  writeFileSync(join(folder, '.system/bin/xcrun'), xcrun, { mode: 0o755 })
  return system
}

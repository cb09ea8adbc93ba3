import { cpSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { installFromCondaForge } from './build-tools.ts'
import { CURRENT_LLVM, CURRENT_LLVM_ROOT } from './current-llvm.ts'
import { fillFolder } from './fill-folder.ts'
import { addSdk } from './mac-tools.ts'
import { run } from './unpacked-packages.ts'

/**
 * A current clang and an SDK with libc++, laid out like Apple's command line tools. `shim` belongs in /usr/bin under each
 * compiler's name. Raise the last number when the contents change.
 */
export const COMMAND_LINE_TOOLS = join(PACKAGES_CACHE, `command-line-tools-${CURRENT_LLVM}-2`)

/** These headers serve all systems, and have Apple's availability annotations. */
const LIBCXX = ['libcxx-headers=20.1.8', 'libcxx=20.1.8']

/** A current clang requires the name. */
const SDK_SETTINGS = { CanonicalName: 'macosx15.5', Version: '15.5', MaximumDeploymentTarget: '15.5.99' }

/** Builds the tools unless they exist. Returns whether they are there now; otherwise it says why on stderr. */
export function installCommandLineTools(): boolean {
  if (existsSync(COMMAND_LINE_TOOLS)) return true
  fillFolder(COMMAND_LINE_TOOLS, (fresh) => {
    const sdk = join(fresh, 'SDKs/MacOSX.sdk')
    for (const root of [fresh, sdk]) mkdirSync(join(root, 'usr/lib'), { recursive: true })
    addSdk(sdk)
    writeFileSync(join(sdk, 'SDKSettings.json'), JSON.stringify(SDK_SETTINGS))
    addLibcxx(sdk, join(fresh, 'libcxx'))
    cpSync(join(CURRENT_LLVM_ROOT, 'bin/clang'), join(fresh, 'usr/bin/clang'), { dereference: true })
    symlinkSync('clang', join(fresh, 'usr/bin/clang++'))
    for (const part of ['bin/ld64.lld', 'lib/clang'])
      symlinkSync(join(CURRENT_LLVM_ROOT, part), join(fresh, 'usr', part))
    buildShim(fresh, COMMAND_LINE_TOOLS)
  })
  return existsSync(COMMAND_LINE_TOOLS)
}

/** Compiles a shim for the tools that are, or will be, at `tools`. Returns its path in `directory`. */
export function buildShim(directory: string, tools: string): string {
  run(directory, ['gcc', `-DTOOLS="${tools}"`, join(import.meta.dirname, '../lab/mac/shim.c'), '-o', 'shim'])
  return join(directory, 'shim')
}

/** The stub of the library lists the symbols of the build for Linux. */
function addLibcxx(sdk: string, scratch: string): void {
  installFromCondaForge(scratch, LIBCXX)
  cpSync(join(scratch, 'include/c++'), join(sdk, 'usr/include/c++'), { recursive: true })
  const symbols = ['libc++.so.1', 'libc++abi.so.1'].flatMap(
    (library) => run(scratch, ['nm', '-Dj', '--defined-only', `lib/${library}`]).match(/^\w+/gm) ?? [],
  )
  const stub = `--- !tapi-tbd
tbd-version: 4
targets: [ arm64-macos ]
install-name: /usr/lib/libc++.1.dylib
exports:
  - targets: [ arm64-macos ]
    symbols: [ ${[...new Set(symbols)].map((symbol) => `_${symbol}`).join(', ')} ]
...
`
  writeFileSync(join(sdk, 'usr/lib/libc++.tbd'), stub)
  rmSync(scratch, { recursive: true })
}

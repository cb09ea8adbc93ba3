import { spawnSync } from 'node:child_process'
import { copyFileSync, cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { zigFile, zigObstacle } from '../../scripts/packages/zig.ts'
import { debianSource, debianSourceMissing } from '../lan/builds/debian-source.ts'
import { fillFolder } from './fill-folder.ts'
import { installObstacle, installPackages, packagesObstacle } from './install-packages.ts'
import { buildAppleMake, MAKE_SOURCE_VERSION } from './mac-make.ts'

const LLVM = '/usr/lib/llvm-19'
/** Programs of LLVM that are needed, and the Debian packages that have them. */
const PACKAGES = { clang: 'clang-19', 'ld64.lld': 'lld-19', 'llvm-ar': 'llvm-19' } as const

/** The developer tools of the simulated Mac: `bin` and `SDK`. Raise the number when their contents change. */
export const MAC_TOOLS = join(
  process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'),
  'hybridgrid-tests/mac-tools-1',
)

/** Why there can be no simulated Mac, for a test's `skip`; false where there can. */
export function macToolsMissing(): string | false {
  const isThere = existsSync(MAC_TOOLS) && missingPackages().length === 0
  return !isThere && "needs the simulated Mac's tools: node test/setup/mac-tools.ts"
}

/** Builds the tools unless they exist. Returns whether they are there now; otherwise it says why on stderr. */
export function installMacTools(): boolean {
  if (!macToolsMissing()) return true
  if (process.platform !== 'linux') return false
  return spawnSync(process.execPath, [import.meta.filename], { stdio: 'inherit', timeout: INSTALL_MAX_MS }).status === 0
}

/** Why the tools cannot be built here; undefined if they can. */
export function macToolsObstacle(): string | undefined {
  if (process.platform !== 'linux') return 'not Linux'
  const missing = missingPackages()
  return (missing.length > 0 && packagesObstacle(missing)) || debianSourceMissing() || zigObstacle()
}

/** A network may hang. */
const INSTALL_MAX_MS = 900_000

function missingPackages(): readonly string[] {
  return Object.entries(PACKAGES).flatMap(([program, name]) => (existsSync(join(LLVM, 'bin', program)) ? [] : [name]))
}

async function install(): Promise<void> {
  if (installObstacle() === undefined) installPackages(missingPackages())
  if (missingPackages().length > 0) throw new Error(`the simulated Mac needs ${missingPackages().join(', ')}`)
  if (existsSync(MAC_TOOLS)) return
  const obstacle = zigObstacle()
  if (obstacle !== undefined) throw new Error(obstacle)
  const makeSource = await debianSource('make-dfsg', MAKE_SOURCE_VERSION)
  fillFolder(MAC_TOOLS, (fresh) => {
    for (const folder of ['bin', 'lib', 'SDK/usr/lib']) mkdirSync(join(fresh, folder), { recursive: true })
    addSdk(join(fresh, 'SDK'))
    addCompiler(fresh)
    buildAppleMake(makeSource, join(fresh, 'bin/make'))
    writeFileSync(join(fresh, 'bin/uname'), UNAME, { mode: 0o755 })
  })
}

/** zig ships the C headers of macOS and the list of libSystem's symbols. It has no C++ library for it. */
export function addSdk(sdk: string): void {
  cpSync(zigFile('libc/include/any-macos-any'), join(sdk, 'usr/include'), { recursive: true })
  copyFileSync(zigFile('libc/darwin/libSystem.tbd'), join(sdk, 'usr/lib/libSystem.tbd'))
  for (const name of ['c', 'm', 'dl', 'pthread']) symlinkSync('libSystem.tbd', join(sdk, `usr/lib/lib${name}.tbd`))
  writeFileSync(join(sdk, 'SDKSettings.json'), '{"Version":"15.5","MaximumDeploymentTarget":"15.5.99"}\n')
}

/** A copy of the driver reads the configuration files beside it. A script would not be accepted as a compiler. */
function addCompiler(tools: string): void {
  const bin = (name: string) => join(tools, 'bin', name)
  copyFileSync(join(LLVM, 'bin/clang'), bin('clang'))
  symlinkSync(join(LLVM, 'lib/clang'), join(tools, 'lib/clang'))
  for (const name of ['clang.cfg', 'clang++.cfg']) writeFileSync(bin(name), `${CLANG_OPTIONS.join('\n')}\n`)
  for (const name of ['cc', 'gcc', 'c++', 'g++', 'clang++']) symlinkSync('clang', bin(name))
  for (const [name, program] of Object.entries(BINUTILS)) symlinkSync(join(LLVM, 'bin', program), bin(name))
}

const CLANG_OPTIONS = [
  '--target=arm64-apple-macos13',
  '-isysroot <CFGDIR>/../SDK',
  '-fuse-ld=lld',
  '-Qunused-arguments',
]

const BINUTILS = {
  'ld64.lld': 'ld64.lld',
  ar: 'llvm-ar',
  ranlib: 'llvm-ranlib',
  nm: 'llvm-nm',
  strip: 'llvm-strip',
  dsymutil: 'dsymutil',
} as const

const UNAME = `#!/bin/sh
[ $# -gt 0 ] || set -- -s
out=
for letter in $(echo "$*" | sed 's/-//g; s/a/snrm/; s/./& /g'); do
  case $letter in
    s) out="$out Darwin" ;;
    n) out="$out $(hostname)" ;;
    r) out="$out 24.5.0" ;;
    v) out="$out Darwin Kernel Version 24.5.0" ;;
    m) out="$out arm64" ;;
    p) out="$out arm" ;;
    *) echo "uname: illegal option -- $letter" >&2; exit 1 ;;
  esac
done
echo $out
`

if (import.meta.filename === process.argv[1]) {
  await install().catch((error) => console.error(error instanceof Error ? error.message : error))
  process.exitCode = macToolsMissing() ? 1 : 0
}

import { installAppleLinker } from './apple-linker.ts'
import { condaForgeObstacle, installBuildTools } from './build-tools.ts'
import { chainToolsObstacle, installChainTools } from './chain-tools.ts'
import { installCommandLineTools } from './command-line-tools.ts'
import { installCuda } from './cuda-toolkit.ts'
import { CURRENT_LLVM } from './current-llvm.ts'
import { debianMachinesObstacle, installDebianMachines } from './debian-machines.ts'
import { installPipAndUv } from './front-ends.ts'
import { installObstacle, installPackages, missingPrograms, packagesObstacle } from './install-packages.ts'
import { installMacTools, macToolsObstacle } from './mac-tools.ts'
import { installNewerTools } from './newer-tools.ts'
import { installNewestCompilers, newestCompilersObstacle } from './newest-compilers.ts'
import { installPiImage } from './pi-image.ts'
import { installPowerShell } from './powershell.ts'
import { preparePackages, preparingObstacle } from './prepared-packages.ts'
import { installRust } from './rust-toolchain.ts'
import { installStorageTools } from './storage-tools.ts'
import type { Requirement } from './test-requirements.ts'
import { unpackingObstacle } from './unpacked-packages.ts'

const INTEGRATION = ['integration']
const BOTH = ['integration', 'lan']
const ALL = ['integration', 'compilers', 'lan']
const DESK = ['desk']

/** Programs that the tests use, the Debian packages that provide them, and the levels that need them. */
const PROGRAMS: Readonly<Record<string, readonly [packages: string, levels: readonly string[]]>> = {
  ip: ['iproute2', [...ALL, ...DESK]],
  bwrap: ['bubblewrap', ALL],
  gcc: ['gcc', [...BOTH, ...DESK]],
  'g++': ['g++', BOTH],
  make: ['make', [...BOTH, ...DESK]],
  clang: ['clang', BOTH],
  'clang-19': ['clang-19 libclang-rt-19-dev', BOTH],
  'ld64.lld-19': ['lld-19', BOTH],
  'llvm-lipo-19': ['llvm-19', BOTH],
  cmake: ['cmake', BOTH],
  ninja: ['ninja-build', BOTH],
  strip: ['binutils', [...BOTH, ...DESK]],
  strace: ['strace', BOTH],
  'dpkg-source': ['dpkg-dev', [...BOTH, ...DESK]],
  curl: ['curl', BOTH],
  nft: ['nftables', ['lan']],
  meson: ['meson', BOTH],
  '/usr/bin/python3-config': ['python3-dev', BOTH],
  proot: ['proot', INTEGRATION],
  gdb: ['gdb', INTEGRATION],
  gcovr: ['gcovr', INTEGRATION],
  zsh: ['zsh', INTEGRATION],
  fish: ['fish', INTEGRATION],
  tmux: ['tmux', INTEGRATION],
  gfortran: ['gfortran', INTEGRATION],
  lldb: ['lldb', INTEGRATION],
  scons: ['scons', ['lan']],
  autoconf: ['autoconf', ['lan']],
  automake: ['automake', ['lan']],
  'x86_64-w64-mingw32-gcc': ['gcc-mingw-w64-x86-64-win32', ['lan', ...DESK]],
  ccache: ['ccache', BOTH],
  sccache: ['sccache', INTEGRATION],
  tinyproxy: ['tinyproxy-bin', INTEGRATION],
  openssl: ['openssl', INTEGRATION],
  chromium: ['chromium', INTEGRATION],
  prometheus: ['prometheus', INTEGRATION],
  'clang-tidy': ['clang-tidy', INTEGRATION],
  'clang-tidy-19': ['clang-tidy-19', BOTH],
  'clang-tidy-22': ['clang-tidy-22', INTEGRATION],
  '/usr/lib/llvm-19/include/clang/Driver/Options.inc': ['libclang-19-dev', INTEGRATION],
  'clang-format-19': ['clang-format-19', INTEGRATION],
  shellcheck: ['shellcheck', INTEGRATION],
  clazy: ['clazy', INTEGRATION],
  '/usr/share/doc/gcc-12-plugin-dev': ['gcc-12-plugin-dev', INTEGRATION],
  fakeroot: ['fakeroot', INTEGRATION],
  valgrind: ['valgrind', INTEGRATION],
  faketime: ['faketime', INTEGRATION],
  bear: ['bear', INTEGRATION],
  'musl-gcc': ['musl-tools', INTEGRATION],
  '/usr/share/doc/busybox-static': ['busybox-static', INTEGRATION],
  go: ['golang-go', INTEGRATION],
  mold: ['mold', INTEGRATION],
  'aarch64-linux-gnu-gcc': ['gcc-aarch64-linux-gnu libc6-dev-arm64-cross', BOTH],
  'arm-none-eabi-gcc': ['gcc-arm-none-eabi libnewlib-dev picolibc-arm-none-eabi', INTEGRATION],
  'avr-gcc': ['gcc-avr', INTEGRATION],
  [`clang-${CURRENT_LLVM}`]: [`clang-${CURRENT_LLVM}`, DESK],
  [`ld64.lld-${CURRENT_LLVM}`]: [`lld-${CURRENT_LLVM}`, DESK],
  'qemu-system-aarch64': ['qemu-system-arm', DESK],
  'mkfs.ext4': ['e2fsprogs', DESK],
  cpio: ['cpio', DESK],
  unzip: ['unzip', DESK],
  zstd: ['zstd', DESK],
}

/** What is unpacked or built for the tests. It comes after the programs, some of which it uses. */
const TOOLS: readonly Requirement[] = [
  {
    name: 'the newest ccache and sccache',
    levels: INTEGRATION,
    install: installNewerTools,
    obstacle: unpackingObstacle,
  },
  {
    name: 'several versions of make and ninja',
    levels: INTEGRATION,
    install: installBuildTools,
    obstacle: condaForgeObstacle,
  },
  {
    name: 'the newest gcc and clang',
    levels: ['integration', 'compilers'],
    install: installNewestCompilers,
    obstacle: newestCompilersObstacle,
  },
  {
    name: 'Wine and compilers for other systems',
    levels: [...BOTH, ...DESK],
    install: preparePackages,
    obstacle: preparingObstacle,
  },
  {
    name: 'the tools of the simulated Mac',
    levels: [...BOTH, ...DESK],
    install: installMacTools,
    obstacle: macToolsObstacle,
  },
  { name: 'Rust', levels: INTEGRATION, install: installRust, obstacle: condaForgeObstacle },
  { name: 'pip and uv', levels: BOTH, install: installPipAndUv, obstacle: condaForgeObstacle },
  { name: 'nvcc', levels: INTEGRATION, install: installCuda, obstacle: condaForgeObstacle },
  { name: 'PowerShell', levels: INTEGRATION, install: installPowerShell, obstacle: condaForgeObstacle },
  { name: 'MinIO', levels: INTEGRATION, install: installStorageTools, obstacle: condaForgeObstacle },
  {
    name: 'an older glibc, a 32-bit glibc, Open MPI and sudo',
    levels: INTEGRATION,
    install: installChainTools,
    obstacle: chainToolsObstacle,
  },
  { name: "Apple's ld64", levels: ['lan'], install: installAppleLinker, obstacle: condaForgeObstacle },
  {
    name: 'Debian 13 for x64 and arm64',
    levels: BOTH,
    install: installDebianMachines,
    obstacle: debianMachinesObstacle,
  },
  {
    name: 'a current clang for the simulated Mac',
    levels: DESK,
    install: installCommandLineTools,
    obstacle: condaForgeObstacle,
  },
  { name: 'the system of the emulated Pi', levels: DESK, install: installPiImage, obstacle: unpackingObstacle },
]

/** What these levels need, in the order of installation. */
export function requirementsOf(wanted: readonly string[]): readonly Requirement[] {
  const isWanted = ({ levels }: Pick<Requirement, 'levels'>) => levels.some((level) => wanted.includes(level))
  const programs = Object.entries(PROGRAMS).map(([name, [packages, levels]]) => fromDebian(name, packages, levels))
  return [...programs, ...TOOLS].filter(isWanted)
}

/** Installs the missing Debian packages with one call of apt. If that fails, each requirement installs its own later. */
export function installTogether(requirements: readonly Requirement[]): void {
  const missing = requirements.flatMap(({ name, packages }) =>
    packages !== undefined && missingPrograms({ [name]: packages }).length > 0 ? packages.split(' ') : [],
  )
  if (installObstacle() === undefined) installPackages(missing)
}

/** Each program can be installed by itself, because not every release has all of them. */
function fromDebian(name: string, packages: string, levels: readonly string[]): Requirement {
  const isThere = () => missingPrograms({ [name]: packages }).length === 0
  const install = () => isThere() || (!installObstacle() && installPackages(packages.split(' ')) && isThere())
  return { name, levels, packages, install, obstacle: () => packagesObstacle(packages.split(' ')) }
}

import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { machine } from 'node:os'
import { join } from 'node:path'
import { mustRun } from '../../test/lab/command.ts'
import { debianSource } from '../../test/lan/builds/debian-source.ts'
import { installPackages, missingPrograms } from '../../test/setup/install-packages.ts'

interface LargeProject {
  readonly source: readonly [name: string, version: string]
  /** The directory of the top CMakeLists.txt. */
  readonly top: string
  readonly packages: Readonly<Record<string, string>>
  readonly settings: readonly string[]
}

const TABLEGEN = '/usr/lib/llvm-19/bin/llvm-tblgen'
const STEP_MAX_MS = 1_800_000

/** Code generators come from Debian, so that nothing has to be compiled. */
const LARGE_PROJECTS = {
  llvm: {
    source: ['llvm-toolchain-19', '19'],
    top: 'llvm',
    packages: { [TABLEGEN]: 'llvm-19' },
    settings: [
      `LLVM_TABLEGEN=${TABLEGEN}`,
      'LLVM_TARGETS_TO_BUILD=',
      ...['TOOLS', 'UTILS', 'TESTS', 'EXAMPLES', 'BENCHMARKS', 'DOCS'].map((part) => `LLVM_INCLUDE_${part}=OFF`),
    ],
  },
  quantlib: {
    source: ['quantlib', '1.29'],
    top: '.',
    packages: { '/usr/include/boost/version.hpp': 'libboost1.74-dev' },
    settings: ['EXAMPLES', 'TEST_SUITE', 'BENCHMARK'].map((part) => `QL_BUILD_${part}=OFF`),
  },
  qt: {
    source: ['qt6-base', '6.4'],
    top: '.',
    packages: {
      '/usr/share/doc/qt6-base-dev': 'qt6-base-dev',
      '/usr/include/pcre2.h': 'libpcre2-dev',
      '/usr/include/zlib.h': 'zlib1g-dev',
      '/usr/include/png.h': 'libpng-dev',
      '/usr/include/jpeglib.h': 'libjpeg-dev',
      '/usr/include/sqlite3.h': 'libsqlite3-dev',
      '/usr/include/freetype2': 'libfreetype-dev',
      '/usr/include/harfbuzz': 'libharfbuzz-dev',
      '/usr/include/double-conversion': 'libdouble-conversion-dev',
    },
    settings: [
      'QT_HOST_PATH=/usr',
      `QT_HOST_PATH_CMAKE_DIR=/usr/lib/${machine()}-linux-gnu/cmake`,
      'QT_FORCE_FIND_TOOLS=ON',
      'BUILD_WITH_PCH=OFF',
      'INPUT_opengl=no',
      'FEATURE_system_sqlite=ON',
    ],
  },
} as const satisfies Record<string, LargeProject>
export type LargeProjectName = keyof typeof LARGE_PROJECTS

/** An entry of compile_commands.json. */
export interface CompileCommand {
  readonly directory: string
  readonly command: string
  readonly file: string
}

export interface ConfiguredProject {
  readonly tree: string
  /** Holds compile_commands.json and the generated files. */
  readonly build: string
  readonly commands: readonly CompileCommand[]
}

/** A release build of a large C++ project in which every source can be compiled. Prepared once and kept; do not change it. */
export async function configuredProject(name: LargeProjectName): Promise<ConfiguredProject> {
  const { source, top, settings, packages: own }: LargeProject = LARGE_PROJECTS[name]
  const packages: Record<string, string> = { cmake: 'cmake', ninja: 'ninja-build', ...own }
  if (!installPackages(missingPrograms(packages).flatMap((file) => packages[file] ?? [])))
    throw new Error(`the packages that ${name} needs could not be installed`)
  const tree = await debianSource(...source)
  const build = `${tree}-build`
  const stamp = join(build, 'prepared')
  if (!existsSync(stamp)) {
    const common = ['BUILD_TYPE=Release', 'EXPORT_COMPILE_COMMANDS=ON', 'C_COMPILER=gcc', 'CXX_COMPILER=g++']
    const definitions = [...common.map((each) => `CMAKE_${each}`), ...settings].map((each) => `-D${each}`)
    await mustRun(['cmake', '-GNinja', '-S', join(tree, top), '-B', build, ...definitions], { timeoutMs: STEP_MAX_MS })
    await generateFiles(build)
    await writeFile(stamp, '')
  }
  return { tree, build, commands: JSON.parse(await readFile(join(build, 'compile_commands.json'), 'utf8')) }
}

/** Runs only the build's custom commands, which begin with `cd`. ninja would first build the libraries that precede them. */
async function generateFiles(build: string): Promise<void> {
  const commands = (await mustRun(['ninja', '-t', 'commands'], { cwd: build })).split('\n')
  for (const command of commands.filter((line) => line.startsWith('cd ')))
    await mustRun(['sh', '-c', command], { cwd: build, timeoutMs: STEP_MAX_MS })
}

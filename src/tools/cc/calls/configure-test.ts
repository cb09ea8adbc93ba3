import { baseName, NULL_DEVICE, slashed } from '../../../base/paths/file-name.ts'
import type { CommandLine } from './classified-line.ts'

/** File names that configure scripts give their tests: autoconf, CMake, meson, distutils, cgo. */
const TEST_NAME =
  /^(conftest\d*|tmp\.conftest.*|CMake(C|CXX)Compiler(Id|ABI)|testC(XX)?Compiler|sanitycheck[a-z]+|_configtest|feature_tests|cgo-gcc-input-\d+)\.\w+$/

/** The source that config.guess compiles in its own temporary directory to identify the compiler. */
const GUESS_NAME = /(^|\/)cg([A-Za-z0-9]{6}|\d+-\d+|-\d+)\/dummy\.c$/

/** Meson compiles a few of its tests in the system's temporary directory. */
const MESON_NAME = /\/tmp[a-z0-9_]{8}\/testfile\.\w+$/

/** The source with which Go's linker tests options. Its real link uses the same directory. */
const GO_LINK_NAME = /\/go-link-\d+\/trivial\.c$/

/**
 * Hand-written scripts and smaller tools name the source or its directory after `conf`, with a process ID, a random part or a
 * word for what it is: `ffconf.Ab3dEf9h/test.c`, `vpx-conf-812-3.c`, `config-temp/qemu-conf.c`, `.conf_check_5e1f/test.c`.
 */
const SCRIPT_NAMES = [
  /\/[a-z]+conf\.[A-Za-z0-9]{8}(?:\/[^/]+|\.\w+)$/,
  /\/(?:[a-z]+-)?conf(?:ig|igure)?-*\d{2,}-+\d[\d-]*(?:\/[^/]+|\.\w+)$/,
  /\/(?:config-temp|\.sconf_temp|\.?conf_check_[0-9a-f]{8,})\//,
  // autosetup's, zlib's and nginx's.
  /\/(?:conftest(?:__|-\d+)|ztest\d+|objs\/autotest)\.\w+$/,
]

/** Directories in which configure tests are compiled. Some of CMake's modules build a test project in one of their own. */
const TEST_FOLDER =
  /\/(CMakeFiles\/(CMakeScratch|ShowIncludes|_CMakeLTOTest-\w+|FortranCInterface|hdf5)|CMakeTmp|meson-private|config\.tests)(\/|$)/

/**
 * Whether a call is a configure script's feature test. These are tiny, run sequentially and depend on the local
 * machine, so they are never sent to a peer, where they would take about 40 % longer.
 */
export function isConfigureTest(source: string, cwd: string, platform: NodeJS.Platform = process.platform): boolean {
  if (source === NULL_DEVICE) return true // An empty source can only be a test of the compiler.
  if (TEST_NAME.test(baseName(source, platform)) || GUESS_NAME.test(source) || MESON_NAME.test(source)) return true
  if (GO_LINK_NAME.test(`${cwd}/${source}`)) return true
  const path = `${slashed(cwd, platform)}/${slashed(source, platform)}`
  if (SCRIPT_NAMES.some((name) => name.test(path))) return true
  return TEST_FOLDER.test(slashed(source, platform)) || TEST_FOLDER.test(slashed(cwd, platform))
}

/** Whether a call compiles stdin and keeps no output under a usual name. Kbuild and Go test options that way. */
export function isStdinTest({ readsStdin, sources, mode, output }: CommandLine): boolean {
  if (!readsStdin || sources.length > 0 || output === undefined) return false
  return output === NULL_DEVICE || (mode !== 'link' && !baseName(output).includes('.'))
}

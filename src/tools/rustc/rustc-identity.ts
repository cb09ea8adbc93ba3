import { basename, dirname, join, resolve } from 'node:path'
import { sha256 } from '../../base/data/digest.ts'
import { hasText } from '../../base/files/has-text.ts'
import { allHomes } from '../../base/system/user-home.ts'
import { disk } from '../../inputs/reads.ts'
import { compilerLibraries } from '../../toolchain/compiler-libraries.ts'
import { listBySuffix } from '../../toolchain/config-folders.ts'
import { SHELL_START_VARIABLE } from '../../toolchain/forwarding-script.ts'
import type { AnyToolchain, ToolchainId } from '../../toolchain/toolchain.ts'
import { isBinary } from '../../toolchain/toolchain-driver.ts'
import { absentPart, digestOfFile, stampFile } from '../../toolchain/toolchain-files.ts'
import type { IdentifiedToolchain, ToolchainComponents, ToolchainKind } from '../../toolchain/toolchain-kind.ts'
import type { ToolchainProbe } from '../../toolchain/toolchain-probe.ts'
import { askToIdentify, broken, outputOf } from '../../toolchain/toolchain-process.ts'

const PROBE: ToolchainProbe = {
  input: 'probe.rs',
  source: 'pub fn join(words: &[u32]) -> Vec<u32> { words.iter().map(|word| word % 1000003).collect() }\n',
  args: ['--crate-type=lib', '--emit=obj', '-O', '-Ccodegen-units=1', 'probe.rs'],
  output: 'probe.o',
  digest: sha256,
}

export const RUSTC_TOOLCHAINS: ToolchainKind = {
  // Hashing its libraries takes many seconds on a busy machine, and crates that do not wait are not cached.
  patienceMs: 60_000,
  identify,
  probe: PROBE,
  shippingProbes: [PROBE],
  findOnDemand,
}

/** The real rustc is a small program that loads the compiler as a library. */
const DRIVER_MAX_BYTES = 16 * 1024 * 1024
const LIBRARIES = /^lib(?:rustc_driver|LLVM|std-)/
/** rustc takes the one for its word size instead of `lib/rustlib`, if it exists. */
const PREFERRED = ['lib64/rustlib', 'lib32/rustlib']

/** Identifies rustc by its program, its libraries and the standard library for its host. */
async function identify(
  components: ToolchainComponents,
  driver: string,
): Promise<IdentifiedToolchain<AnyToolchain> | undefined> {
  const { processes, table, temporaryFolder: cwd } = components
  const isSmall = Number(stampFile(driver)?.size) < DRIVER_MAX_BYTES
  if (!isSmall || !isBinary(driver) || !(await hasText(driver, 'librustc_driver'))) return undefined
  const ask = async (arg: string) =>
    outputOf(await askToIdentify(processes, [driver, arg], { cwd, env: {} }), arg).trim()
  const [about, sysroot, libdir] = await Promise.all([ask('-vV'), ask('--print=sysroot'), ask('--print=target-libdir')])
  const [, target, release] = /^host: (\S+)\nrelease: (\S+)/m.exec(about) ?? []
  if (target === undefined) throw broken('it does not report its version', about)
  if (sysroot !== sysrootOf(driver)) throw broken(`its libraries are not beside it, but in ${sysroot}`)
  const loaded = await compilerLibraries(components, driver, LIBRARIES)
  // dyld lists nothing for a program with the hardened runtime.
  const beside = process.platform === 'linux' ? [] : disk.namesIn(`${sysroot}/lib`).toSorted()
  const own = beside.filter((name) => LIBRARIES.test(name))
  const compiler = new Set([...own.map((name) => `${sysroot}/lib/${name}`), ...loaded])
  const source = sourceMarker(driver)
  const sources = disk.exists(source) ? new Set([source, disk.realPath(source) ?? source]) : []
  const usual = standardDirectory(driver, target)
  const directory = disk.realPath(libdir) === disk.realPath(usual) ? usual : libdir
  const preferred = PREFERRED.map((name) => `${sysroot}/${name}`)
  // The standard library may be incomplete, as during an installation. No file's stamp shows the crates that come later.
  const configFolders = [
    listBySuffix(directory, ''),
    ...preferred.filter((path) => disk.exists(path)).map((path) => listBySuffix(dirname(path), basename(path))),
  ]
  const standard = cratesIn(directory)
  const files = [driver, ...compiler, ...standard, ...sources].flatMap((path) => stampFile(path) ?? [])
  const lines = await Promise.all(
    files.map(async (file) => `${basename(file.path)} ${await digestOfFile(table, file)}`),
  )
  // Outputs may name where a link to the source leads.
  const identity = [about, ...lines, ...[...sources].slice(1)].join('\n')
  const toolchain = { id: sha256(identity) as ToolchainId, version: `rustc ${release}`, target, driver }
  const absent = [source, ...preferred].flatMap((path) => absentPart(path) ?? [])
  return { toolchain, identity, files, absent, configFolders, fromPath: [] }
}

/** If this file of the standard library's source is installed, outputs name that source instead of `/rustc/…`. */
export function sourceMarker(driver: string): string {
  return `${sysrootOf(driver)}/lib/rustlib/src/rust/library/std/src/lib.rs`
}

export function sysrootOf(driver: string): string {
  return dirname(dirname(driver))
}

/** The crates that a toolchain brings for a target. */
export function standardLibrary(driver: string, target: string): readonly string[] {
  return cratesIn(standardDirectory(driver, target))
}

function standardDirectory(driver: string, target: string): string {
  return `${sysrootOf(driver)}/lib/rustlib/${target}/lib`
}

function cratesIn(folder: string): readonly string[] {
  const names = disk.namesIn(folder).filter((name) => /\.(?:rlib|rmeta|so|dylib)$/.test(name))
  return names.sort().map((name) => `${folder}/${name}`)
}

function findOnDemand(pathFolders: readonly string[]): readonly string[] {
  const homes = [process.env['RUSTUP_HOME'] ?? [], allHomes().map((home) => `${home}/.rustup`)].flat()
  const ofRustup = homes.flatMap((home) =>
    disk.namesIn(`${home}/toolchains`).map((name) => `${home}/toolchains/${name}/bin`),
  )
  return [...ofRustup, ...pathFolders]
    .map((folder) => `${folder}/rustc`)
    .filter((path) => disk.exists(path) && !isProxy(path))
}

/** The rustc that a call runs. Under cargo, rustup has chosen it already. Undefined if rustup has yet to choose. */
export function behindRustup(compiler: string, env: ReadonlyMap<string, string>): string | undefined {
  if (!isProxy(forwardedTo(compiler, env) ?? compiler)) return compiler
  const [home, toolchain] = [env.get('RUSTUP_HOME'), env.get('RUSTUP_TOOLCHAIN')]
  return home && toolchain ? resolve(home, 'toolchains', toolchain, 'bin/rustc') : undefined
}

/** Homebrew's proxies are scripts of this form. */
const PROXY_SCRIPT = /^#!\/bin\/(?:ba)?sh\n((?:\w+=(?:"[^"$`\\]*"|[\w./-]*) +)*)exec "(\/[^"$`\\]+\/rustc)" +"\$@"\n$/
const SCRIPT_MAX_BYTES = 4096

/** The program that such a script starts, if it sets only what the script for cargo has set already. */
function forwardedTo(script: string, env: ReadonlyMap<string, string>): string | undefined {
  if (disk.stat(script) === undefined) return undefined
  const [, assignments = '', program] = PROXY_SCRIPT.exec(disk.head(script, SCRIPT_MAX_BYTES).toString()) ?? []
  const settings = [...assignments.matchAll(/(\w+)=("?)(.*?)\2 /gs)]
  const changesNothing = settings.every(([, name = '', , value]) => env.get(name) === value)
  return changesNothing && !env.has(SHELL_START_VARIABLE) ? program : undefined
}

/** rustup's proxies are links to it, or copies of it. */
function isProxy(compiler: string): boolean {
  const rustup = stampFile(join(dirname(compiler), 'rustup'))
  return rustup !== undefined && rustup.size === stampFile(compiler)?.size && isBinary(compiler)
}

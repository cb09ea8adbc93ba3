import { basename, delimiter, dirname } from 'node:path'
import { sha256 } from '../../../base/data/digest.ts'
import { hasText } from '../../../base/files/has-text.ts'
import { isCxxDriver } from '../../../toolchain/compiler-names.ts'
import { type CompilerFamily, FAMILY_NAMES, type ToolchainId } from '../../../toolchain/toolchain.ts'
import { isBinary } from '../../../toolchain/toolchain-driver.ts'
import { absentPart, digestOfFile, stampFile } from '../../../toolchain/toolchain-files.ts'
import type { IdentifiedToolchain, ToolchainComponents } from '../../../toolchain/toolchain-kind.ts'
import { askToIdentify, broken } from '../../../toolchain/toolchain-process.ts'
import { FAMILIES } from '../families/families.ts'
import { hasDriverMarker } from './driver-marker.ts'
import { askDriverMode } from './driver-mode.ts'
import { versionSchemeOf } from './llvm-version.ts'
import { compileProbe } from './probes.ts'
import { findParts } from './toolchain-parts.ts'

/**
 * Identifies a compiler independently of its name and location, so that the same build gets the same ID on every
 * machine. Takes about 100 ms. `driver` is run by exactly that path, even if it is a symlink. Resolves to undefined if
 * it is not a supported compiler, and rejects if that could not be determined.
 */
export async function identifyToolchain(
  components: ToolchainComponents,
  driver: string,
): Promise<IdentifiedToolchain | undefined> {
  if (!isBinary(driver) || !(isAppleShim(driver) || (await hasDriverMarker(driver)))) return undefined
  const { processes, pathFolders, temporaryFolder: cwd } = components
  const env = { PATH: pathFolders.join(delimiter), LC_ALL: 'C' }
  const ask = (...args: readonly string[]) => askToIdentify(processes, [driver, ...args], { cwd, env })
  const combinedArgs = CLANG_NAME.test(basename(driver)) ? [CLANG_QUERY] : []
  const first = await ask('-v', ...combinedArgs)
  const { exitCode, stderr: text } = first
  if (exitCode !== 0) throw broken('it does not report its version', text)
  const family = FAMILY_NAMES.find((name) => FAMILIES[name].identity.versionLine.test(text))
  if (family === undefined || !(await containsSignature(driver, family, text))) return undefined
  const { versionLine, isBasedOnLlvm } = FAMILIES[family].identity
  const target = /^Target: (\S+)$/m.exec(text)?.[1]
  if (target === undefined) return undefined

  const askRest: typeof ask = async (...args) => (args.join() === combinedArgs.join() ? first : ask(...args))
  const { cxx = isCxxDriver(driver) } = await askDriverMode(components, driver)
  const parts = await findParts({ ...components, ask: askRest }, { driver, family, target, cxx, text })
  if (parts === undefined) return undefined
  const { fromPath, passed, configFolders, configurable } = parts
  const named = [...new Map([['driver', driver], ...parts.files])].map(
    ([name, file]) => [name, stampFile(file)] as const,
  )
  const absent = new Set(passed.flatMap((path) => absentPart(path) ?? []))
  // Also watch files that exist but were skipped, since a change such as `chmod +x` could make the driver use them.
  const files = new Map(passed.flatMap((path) => stampFile(path) ?? []).map((stamp) => [stamp.path, stamp]))
  const digestLines = named.map(async ([name, stamp]) => {
    if (stamp === undefined) throw broken(`its ${name} has disappeared`)
    files.set(stamp.path, stamp)
    return `${name} ${await digestOfFile(components.table, stamp)}`
  })
  const work = [compileProbe(components, driver), ...digestLines]
  await Promise.allSettled(work) // A failure must leave nothing running.
  const [probe, ...digests] = await Promise.all(work)
  const lines = [family, cxx ? 'c++' : 'c', target, ...configuration(text), ...digests.sort(), `probe ${probe}`]
  const identity = lines.join('\n')
  const id = sha256(identity) as ToolchainId
  const version = `${family} ${versionLine.exec(text)?.[1]}`
  const scheme = isBasedOnLlvm && { versionScheme: versionSchemeOf(text) }
  return {
    toolchain: { id, family, version, ...scheme, target, driver, cxx, configurable },
    identity,
    files: [...files.values()],
    absent: [...absent],
    configFolders,
    fromPath: fromPath.map(({ name, file }) => ({ name, file: file === undefined ? undefined : stampFile(file) })),
  }
}

/** Combined with `-v` to save a start of clang (30 ms of CPU). This answer goes to stdout, that of `-v` to stderr. */
const CLANG_QUERY = '-print-prog-name=clang'
const CLANG_NAME = /clang/

/**
 * Whether the driver's binary contains the signature that it prints. This rules out unknown wrappers, which print the
 * real compiler's output but may add arguments from the environment or a file.
 */
async function containsSignature(driver: string, family: CompilerFamily, text: string): Promise<boolean> {
  if (isAppleShim(driver)) return true
  const { driverMarker, driverSignature } = FAMILIES[family].identity
  const signature = driverSignature === undefined ? driverMarker : driverSignature(text)
  return signature !== undefined && hasText(driver, signature)
}

/** Apple's drivers are shims for the selected Xcode, in a directory that only the system can write to. */
function isAppleShim(driver: string): boolean {
  return process.platform === 'darwin' && dirname(driver) === '/usr/bin'
}

/** Lines of `-v` output that describe locations on this machine rather than the compiler itself. */
const LOCATION_LINES =
  /^(?:COLLECT_|InstalledDir:|Found |Selected |Candidate |Reading specs from |Configuration file:|(?:System|User) configuration file|Build config:)/

function configuration(text: string): readonly string[] {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !LOCATION_LINES.test(line))
}

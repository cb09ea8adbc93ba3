import { basename } from 'node:path'
import { asBuffer } from '../../base/data/bytes.ts'
import { sha256 } from '../../base/data/digest.ts'
import { hasText } from '../../base/files/has-text.ts'
import { compilerLibraries, preferredLibraries } from '../../toolchain/compiler-libraries.ts'
import type { ToolchainId } from '../../toolchain/toolchain.ts'
import { isBinary } from '../../toolchain/toolchain-driver.ts'
import { digestOfFile, stampFile } from '../../toolchain/toolchain-files.ts'
import type { IdentifiedToolchain, ToolchainComponents, ToolchainKind } from '../../toolchain/toolchain-kind.ts'
import { askToIdentify, broken } from '../../toolchain/toolchain-process.ts'
import { probesInC } from '../cc/toolchain/probes.ts'
import { LLVM_LIBRARIES } from '../cc/toolchain/toolchain-parts.ts'

/** Checks that every version of clang-tidy has. With this option it reads no `.clang-tidy`. */
export const TIDY_PROBE_CONFIG = '--config={Checks: "-*,readability-*"}'

/** The findings name their directory. */
const LOCATION = /(?:File|FilePath|Directory): .*/g

export const TIDY_TOOLCHAINS: ToolchainKind = {
  identify: identifyClangTidy,
  ...probesInC(
    (options) => [TIDY_PROBE_CONFIG, '--export-fixes=probe.o', 'probe.c', '--', ...options],
    (findings) => sha256(asBuffer(findings).toString('latin1').replace(LOCATION, '')),
  ),
}

/** Identifies clang-tidy by its program and by its LLVM libraries. Undefined for another program of that name. */
async function identifyClangTidy(
  components: ToolchainComponents,
  driver: string,
): Promise<IdentifiedToolchain | undefined> {
  const { processes, table, temporaryFolder } = components
  if (!isBinary(driver) || !(await hasText(driver, 'clang-tidy options'))) return undefined
  // It reports its version and target even though the source is missing.
  const argv = [driver, TIDY_PROBE_CONFIG, 'absent.c', '--', '-v']
  const { stderr } = await askToIdentify(processes, argv, { cwd: temporaryFolder, env: {} })
  const [, number, target] = /clang version ([\w.+-]+).*\r?\nTarget: (\S+)/.exec(stderr) ?? []
  if (number === undefined || target === undefined) throw broken('it does not report its version', stderr)
  const libraries = await compilerLibraries(components, driver, LLVM_LIBRARIES)
  const paths = [driver, ...libraries]
  const files = paths.flatMap((path) => stampFile(path) ?? [])
  if (files.length < paths.length) throw broken('one of its files has disappeared')
  const lines = ['clang-tidy', target]
  for (const file of files)
    lines.push(`${file.path === driver ? 'driver' : basename(file.path)} ${await digestOfFile(table, file)}`)
  const identity = lines.join('\n')
  const id = sha256(identity) as ToolchainId
  const version = `clang-tidy ${number}`
  const toolchain = { id, family: 'clang', version, versionScheme: 'llvm', target, driver } as const
  return { toolchain, identity, files, absent: preferredLibraries(driver, libraries), configFolders: [], fromPath: [] }
}

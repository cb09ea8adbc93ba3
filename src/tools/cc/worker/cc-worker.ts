import { existsSync, readdirSync } from 'node:fs'
import { arch, platform } from 'node:os'
import { join } from 'node:path'
import type { CompilerRunner } from '../../../action/runner.ts'
import { isOtherTool } from '../../../base/programs/tool-names.ts'
import type { AnnouncedToolchain } from '../../../protocols/announcement.ts'
import { createSandboxRunner } from '../../../sandbox/sandbox-runner.ts'
import type { ToolWorker, UsableToolchains } from '../../definition.ts'
import type { WorkerHost } from '../../host.ts'
import { ToolchainDescriptions } from '../equivalence/toolchain-descriptions.ts'
import { ltoCompilerDigest } from '../lto/lto-compilers.ts'
import { llvmMajorOf } from '../toolchain/llvm-version.ts'
import { servesLto } from '../toolchain/shipped-files.ts'
import { ccRules } from './compile-rules.ts'
import { EquivalentToolchains } from './equivalent-toolchains.ts'
import { programCompiler, programRequests } from './program-requests.ts'

/** Serves compiles, also with equivalent toolchains, and the whole programs of `hgbuild --target`. */
export function ccWorker(host: WorkerHost): ToolWorker {
  const probing = { ...host, temporaryFolder: host.scratchFolder }
  const descriptions = new ToolchainDescriptions(probing)
  const equivalents = new EquivalentToolchains({ ...probing, descriptions, machine: { arch: arch(), os: platform() } })
  let programRunner: Promise<CompilerRunner> | undefined
  const runner = () => {
    const init = { helper: host.sandboxHelper, workFolder: join(host.stateDirectory, 'work', 'programs') }
    programRunner ??= createSandboxRunner(host, { ...init, shownFolders: headerFolders() })
    return programRunner
  }
  host.stops.add(async () => (await programRunner)?.stop())
  host.stops.add(() => equivalents.stop())
  return {
    rules: ccRules({ ...host, ltoCompilers: { digestOf: (toolchain) => ltoCompilerDigest(host, toolchain) } }),
    requests: programRequests({
      ...host,
      runner,
      compilers: { find: (...wanted) => programCompiler(host, ...wanted) },
    }),
    equivalentOf: (id) => equivalents.byId(id),
    announce: (usable) => announced(usable, equivalents.offered()),
    start: () => equivalents.start(),
  }
}

function announced({ installed, shipped, withdrawn }: UsableToolchains, equivalent: readonly AnnouncedToolchain[]) {
  // An equivalent toolchain generates no code for links.
  const withLto = new Set([...installed, ...shipped.filter(servesLto)].map(({ id }) => id))
  // Only installed compilers serve as compatible ones: an equivalent toolchain refuses other targets.
  const llvmMajors = new Map(installed.map((toolchain) => [toolchain.id, llvmMajorOf(toolchain)]))
  const own = [...installed, ...shipped].filter(({ driver }) => !isOtherTool(driver))
  const all = [...own, ...equivalent].map(({ id, version, target }) => ({
    id,
    version,
    target,
    ...(withLto.has(id) && { compilesPartitions: true }),
    llvmMajor: llvmMajors.get(id),
  }))
  return {
    toolchains: [...new Map(all.map((toolchain) => [toolchain.id, toolchain])).values()],
    withdrawn: withdrawn.map((toolchain) => {
      const { id, version, target, reason } = toolchain
      return { id, version, target, reason, llvmMajor: llvmMajorOf(toolchain) }
    }),
  }
}

/**
 * The system header directories, including those of cross targets. Compiles of a client's input tree cannot see them.
 */
function headerFolders(): readonly string[] {
  const ofTargets = existsSync('/usr') ? readdirSync('/usr').filter((name) => /-.*-/.test(name)) : []
  return ['/usr/include', '/usr/local/include', ...ofTargets.map((name) => `/usr/${name}/include`)].filter(existsSync)
}

import { allHomes } from '../../base/system/user-home.ts'
import { disk } from '../../inputs/reads.ts'
import type { ToolClient, ToolDefinition } from '../definition.ts'
import { gccStylePaths } from '../shared/named-paths.ts'
import { OBSERVER_CHECK } from '../shared/observed/observer-check.ts'
import { namedSources } from './calls/named-sources.ts'
import { apparentReason } from './calls/parse-invocation.ts'
import { SOURCE_EXTENSIONS } from './calls/source-language.ts'
import { ccClient } from './client.ts'
import { scanDirectives } from './includes/scan-directives.ts'
import { untouched } from './plans/parsed-compile.ts'
import { sharingSetup } from './sharing/setup.ts'
import { condaFolders, versionedLlvmFolders } from './toolchain/compiler-folders.ts'
import { dependsOnName } from './toolchain/driver-mode.ts'
import { CC_PROBES } from './toolchain/probes.ts'
import { optionalPrograms, shippedWithCompiler } from './toolchain/shipped-files.ts'
import { identifyToolchain } from './toolchain/toolchain-identity.ts'
import { ccWorker } from './worker/cc-worker.ts'

/** gcc and clang, with their link-time optimization, `clang-scan-deps` and `hgbuild --target`. */
export const CC: ToolDefinition<ToolClient> = {
  programs: { names: ['cc', 'gcc', 'c++', 'g++', 'clang', 'clang++'], isCompiler: true, startedBy: [] },
  guessedExtensions: SOURCE_EXTENSIONS,
  toolchains: {
    identify: identifyToolchain,
    ...CC_PROBES,
    shippedWith: shippedWithCompiler,
    optionalPrograms,
    dependsOnName,
    moreFolders: () => [...versionedLlvmFolders(), ...condaFolders(allHomes())],
  },
  check: OBSERVER_CHECK,
  client: ccClient,
  worker: ccWorker,
  describe(call) {
    const reason = apparentReason(call.hello) ?? 'node-silent'
    return { ...untouched(call, { reason, light: false }), isProbe: reason === 'configure-test' }
  },
  namedPaths: gccStylePaths,
  sourcesIn: namedSources,
  includesIn: (path) => scanDirectives(disk.read(path) ?? new Uint8Array()).requests.map(({ name }) => name),
  sharingSetup,
}

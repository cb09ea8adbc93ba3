import { isScanDeps } from '../../toolchain/compiler-names.ts'
import { TARGET_VARIABLE } from '../../toolchain/targets.ts'
import type { ToolDefinition } from '../definition.ts'
import { apparentReason } from './calls/parse-invocation.ts'
import { LtoTool } from './lto/lto-tool.ts'
import type { LinkComponents } from './lto/split-link.ts'
import { compilerTool } from './plans/compiler-tool.ts'
import { untouched } from './plans/parsed-compile.ts'
import { scanDepsTool } from './plans/scan-deps-tool.ts'
import { targetTool } from './plans/target-tool.ts'
import { CC_PROBES } from './toolchain/probes.ts'
import { shippedWithCompiler } from './toolchain/shipped-files.ts'
import { identifyToolchain } from './toolchain/toolchain-identity.ts'
import { CC_RULES } from './worker/compile-rules.ts'

/** Link-time optimization is distributed only with the native launcher. */
export type CcClientComponents = LinkComponents & { readonly launcherPath?: string | undefined }

/** gcc and clang, with their link-time optimization, `clang-scan-deps` and `hgbuild --target`. */
export const CC: ToolDefinition<CcClientComponents> = {
  programs: { names: ['cc', 'gcc', 'c++', 'g++', 'clang', 'clang++'], isCompiler: true, startedBy: [] },
  toolchains: { identify: identifyToolchain, ...CC_PROBES, shippedWith: shippedWithCompiler },
  client(components) {
    const { launcherPath } = components
    const compilers = launcherPath === undefined ? compilerTool(components) : new LtoTool(components, { launcherPath })
    return ({ env, hello }) => {
      if (isScanDeps(hello.compiler)) return scanDepsTool(components)
      if (env.has(TARGET_VARIABLE)) return targetTool(components)
      // A split link would start the compiler by its absolute path.
      return hello.calledAs === undefined ? compilers : compilerTool(components)
    }
  },
  describe(call) {
    const reason = apparentReason(call.hello) ?? 'node-silent'
    return { ...untouched(call, { reason, light: false }), isProbe: reason === 'configure-test' }
  },
  worker: CC_RULES,
}

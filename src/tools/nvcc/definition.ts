import { ccComponents } from '../cc/make-components.ts'
import type { ToolDefinition } from '../definition.ts'
import { describeNvcc, nvccTool } from './nvcc-tool.ts'
import { nvccPaths } from './options.ts'
import { nvccRules } from './steps/step-rules.ts'
import { NVCC_TOOLCHAINS } from './toolkit.ts'

export const NVCC: ToolDefinition = {
  programs: { names: ['nvcc'], isCompiler: true, startedBy: [] },
  guessedExtensions: ['cu'],
  toolchains: NVCC_TOOLCHAINS,
  client(host) {
    const tool = nvccTool(ccComponents(host))
    return { toolFor: () => tool }
  },
  describe: describeNvcc,
  worker: ({ toolchains }) => ({ rules: nvccRules((toolchain) => toolchains.partsOf(toolchain)) }),
  namedPaths: nvccPaths,
}

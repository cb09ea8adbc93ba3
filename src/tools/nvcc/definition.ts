import { ccComponents } from '../cc/make-components.ts'
import type { ToolDefinition } from '../definition.ts'
import { nvccPaths } from './named-paths.ts'
import { NvccQueries } from './nvcc-queries.ts'
import { describeNvcc, nvccTool } from './nvcc-tool.ts'
import { StepRedirection } from './steps/step-redirection.ts'
import { nvccRules } from './steps/step-rules.ts'
import { NVCC_TOOLCHAINS } from './toolkit.ts'

export const NVCC: ToolDefinition = {
  programs: { names: ['nvcc'], isCompiler: true, startedBy: [] },
  guessedExtensions: ['cu'],
  toolchains: NVCC_TOOLCHAINS,
  client(host) {
    const components = { ...ccComponents(host), nvccQueries: new NvccQueries(host) }
    const tool = nvccTool(components, new StepRedirection(components, host))
    return { toolFor: () => tool }
  },
  describe: describeNvcc,
  worker: ({ toolchains }) => ({ rules: nvccRules((toolchain) => toolchains.partsOf(toolchain)) }),
  namedPaths: nvccPaths,
}

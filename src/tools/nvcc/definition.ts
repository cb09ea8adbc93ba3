import type { WorkerRules } from '../../scheduler/worker/worker-rules.ts'
import { refused } from '../../scheduler/worker/worker-tool.ts'
import { ccComponents } from '../cc/make-components.ts'
import type { ToolDefinition } from '../definition.ts'
import { nvccPaths } from './named-paths.ts'
import { NvccQueries } from './nvcc-queries.ts'
import { describeNvcc, nvccTool } from './nvcc-tool.ts'
import { NVCC_TOOLCHAINS } from './toolkit.ts'

/** nvcc hands its arguments to a shell, so a worker never runs it for a peer. */
export const NVCC_RULES: WorkerRules = {
  refusal: () => 'arguments-refused',
  run: () => Promise.reject(refused('arguments-refused')),
}

export const NVCC: ToolDefinition = {
  programs: { names: ['nvcc'], isCompiler: true, startedBy: [] },
  toolchains: NVCC_TOOLCHAINS,
  client(host) {
    const tool = nvccTool({ ...ccComponents(host), nvccQueries: new NvccQueries(host) })
    return { toolFor: () => tool }
  },
  describe: describeNvcc,
  worker: () => ({ rules: NVCC_RULES }),
  namedPaths: nvccPaths,
}

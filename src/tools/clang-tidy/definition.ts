import { namedSources } from '../cc/calls/named-sources.ts'
import { ccComponents } from '../cc/make-components.ts'
import type { ToolDefinition } from '../definition.ts'
import { gccStylePaths } from '../shared/named-paths.ts'
import { untouchedTidy } from './source-plan.ts'
import { TIDY_TOOLCHAINS } from './tidy-identity.ts'
import { TIDY_RULES } from './tidy-requests.ts'
import { tidyTool } from './tidy-tool.ts'

export const CLANG_TIDY: ToolDefinition = {
  programs: { names: ['clang-tidy'], isCompiler: false, startedBy: [] },
  toolchains: TIDY_TOOLCHAINS,
  client(host) {
    const tool = tidyTool(ccComponents(host))
    return { toolFor: () => tool }
  },
  describe: (call) => untouchedTidy(call, 'node-silent'),
  worker: () => ({ rules: TIDY_RULES }),
  namedPaths: gccStylePaths,
  sourcesIn: namedSources,
}

import type { SyncFiles } from '../../base/sync-files.ts'
import type { ToolchainProcesses } from '../../toolchain/toolchain-process.ts'
import type { CcComponents } from '../cc/components.ts'
import type { ToolDefinition } from '../definition.ts'
import { untouchedTidy } from './source-plan.ts'
import { TIDY_TOOLCHAINS } from './tidy-identity.ts'
import { TidyQueries } from './tidy-queries.ts'
import { runTidy, tidyRefusal } from './tidy-requests.ts'
import { tidyTool } from './tidy-tool.ts'

export type TidyClientComponents = CcComponents & {
  readonly processes: ToolchainProcesses
  readonly treeFiles: SyncFiles
  readonly scratchFolder: string
}

export const CLANG_TIDY: ToolDefinition<TidyClientComponents> = {
  programs: { names: ['clang-tidy'], isCompiler: false, startedBy: [] },
  toolchains: TIDY_TOOLCHAINS,
  client(components) {
    const { clock, processes, treeFiles: files, scratchFolder: temporaryFolder } = components
    const tool = tidyTool({ ...components, tidyQueries: new TidyQueries({ clock, processes, files, temporaryFolder }) })
    return () => tool
  },
  describe: (call) => untouchedTidy(call, 'node-silent'),
  worker: { refusal: tidyRefusal, run: runTidy },
}

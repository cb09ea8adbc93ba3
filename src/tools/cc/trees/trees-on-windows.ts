import { amongDrives, fromDrives, isOnDrive } from '../../../base/paths/windows-path.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import { ADDS_FOLDERS } from '../includes/default-search-path.ts'
import { unfit } from './built-tree.ts'
import { createTreeBuilder, type TreeBuilder, type TreeBuilderComponents, type TreeMemory } from './tree-builder.ts'

export interface TreesOnWindowsComponents extends Omit<TreeBuilderComponents, 'mayBeShown'> {
  /** The drive letter mappings of this node's logon session, in the format that launchers send in HG_DRIVES. */
  readonly drives: string | undefined
}

/**
 * The tree builder for Windows. The scanner expects a single root, so drives are mapped below one: `/C:/code/x.c`.
 * These trees are used only for cache lookups and are never sent to a worker.
 */
export function treesOnWindows(components: TreesOnWindowsComponents): TreeBuilder & TreeMemory {
  const { processes, drives = '', ...rest } = components
  const trees = createTreeBuilder({ ...rest, processes: processesAmongDrives(processes), mayBeShown: () => false })
  return {
    ...trees,
    build: (invocation, context) => {
      const { cwd, env, linked = false } = context
      const { mode, precompiled } = invocation
      const isPlain = !linked && mode !== 'precompile' && precompiled.length === 0
      const seesTheSame = isOnDrive(cwd) && (env.get('HG_DRIVES') ?? '') === drives
      const cause = folderVariable(env)
      if (!isPlain || !seesTheSame || cause !== undefined) return unfit('search-path', cause)
      return trees.build(invocation, { ...context, cwd: amongDrives('', cwd).replace(/\/$/, '') })
    },
  }
}

/**
 * A variable that changes a search path. That is unsupported on Windows, where variable names are
 * case-insensitive and lists use a different separator. `INCLUDE` is not one: the driver reports its directories.
 */
function folderVariable(env: ReadonlyMap<string, string>): string | undefined {
  const names = [...env.keys()].map((name) => name.toUpperCase())
  return names.find((name) => FOLDER_VARIABLES.has(name))
}

const FOLDER_VARIABLES: ReadonlySet<string> = new Set([...ADDS_FOLDERS, 'COMPILER_PATH', 'GCC_EXEC_PREFIX'])

/** Windows compilers may not support `/dev/null`, so queries read from a closed stdin instead. */
function processesAmongDrives({ ask }: ToolchainProcesses): ToolchainProcesses {
  return {
    ask: async (argv, init) => {
      const nothing = argv.indexOf('/dev/null')
      const portableArgv = nothing === -1 ? argv : [...argv.slice(0, nothing), '-']
      const answer = await ask(portableArgv, { ...init, cwd: fromDrives(init.cwd) ?? init.cwd })
      const plain = (text: string) => text.replaceAll('\r\n', '\n')
      return answer && { ...answer, stdout: plain(answer.stdout), stderr: plain(answer.stderr) }
    },
  }
}

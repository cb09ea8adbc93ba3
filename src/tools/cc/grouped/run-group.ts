import { INPUT_MAX_BYTES } from '../../../base/limits/limits.ts'
import type { RunInNode } from '../../../execution/serving/run-in-node.ts'
import { dependencyFile, escapedNames } from './dependency-file.ts'
import { hasUnmatchedPop, switchesPreprocessorWarnings } from './diagnostic-pragmas.ts'
import { FileNames } from './file-names.ts'
import type { GroupCommand, GroupSource } from './group-command.ts'
import { GroupOutput, type SourceOutput } from './group-output.ts'

/** What the preprocessor makes of a source that has no diagnostics. */
export interface SourceText {
  readonly text: Uint8Array
  readonly dependencies: Uint8Array | undefined
}

/** `renamed`: an earlier source has spelled one of its files differently. `alone`: no group will do for it. */
export type SourceResult = SourceText | 'renamed' | 'alone'

export interface GroupRun<T> {
  readonly command: GroupCommand
  readonly sources: readonly T[]
  /** Called as soon as a source is complete. If the process has to end early, the remaining sources get no call. */
  readonly onResult: (source: T, result: SourceResult) => void
}

const GRAPH_START = 'digraph "dependencies" {\n'

/**
 * Preprocesses sources in one process, and resolves to its CPU time. clang makes a new preprocessor for each, but keeps
 * the names of files, the state of its diagnostics, and the contents of files. The first two are checked here. For the
 * third, the input check of every source must have begun before this call.
 */
export async function runGroup<T extends GroupSource>(
  runInNode: RunInNode,
  { command: { argv, cwd, env, target, sysroot }, sources, onResult }: GroupRun<T>,
  signal: AbortSignal,
): Promise<number | undefined> {
  const [output, names, stopping] = [new GroupOutput(target), new FileNames(sysroot), new AbortController()]
  const left = [...sources]

  const resultOf = ({ source, dependency }: T, printed: SourceOutput): SourceResult => {
    const { text, rule, stderr } = printed
    const prerequisites = escapedNames(rule)
    if (!stderr.startsWith(GRAPH_START) || prerequisites === undefined || switchesPreprocessorWarnings(text)) {
      stopping.abort()
      return 'alone'
    }
    if (!names.areOwn(source, printed, prerequisites)) return 'renamed'
    if (hasUnmatchedPop(text)) return 'alone'
    const dependencies = dependency && dependencyFile(source, dependency.args, prerequisites)
    return dependency && !dependencies ? 'alone' : { text, dependencies }
  }
  const report = (complete: readonly SourceOutput[]) => {
    for (const printed of complete) {
      const source = left.shift()
      if (source !== undefined && !stopping.signal.aborted) onResult(source, resultOf(source, printed))
    }
  }
  const onOutput = (stream: 'stdout' | 'stderr', bytes: Uint8Array) => {
    if (!stopping.signal.aborted) report(output.push(stream, bytes))
    if (output.heldBytes > INPUT_MAX_BYTES) stopping.abort()
  }

  const all = [...argv, ...sources.map(({ source }) => source)]
  const child = await runInNode(all, { cwd, env, maxBytes: 0, onOutput }, AbortSignal.any([signal, stopping.signal]))
  if (child?.exitCode === 0) report(output.end())
  return child?.cpuMs
}

/** Names what differs between a group's result and that of the single command, which is undefined if it had diagnostics. */
export function differenceOf(grouped: SourceText, single: SourceText | undefined): string | undefined {
  if (single === undefined) return 'diagnostics'
  if (Buffer.compare(grouped.text, single.text) !== 0) return 'text'
  const [one = NOTHING, other = NOTHING] = [grouped.dependencies, single.dependencies]
  return Buffer.compare(one, other) === 0 ? undefined : 'dependency file'
}

const NOTHING = new Uint8Array()

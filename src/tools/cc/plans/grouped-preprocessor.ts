import { preprocessedFiles } from '../../../action/line-markers.ts'
import { TIMESTAMP_GRANULE_MS } from '../../../base/files/settled.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { Call } from '../../../execution/calls/call.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES } from '../families/families.ts'
import { sharedCommand } from '../grouped/group-command.ts'
import { differenceOf } from '../grouped/run-group.ts'
import type { PreprocessorInit, PreprocessorRun } from './preprocessor-run.ts'

/** Whether guesses like this call may share a preprocessor. `mode` is what follows `-E`. */
export function mayGroup(
  { groups }: Pick<CcComponents, 'groups'>,
  { hello: { compiler, env } }: Call,
  toolchain: Toolchain,
  mode: readonly string[],
): boolean {
  const { takesSeveralSources } = FAMILIES[toolchain.family].preprocessed
  return takesSeveralSources && groups?.verdicts.allows({ toolchain, compiler, mode, env }) === true
}

/** Preprocesses a guess with the others of its batch if it can, and otherwise with `alone`. */
export async function runInGroup(
  components: CcComponents,
  call: Call,
  { invocation, argsFor, toolchain, mode }: PreprocessorInit,
  alone: () => Promise<PreprocessorRun | undefined>,
): Promise<PreprocessorRun | undefined> {
  const { groups } = components
  const { hello, guess } = call
  if (groups === undefined || guess?.asked === undefined || !mayGroup(components, call, toolchain, mode)) return alone()
  const { source, dependency } = invocation
  const command = sharedCommand({ ...hello, compiler: hello.calledAs ?? hello.compiler }, invocation, argsFor)
  const request = { source, dependency, command, toolchain: toolchain.id, asked: guess.asked, run: guess.run }
  const grouped = await groups.processes.preprocess(request, guess.cancelled)
  if (grouped === undefined) return alone()
  const { text, dependencies, isSample } = grouped
  if (!isSample) {
    const others = new Map(dependency && dependencies && [[dependency.path, dependencies]])
    // A local compile would do the same work, so it is no cost of sending.
    const child = {
      exitCode: 0,
      signal: undefined,
      stdout: text,
      stderr: new Uint8Array(),
      overflowed: false,
      cpuMs: 0,
    }
    return { child, others, unwritten: others, isGrouped: true }
  }

  const run = await alone()
  if (run?.child.exitCode === undefined) return run // A run that was killed proves nothing.
  const { exitCode, stdout, stderr } = run.child
  const single = { text: stdout, dependencies: dependency && run.others?.get(dependency.path) }
  const difference = differenceOf(grouped, exitCode === 0 && stderr.length === 0 ? single : undefined)
  if (difference !== undefined && !wasEdited(components, call, [text, stdout]))
    groups.verdicts.reject(toolchain, `a group changed the ${difference} of ${source}`)
  return run
}

/** Whether a file of these texts may have changed between the two runs, which then says nothing about the compiler. */
function wasEdited({ table }: CcComponents, { hello, began }: Call, texts: readonly Uint8Array[]): boolean {
  const [first = [], second = []] = texts.map(preprocessedFiles)
  return [...first, ...second].some((name) => {
    const stat = table.stat(inFolder(hello.cwd, name))
    // `#line` can name a file that never existed.
    if (typeof stat !== 'object') return first.includes(name) !== second.includes(name)
    return stat.ctimeMs >= began.wallTime - TIMESTAMP_GRANULE_MS
  })
}

import { resolve } from 'node:path'
import type { NodeStatus } from '../../status/snapshot.ts'
import { isAnything } from '../agent-client.ts'
import { type Command, type CommandCall, type Context, JSON_FLAG, option } from '../command.ts'
import { CommandError, EXIT, usageError } from '../exit-codes.ts'
import { ensureNode } from '../nodes/ensure-node.ts'
import { hasEnded } from '../nodes/processes.ts'
import { packageVersion } from '../package-folder.ts'
import { reportMarkdown, reportText } from '../selftest/format-report.ts'
import type { Report } from '../selftest/report.ts'
import type { SelftestInit } from '../selftest/run-selftest.ts'
import { projectDirectory } from '../selftest/time-project.ts'
import { paintFor } from '../terminal/paint.ts'
import { isCompilerName } from '../wrappers/compiler-commands.ts'

const MARKER_BYTES = 12
const ERASE_LINE = '\r\u001b[K'

export const selftest: Command = {
  words: ['selftest'],
  summary: 'test that every peer is found and compiles correctly for this machine',
  flags: [
    JSON_FLAG,
    option('--markdown', 'print Markdown, for an issue or a wiki'),
    option('--compiler NAME', 'the C compiler to test (default: cc, else gcc or clang)'),
    option('--project DIR', 'also time COMMAND in copies of DIR, three times each with and without hgbuild'),
  ],
  trailing: 'COMMAND',
  notes: `Prints one column per peer, and for each failed check the reason and what to do. Exits with 1 if a check fails or there is no peer. If no node runs on this machine, one is started for the test. A peer that has only another clang is tested as with \`hgbuild --compatible\`, so programs that it compiled run on this machine.

Example: hg selftest --project ~/src/lua -- make -j4`,
  run: async (call, context) => {
    const { terminal, env, interrupted } = context
    const init = { ...readOptions(call, context.cwd), marker: context.random.hex(MARKER_BYTES) }
    const draw = terminal.columns !== undefined && env.TERM !== 'dumb' ? terminal.raw : undefined
    const progress = (step: string) =>
      draw === undefined ? terminal.err(`self-test: ${step}\n`) : draw(`${ERASE_LINE}self-test: ${step}`)
    const { inWorkspace } = await import('../selftest/run-selftest.ts')
    let report: Report
    try {
      report = await withNode(context, progress, (status) => inWorkspace(context, { status, progress }, init)).finally(
        () => draw?.(ERASE_LINE),
      )
    } catch (error) {
      if (!interrupted.aborted) throw error
      terminal.err('self-test interrupted\n')
      return EXIT.failed
    }
    if (call.flags.json === true) terminal.out(`${JSON.stringify(report)}\n`)
    else if (call.flags.markdown === true) terminal.out(reportMarkdown(report))
    else terminal.out(reportText(report, paintFor(terminal.columns, env), terminal.columns || undefined))
    return report.passed ? EXIT.ok : EXIT.failed
  },
}

function readOptions({ flags, trailing: command = [] }: CommandCall, cwd: string): Omit<SelftestInit, 'marker'> {
  const { json, markdown, compiler, project } = flags
  if (json === true && markdown === true) {
    throw usageError('--json and --markdown exclude each other', 'choose one of them')
  }
  if (typeof compiler === 'string' && !isCompilerName(compiler)) {
    const hint = 'name gcc or clang, as in `--compiler clang-19`'
    throw usageError(`--compiler cannot be '${compiler}'`, hint)
  }
  if ((typeof project === 'string') !== command.length > 0) {
    const message = command.length === 0 ? '--project needs a build command' : 'a build command needs --project'
    throw usageError(message, 'write `hg selftest --project DIR -- make -j4`')
  }
  return {
    compiler: typeof compiler !== 'string' ? undefined : /[\\/]/.test(compiler) ? resolve(cwd, compiler) : compiler,
    project: typeof project === 'string' ? { directory: projectDirectory(project, cwd), command } : undefined,
  }
}

/** Starts a node if none is running, and then stops it again. */
async function withNode<T>(
  context: Context,
  progress: (step: string) => void,
  work: (status: NodeStatus) => Promise<T>,
): Promise<T> {
  const { ask, clock, stateDirectory, env } = context
  const waiting = () => progress('waiting for the node on this machine to start')
  const node = await ensureNode(context, { stateDirectory, env, version: packageVersion, waiting })
  if (node.kind === 'none')
    throw new CommandError(EXIT.noNode, `no node could be started: ${node.why}`, 'see `hg doctor`')
  if (node.startedByUs) progress('started a node for this test')
  try {
    return await work(node.status)
  } finally {
    const { pid } = node.status
    // If it does not answer, it still exits by itself once it has been idle.
    if (node.startedByUs)
      await ask('stop', isAnything, { pid }).then(
        () => hasEnded(clock, pid),
        () => undefined,
      )
  }
}

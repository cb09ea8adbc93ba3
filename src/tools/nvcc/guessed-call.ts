import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { PLAIN_FORMAT } from '../../action/diagnostic-format.ts'
import { asBuffer } from '../../base/data/bytes.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import type { Declined, Job, Outcome, PreparedRun } from '../../contract/action.ts'
import type { ChildRequest } from '../../execution/calls/launcher-connection.ts'
import { mayBeRedirected } from '../cc/plans/comparison.ts'
import { FILE_NAME, type Role, readArguments } from './options.ts'
import type { NvccComponents, ScannedCall } from './scan-call.ts'
import type { RunningCalls } from './steps/running-calls.ts'
import { temporaryFolderOf } from './variables.ts'

const NO_RESULT: Declined = { kind: 'declined', reason: 'cuda' }

/** Whether a call can run ahead of its build: it has steps for peers, and gives the same bytes under other output names. */
export function canBeGuessed({ command, toolchain, runs }: ScannedCall): boolean {
  // The default target of a dependency file is the output, with escapes for anything but these characters.
  const hasPlainTarget = command.dependencies === undefined || /^[\w./+-]+$/.test(command.output)
  const mayMove = runs.every(({ invocation }) => mayBeRedirected(invocation, toolchain.target))
  return hasPlainTarget && mayMove && !command.recordsTimes
}

/** Runs nvcc as the node's own child, with its outputs in a temporary directory. Its steps are served like any others. */
export async function runGuess(
  components: NvccComponents,
  running: RunningCalls,
  scanned: ScannedCall,
  { call, lease, caching, onSent }: Job,
  signal: AbortSignal,
): Promise<Outcome> {
  const { clock, lightSlots, runInNode } = components
  const { compiler, args, cwd } = call.hello
  const slot = await lightSlots.acquire(signal)
  lease?.release() // It has shown that a peer has room. Each step takes a slot of its own.
  let prepared: Required<PreparedRun> | undefined
  let folder: string | undefined
  try {
    folder = await mkdtemp(join(temporaryFolderOf(cwd, call.env), 'hg-ahead-'))
    // A cancelled nvcc leaves its temporary files, so they go there too, unless debug information would name them.
    const hasDebugInfo = scanned.runs.some(({ invocation }) => invocation.args.some((arg) => arg.startsWith('-g')))
    const env = hasDebugInfo
      ? call.hello.env
      : [...call.hello.env.filter((each) => !each.startsWith('TMPDIR=')), `TMPDIR=${folder}`]
    const run = ({ argv, maxBytes, onOutput }: ChildRequest) =>
      runInNode(argv, { cwd, env, maxBytes, ...(onOutput && { onOutput }) }, signal)
    prepared = FILE_NAME.test(folder) ? running.begin({ call, scanned, slot, run, onSent }) : undefined
    if (prepared === undefined) return NO_RESULT
    const paths = { object: join(folder, 'output.o'), rule: join(folder, 'output.d') }
    const argv = prepared.command([compiler, ...redirected(args, scanned, paths)])
    const begun = clock.now()
    caching?.watchInputs()
    const child = await prepared.run({ argv, stdout: 'send', stderr: 'send', maxBytes: PRINTED_MAX_BYTES })
    signal.throwIfAborted()
    if (child?.exitCode !== 0 || child.overflowed) return NO_RESULT
    const { stdout, stderr, cpuMs } = child
    const ownFolder = folder
    if ([stdout, stderr].some((printed) => asBuffer(printed).includes(ownFolder))) return NO_RESULT
    const outputs = new Map<string, Uint8Array>()
    for (const [at, name] of scanned.description.outputs.entries())
      outputs.set(name, await readFile(at === 0 ? paths.object : paths.rule))
    const usage = { wallMs: clock.now() - begun, userMs: cpuMs, systemMs: 0, maxRssBytes: 0 }
    const result = { outputs, stdout, stderr, costMs: cpuMs }
    return {
      kind: 'answered',
      place: { at: 'local', reason: 'cuda' },
      answer: { ...result, exitCode: 0, signal: undefined, usage, queuedMs: 0, cached: false, kept: false },
      produced: { result, exitCode: 0, format: PLAIN_FORMAT, readFrom: 'files' },
    }
  } finally {
    slot.release()
    await prepared?.end()
    if (folder !== undefined) await rm(folder, { recursive: true, force: true, maxRetries: 3 })
  }
}

/** The same call with other output paths. Its dependency file still names the real object. */
function redirected(
  args: readonly string[],
  { command: { output, dependencies } }: ScannedCall,
  { object, rule }: { readonly object: string; readonly rule: string },
): readonly string[] {
  const given = readArguments(args)
  const replaced: readonly (Role | undefined)[] = ['output', 'dependency-file']
  const kept = given.filter(({ option }) => !replaced.includes(option?.role)).flatMap(({ words }) => words)
  const target = given.some(({ option }) => option?.name === '-MT') ? [] : ['-MT', output]
  return [...kept, ...(dependencies ? [...target, '-MF', rule] : []), '-o', object]
}

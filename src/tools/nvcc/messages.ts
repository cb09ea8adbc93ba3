import { dirname, join } from 'node:path'
import { asBuffer } from '../../base/data/bytes.ts'
import { sha256 } from '../../base/data/digest.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { ActionIdentity, DiagnosticsReader } from '../../contract/action.ts'
import type { RunChanges } from '../../contract/local-run.ts'
import type { Call } from '../../execution/calls/call.ts'
import { VERBATIM_READER } from '../../execution/planning/delivery.ts'
import { disk } from '../../inputs/reads.ts'
import { isEnglishLocale } from '../cc/diagnostics/message-locale.ts'

// At a terminal, nvcc's front ends and the host compiler colour their messages, and no option makes them do that in a pipe.
// So such a call runs with a pseudo-terminal. If it prints any of them, its result has a key of its own. It cannot be a
// second format of one result, because no two runs give the same object.

/** The lines of nvcc itself and of ptxas. */
const NEVER_COLOURED = /^(?:nvcc warning |ptxas (?:info|warning) | +\d+ bytes stack frame, ).*\n/gm
const TERMINAL_VARIABLES = ['TERM', 'COLORTERM', 'NO_COLOR', 'GCC_URLS', 'TERM_URLS', 'COLUMNS', 'HG_TERMINAL_COLUMNS']

/** Whether these messages are the same at a terminal and in a pipe. */
export function isNeverColoured(stderr: Uint8Array): boolean {
  return !stderr.includes(0x1b) && asBuffer(stderr).toString('latin1').replace(NEVER_COLOURED, '') === ''
}

/** The reader of messages that were captured in a pipe. */
export function readerOf({ hello, env }: Call): DiagnosticsReader {
  const show = async (stderr: Uint8Array) => (hello.stderrIsTerminal && !isNeverColoured(stderr) ? undefined : stderr)
  return { ...VERBATIM_READER, isCommon: async () => isEnglishLocale(env), show, showOwn: show }
}

export interface CallMessages {
  readonly reader: DiagnosticsReader
  readonly identity: ActionIdentity
  /** Adds what it takes to capture them to the changes of a run. */
  capturing(changes: RunChanges): RunChanges
}

/** How the messages of a whole call are captured, stored and shown. `inPipe` is its identity without a terminal. */
export function messagesOf(launcherPath: string | undefined, call: Call, inPipe: ActionIdentity): CallMessages {
  const { hello, env, guess } = call
  const program = launcherPath && hello.stderrIsTerminal && join(dirname(launcherPath), 'with-terminal')
  if (!program || !disk.exists(program))
    return { reader: readerOf(call), identity: inPipe, capturing: (changes) => changes }
  const terminal = JSON.stringify(TERMINAL_VARIABLES.map((name) => env.get(name)))
  const coloured = { ...inPipe, key: sha256(`${inPipe.key} at the terminal ${terminal}`) as ActionKey }
  const suitsBoth = ({ stderr, diagnostics }: CompileResult) =>
    [stderr, ...(diagnostics?.values() ?? [])].every(isNeverColoured)
  const common: ActionIdentity = {
    ...inPipe,
    toStored: (result) => (suitsBoth(result) ? inPipe.toStored(result) : undefined),
    fromStored: (result) => (suitsBoth(result) ? inPipe.fromStored(result) : undefined),
    async *lookups() {
      yield* [common, coloured]
    },
  }
  return {
    reader: { ...VERBATIM_READER, isCommon: readerOf(call).isCommon },
    identity: common,
    capturing: (changes) => ({
      ...changes,
      // gcc takes the terminal's width from stdin, which a guess lacks.
      terminal: guess ? undefined : { program, columns: env.get('HG_TERMINAL_COLUMNS') ?? '0' },
      async inspect(produced) {
        if (suitsBoth(produced.result)) return produced
        return guess ? { reason: 'terminal' } : { ...produced, identity: coloured }
      },
    }),
  }
}

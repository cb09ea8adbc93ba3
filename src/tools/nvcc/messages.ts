import type { DiagnosticsReader } from '../../contract/action.ts'
import type { Call } from '../../execution/calls/call.ts'
import { VERBATIM_READER } from '../../execution/planning/delivery.ts'
import { isEnglishLocale } from '../cc/diagnostics/message-locale.ts'

/** At a terminal, nvcc's programs colour their messages, and no option makes them do that in a pipe. */
export function readerOf({ hello, env }: Call): DiagnosticsReader {
  const show = async (stderr: Uint8Array) => (stderr.length > 0 && hello.stderrIsTerminal ? undefined : stderr)
  return { ...VERBATIM_READER, isCommon: async () => isEnglishLocale(env), show, showOwn: show }
}

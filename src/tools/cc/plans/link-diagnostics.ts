import type { DiagnosticsFormat } from '../../../action/diagnostic-format.ts'
import type { Call } from '../../../scheduler/calls/call.ts'
import type { DiagnosticsReader } from '../../../scheduler/execution/action.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { CcComponents } from '../components.ts'
import type { LinkerKind } from '../links/link-closure.ts'
import { readerOf, readerWithUnknownFormat } from './diagnostics.ts'

export interface LinkReader extends DiagnosticsReader {
  /** Whether the link had to run again, because only the compiler itself could print its messages. */
  wasRepeated(): boolean
}

/** Determines the format of a link's messages, which come from the driver, the linker and LTO. */
export function linkReader(
  components: CcComponents,
  call: Call,
  toolchain: Toolchain,
  args: readonly string[],
  linker: Pick<LinkerKind, 'colours'>,
): LinkReader {
  // LTO writes debug information, which records options, if the objects have some.
  const ofCompiler = readerOf(components, call, toolchain, [...args, '-g'])
  const reader = linker.colours && call.hello.stderrIsTerminal ? withLinkerColours(ofCompiler, call) : ofCompiler
  let wasRepeated = false
  return {
    ...reader,
    wasRepeated: () => wasRepeated,
    async showOwn(stderr) {
      // The formats differ only in the hyperlinks of coloured messages, which a linker's own errors lack.
      if (ofCompiler.ownFormat !== ofCompiler.format && !stderr.includes(ESCAPE)) return stderr
      const shown = await reader.showOwn(stderr)
      wasRepeated = shown === undefined
      return shown
    },
  }
}

const ESCAPE = 0x1b
/** Terminals on which every version of lld and mold uses colours. */
const COLOUR_TERMINAL = /^(?:xterm|screen|linux$)|-256color$/

function withLinkerColours(reader: DiagnosticsReader, call: Call): DiagnosticsReader {
  if (!COLOUR_TERMINAL.test(call.env.get('TERM') ?? '')) return readerWithUnknownFormat(call)
  const coloured = (format: DiagnosticsFormat | undefined) =>
    format && { ...format, args: [...format.args, '-Wl,--color-diagnostics=always'] }
  return { ...reader, format: coloured(reader.format), ownFormat: coloured(reader.ownFormat) }
}

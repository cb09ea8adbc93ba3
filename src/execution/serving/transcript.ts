import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import type { DiagnosticsReader } from '../../contract/action.ts'
import type { LauncherConnection } from '../calls/launcher-connection.ts'

type Stream = 'stdout' | 'stderr'

/** The output of a command that may not run again, in the order in which it arrived. Past a limit, it is shown at once. */
export class Transcript {
  readonly #launcher: LauncherConnection
  readonly #parts: { readonly stream: Stream; readonly chunks: Uint8Array[] }[] = []
  #bytes = 0

  constructor(launcher: LauncherConnection) {
    this.#launcher = launcher
  }

  readonly add = (stream: Stream, bytes: Uint8Array): void => {
    const launcher = this.#launcher
    const last = this.#parts.at(-1)
    if (last?.stream === stream) last.chunks.push(bytes)
    else this.#parts.push({ stream, chunks: [bytes] })
    this.#bytes += bytes.length
    if (this.#bytes <= PRINTED_MAX_BYTES) return
    for (const part of this.#parts.splice(0)) for (const chunk of part.chunks) launcher.print(part.stream, chunk)
    const { compiler, calledAs = compiler, args } = launcher.hello
    launcher.flush?.([calledAs, ...args])
  }

  /** Prints what has not been shown. Diagnostics that cannot be adapted to the terminal stay as they are. */
  async print({ showOwn }: Pick<DiagnosticsReader, 'showOwn'>): Promise<void> {
    for (const { stream, chunks } of this.#parts.splice(0)) {
      const bytes = Buffer.concat(chunks)
      this.#launcher.print(stream, stream === 'stderr' ? ((await showOwn(bytes)) ?? bytes) : bytes)
    }
  }
}
